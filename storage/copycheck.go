package storage

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"
)

// A Copy is verified in two steps, so that the slow step does not block writes.
//
// The first step runs while writes continue. The source and the destination each take a snapshot at the same point in
// the stream of batches. They then compare digests of the snapshots.
//
// The second step runs after writes have stopped. The two sides compare a running checksum of the stream. This covers
// the writes since the snapshots, and takes constant time.
//
// Each verification message starts with one of these bytes. That distinguishes it from an encoded batch, which always
// starts with a zero byte.
const (
	positionMessage = 'P' // tells the destination to take its snapshot now; carries the module ID
	digestMessage   = 'D' // carries the digest of the source's snapshot
	checksumMessage = 'S' // carries the checksum of all batches
)

// ErrCopyDiffers means that the verification of a Copy has failed.
var ErrCopyDiffers = errors.New("the copy differs from the original")

// Verify starts checking that the copy matches the original. It computes a digest of the source data, and sends it to
// the destination by way of c.Next. There, Intake.Verified compares it with a digest of the copied data.
//
// Call Verify once the copy has caught up (see Caught). While Verify runs, another goroutine must keep calling c.Next.
func (c *Copy) Verify(ctx context.Context) {
	thaw := c.db.Freeze()
	snapshot := c.db.Snapshot()
	defer snapshot.Close()
	c.enqueue(binary.BigEndian.AppendUint32([]byte{positionMessage}, c.module))
	thaw()

	sum, err := digestTasks(snapshot, c.module, c.tasks, func() error {
		c.mu.Lock()
		defer c.mu.Unlock()
		return errors.Join(ctx.Err(), c.abortErr)
	})
	if err == nil {
		c.enqueue(binary.BigEndian.AppendUint64([]byte{digestMessage}, sum))
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.abort(err)
}

// enqueue queues a verification message behind the writes that are already waiting for [Copy.Next].
func (c *Copy) enqueue(message []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.abortErr != nil {
		return
	}
	if !c.newWrites.Empty() {
		c.queue = append(c.queue, bytes.Clone(c.newWrites.Bytes()))
		c.newWrites.Reset()
	}
	c.queue = append(c.queue, message)
	c.notifyChange()
}

// Checksum returns the final message of a copy, which holds the checksum of all batches. Call it after Next has
// returned io.EOF, and pass the result to Intake.Take.
func (c *Copy) Checksum() []byte { return c.checksum.Sum([]byte{checksumMessage}) }

// digestTasks hashes the tasks' data, except for the scratch space, which a Copy does not transfer. It calls
// interrupted() periodically, and stops if that returns an error.
func digestTasks(r Reader, module uint32, tasks []int, interrupted func() error) (uint64, error) {
	d := newDigest()
	for _, task := range tasks {
		it, err := r.Iter(taskPrefix(module, task), TaskPrefix(module, task, SpaceScratch))
		if err != nil {
			return 0, err
		}
		for n, ok := 0, it.First(); ok && err == nil; n, ok = n+1, it.Next() {
			if d.add(it.Key(), it.Value()); n%1024 == 0 {
				err = interrupted()
			}
		}
		if err = errors.Join(err, it.Close()); err != nil {
			return 0, err
		}
	}
	return d.Sum64(), nil
}

// Intake receives the module data that a Copy reads from another DB.
type Intake struct {
	db       *DB
	tasks    []int
	checksum *xxhash.Digest

	// localDigest is the digest of the destination's data. It is valid once digestDone is closed.
	localDigest   uint64
	err           error
	digestDone    chan struct{}
	sourceDigest  chan uint64
	digestStarted bool

	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// Intake returns the receiving end of a [Copy] of the given tasks. The caller must close the Intake before closing db.
func (db *DB) Intake(tasks []int) *Intake {
	in := &Intake{
		db: db, tasks: slices.Sorted(slices.Values(tasks)), checksum: xxhash.New(), digestDone: make(chan struct{}),
		sourceDigest: make(chan uint64, 1),
	}
	in.ctx, in.cancel = context.WithCancel(context.Background())
	return in
}

// Take processes the next message from the source of the copy. Each message is a result of Copy.Next or Copy.Checksum.
// The caller must not reuse the slice.
func (in *Intake) Take(message []byte) error {
	switch {
	case len(message) == 5 && message[0] == positionMessage && !in.digestStarted:
		in.digestStarted = true
		snapshot, module := in.db.Snapshot(), binary.BigEndian.Uint32(message[1:])
		in.running.Go(func() {
			defer close(in.digestDone)
			defer snapshot.Close()
			in.localDigest, in.err = digestTasks(snapshot, module, in.tasks, in.ctx.Err)
		})
		return nil
	case len(message) == 9 && message[0] == digestMessage && len(in.sourceDigest) == 0:
		in.sourceDigest <- binary.BigEndian.Uint64(message[1:])
		return nil
	case len(message) == 9 && message[0] == checksumMessage:
		if !bytes.Equal(message[1:], in.checksum.Sum(nil)) {
			return fmt.Errorf("%w: the checksums of the sent and the received writes do not match", ErrCopyDiffers)
		}
		return nil
	}
	in.checksum.Write(message)
	b := in.db.NewBatch()
	defer b.Close()
	if err := pebbleBatch(b).SetRepr(message); err != nil {
		return damage("copy", err)
	}
	return in.db.Apply(b)
}

// Verified returns an error if the received copy differs from the original. It blocks until the digests of both are
// available. Call it at most once. It may run concurrently with Take.
func (in *Intake) Verified() error {
	var theirs uint64
	select {
	case theirs = <-in.sourceDigest:
	case <-in.ctx.Done():
		return in.ctx.Err()
	}
	select {
	case <-in.digestDone:
	case <-in.ctx.Done():
		return in.ctx.Err()
	}
	if in.err == nil && in.localDigest != theirs && checksCopies {
		return fmt.Errorf("%w: the digests of their data do not match", ErrCopyDiffers)
	}
	return in.err
}

// Close cancels the verification of the received copy, and waits until the verification has stopped. Close must not be
// called concurrently with Take.
func (in *Intake) Close() {
	in.cancel()
	in.running.Wait()
}
