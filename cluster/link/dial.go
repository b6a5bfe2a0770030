package link

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// The delay between connection attempts starts at firstPause and doubles up to longestPause.
const firstPause, longestPause = 10 * time.Millisecond, 2 * time.Second

// dial connects the link, and reconnects with backoff after each failure until the link ends.
func (l *Link) dial() {
	pause := firstPause
	for {
		if l.connect() {
			pause = firstPause
		}
		again := make(chan struct{})
		stop := l.host.o.After(time.Duration(float64(pause)*(1+l.host.o.Random())/2), func() { close(again) })
		select {
		case <-again:
		case <-l.alive.Done():
			stop()
			return
		}
		pause = min(2*pause, longestPause)
	}
}

// connect opens one connection, and uses it for the link until it fails. The result is true if the connection delivered
// a frame or stayed up for a while. The caller then resets its backoff.
func (l *Link) connect() bool {
	c, err := l.host.o.Dial(l.alive, l.addr)
	if err == nil {
		defer c.Close()
		if err = l.greet(c); err == nil {
			stop := l.host.o.After(longestPause, func() {})
			return l.runConn(c) || !stop()
		}
	}
	if no := new(closeError); errors.As(err, &no) {
		l.end(no, nil, true)
	} else if errors.Is(err, ErrRefused) || errors.Is(err, ErrProtocol) {
		l.end(&closeError{err, fmt.Sprintf("%s: %v", l.name(), err)}, nil, true)
	}
	l.mu.Lock()
	l.connErr = err
	l.mu.Unlock()
	return false
}

// greet performs the handshake on a new connection and attaches the connection to the link.
func (l *Link) greet(c Conn) error {
	// If the link is closed during the handshake, close the connection too. Delay this by closeTimeout, so that there
	// is time to notify the peer.
	defer context.AfterFunc(l.alive, func() { l.host.o.After(closeTimeout, c.Close) })()
	late := l.host.o.After(handshakeTimeout, c.Close)

	l.mu.Lock()
	l.attempt++
	hi := &hello{from: l.host.o.Self, number: l.number, attempt: l.attempt, want: l.wantID, peerKnown: l.peerKnown,
		knownIncarnation: l.peer.Incarnation, taken: l.in.progress, greeting: l.greeting}
	l.mu.Unlock()
	err := c.Send([][]byte{hi.encode()})
	var b []byte
	if err == nil {
		b, err = c.Receive()
	}
	if !late() {
		return fmt.Errorf("no handshake response within %v", handshakeTimeout)
	}
	if err != nil {
		return fmt.Errorf("the connection closed during the handshake: %w", err)
	}
	w, err := decodeWelcome(b)
	other := new(versionMismatch)
	switch {
	case errors.As(err, &other):
		return &closeError{ErrProtocol, other.describe(l.host.o.Self)}
	case err != nil:
		return &closeError{ErrProtocol, fmt.Sprintf("%s sent an invalid handshake response: %v", l.name(), err)}
	case w.refusal != nil:
		return w.refusal
	case hi.want != "" && w.from.ID != hi.want:
		return &closeError{ErrWrongPeer, fmt.Sprintf("the process at %s is %s, not %s", l.addr, w.from, hi.want)}
	case hi.peerKnown && w.from != l.Peer():
		return &closeError{ErrRestarted, fmt.Sprintf("%s has restarted as process %s (incarnation %d)", l.name(), w.from,
			w.from.Incarnation)}
	}
	if _, no := l.attach(c, hi.attempt, w.taken, w.from); no != nil {
		return l.leave(c, no)
	}
	return nil
}

// leave aborts the handshake on c. It sends the given error to the peer, waits for the peer to close the connection,
// and returns that error.
func (l *Link) leave(c Conn, no *closeError) error {
	err := c.Send([][]byte{encodeEnd(no)})
	for err == nil {
		_, err = c.Receive()
	}
	return no
}

// errStaleGreeting is the error for a handshake that arrives late, after the link has accepted a newer connection.
var errStaleGreeting = &closeError{ErrLost, "the link is using a newer connection"}

// attach makes c the link's connection and resumes sending after the last frame that the peer received.
func (l *Link) attach(c Conn, attempt uint64, taken progress, peer Peer) (progress, *closeError) {
	l.reading.Lock()
	defer l.reading.Unlock()
	l.mu.Lock()
	if l.err != nil {
		defer l.mu.Unlock()
		if l.peerReason != nil {
			return progress{}, l.peerReason
		}
		return progress{}, &closeError{ErrLost, fmt.Sprintf("%s has abandoned the link: %v", l.host.o.Self, l.err)}
	}
	if attempt < l.attempt {
		defer l.mu.Unlock()
		return progress{}, errStaleGreeting
	}
	l.attempt = attempt
	if !l.peerKnown {
		l.peerKnown, l.peer = true, peer
		close(l.up)
	}
	if err := l.out.resume(taken); err != nil {
		l.mu.Unlock()
		return progress{}, l.protocolViolation(err)
	}
	l.wakeWaiters()
	before := l.conn
	l.conn, l.connErr = c, nil
	if l.stopLostTimer != nil {
		l.stopLostTimer()
	}
	mine := l.in.progress
	l.mu.Unlock()
	l.work.Broadcast()
	if before != nil {
		before.Close()
	}
	return mine, nil
}

// detach removes a failed connection from the link. The link ends unless it reconnects before the Options.Lost timeout
// expires.
func (l *Link) detach(c Conn, why error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.work.Broadcast()
	if l.conn != c {
		return
	}
	l.conn, l.connErr = nil, why
	l.breaks++
	if l.err != nil {
		return
	}
	breaks := l.breaks
	l.stopLostTimer = l.host.o.After(l.host.o.Lost, func() {
		l.mu.Lock()
		still := l.conn == nil && l.breaks == breaks
		l.mu.Unlock()
		if still {
			l.end(&closeError{ErrLost, fmt.Sprintf("the link to %s timed out after %v without a connection: %v", l.name(),
				l.host.o.Lost, why)}, nil, true)
		}
	})
}

// protocolViolation ends the link because the peer violated the protocol.
func (l *Link) protocolViolation(err error) *closeError {
	say := &closeError{ErrProtocol,
		fmt.Sprintf("%s closed the link because of a protocol violation: %v", l.host.o.Self, err)}
	l.end(&closeError{ErrProtocol, fmt.Sprintf("%s violated the link protocol: %v", l.name(), err)}, say, true)
	return say
}
