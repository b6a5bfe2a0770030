package backup

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// Kind is the first byte of a message.
type Kind byte

// A backup exchanges these messages, in order:
//
//	Sender  Message   Meaning
//	worker  Hello     the worker is ready
//	client  Freeze    block writes (sent after every worker's Hello)
//	worker  Frozen    writes are blocked, and a data export is open
//	client  Resume    unblock writes (sent after every worker's Frozen)
//	worker  Resumed   the worker was frozen, and was the leader, the whole time
//	client  Have...   hashes of the chunks that the client already has
//	client  Done      no more hashes
//	worker  Chunk...  the data
//	worker  Done      no more data; carries the MirrorOffsets as JSON
//
// A restore exchanges these:
//
//	worker  Hello     the worker is ready
//	client  Chunk...  the data
//	client  Done      no more data
//	worker  Done      the data is durable
//	client  Start     sent after every worker's Done
const (
	Hello   Kind = 'H'
	Freeze  Kind = 'f'
	Frozen  Kind = 'F'
	Resume  Kind = 'r'
	Resumed Kind = 'R'
	Have    Kind = 'h'
	Chunk   Kind = 'c'
	Done    Kind = 'd'
	Start   Kind = 's'
	// kindError marks a message that carries an error text. It may be sent in place of any other message.
	kindError Kind = '!'
)

// window is the flow-control limit: the number of bytes that a sender may have in flight.
const window = 4 << 20

// Conn is one end of a backup or restore connection. It implements link.Handler. The peer's sends eventually block if
// nobody reads from the Conn. A Conn is not safe for concurrent use, and must be closed.
type Conn struct {
	link   *link.Link
	inbox  chan []byte
	ctx    context.Context
	cancel context.CancelCauseFunc
}

// Accept returns a Conn for a link that a client has opened. The Conn must be used as the link's handler.
func Accept(l *link.Link) *Conn {
	c := &Conn{link: l, inbox: make(chan []byte)}
	c.ctx, c.cancel = context.WithCancelCause(context.Background())
	return c
}

// Receive implements link.Handler.
func (c *Conn) Receive(_ *link.Link, messages [][]byte) {
	for _, m := range messages {
		if len(m) > 0 && Kind(m[0]) == kindError {
			c.cancel(errors.New(string(m[1:])))
		}
		select {
		case c.inbox <- m:
		case <-c.ctx.Done():
		}
	}
}

// Gone implements link.Handler.
func (c *Conn) Gone(_ *link.Link, cause error) { c.cancel(cause) }

// Close ends the link. If err is not nil, it first tries to report err to the other side.
func (c *Conn) Close(err error) {
	c.cancel(link.ErrClosed)
	if err != nil && c.link.Send(append([]byte{byte(kindError)}, err.Error()...)) == nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		// Wait until the error has been delivered. If delivery fails, the peer just sees a closed link.
		_ = c.link.Room(ctx, 0)
	}
	c.link.Close()
}

// Next returns the next message.
func (c *Conn) Next(ctx context.Context) (Kind, []byte, error) {
	select {
	case m := <-c.inbox:
		if len(m) == 0 {
			return 0, nil, nil
		} else if Kind(m[0]) != kindError {
			return Kind(m[0]), m[1:], nil
		}
	case <-c.ctx.Done():
	case <-ctx.Done():
		return 0, nil, context.Cause(ctx)
	}
	return 0, nil, context.Cause(c.ctx)
}

// Expect reads the next message, and returns an error if it is not of the given kind.
func (c *Conn) Expect(ctx context.Context, want Kind) error {
	kind, _, err := c.Next(ctx)
	if err == nil && kind != want {
		return unexpected(kind)
	}
	return err
}

// Each calls visit with the body of each incoming message, until a Done message arrives. It returns the body of the
// Done message. A message whose kind is neither want nor Done is an error.
func (c *Conn) Each(ctx context.Context, want Kind, visit func(body []byte) error) ([]byte, error) {
	for {
		kind, body, err := c.Next(ctx)
		switch {
		case err != nil || kind == Done:
			return body, err
		case kind != want:
			return nil, unexpected(kind)
		}
		if err := visit(body); err != nil {
			return nil, err
		}
	}
}

func unexpected(kind Kind) error {
	return fmt.Errorf("unexpected message %q", byte(kind))
}

