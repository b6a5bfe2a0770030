package link

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"
)

// A Handler receives the messages that arrive on links.
//
// Calls for one link never overlap. While a call runs, the link buffers up to 8 MB of incoming frames, and then applies
// backpressure. Acknowledgments are still processed, so a handler can wait for space in the send queue (Link.Room)
// without deadlocking.
type Handler interface {
	// Receive is called with messages in the order in which they were sent. The handler may keep each message, but not
	// the outer slice, which is reused.
	//
	// The messages of one call share a buffer, so keeping one message keeps the whole buffer in memory. A handler that
	// needs only a short message should keep a copy of it instead.
	Receive(from *Link, messages [][]byte)
	// Gone is called when a link ends, for example because the peer has exited, restarted, refused the link, or been
	// unreachable for too long. It is not called if this process closed the link.
	//
	// Gone is the last call for the link. Unacknowledged messages may or may not have arrived, and none will arrive
	// later.
	Gone(from *Link, cause error)
}

// Options configures a Host. Only Self is always required.
type Options struct {
	Self Peer
	// Dial connects to an address. An error that matches ErrRefused or ErrProtocol ends the link. Other errors are
	// retried.
	Dial func(ctx context.Context, addr string) (Conn, error)
	// Accept is called for each new incoming link, and returns the link's handler. An error refuses the link, and the
	// error's text is sent to the peer. Accept may call Link.Send, but the messages are held until Accept returns. If
	// Accept is nil, all links are refused.
	Accept func(l *Link, greeting []byte) (Handler, error)
	// Lost is the reconnect timeout: a link that stays disconnected for this long ends with ErrLost. The default is 30
	// seconds. The timeout starts when the disconnection is detected, which can take up to 15 seconds.
	Lost time.Duration
	// Batched is for applications that do their own batching and acknowledging. It makes links send without delay, and
	// acknowledge only once a second. These slower acknowledgments can make the peer's Link.Room block longer.
	Batched bool
	// After starts a timer that calls f in a new goroutine, and returns a function that cancels the timer. The default
	// uses time.AfterFunc.
	After func(d time.Duration, f func()) (stop func() bool)
	// Random returns a number in [0, 1) to add jitter to the reconnect delay. The default is rand.Float64.
	Random func() float64
	// Report, if set, receives the error when an incoming connection is refused or its handshake fails. Report may be
	// called concurrently.
	Report func(error)
}

const (
	// handshakeTimeout limits the duration of a handshake. closeTimeout limits the wait for the peer to close a
	// connection.
	handshakeTimeout = 10 * time.Second
	closeTimeout     = time.Second
)

// A Host is this process's endpoint. It owns all incoming and outgoing links.
type Host struct {
	o Options

	mu         sync.Mutex
	closed     bool
	running    sync.WaitGroup // counts the host's goroutines and the running calls of Serve
	lastNumber uint64         // the number of the last dialed link
	dialed     map[*Link]bool
	callers    map[string]*caller
}

// A caller is a remote process and the links that it has opened to this host.
type caller struct {
	incarnation uint64
	links       map[uint64]*Link
}

// New returns a Host without links.
func New(o Options) *Host {
	if o.Lost == 0 {
		o.Lost = 30 * time.Second
	}
	if o.After == nil {
		o.After = afterFunc
	}
	if o.Random == nil {
		o.Random = rand.Float64
	}
	if o.Report == nil {
		o.Report = func(error) {}
	}
	if o.Accept == nil {
		o.Accept = func(*Link, []byte) (Handler, error) { return nil, errors.New("this process does not accept links") }
	}
	return &Host{o: o, dialed: map[*Link]bool{}, callers: map[string]*caller{}}
}

// Dial returns a link to the process at addr without blocking. Messages are queued until the link connects. peerID is
// the expected ID of the peer, or "" to accept any. The greeting is passed to the peer's Options.Accept.
//
// Two processes may have several links. Each has its own ordering, connection and flow control, so that long messages
// on one link do not delay another.
func (h *Host) Dial(addr, peerID string, greeting []byte, handler Handler) *Link {
	l := newLink(h, handler)
	l.addr, l.wantID, l.greeting = addr, peerID, greeting
	h.mu.Lock()
	h.lastNumber++
	l.number = h.lastNumber
	close(l.acceptDone)
	closed := h.closed
	if !closed {
		h.dialed[l] = true
		h.running.Go(l.dial)
	}
	h.mu.Unlock()
	if closed {
		l.Close()
	}
	return l
}

// Close closes all links, and waits for their handlers and connections to finish. Calling it from a handler would
// deadlock. Unacknowledged messages may be lost; to flush a link first, call Link.Room(ctx, 0).
func (h *Host) Close() {
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	for _, l := range h.Links() {
		l.Close()
	}
	h.running.Wait()
}

// Links returns the open links.
func (h *Host) Links() []*Link {
	h.mu.Lock()
	defer h.mu.Unlock()
	links := make([]*Link, 0, len(h.dialed))
	for l := range h.dialed {
		links = append(links, l)
	}
	for _, c := range h.callers {
		for _, l := range c.links {
			links = append(links, l)
		}
	}
	return links
}

// start runs f in a goroutine that Close waits for. It does nothing after Close.
func (h *Host) start(f func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.closed {
		h.running.Go(f)
	}
}

