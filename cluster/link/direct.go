package link

// Handing a message to another goroutine wakes an OS thread, which takes about as long as sending the message over the
// loopback network. This file implements a fast path that avoids such handoffs for single requests and responses.

// Immediate is an optional interface for a Handler. It lets the goroutine that reads the connection deliver a message
// itself, which saves a goroutine switch.
type Immediate interface {
	// TryReceive is like Receive for one message, but must not block. If handling the message would block, TryReceive
	// returns false without handling it, and the link calls Receive instead.
	TryReceive(from *Link, message []byte) bool
}

// maxDirectBytes is the limit on unacknowledged data when Link.Send writes directly to the connection. This much data
// always fits in the connection's buffer, so a direct write never blocks.
const maxDirectBytes = 4 << 10

// A trafficPattern detects request-response traffic, in which a link alternately sends one message and receives one.
// Such traffic gains nothing from batching.
type trafficPattern struct {
	// A run is a series of messages in one direction. Sent messages count as positive, and received ones as negative.
	// For example, after sending 2 messages and then receiving 3, prevRun is 2 and run is -3.
	run, prevRun int
}

// count records messages that were sent or received. For example, count(3) records three sent messages, and count(-3)
// records three received messages.
func (a *trafficPattern) count(n int) {
	if (n > 0) != (a.run > 0) {
		a.run, a.prevRun = 0, a.run
	}
	a.run += n
}

// isRequestReply reports whether the latest traffic looks like a request and its reply: exactly one message sent, then
// exactly one received.
func (a *trafficPattern) isRequestReply() bool { return a.prevRun == 1 && a.run == -1 }

// sendDirectly tries to write the newly queued message on the caller's goroutine. It returns false if the message must
// be left to the writer goroutine. The caller holds l.mu.
func (l *Link) sendDirectly() bool {
	c := l.conn
	if c == nil || l.sending == c || l.out.bytes > maxDirectBytes {
		return false
	}
	// On failure, close the connection. The frame is sent again over the next connection.
	if l.sendFrame(c) != nil {
		l.mu.Unlock()
		c.Close()
		l.mu.Lock()
	}
	return !l.out.ready() && !l.in.ackDue() && l.err == nil
}

// deliverDirectly tries to pass a message straight to the handler, on the goroutine that read it. That message must be
// the only one in the inbox. The result is true if nothing is left to deliver. The caller holds l.mu.
func (l *Link) deliverDirectly() bool {
	h, ok := l.handler.(Immediate)
	if !ok {
		return false
	}
	f := l.in.frames[0]
	l.mu.Unlock()
	ok = h.TryReceive(l, (&reader{b: f.encoded}).bytes())
	l.mu.Lock()
	if !ok {
		return false
	}
	l.in.frames[0], l.in.frames = receivedFrame{}, l.in.frames[:0]
	l.markHandled(f.size)
	l.in.delivering = l.err != nil
	return !l.in.delivering
}
