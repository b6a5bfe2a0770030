package link

// This file implements a fast path for lightly loaded links, which sends and delivers a message without handing it to
// another goroutine. A handoff wakes an OS thread, which takes about as long as a loopback network hop. That cost is
// negligible for a batch of messages, but not for a single request or response.

// Immediate is an optional interface for a Handler. It lets the goroutine that reads the connection deliver a message
// itself, which saves a goroutine switch.
type Immediate interface {
	// TryReceive is like Receive for one message, but must not block. If handling the message would block, TryReceive
	// returns false without handling it, and the link calls Receive instead.
	TryReceive(from *Link, message []byte) bool
}

// directBytes limits the fast path in which Link.Send writes to the connection itself. The fast path is used only while
// at most this many bytes are unacknowledged. That amount always fits in the connection's buffer, so the write cannot
// block.
const directBytes = 4 << 10

// An alternation detects a request-response pattern, in which a link sends and receives single messages in turn.
// Batching cannot help such a link.
type alternation struct {
	// These fields are the lengths of the current and the previous run of consecutive messages in one direction. Sent
	// messages count as positive and received ones as negative, so -2 means two messages received in a row.
	run, before int
}

// count records n sent messages if n is positive, or -n received messages if n is negative.
func (a *alternation) count(n int) {
	if (n > 0) != (a.run > 0) {
		a.run, a.before = 0, a.run
	}
	a.run += n
}

// replies reports whether the latest traffic looks like a request and its reply: exactly one message sent, then exactly
// one received.
func (a *alternation) replies() bool { return a.before == 1 && a.run == -1 }

// sendDirectly tries to write the newly queued message on the caller's goroutine. It returns false if the message must
// be left to the writer goroutine. The caller holds l.mu.
func (l *Link) sendDirectly() bool {
	c := l.conn
	if c == nil || l.sending == c || l.out.bytes > directBytes {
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

// deliverDirectly tries to deliver a message on the reading goroutine, through Immediate.TryReceive. It returns true if
// nothing remains to be delivered. The caller holds l.mu, and the inbox must contain exactly one message.
func (l *Link) deliverDirectly() bool {
	h, ok := l.handler.(Immediate)
	if !ok {
		return false
	}
	f := l.in.frames[0]
	l.mu.Unlock()
	ok = h.TryReceive(l, (&reader{b: f.messages}).bytes())
	l.mu.Lock()
	if !ok {
		return false
	}
	l.in.frames[0], l.in.frames = arrival{}, l.in.frames[:0]
	l.markHandled(f.size)
	l.in.busy = l.err != nil
	return !l.in.busy
}
