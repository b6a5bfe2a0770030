package link

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
)

// writerYields is the number of times that the writer goroutine calls runtime.Gosched before it sends a frame. Yielding
// lets other goroutines add more messages to the frame.
var writerYields = 2

// runConn sends and receives the link's frames on c until c fails. It reports whether any frame was received.
func (l *Link) runConn(c Conn) bool {
	var writer sync.WaitGroup
	writer.Go(func() {
		if l.write(c) != nil {
			c.Close()
		}
	})
	gotFrame, err := l.read(c)
	l.detach(c, err)
	c.Close()
	writer.Wait()
	return gotFrame
}

// write sends queued frames for as long as c is the link's connection.
func (l *Link) write(c Conn) error {
	for {
		l.mu.Lock()
		for l.conn == c && (l.sending == c || l.err == nil && !l.out.ready() && !l.in.ackDue()) {
			l.work.Wait()
		}
		l.mu.Unlock()
		for i := 0; i < writerYields && !l.host.o.Batched; i++ {
			runtime.Gosched()
		}
		l.mu.Lock()
		if l.conn != c {
			l.mu.Unlock()
			return nil
		}
		if l.sending == c { // sendDirectly began to use the connection while l.mu was released
			l.mu.Unlock()
			continue
		}
		if l.err != nil {
			reason := l.peerReason
			l.mu.Unlock()
			if reason == nil {
				return nil
			}
			return c.Send([][]byte{encodeEnd(reason)})
		}
		err := l.sendFrame(c)
		l.mu.Unlock()
		if err != nil {
			return err
		}
	}
}

// sendFrame sends the next queued frame, or a bare acknowledgment if no frame is ready. The caller holds l.mu, which
// sendFrame releases during the write.
func (l *Link) sendFrame(c Conn) error {
	h := frameHeader{kind: kindConfirmed, ack: l.in.takeAck()}
	var body [][]byte
	if l.out.ready() {
		var f *frame
		f, h.number = l.out.take()
		h.kind, h.total, h.offset = f.kind, uint64(f.total), uint64(f.offset)
		body = f.body
	}
	l.sending = c
	l.mu.Unlock()
	frame := append(make([][]byte, 0, 1+len(body)), h.append(make([]byte, 0, maxHeaderSize)))
	err := c.Send(append(frame, body...))
	if l.mu.Lock(); l.sending == c {
		l.sending = nil
	}
	return err
}

// read processes the frames that arrive on the connection c, until c fails or the peer closes the link. If this side
// closes the link, reading continues until the peer closes the connection.
func (l *Link) read(c Conn) (gotFrame bool, err error) {
	for {
		b, err := c.Receive()
		if err != nil {
			return gotFrame, err
		}
		gotFrame = true
		if err := l.handleFrame(c, b); err != nil {
			if end := new(closeError); errors.As(err, &end) {
				l.end(end, nil, true)
				return gotFrame, err
			}
			l.protocolViolation(err)
		}
	}
}

// handleFrame processes the acknowledgment and the messages in one frame. It returns a *closeError if the peer has
// closed the link. Any other error means that the frame is invalid.
func (l *Link) handleFrame(c Conn, b []byte) error {
	h, rest, end, err := decodeFrame(b)
	if end != nil && err == nil {
		return end
	}
	l.readMu.Lock()
	defer l.readMu.Unlock()
	messages := 0
	if h.kind == kindMessages && err == nil {
		messages, err = countMessages(rest)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn != c || l.err != nil {
		return nil
	}
	if err != nil {
		return err
	}
	if err := l.handleAck(h.ack); err != nil || h.kind == kindConfirmed {
		return err
	}
	if err := l.in.checkNext(h.number, len(rest)); err != nil {
		return err
	}
	f := receivedFrame{size: len(rest), encoded: rest}
	if f.reassembled, err = l.reassemble(h, rest); err != nil {
		return err
	}
	if h.kind == kindPart {
		f.encoded = nil
	}
	l.in.add(f)
	l.traffic.count(-messages)
	if l.in.claimDelivery() && (messages != 1 || !l.deliverDirectly()) {
		l.host.running.Go(l.deliver)
	}
	return nil
}

// reassemble adds a part to a multi-part message. It returns the message when the last part arrives.
func (l *Link) reassemble(h frameHeader, part []byte) ([]byte, error) {
	at := uint64(len(l.partial))
	if h.kind == kindMessages {
		if at > 0 {
			return nil, fmt.Errorf("frame %d contains whole messages, but the previous message is incomplete after %d "+
				"bytes", h.number, at)
		}
		return nil, nil
	}
	if h.offset != at || len(part) == 0 || h.total > Longest || at+uint64(len(part)) > h.total ||
		at > 0 && h.total != uint64(cap(l.partial)) {
		return nil, fmt.Errorf("frame %d contains %d bytes at offset %d of a %d-byte message, but the previous frames "+
			"delivered %d bytes of a %d-byte message", h.number,
			len(part), h.offset, h.total, at, cap(l.partial))
	}
	// Copying a large part is slow, so release the lock to avoid blocking Link.Send.
	l.mu.Unlock()
	if at == 0 {
		l.partial = make([]byte, 0, h.total)
	}
	l.partial = append(l.partial, part...)
	l.mu.Lock()
	if uint64(len(l.partial)) < h.total {
		return nil, nil
	}
	message := l.partial
	l.partial = nil
	return message, nil
}
