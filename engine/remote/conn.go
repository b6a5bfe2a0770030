// Package remote lets processes that share the tasks of a module, and clients in others, speak with each other. How the
// bytes get there, in order and each once, is not its matter.
package remote

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Conn is what this process and one other tell each other about a module. Both have the same program of it, or its
// catalog.
type Conn struct {
	prog *task.Program
	send func(b []byte) error
	to   func(m task.Message)

	mu    sync.Mutex
	last  uint64
	calls map[uint64]call
	// feeds are the tasks on which the other process follows something, by its names for that.
	feeds map[uint64]int
	gone  error
	quiet bool

	// sending is held for reading while something is sent. With it held and gone change, and calls are lost.
	sending sync.RWMutex
	held    bool
	// silent is closed when the other process sends nothing more.
	silent  chan struct{}
	silence func()
}

// call is an answer that is expected.
type call struct {
	to task.Reply
	// watch is the name of the watch that it feeds, 0 for an answer that comes once.
	watch uint64
}

// What is sent begins with one of these.
const (
	tells   = 1 // a message without an answer
	asks    = 2 // the number of the answer, and the message
	answers = 3 // the number, and the answer
	quiet   = 4 // nothing
	holds   = 5 // nothing
	lasts   = 6 // nothing
)

// ErrMalformed is what Receive returns for bytes that the Conn on the other side did not send.
var ErrMalformed = errors.New("malformed data from another process")

// NewConn returns a Conn for a module. send takes bytes for the other process, and to the messages that come from
// there; neither may wait. An error of send is that of bytes which will never arrive.
func NewConn(p *task.Program, send func(b []byte) error, to func(m task.Message)) *Conn {
	c := &Conn{
		prog: p, send: send, to: to, calls: map[uint64]call{}, feeds: map[uint64]int{}, silent: make(chan struct{}),
	}
	c.silence = sync.OnceFunc(func() { close(c.silent) })
	return c
}

// NumberCallsFrom sets the number of the first call. A worker must not reuse the numbers of its predecessor, because a
// late answer to one of that worker's calls would match the wrong call.
func (c *Conn) NumberCallsFrom(n uint64) { c.last = n }

// nameOf gives the function of a path a name to travel by, where it is a built-in one, which named finds.
func nameOf(f *path.Func) (string, error) {
	if dataflow.BuiltinFunc(f.Name) != nil {
		return f.Name, nil
	}
	return "", fmt.Errorf("the path uses %s, which exists only in this program and not in the module's process: use "+
		"functions from package ops, or select the values and process them in the client", f.Name)
}

func named(name string) (*path.Func, error) {
	if f := dataflow.BuiltinFunc(name); f != nil {
		return f, nil
	}
	return nil, fmt.Errorf("%w: unknown function %q", ErrMalformed, name)
}

// Send sends a message. Who waits for its answer gets it, or the reason of Gone; task.ErrMoved when it was not sent
// because the other process takes no more.
func (c *Conn) Send(m task.Message) {
	reply := task.ReplyOf(m)
	err := c.try(m, reply)
	if err == nil {
		return
	}
	if reply != nil {
		reply.Answer(nil, err)
	} else if failed := task.NotSent(m, err); failed != nil {
		c.to(failed)
	}
}

// try sends a message, or returns why nobody will answer it.
func (c *Conn) try(m task.Message, reply task.Reply) error {
	c.sending.RLock()
	defer c.sending.RUnlock()
	if c.held || c.gone != nil {
		return task.ErrMoved
	}
	b := append(make([]byte, 0, 96), tells) // enough for a small append with its ID
	var id uint64
	if reply != nil {
		id = c.expect(m, reply)
		b = binary.AppendUvarint(append(b[:0], asks), id)
	}
	if u, ok := m.(*task.Unwatch); ok && !u.Resync {
		c.unwatched(u.ID)
	}
	b, err := task.EncodeMessage(b, c.prog, m, nameOf)
	if err == nil {
		err = c.send(b)
	}
	if err != nil && reply != nil {
		c.mu.Lock()
		delete(c.calls, id)
		c.mu.Unlock()
	}
	return err
}

