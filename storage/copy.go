package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
)

// Copy transfers the data of some tasks to another DB while the tasks keep writing. It sends the existing data, plus
// every write made until End is called. The caller passes each batch from Next to the destination's [Intake].
//
// A write may be sent twice. Each key still ends up with its newest value, because new writes are sent in order.
type Copy struct {
	db     *DB
	module uint32
	tasks  []int // sorted

	// remaining lists the tasks that have not been fully copied. It and the next three fields need no lock, because
	// only the goroutine that calls Next uses them.
	remaining []int
	// nextKey is the next key to copy from the current task, which is remaining[0].
	nextKey        []byte
	preferExisting bool           // toggled so that Next alternates between existing data and new writes
	checksum       *xxhash.Digest // checksum of the batches returned so far

	mu        sync.Mutex
	newWrites *Batch // writes made during the copy that Next has not returned yet
	// queue holds verification messages and the writes that preceded them. Next drains the queue first, to preserve
	// their order.
	queue [][]byte
	// change is closed when newWrites grows, when newWrites is drained, or when the copy ends.
	change   chan struct{}
	ended    bool
	abortErr error // why the copy was aborted or closed
}

const (
	// partLen is the size of the parts in which the store's existing data is copied, in bytes.
	partLen = 512 << 10
	// maxNewWrites limits the size of Copy.newWrites, in bytes. Above the limit, writers block. If a writer blocks for
	// maxWriterWait, the copy is aborted.
	maxNewWrites  = 16 << 20
	maxWriterWait = 5 * time.Second
)

// ErrTooSlow means that a copy was aborted because it could not keep up with concurrent writes.
var ErrTooSlow = errors.New("data is being written faster than it can be copied")

// Copy starts copying a module's data for the given tasks. The caller must call Close.
func (db *DB) Copy(module uint32, tasks []int) *Copy {
	tasks = slices.Sorted(slices.Values(tasks))
	c := &Copy{
		db: db, module: module, tasks: tasks, remaining: tasks, newWrites: db.NewBatch(), change: make(chan struct{}),
	}
	c.checksum = xxhash.New()
	db.copying.Lock()
	defer db.copying.Unlock()
	copies := []*Copy{c}
	if before := db.copies.Load(); before != nil {
		copies = append(copies, *before...)
	}
	db.copies.Store(&copies)
	return c
}

// Close stops the copy, even if it is incomplete.
func (c *Copy) Close() {
	c.db.copying.Lock()
	if copies := c.db.copies.Load(); copies != nil {
		left := slices.DeleteFunc(slices.Clone(*copies), func(o *Copy) bool { return o == c })
		c.db.copies.Store(&left)
	}
	c.db.copying.Unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.abort(io.ErrClosedPipe)
}

// abort aborts the copy, which unblocks writers and Next. The caller holds c.mu.
func (c *Copy) abort(cause error) {
	if c.abortErr == nil {
		c.abortErr = cause
		c.newWrites.Close()
		c.notifyChange()
	}
}

// End signals that the tasks have stopped writing. Later calls of [Copy.Next] return the remaining batches, and then
// io.EOF.
func (c *Copy) End() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
	c.notifyChange()
}

// Caught reports whether the copy has caught up: Next has returned all of the existing data, and only new writes
// remain.
func (c *Copy) Caught() bool { return len(c.remaining) == 0 }

func (c *Copy) notifyChange() {
	close(c.change)
	c.change = make(chan struct{})
}

// Next returns the next batch, alternating between existing data and new writes. It blocks if
// neither is available.
func (c *Copy) Next(ctx context.Context) ([]byte, error) {
	b, err := c.next(ctx)
	// b is either a batch, which starts with a zero byte, or a verification message. The checksum covers only batches.
	if err == nil && b[0] == 0 {
		c.checksum.Write(b)
	}
	return b, err
}