func (h *Host) forget(l *Link) {
	id := l.Peer().ID
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.dialed, l)
	if c := h.callers[id]; c != nil && c.links[l.number] == l {
		delete(c.links, l.number)
		if len(c.links) == 0 {
			delete(h.callers, id)
		}
	}
}

// Serve handles an incoming connection until it fails, and then closes it.
func (h *Host) Serve(c Conn) {
	defer c.Close()
	h.mu.Lock()
	if h.closed {
		h.mu.Unlock()
		return
	}
	h.running.Add(1)
	h.mu.Unlock()
	defer h.running.Done()

	stop := h.o.After(handshakeTimeout, c.Close)
	b, err := c.Receive()
	if !stop() {
		err = fmt.Errorf("timed out after %v", handshakeTimeout)
	}
	if err != nil {
		h.o.Report(fmt.Errorf("%s connected but sent no handshake: %w", c.Remote(), err))
		return
	}
	hi, err := decodeHello(b)
	if mismatch := new(versionMismatch); errors.As(err, &mismatch) {
		h.refuse(c, &closeError{ErrRefused, mismatch.describe(h.o.Self)})
		return
	} else if err != nil {
		text := fmt.Sprintf("%s received an invalid handshake from %s: %v", h.o.Self, c.Remote(), err)
		h.refuse(c, &closeError{ErrProtocol, text})
		return
	}
	l, refusal := h.admit(c, hi)
	if refusal != nil {
		h.refuse(c, refusal)
		return
	} else if l == nil {
		return
	}
	ownProgress, refusal := l.attach(c, hi.attempt, hi.progress, hi.from)
	if refusal == errStaleHandshake {
		return
	} else if refusal != nil {
		h.refuse(c, refusal)
		return
	}
	if err := c.Send([][]byte{(&welcome{from: h.o.Self, progress: ownProgress}).encode()}); err != nil {
		l.detach(c, err)
		return
	}
	l.runConn(c)
}

func (h *Host) refuse(c Conn, refusal *closeError) {
	h.o.Report(refusal)
	sendRefusal(c, refusal, h.o.After)
}

// sendRefusal answers a handshake with a refusal, and waits briefly for the peer to read it and close the connection.
func sendRefusal(c Conn, refusal *closeError, after func(time.Duration, func()) func() bool) {
	if c.Send([][]byte{(&welcome{refusal: refusal}).encode()}) != nil {
		return
	}
	stop := after(closeTimeout, c.Close)
	defer stop()
	for {
		if _, err := c.Receive(); err != nil {
			return
		}
	}
}

// admit finds or creates the link for an incoming handshake.
//
// If the host is closing, admit returns (nil, nil). An error would stop the dialer from retrying, although this process
// may only be restarting.
func (h *Host) admit(c Conn, hi *hello) (*Link, *closeError) {
	self := h.o.Self
	if hi.wantID != "" && hi.wantID != self.ID {
		return nil, &closeError{ErrWrongPeer,
			fmt.Sprintf("%s expected to reach %s but reached %s", hi.from, hi.wantID, self)}
	}
	if hi.peerKnown && hi.knownIncarnation != self.Incarnation {
		return nil, &closeError{ErrRestarted, fmt.Sprintf("%s has restarted: it is now incarnation %d (previously %d)",
			self, self.Incarnation, hi.knownIncarnation)}
	}

	h.mu.Lock()
	if h.closed {
		h.mu.Unlock()
		return nil, nil
	}
	from := h.callers[hi.from.ID]
	var replaced *caller
	switch {
	case from != nil && hi.from.Incarnation < from.incarnation:
		h.mu.Unlock()
		return nil, &closeError{ErrRefused, fmt.Sprintf("%s has already seen a newer incarnation of process %s (known: %d, "+
			"received: %d): a process must use a higher incarnation number each time it "+
			"starts", self, hi.from, from.incarnation, hi.from.Incarnation)}
	case from == nil || hi.from.Incarnation > from.incarnation:
		replaced = from
		from = &caller{incarnation: hi.from.Incarnation, links: map[uint64]*Link{}}
		h.callers[hi.from.ID] = from
	}
	l, isNew := from.links[hi.number], false
	if l == nil && !hi.peerKnown {
		l, isNew = newLink(h, nil), true
		l.peer, l.addr, l.number = hi.from, c.Remote(), hi.number
		from.links[hi.number] = l
	} else if len(from.links) == 0 {
		delete(h.callers, hi.from.ID)
	}
	h.mu.Unlock()

	if replaced != nil {
		for _, old := range replaced.links {
			old.end(&closeError{ErrRestarted, fmt.Sprintf("%s has restarted: it is now incarnation %d (previously %d)",
				hi.from, hi.from.Incarnation, replaced.incarnation)}, nil, true)
		}
	}
	switch {
	case l == nil:
		return nil, &closeError{ErrLost, fmt.Sprintf("%s abandoned the link to %s after being disconnected for %v",
			self, hi.from, h.o.Lost)}
	case isNew:
		handler, err := h.o.Accept(l, hi.greeting)
		if err != nil {
			refusal := &closeError{ErrRefused, fmt.Sprintf("%s refused the link: %v", self, err)}
			l.end(refusal, refusal, false)
		}
		l.handler = handler
		close(l.acceptDone)
	default:
		<-l.acceptDone
	}
	return l, nil
}
