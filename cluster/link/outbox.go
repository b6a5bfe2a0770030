package link

import (
	"encoding/binary"
	"fmt"
)

const (
	// frameSize is the maximum payload of a frame, in bytes. A message that does not fit in one frame is split into
	// parts. The size is well below the 4 MB that gRPC accepts at a time.
	frameSize = 512 << 10
	// window is how many bytes the sender may get ahead of the peer's handler. This limit bounds the peer's memory use.
	window = 8 << 20
	// Messages of up to maxCopiedSize bytes are copied into a frame's buffer. For short messages, copying is cheaper
	// than keeping a separate slice.
	maxCopiedSize = 4 << 10
	// The initial and maximum sizes of the buffers that short messages are copied into.
	minBufferSize, maxBufferSize = 512, 64 << 10
)

// A frame is a batch of messages, or one part of a long message.
type frame struct {
	kind          byte
	total, offset int
	size          int
	body          [][]byte
	ownsTail      bool // the last slice of body is the outbox's own buffer, and may be appended to
	// spare is leftover buffer space that later short messages can be copied into. It is valid only while ownsTail is
	// false.
	spare  []byte
	inline [3][]byte
}

// An outbox buffers outgoing frames until they are acknowledged.
type outbox struct {
	frames   []*frame // ordered by sequence number, without gaps
	first    uint64   // the sequence number of frames[0]
	next     int      // index of the next frame to send
	sentOnce int      // frames before this index were sent at least once and must not change
	bytes    int      // total size of frames
	inFlight int      // bytes in frames[:next]
	bufSize  int      // size of the next buffer to allocate for short messages
}

func (o *outbox) add(m []byte) {
	if len(m) > frameSize {
		for at := 0; at < len(m); at += frameSize {
			part := m[at:min(at+frameSize, len(m))]
			f := &frame{kind: kindPart, total: len(m), offset: at, size: len(part)}
			f.body = append(f.inline[:0], part)
			o.push(f)
		}
		return
	}
	var prefix [binary.MaxVarintLen64]byte
	length := prefix[:binary.PutUvarint(prefix[:], uint64(len(m)))]
	f := o.frameFor(len(length) + len(m))
	if len(m) <= maxCopiedSize {
		buf := o.buffer(f, len(length)+len(m))
		*buf = append(append(*buf, length...), m...)
	} else {
		buf := o.buffer(f, len(length))
		*buf = append(*buf, length...)
		f.spare, f.ownsTail = (*buf)[len(*buf):], false
		f.body = append(f.body, m)
	}
	f.size += len(length) + len(m)
	o.bytes += len(length) + len(m)
}

func (o *outbox) push(f *frame) {
	o.frames = append(o.frames, f)
	o.bytes += f.size
}

// frameFor returns a frame with space for n more bytes. It reuses the last frame if that frame is unsent and has enough
// space. Otherwise it adds a new frame.
func (o *outbox) frameFor(n int) *frame {
	if last := len(o.frames) - 1; last >= o.sentOnce {
		if f := o.frames[last]; f.kind == kindMessages && f.size+n <= frameSize {
			return f
		}
	}
	f := &frame{kind: kindMessages}
	f.body = f.inline[:0]
	o.push(f)
	return f
}

// buffer returns a buffer at the end of f.body that has room for n more bytes. It adds a new buffer if necessary.
func (o *outbox) buffer(f *frame, n int) *[]byte {
	if last := len(f.body) - 1; f.ownsTail && cap(f.body[last])-len(f.body[last]) >= n {
		return &f.body[last]
	} else if f.ownsTail {
		o.bufSize = min(2*o.bufSize, maxBufferSize)
	}
	if f.ownsTail || cap(f.spare) < n {
		o.bufSize = max(o.bufSize, minBufferSize)
		f.spare = make([]byte, 0, max(n, o.bufSize))
	}
	f.body = append(f.body, f.spare)
	f.ownsTail = true
	return &f.body[len(f.body)-1]
}

func (o *outbox) ready() bool { return o.next < len(o.frames) && o.inFlight < window }

// take returns the next frame to send and its sequence number.
func (o *outbox) take() (*frame, uint64) {
	f := o.frames[o.next]
	number := o.first + uint64(o.next)
	o.next++
	o.inFlight += f.size
	if o.next > o.sentOnce {
		o.sentOnce = o.next
		if f.kind == kindMessages && f.size < o.bufSize/2 {
			o.bufSize /= 2
		}
	}
	return f, number
}

// dropAcked drops the frames that the peer has acknowledged, up to and including the given sequence number.
func (o *outbox) dropAcked(number uint64) error {
	sent := o.first + uint64(o.next) - 1
	if number+1 < o.first || number > sent {
		return fmt.Errorf("invalid acknowledgment of frame %d: the last frame acknowledged was %d, and the last frame sent "+
			"was %d", number, o.first-1, sent)
	}
	n := int(number + 1 - o.first)
	for i, f := range o.frames[:n] {
		o.bytes -= f.size
		o.inFlight -= f.size
		o.frames[i] = nil
	}
	o.frames = o.frames[n:]
	o.first += uint64(n)
	o.next -= n
	o.sentOnce -= n
	return nil
}

// resume is called after a reconnect. It rewinds the outbox to the first frame that the peer has not received.
func (o *outbox) resume(p progress) error {
	lastSent := o.first + uint64(o.sentOnce) - 1
	if p.handled+1 < o.first || p.received < p.handled || p.received > lastSent {
		return fmt.Errorf("invalid progress report (frame %d received, frame %d processed): the last frame acknowledged "+
			"was %d, and the last frame sent was %d",
			p.received, p.handled, o.first-1, lastSent)
	}
	o.next, o.inFlight = int(p.received+1-o.first), 0
	for _, f := range o.frames[:o.next] {
		o.inFlight += f.size
	}
	return o.dropAcked(p.handled)
}
