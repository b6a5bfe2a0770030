package link

// This file implements a fast path that sends and delivers a single request or response without switching goroutines.
// Handing a message to another goroutine wakes a thread, which costs about as much as a loopback network hop. Under
// load, all messages in a frame share that cost, but a single message would pay it in full.

// An Immediate is a Handler that can be called by the goroutine that reads the connection.
type Immediate interface {
	// TryReceive is like Receive for one message, but must not block. If handling the message would block, TryReceive
	// returns false without handling it, and the link calls Receive instead.
	TryReceive(from *Link, message []byte) bool
}

// directBytes is the maximum number of unacknowledged bytes at which a link still sends directly. This amount always
// fits in the connection's buffer, so Send does not block.
const directBytes = 4 << 10

// An alternation detects a request-response pattern, in which a link sends and receives single messages in turn.
// Batching cannot help such a link.
type alternation struct {
	// A run is a sequence of messages in one direction. These fields are the lengths of the current and the previous
	// run: positive for sent messages, negative for received ones.
	run, before int
}

// count records n sent messages if n is positive, or -n received messages if n is negative.
func (a *alternation) count(n int) {
	if (n > 0) != (a.run > 0) {
		a.run, a.before = 0, a.run
	}
	a.run += n
}

// replies reports whether the last two runs were one sent and then one received message.
func (a *alternation) replies() bool { return a.before == 1 && a.run == -1 }

// sendDirectly sends the most recently queued message, if it is safe to do so on the caller's goroutine. The caller
// holds l.mu.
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

// deliverDirectly offers a message to the handler's TryReceive. The inbox must hold exactly one frame with one message.
// The result reports whether nothing is left to deliver. The caller holds l.mu.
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