// Send sends a message. To apply backpressure, Send does not return while too much data is in flight.
func (c *Conn) Send(ctx context.Context, kind Kind, body []byte) error {
	return c.send(ctx, append([]byte{byte(kind)}, body...), window)
}

func (c *Conn) send(ctx context.Context, message []byte, maxInFlight int) error {
	err := c.link.Send(message)
	if err == nil {
		err = c.link.Room(ctx, maxInFlight)
	}
	if c.ctx.Err() != nil { // the Conn has ended; the cause may be an error from the peer
		return context.Cause(c.ctx)
	} else if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// Flush waits until the other side has read all messages or has closed the link.
func (c *Conn) Flush(ctx context.Context) { _ = c.link.Room(ctx, 0) }

// chunkHeader returns the header of a Chunk message: the kind, the task number (2 bytes) and the chunk's hash. The
// caller appends the compressed chunk, unless the receiver already has it.
func chunkHeader(task int, name Hash) []byte {
	return append(binary.BigEndian.AppendUint16([]byte{byte(Chunk)}, uint16(task)), name[:]...)
}

// SendChunk sends a chunk's hash and compressed content. It omits the content if the hash is in peerHas, the set of
// chunks that the receiver already stores.
func (c *Conn) SendChunk(ctx context.Context, task int, entries []byte, peerHas map[Hash]bool) error {
	name := Hash(sha256.Sum256(entries))
	message := chunkHeader(task, name)
	if !peerHas[name] {
		message = compress(message, entries)
	}
	return c.send(ctx, message, window)
}

// Received is a decoded Chunk message:
//   - Name is the chunk's hash.
//   - File is the compressed content.
//   - Entries is the uncompressed content.
//
// A message may carry only the hash, which leaves File and Entries empty.
type Received struct {
	Task          int
	Name          Hash
	File, Entries []byte
}

// ParseChunk decodes and verifies the body of a Chunk message.
func ParseChunk(body []byte) (r Received, err error) {
	if len(body) < 2+len(r.Name) {
		return r, unexpected(Chunk)
	}
	r.Task, r.Name, r.File = int(binary.BigEndian.Uint16(body)), Hash(body[2:]), body[2+len(r.Name):]
	if len(r.File) > 0 {
		if r.Entries, err = decompress(r.Name, r.File); err != nil {
			return r, fmt.Errorf("received chunk %s, which %w", r.Name, err)
		}
	}
	return r, nil
}

// workerConns holds the client's connections to the workers of a module.
type workerConns []*Conn

// replyTimeout is the timeout for connecting to, freezing and resuming the workers.
const replyTimeout = 10 * time.Second

var errNoReply = fmt.Errorf("no response within %v", replyTimeout)

// dial connects to every worker of a module instance, and waits for each one's Hello message. The caller must close the
// result, even after an error.
func dial(
	ctx context.Context, cluster *client.Cluster, place *client.Place, greeting client.Greeting,
) (workerConns, error) {
	conns := make(workerConns, len(place.Workers))
	for n := range conns {
		conns[n] = Accept(nil)
		conns[n].link = cluster.DialWorker(place, n, greeting, conns[n])
	}
	ctx, cancel := context.WithTimeoutCause(ctx, replyTimeout, errNoReply)
	defer cancel()
	for n, c := range conns {
		if err := c.Expect(ctx, Hello); err != nil {
			return conns, fmt.Errorf("connect to worker %d at %s: %w", n, place.Workers[n].Address, err)
		}
	}
	return conns, nil
}

func (conns workerConns) close() {
	for _, c := range conns {
		c.Close(nil)
	}
}

// permanentError wraps an error that retrying cannot fix.
type permanentError struct{ error }

func (p permanentError) Unwrap() error { return p.error }

// maxParallel bounds the number of chunks that the client processes at a time.
const maxParallel = 4

// parallel calls fn concurrently for each i from 0 to n-1. The first error cancels the other calls and is returned.
func parallel(ctx context.Context, n int, fn func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var running sync.WaitGroup
	slots := make(chan struct{}, maxParallel)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		slots <- struct{}{}
		running.Go(func() {
			if err := fn(ctx, i); err != nil {
				cancel(err)
			}
			<-slots
		})
	}
	running.Wait()
	return context.Cause(ctx)
}
