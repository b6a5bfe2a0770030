package link

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// Longest is the maximum size of a message, in bytes.
const Longest = 256 << 20

// A Link carries messages both ways between this process and another one. Its methods may be called from any
// goroutine, including from handlers.
type Link struct {
	host     *Host
	handler  Handler
	number   uint64
	attempt  uint64 // the number of the latest connection attempt
	addr     string
	wantID   string // ID of the process that was dialed
	greeting []byte

	ctx        context.Context // canceled when the link ends
	cancel     context.CancelFunc
	up         chan struct{} // closed when the link first connects
	acceptDone chan struct{} // for an incoming link, closed when Accept has returned

	// readMu is held while a received frame is processed, so that the link cannot switch connections in the middle of a
	// frame.
	readMu  sync.Mutex
	partial []byte // the received parts of an incomplete message

	mu            sync.Mutex
	work          sync.Cond // wakes the writer when there is data or the connection changes
	peer          Peer
	peerKnown     bool  // set once the peer field is valid
	conn          Conn  // the current connection, or nil
	connErr       error // the error of the last connection or connection attempt
	disconnects   int
	detachedAt    time.Time   // when the latest connection failed
	stopLostTimer func() bool // cancels the reconnect timeout (Options.Lost)
	err           error       // why the link has ended
	peerReason    *closeError // why the link has ended, as reported to the peer; may be nil
	muted         bool        // if set, the handler gets no further calls

	sending Conn // the connection on which a frame is being sent, or nil
	traffic trafficPattern

	out          outbox
	waiters      []roomWaiter
	maxThreshold int // the largest threshold in the waiters slice
	in           inbox
}

// A roomWaiter is a sender that is blocked in Link.Room because too many bytes are unacknowledged. The ready channel is
// closed when at most threshold bytes remain.
type roomWaiter struct {
	threshold int
	ready     chan struct{}
}

func newLink(h *Host, handler Handler) *Link {
	l := &Link{host: h, handler: handler, up: make(chan struct{}), acceptDone: make(chan struct{})}
	l.ctx, l.cancel = context.WithCancel(context.Background())
	l.work.L = &l.mu
	l.out.first = 1
	return l
}

// Peer returns the identity of the remote process. For a dialed link, the result is valid only after Ready has
// succeeded.
func (l *Link) Peer() Peer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.peer
}

// Send queues a message, which the caller must not modify afterwards. Send never blocks, so the queue is unbounded; use
// Link.Waiting or Link.Room for backpressure. Send fails if the message exceeds the size limit (Longest) or the link
// has ended.
func (l *Link) Send(message []byte) error {
	if len(message) > Longest {
		return fmt.Errorf("a message of %d bytes exceeds the link's limit of %d bytes: split it into several messages",
			len(message), Longest)
	}
	l.mu.Lock()
	if l.err != nil {
		l.mu.Unlock()
		return l.err
	}
	l.out.add(message)
	isRequestReply := l.traffic.isRequestReply()
	l.traffic.count(1)
	sent := isRequestReply && l.sendDirectly()
	l.mu.Unlock()
	if !sent {
		l.work.Broadcast()
	}
	return nil
}

// Connected reports whether the link currently has a connection. A link survives the loss of its connection if it
// reconnects within the Options.Lost timeout.
func (l *Link) Connected() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.conn != nil
}

// Downtime returns the time since the link lost its connection. It is 0 if the link is connected, or has never been.
func (l *Link) Downtime() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn != nil || l.detachedAt.IsZero() {
		return 0
	}
	return time.Since(l.detachedAt)
}

// Waiting returns the number of outgoing bytes that the peer has not acknowledged. A message is acknowledged only after
// the peer's Handler has processed it.
func (l *Link) Waiting() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.out.bytes
}

