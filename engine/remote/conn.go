// Package remote implements the message protocol between the workers of a module, and between
// workers and remote clients. The caller supplies the transport, which must deliver frames in order
// and exactly once.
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

// Conn exchanges a module's messages with one peer process. Both processes need the same task.Program, either compiled
// locally or obtained from task.DecodeCatalog.
type Conn struct {
	// OnThrottle, if set, is called when the peer calls Throttle. Set it before the first Receive.
	OnThrottle func()

	prog    *task.Program
	send    func(b []byte) error
	deliver func(m task.Message)

	mu         sync.Mutex
	lastCallID uint64
	calls      map[uint64]call
	// peerWatches tracks the peer's subscriptions, so that they can be canceled if it disconnects. It maps each watch
	// ID to the watched task.
	peerWatches map[uint64]int
	closeErr    error
	peerIdle    bool

	// sendMu keeps the connection's state from changing in the middle of a send. Senders hold the read lock. Take the
	// write lock to change c.held or c.closeErr. Conn.Lost also takes it to remove the pending calls.
	sendMu sync.RWMutex
	held   bool
	// peerStopped is closed when the peer has stopped sending.
	peerStopped     chan struct{}
	markPeerStopped func()
}

// call is a request that is awaiting a reply.
type call struct {
	reply task.Reply
	// watchID is the ID of a task.Watch request, which gets many replies. It is 0 for a request with a single reply.
	watchID uint64
}

// Frame types. The type is the first byte of a frame.
const (
	frameMessage  = 1 // a message that needs no reply
	frameRequest  = 2 // a call ID and a message
	frameReply    = 3 // a call ID and its reply
	frameQuiet    = 4 // no payload: the sender's tasks are idle
	frameHold     = 5 // no payload: asks a client to stop sending
	frameLast     = 6 // no payload: the client has stopped sending
	frameThrottle = 7 // no payload: asks a worker to begin no records for a moment
)

// ErrMalformed is returned by Receive for an invalid frame.
var ErrMalformed = errors.New("malformed data from another process")

// NewConn returns a Conn for a module. The send callback transmits a frame to the peer; it may return an error only if
// the frame will never arrive. The deliver callback receives each message from the peer. Neither callback may block.
func NewConn(p *task.Program, send func(b []byte) error, deliver func(m task.Message)) *Conn {
	c := &Conn{
		prog: p, send: send, deliver: deliver, calls: map[uint64]call{}, peerWatches: map[uint64]int{},
		peerStopped: make(chan struct{}),
	}
	c.markPeerStopped = sync.OnceFunc(func() { close(c.peerStopped) })
	return c
}

// NumberCallsFrom makes the call IDs start after n. A restarted worker uses it to avoid the IDs of its previous
// process. Otherwise, a late answer to an old call could match a new call.
func (c *Conn) NumberCallsFrom(n uint64) { c.lastCallID = n }

// funcName returns the wire name of a function in a path. Only built-in functions can be sent.
func funcName(f *path.Func) (string, error) {
	if dataflow.BuiltinFunc(f.Name) != nil {
		return f.Name, nil
	}
	return "", fmt.Errorf("the path uses %s, which exists only in this program and not in the module's process: use "+
		"functions from package ops, or select the values and process them in the client", f.Name)
}

func lookupFunc(name string) (*path.Func, error) {
	if f := dataflow.BuiltinFunc(name); f != nil {
		return f, nil
	}
	return nil, fmt.Errorf("%w: unknown function %q", ErrMalformed, name)
}

// Send sends a message to the peer. The peer's answer is passed to the message's Reply.
//
// If the peer no longer accepts messages, nothing is sent and the Reply receives task.ErrMoved. If the peer exits
// before it answers, the Reply receives the error that is passed to Conn.Gone.
func (c *Conn) Send(m task.Message) {
	reply := task.ReplyOf(m)
	err := c.trySend(m, reply)
	if err == nil {
		return
	}
	if reply != nil {
		reply.Answer(nil, err)
	} else if failed := task.NotSent(m, err); failed != nil {
		c.deliver(failed)
	}
}

