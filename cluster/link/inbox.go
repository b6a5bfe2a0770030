package link

import (
	"fmt"
	"time"
)

const (
	// ackDelay is how long an acknowledgment may wait to be sent along with outgoing data. ackBytes is the amount of
	// unacknowledged data that ends this wait early.
	ackDelay = 5 * time.Millisecond
	ackBytes = window / 4
)

// A receivedFrame is a frame that has not been passed to the handler yet.
type receivedFrame struct {
	size int
	// The frame's messages stay in one buffer until they are delivered. Splitting them earlier would waste memory,
	// because a slice header can be larger than a short message.
	encoded     []byte
	reassembled []byte // the whole message, if this frame was its last part
}

// An inbox queues received frames for the handler and tracks which of them have been acknowledged.
type inbox struct {
	progress
	frames       []receivedFrame
	spare        []receivedFrame
	bytes        int  // total size of the unhandled frames
	delivering   bool // true while a goroutine is running Link.deliver
	acked        uint64
	unackedBytes int  // bytes handled but not yet acknowledged
	ackScheduled bool // the acknowledgment timer is running
	ackNow       bool
}

func (i *inbox) add(f receivedFrame) {
	i.received++
	i.bytes += f.size
	i.frames = append(i.frames, f)
}

// checkNext returns an error if a frame is out of sequence or exceeds the flow control window.
func (i *inbox) checkNext(number uint64, size int) error {
	if number != i.received+1 {
		return fmt.Errorf("received frame %d, but expected frame %d", number, i.received+1)
	}
	if i.bytes+size > window+2*frameSize {
		return fmt.Errorf("received frame %d while %d bytes were still unprocessed, but the flow control window is only %d "+
			"bytes", number, i.bytes, window)
	}
	return nil
}

func (i *inbox) claimDelivery() bool {
	was := i.delivering
	i.delivering = true
	return !was
}

// ackDue reports whether an acknowledgment must be sent now, even if there is no outgoing message to carry it.
func (i *inbox) ackDue() bool { return i.ackNow && i.acked < i.handled }

// takeAck returns the frame number to acknowledge, and records it as acknowledged.
func (i *inbox) takeAck() uint64 {
	i.acked, i.unackedBytes, i.ackNow = i.handled, 0, false
	return i.handled
}

// deliver passes frames to the handler until the inbox is empty. If the link has ended, it then calls the handler's
// Gone method.
func (l *Link) deliver() {
	<-l.acceptDone
	var messages [][]byte
	l.mu.Lock()
	defer l.mu.Unlock()
	for l.handler != nil && !l.muted {
		frames := l.in.frames
		l.in.frames, l.in.spare = l.in.spare, nil
		for _, f := range frames {
			if l.muted {
				return
			}
			l.mu.Unlock()
			messages = splitMessages(f.encoded, messages[:0])
			if f.reassembled != nil {
				messages = append(messages, f.reassembled)
			}
			if len(messages) > 0 {
				l.handler.Receive(l, messages)
				clear(messages)
			}
			l.mu.Lock()
			l.markHandled(f.size)
		}
		clear(frames)
		l.in.spare = frames[:0]
		if len(l.in.frames) > 0 {
			continue
		}
		if l.err == nil {
			l.in.delivering = false
			return
		}
		l.muted = true
		l.mu.Unlock()
		l.handler.Gone(l, l.err)
		l.mu.Lock()
	}
}

// markHandled records that the handler has finished a frame, and schedules the acknowledgment.
func (l *Link) markHandled(size int) {
	l.in.handled++
	l.in.bytes -= size
	l.in.unackedBytes += size
	if l.in.unackedBytes >= ackBytes {
		l.in.ackNow = true
		l.work.Signal()
	} else if !l.in.ackScheduled {
		l.in.ackScheduled = true
		pause := ackDelay
		if l.host.o.Batched {
			pause = time.Second
		}
		l.host.o.After(pause, func() {
			l.mu.Lock()
			l.in.ackScheduled, l.in.ackNow = false, true
			l.mu.Unlock()
			l.work.Signal()
		})
	}
}