// Room waits for room in the send queue: it blocks until at most maxBytes are unacknowledged. Pass 0 to wait until the
// peer has handled all messages. Room fails if the link or ctx ends first.
func (l *Link) Room(ctx context.Context, maxBytes int) error {
	l.mu.Lock()
	if l.err != nil || l.out.bytes <= maxBytes {
		defer l.mu.Unlock()
		return l.err
	}
	r := roomWaiter{maxBytes, make(chan struct{})}
	l.waiters, l.maxThreshold = append(l.waiters, r), max(l.maxThreshold, maxBytes)
	l.mu.Unlock()
	select {
	case <-r.ready:
		return nil
	case <-l.ctx.Done():
		return l.err
	case <-ctx.Done():
		l.removeWaiter(r)
		return fmt.Errorf("%d bytes are still queued for %s: %w", l.Waiting(), l.name(), ctx.Err())
	}
}

func (l *Link) removeWaiter(r roomWaiter) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, other := range l.waiters {
		if other.ready == r.ready {
			l.waiters = append(l.waiters[:i], l.waiters[i+1:]...)
			return
		}
	}
}

// handleAck removes the acknowledged frames, up to the given frame number, from the outbox. It then wakes senders that
// are waiting for outbox space.
func (l *Link) handleAck(number uint64) error {
	full := !l.out.ready()
	if err := l.out.dropAcked(number); err != nil {
		return err
	}
	if full && l.out.ready() {
		l.work.Signal()
	}
	l.wakeWaiters()
	return nil
}

func (l *Link) wakeWaiters() {
	if len(l.waiters) == 0 || l.out.bytes > l.maxThreshold {
		return
	}
	remaining := l.waiters[:0]
	l.maxThreshold = 0
	for _, r := range l.waiters {
		if l.out.bytes <= r.threshold {
			close(r.ready)
		} else {
			remaining, l.maxThreshold = append(remaining, r), max(l.maxThreshold, r.threshold)
		}
	}
	clear(l.waiters[len(remaining):])
	l.waiters = remaining
}

// Ready waits until the peer has accepted the link. It fails if the peer refuses. If ctx ends first, the error
// includes the last connection error.
func (l *Link) Ready(ctx context.Context) error {
	select {
	case <-l.up:
	case <-l.ctx.Done():
	case <-ctx.Done():
	}
	l.mu.Lock()
	peerKnown, connErr, err := l.peerKnown, l.connErr, l.err
	l.mu.Unlock()
	if peerKnown || err != nil {
		return err
	}
	if connErr == nil {
		return fmt.Errorf("%s has not responded yet: %w", l.name(), ctx.Err())
	}
	return fmt.Errorf("%s is not reachable yet (%w): %w", l.name(), ctx.Err(), connErr)
}

// Close ends the link on both sides. The handler gets no further calls, although one may still be in progress.
// Unacknowledged messages may be lost.
func (l *Link) Close() {
	l.end(&closeError{ErrClosed, "this process has closed the link to " + l.name()},
		&closeError{ErrClosed, l.host.o.Self.String() + " has closed the link"}, false)
}

// name describes the peer for error messages.
func (l *Link) name() string {
	p := l.Peer()
	switch {
	case p.ID != "":
		return fmt.Sprintf("%s (%s)", p, l.addr)
	case l.wantID != "":
		return fmt.Sprintf("%s (%s)", l.wantID, l.addr)
	}
	return l.addr
}

// end terminates the link with the given cause, unless it has already ended. A non-nil peerReason is sent to the peer.
// If notifyHandler is set, Handler.Gone is called.
func (l *Link) end(cause, peerReason *closeError, notifyHandler bool) {
	l.mu.Lock()
	if l.err != nil {
		l.mu.Unlock()
		return
	}
	l.err = cause
	l.out = outbox{first: 1}
	l.muted = !notifyHandler
	c := l.conn
	l.peerReason = peerReason
	if l.stopLostTimer != nil {
		l.stopLostTimer()
	}
	run := notifyHandler && l.in.claimDelivery()
	l.mu.Unlock()
	l.cancel()
	l.work.Broadcast()
	if run {
		l.host.start(l.deliver)
	}
	if c != nil && peerReason != nil {
		l.host.o.After(closeTimeout, c.Close)
	} else if c != nil {
		c.Close()
	}
	l.host.forget(l)
}