// expect notes who waits for an answer.
func (c *Conn) expect(m task.Message, reply task.Reply) (id uint64) {
	w := call{to: reply}
	if m, ok := m.(*task.Watch); ok {
		w.watch = m.ID
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last++
	c.calls[c.last] = w
	return c.last
}

// unwatched forgets who followed a value.
func (c *Conn) unwatched(watch uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, w := range c.calls {
		if w.watch == watch {
			delete(c.calls, id)
		}
	}
}

// answered gives an answer to who waits for it, if anybody does.
func (c *Conn) answered(id uint64, v any, err error, last bool) {
	c.mu.Lock()
	w := c.calls[id]
	if last || w.watch == 0 {
		delete(c.calls, id)
	}
	c.mu.Unlock()
	if w.to != nil {
		w.to.Answer(v, err)
	}
}

// Quiet tells the other process that nothing is unfinished on the tasks of this one, and nothing more will begin.
func (c *Conn) Quiet() { _ = c.send([]byte{quiet}) } // who does not hear it waits a little

// IsQuiet reports whether the other process has said the same, or is gone.
func (c *Conn) IsQuiet() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.quiet || c.gone != nil
}

// Hold asks the other process, a client, to send nothing more. When it has said its last, Held is closed.
func (c *Conn) Hold() { _ = c.send([]byte{holds}) } // who is gone sends nothing

// Held is closed when the other process sends nothing more.
func (c *Conn) Held() <-chan struct{} { return c.silent }

// hear takes what is said without a message.
func (c *Conn) hear(kind byte) error {
	switch kind {
	case quiet:
		c.mu.Lock()
		c.quiet = true
		c.mu.Unlock()
	case holds:
		c.sending.Lock()
		c.held = true
		c.sending.Unlock()
		return c.send([]byte{lasts})
	case lasts:
		c.silence()
	default:
		return ErrMalformed
	}
	return nil
}

// Waits reports whether anybody waits for an answer.
func (c *Conn) Waits() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.calls) > 0
}

// Receive takes what the other process has sent.
func (c *Conn) Receive(b []byte) error {
	if len(b) == 0 {
		return ErrMalformed
	}
	kind, b := b[0], b[1:]
	if kind >= quiet && len(b) == 0 {
		return c.hear(kind)
	}
	var id uint64
	if kind != tells {
		n := 0
		if id, n = binary.Uvarint(b); n <= 0 {
			return ErrMalformed
		}
		b = b[n:]
	}
	switch kind {
	case answers:
		v, answer, err := task.DecodeAnswer(b)
		if err != nil {
			answer = fmt.Errorf("%w: decode response: %w", ErrMalformed, err)
		}
		c.answered(id, v, answer, answer != nil)
		return err
	case tells, asks:
		var reply task.Reply
		if kind == asks {
			reply = &back{c, id}
		}
		m, err := task.DecodeMessage(b, c.prog, reply, named)
		if err != nil {
			if reply != nil {
				reply.Answer(nil, err)
			}
			return fmt.Errorf("%w: %w", ErrMalformed, err)
		}
		if c.follow(m) {
			c.to(m)
		}
		return nil
	}
	return ErrMalformed
}

// follow notes the watches of the other process, which end with it. It reports whether that is there still.
func (c *Conn) follow(m task.Message) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.gone != nil {
		return false
	}
	switch m := m.(type) {
	case *task.Watch:
		c.feeds[m.ID] = m.Task
	case *task.Unwatch:
		if !m.Resync {
			delete(c.feeds, m.ID)
		}
	}
	return true
}

// Gone ends the Conn, as Lost does, and for good.
func (c *Conn) Gone(why error) {
	c.sending.Lock()
	c.mu.Lock()
	c.gone = why
	c.mu.Unlock()
	c.sending.Unlock()
	c.silence()
	c.Lost(why)
}

// Lost says that the other process has ended, and another one may take its place. Who waits for an answer gets why, and
// what the other process followed here is followed no more.
func (c *Conn) Lost(why error) {
	c.sending.Lock()
	c.mu.Lock()
	calls, feeds := c.calls, c.feeds
	c.calls, c.feeds = map[uint64]call{}, map[uint64]int{}
	c.mu.Unlock()
	c.sending.Unlock()
	for _, id := range sorted(calls) {
		calls[id].to.Answer(nil, why)
	}
	for _, id := range sorted(feeds) {
		c.to(&task.Unwatch{Task: feeds[id], ID: id})
	}
}

func sorted[V any](m map[uint64]V) []uint64 {
	var ids []uint64
	for id := range m {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

// back brings an answer to the process that asked.
type back struct {
	c  *Conn
	id uint64
}

// Answer implements task.Reply.
func (r *back) Answer(v any, err error) {
	b := binary.AppendUvarint([]byte{answers}, r.id)
	out, bad := task.EncodeAnswer(b, v, err)
	if bad == nil {
		bad = r.c.send(out)
	}
	if bad != nil {
		out, _ = task.EncodeAnswer(b, nil, bad)
		_ = r.c.send(out) // where that fails, too, nobody is there any more
	}
}
