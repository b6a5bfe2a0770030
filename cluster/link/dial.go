package link

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// The delay between connection attempts starts at minBackoff and doubles up to maxBackoff.
const minBackoff, maxBackoff = 10 * time.Millisecond, 2 * time.Second

// dial connects the link, and reconnects with backoff after each failure until the link ends.
func (l *Link) dial() {
	backoff := minBackoff
	for {
		if l.connect() {
			backoff = minBackoff
		}
		retry := make(chan struct{})
		stop := l.host.o.After(time.Duration(float64(backoff)*(1+l.host.o.Random())/2), func() { close(retry) })
		select {
		case <-retry:
		case <-l.ctx.Done():
			stop()
			return
		}
		backoff = min(2*backoff, maxBackoff)
	}
}

// connect opens one connection for the link, and blocks until it fails. It reports whether the connection worked well
// enough to reset the backoff: it delivered a frame, or stayed up for at least maxBackoff.
func (l *Link) connect() bool {
	c, err := l.host.o.Dial(l.ctx, l.addr)
	if err == nil {
		defer c.Close()
		if err = l.handshake(c); err == nil {
			stop := l.host.o.After(maxBackoff, func() {})
			return l.runConn(c) || !stop()
		}
	}
	if closeErr := new(closeError); errors.As(err, &closeErr) {
		l.end(closeErr, nil, true)
	} else if errors.Is(err, ErrRefused) || errors.Is(err, ErrProtocol) {
		l.end(&closeError{err, fmt.Sprintf("%s: %v", l.name(), err)}, nil, true)
	}
	l.mu.Lock()
	l.connErr = err
	l.mu.Unlock()
	return false
}

// handshake introduces this process to the peer on a new connection, and attaches the connection to the link.
func (l *Link) handshake(c Conn) error {
	// If the link closes during the handshake, close the connection too. The delay leaves time to notify the peer.
	defer context.AfterFunc(l.ctx, func() { l.host.o.After(closeTimeout, c.Close) })()
	stopTimer := l.host.o.After(handshakeTimeout, c.Close)

	l.mu.Lock()
	l.attempt++
	hi := &hello{from: l.host.o.Self, number: l.number, attempt: l.attempt, wantID: l.wantID, peerKnown: l.peerKnown,
		knownIncarnation: l.peer.Incarnation, progress: l.in.progress, greeting: l.greeting}
	l.mu.Unlock()
	err := c.Send([][]byte{hi.encode()})
	var b []byte
	if err == nil {
		b, err = c.Receive()
	}
	if !stopTimer() {
		return fmt.Errorf("no handshake response within %v", handshakeTimeout)
	}
	if err != nil {
		return fmt.Errorf("the connection closed during the handshake: %w", err)
	}
	w, err := decodeWelcome(b)
	switch {
	case err != nil:
		return &closeError{ErrProtocol, fmt.Sprintf("%s sent an invalid handshake response: %v", l.name(), err)}
	case w.refusal != nil:
		return w.refusal
	case hi.wantID != "" && w.from.ID != hi.wantID:
		return &closeError{ErrWrongPeer, fmt.Sprintf("the process at %s is %s, not %s", l.addr, w.from, hi.wantID)}
	case hi.peerKnown && w.from != l.Peer():
		return &closeError{ErrRestarted, fmt.Sprintf("%s has restarted as process %s (incarnation %d)", l.name(), w.from,
			w.from.Incarnation)}
	}
	if _, refusal := l.attach(c, hi.attempt, w.progress, w.from); refusal != nil {
		return l.abortHandshake(c, refusal)
	}
	return nil
}

// abortHandshake sends reason to the peer, waits for the peer to close c, and returns reason.
func (l *Link) abortHandshake(c Conn, reason *closeError) error {
	err := c.Send([][]byte{encodeEnd(reason)})
	for err == nil {
		_, err = c.Receive()
	}
	return reason
}

// errStaleHandshake is the error for a handshake that arrives late, after the link has accepted a newer connection.
var errStaleHandshake = &closeError{ErrLost, "the link is using a newer connection"}

// attach makes c the link's connection, and resumes sending after the last frame that the peer received. The result
// says which of the peer's frames this side has received and handled.
func (l *Link) attach(c Conn, attempt uint64, peerProgress progress, peer Peer) (progress, *closeError) {
	l.readMu.Lock()
	defer l.readMu.Unlock()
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
		return progress{}, errStaleHandshake
	}
	l.attempt = attempt
	if !l.peerKnown {
		l.peerKnown, l.peer = true, peer
		close(l.up)
	}
	if err := l.out.resume(peerProgress); err != nil {
		l.mu.Unlock()
		return progress{}, l.protocolViolation(err)
	}
	l.wakeWaiters()
	oldConn := l.conn
	l.conn, l.connErr = c, nil
	if l.stopLostTimer != nil {
		l.stopLostTimer()
	}
	ownProgress := l.in.progress
	l.mu.Unlock()
	l.work.Broadcast()
	if oldConn != nil {
		oldConn.Close()
	}
	return ownProgress, nil
}

// detach removes a failed connection from the link. The link ends unless it reconnects before the Options.Lost timeout
// expires.
func (l *Link) detach(c Conn, cause error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.work.Broadcast()
	if l.conn != c {
		return
	}
	l.conn, l.connErr = nil, cause
	l.disconnects++
	if l.err != nil {
		return
	}
	breaks := l.disconnects
	l.detachedAt = time.Now()
	l.stopLostTimer = l.host.o.After(l.host.o.Lost, func() {
		l.mu.Lock()
		stillDown := l.conn == nil && l.disconnects == breaks
		l.mu.Unlock()
		if stillDown {
			l.end(&closeError{ErrLost, fmt.Sprintf("the link to %s timed out after %v without a connection: %v", l.name(),
				l.host.o.Lost, cause)}, nil, true)
		}
	})
}

// protocolViolation ends the link because the peer violated the protocol. It returns the error to send to the peer.
func (l *Link) protocolViolation(err error) *closeError {
	peerReason := &closeError{ErrProtocol,
		fmt.Sprintf("%s closed the link because of a protocol violation: %v", l.host.o.Self, err)}
	l.end(&closeError{ErrProtocol, fmt.Sprintf("%s violated the link protocol: %v", l.name(), err)}, peerReason, true)
	return peerReason
}