func (c *Copy) next(ctx context.Context) ([]byte, error) {
	for {
		c.mu.Lock()
		change := c.change
		c.preferExisting = !c.preferExisting
		switch {
		case c.abortErr != nil:
			defer c.mu.Unlock()
			return nil, c.abortErr
		case len(c.queue) > 0:
			defer c.mu.Unlock()
			b := c.queue[0]
			c.queue = c.queue[1:]
			return b, nil
		case c.preferExisting && len(c.remaining) > 0:
			c.mu.Unlock()
			return c.readPart()
		case !c.newWrites.Empty():
			b := bytes.Clone(pebbleBatch(c.newWrites).Repr())
			c.newWrites.Reset()
			c.notifyChange()
			c.mu.Unlock()
			return b, nil
		case len(c.remaining) > 0:
			c.mu.Unlock()
			continue
		case c.ended:
			c.mu.Unlock()
			return nil, io.EOF
		}
		c.mu.Unlock()
		select {
		case <-change:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// readPart reads the next batch of data from the store. Writes that happen during the copy are collected separately, in
// c.newWrites.
func (c *Copy) readPart() ([]byte, error) {
	b := c.db.NewBatch()
	defer b.Close()
	for len(c.remaining) > 0 && pebbleBatch(b).Len() < partLen {
		task := taskPrefix(c.module, c.remaining[0])
		if c.nextKey == nil {
			c.nextKey = task
		}
		// Stop before SpaceScratch, whose rows are temporary and need not be copied.
		it, err := c.db.Iter(c.nextKey, TaskPrefix(c.module, c.remaining[0], SpaceScratch))
		if err != nil {
			return nil, err
		}
		ok := it.First()
		for ; ok && pebbleBatch(b).Len() < partLen; ok = it.Next() {
			b.Set(it.Key(), it.Value())
		}
		if ok {
			c.nextKey = bytes.Clone(it.Key())
		} else {
			c.remaining, c.nextKey = c.remaining[1:], nil
		}
		if err := it.Close(); err != nil {
			return nil, err
		}
	}
	return bytes.Clone(pebbleBatch(b).Repr()), nil
}

// The wrote method is called by the source DB after it applies a batch of writes. The method queues those writes for
// Copy.Next, and blocks while the queue is too large.
func (c *Copy) wrote(encoded []byte, count int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.abortErr != nil {
		return
	}
	seen := 0
	eachWrite(encoded, func(key, val []byte, isRange bool) {
		c.add(key, val, isRange)
		seen++
	})
	if seen < count {
		c.abort(fmt.Errorf("%w: it has missed %d writes", ErrCopyDiffers, count-seen))
		return
	}
	if !c.newWrites.Empty() {
		c.notifyChange()
	}
	if pebbleBatch(c.newWrites).Len() <= maxNewWrites {
		return
	}
	timeout := time.After(maxWriterWait)
	for c.abortErr == nil && pebbleBatch(c.newWrites).Len() > maxNewWrites {
		change := c.change
		c.mu.Unlock()
		select {
		case <-change:
			c.mu.Lock()
		case <-timeout:
			c.mu.Lock()
			c.abort(ErrTooSlow)
		}
	}
}

// add queues a write, leaving out any keys that do not belong to the tasks being copied. The write is one of:
//   - delete the key range [key, val), if isRange is true
//   - delete key, if val is nil
//   - set key to val
func (c *Copy) add(key, val []byte, isRange bool) {
	task, inModule := c.taskOf(key)
	if !isRange {
		if _, copied := slices.BinarySearch(c.tasks, task); !inModule || !copied {
			return
		}
		if val == nil {
			c.newWrites.Delete(key)
		} else {
			c.newWrites.Set(key, val)
		}
		return
	}
	tasks := c.tasks
	if last, in := c.taskOf(val); inModule && in && task == last { // the range lies within one task
		tasks = tasks[:0]
		if _, copied := slices.BinarySearch(c.tasks, task); copied {
			c.newWrites.DeleteRange(key, val)
		}
	}
	for _, t := range tasks {
		lower := taskPrefix(c.module, t)
		upper := After(lower)
		if bytes.Compare(lower, key) < 0 {
			lower = key
		}
		if bytes.Compare(val, upper) < 0 {
			upper = val
		}
		if bytes.Compare(lower, upper) < 0 {
			c.newWrites.DeleteRange(lower, upper)
		}
	}
}

// taskOf returns the task that a key belongs to. ok is false if the key does not belong to the copied module.
func (c *Copy) taskOf(key []byte) (task int, ok bool) {
	module, task, _, ok := TaskOf(key)
	return task, ok && module == c.module
}
