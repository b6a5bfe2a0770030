package link

import (
	"encoding/binary"
	"testing"
)

type nopHandler struct{}

func (nopHandler) Receive(*Link, [][]byte) {}
func (nopHandler) Gone(*Link, error)       {}

// FuzzFrames checks that arbitrary input is either accepted or rejected with an error. The delivered messages must
// match the frames in the input.
func FuzzFrames(f *testing.F) {
	frames := func(fs ...[]byte) (b []byte) {
		for _, f := range fs {
			b = appendBytes(b, f)
		}
		return b
	}
	f.Add(frames(append(rawFrame(kindMessages, 0, 1), 1, 'a', 1, 'b'), rawFrame(kindConfirmed, 0)))
	f.Add(frames(append(rawFrame(kindPart, 0, 1, 4, 0), 1, 2), append(rawFrame(kindPart, 0, 2, 4, 2), 1, 2)))
	f.Add(frames(rawFrame(kindConfirmed, 1), encodeEnd(&closeError{ErrClosed, "bye"})))
	f.Add((&hello{from: Peer{"client", 3}, number: 1}).encode())
	f.Add((&welcome{from: Peer{"worker", 3}}).encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if h, err := decodeHello(b); err == nil && len(h.encode()) > len(b) {
			t.Errorf("%x became %+v", b, h)
		}
		decodeWelcome(b)

		h := New(Options{Self: Peer{"worker", 1}})
		defer h.Close()
		l := newLink(h, nopHandler{})
		close(l.acceptDone)
		c, _ := newPipe()
		if _, refusal := l.attach(c, 1, progress{}, Peer{"odd", 1}); refusal != nil {
			t.Fatal(refusal)
		}
		l.out.add([]byte("something"))
		l.out.take()
		for taken := uint64(0); len(b) > 0; {
			n, size := binary.Uvarint(b)
			if size <= 0 || n > uint64(len(b)-size) {
				break
			}
			frame := b[size:][:n]
			b = b[size+int(n):]
			if l.handleFrame(c, frame) != nil {
				break
			}
			if frame[0] != kindConfirmed {
				taken++
			}
			if l.in.received != taken {
				t.Fatalf("%d frames were taken, and %d count", taken, l.in.received)
			}
		}
		l.Close()
	})
}