// trySend sends a message. If it returns an error, no reply will arrive.
func (c *Conn) trySend(m task.Message, reply task.Reply) error {
	c.sendMu.RLock()
	defer c.sendMu.RUnlock()
	if c.held || c.closeErr != nil {
		return task.ErrMoved
	}
	b := append(make([]byte, 0, 96), frameMessage) // 96 bytes are enough for a small append request
	var id uint64
	if reply != nil {
		id = c.registerCall(m, reply)
		b = binary.AppendUvarint(append(b[:0], frameRequest), id)
	}
	if u, ok := m.(*task.Unwatch); ok && !u.Resync {
		c.dropWatchCalls(u.ID)
	}
	b, err := task.EncodeMessage(b, c.prog, m, funcName)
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

// registerCall registers a pending call and returns its ID.
func (c *Conn) registerCall(m task.Message, reply task.Reply) (id uint64) {
	w := call{reply: reply}
	if m, ok := m.(*task.Watch); ok {
		w.watchID = m.ID
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastCallID++
	c.calls[c.lastCallID] = w
	return c.lastCallID
}

// dropWatchCalls removes the pending calls of a canceled watch.
func (c *Conn) dropWatchCalls(watch uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, w := range c.calls {
		if w.watchID == watch {
			delete(c.calls, id)
		}
	}
}

// deliverReply delivers a reply to its call, if the call is still pending. Most calls end with their first reply. A
// task.Watch request gets many replies, and stays pending until isLast is true.
func (c *Conn) deliverReply(id uint64, v any, err error, isLast bool) {
	c.mu.Lock()
	w := c.calls[id]
	if isLast || w.watchID == 0 {
		delete(c.calls, id)
	}
	c.mu.Unlock()
	if w.reply != nil {
		w.reply.Answer(v, err)
	}
}

// Quiet notifies the peer that this process's tasks are idle and will start no new work.
func (c *Conn) Quiet() { _ = c.send([]byte{frameQuiet}) } // if the send fails, the peer times out

// IsQuiet reports whether the peer has called Quiet or has disconnected.
func (c *Conn) IsQuiet() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.peerIdle || c.closeErr != nil
}

// Hold asks the client at the other end to stop sending. Use Held to wait for its confirmation.
func (c *Conn) Hold() { _ = c.send([]byte{frameHold}) } // ignore errors: a lost peer has stopped anyway

// Held returns a channel that is closed when the peer has obeyed a Hold request and stopped sending.
func (c *Conn) Held() <-chan struct{} { return c.peerStopped }

// handleControl handles a frame that has no payload.
func (c *Conn) handleControl(kind byte) error {
	switch kind {
	case frameQuiet:
		c.mu.Lock()
		c.peerIdle = true
		c.mu.Unlock()
	case frameHold:
		c.sendMu.Lock()
		c.held = true
		c.sendMu.Unlock()
		return c.send([]byte{frameLast})
	case frameThrottle:
		if c.OnThrottle != nil {
			c.OnThrottle()
		}
	case frameLast:
		c.markPeerStopped()
	default:
		return ErrMalformed
	}
	return nil
}

// Throttle asks the worker at the other end to begin no records for a moment.
func (c *Conn) Throttle() { _ = c.send([]byte{frameThrottle}) } // the caller repeats it

// Waits reports whether any call is awaiting a reply.
func (c *Conn) Waits() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.calls) > 0
}

// Receive handles a frame from the peer.
func (c *Conn) Receive(b []byte) error {
	if len(b) == 0 {
		return ErrMalformed
	}
	kind, b := b[0], b[1:]
	if kind >= frameQuiet && len(b) == 0 {
		return c.handleControl(kind)
	}
	var id uint64
	if kind != frameMessage {
		n := 0
		if id, n = binary.Uvarint(b); n <= 0 {
			return ErrMalformed
		}
		b = b[n:]
	}
	switch kind {
	case frameReply:
		v, answer, err := task.DecodeAnswer(b)
		if err != nil {
			answer = fmt.Errorf("%w: decode response: %w", ErrMalformed, err)
		}
		c.deliverReply(id, v, answer, answer != nil)
		return err
	case frameMessage, frameRequest:
		var reply task.Reply
		if kind == frameRequest {
			reply = &remoteReply{c, id}
		}
		m, err := task.DecodeMessage(b, c.prog, reply, lookupFunc)
		if err != nil {
			if reply != nil {
				reply.Answer(nil, err)
			}
			return fmt.Errorf("%w: %w", ErrMalformed, err)
		}
		if c.trackWatch(m) {
			c.deliver(m)
		}
		return nil
	}
	return ErrMalformed
}

// trackWatch records an incoming Watch or Unwatch in c.peerWatches, so that the watches can be canceled when the peer
// disconnects. It returns false if the Conn is closed.
func (c *Conn) trackWatch(m task.Message) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closeErr != nil {
		return false
	}
	switch m := m.(type) {
	case *task.Watch:
		c.peerWatches[m.ID] = m.Task
	case *task.Unwatch:
		if !m.Resync {
			delete(c.peerWatches, m.ID)
		}
	}
	return true
}

// Gone closes the Conn permanently after the peer has exited. It fails pending calls with the given error, and cancels
// the peer's watches.
func (c *Conn) Gone(cause error) {
	c.sendMu.Lock()
	c.mu.Lock()
	c.closeErr = cause
	c.mu.Unlock()
	c.sendMu.Unlock()
	c.markPeerStopped()
	c.Lost(cause)
}

// Lost handles the exit of the peer, but leaves the Conn open for a replacement process. Pending calls fail with the
// given error, and the peer's watches are canceled.
func (c *Conn) Lost(cause error) {
	c.sendMu.Lock()
	c.mu.Lock()
	calls, watches := c.calls, c.peerWatches
	c.calls, c.peerWatches = map[uint64]call{}, map[uint64]int{}
	c.mu.Unlock()
	c.sendMu.Unlock()
	for _, id := range sortedIDs(calls) {
		calls[id].reply.Answer(nil, cause)
	}
	for _, id := range sortedIDs(watches) {
		c.deliver(&task.Unwatch{Task: watches[id], ID: id})
	}
}

func sortedIDs[V any](m map[uint64]V) []uint64 {
	var ids []uint64
	for id := range m {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

// remoteReply is a task.Reply that sends the answer to the peer.
type remoteReply struct {
	c  *Conn
	id uint64
}

// Answer implements task.Reply.
func (r *remoteReply) Answer(v any, err error) {
	b := binary.AppendUvarint([]byte{frameReply}, r.id)
	out, sendErr := task.EncodeAnswer(b, v, err)
	if sendErr == nil {
		sendErr = r.c.send(out)
	}
	if sendErr != nil {
		out, _ = task.EncodeAnswer(b, nil, sendErr)
		_ = r.c.send(out) // if this fails too, the peer has disconnected
	}
}
