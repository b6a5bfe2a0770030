package sandbox

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
)

// Frame is one message between parent and child.
type Frame struct {
	Kind byte
	Data []byte
}

// Kinds below FirstKind are the package's own. Of these only Stdout and Stderr come out of
// Run.Frames.
const (
	Stdout    byte = 1 // what the program prints
	Stderr    byte = 2 // what it prints with print and println
	FirstKind byte = 16
)

const (
	kindReady byte = iota + 3
	kindRequest
	kindTaken // the child has read the request
	kindDone
	kindCrash
	kindPlaces
	kindStuck
)

const (
	maxFrame  = 64 << 20
	firstRoom = 1 << 19 // for the first bytes of a frame; few have more
)

// frames reads and writes frames on a pair of pipes. Writing is safe for several goroutines.
type frames struct {
	r *bufio.Reader

	begun, ended atomic.Int64 // how many writes have

	mu sync.Mutex
	w  io.Writer
}

func newFrames(r io.Reader, w io.Writer) *frames {
	return &frames{r: bufio.NewReaderSize(r, 64<<10), w: w}
}

func (f *frames) write(kind byte, data []byte) error {
	if len(data) > maxFrame {
		return fmt.Errorf("write frame: frame too large (%d bytes)", len(data))
	}
	f.begun.Add(1)
	defer f.ended.Add(1)
	buf := make([]byte, 5, 5+len(data))
	buf[0] = kind
	binary.LittleEndian.PutUint32(buf[1:], uint32(len(data)))
	f.mu.Lock()
	defer f.mu.Unlock()
	_, err := f.w.Write(append(buf, data...))
	return err
}

func (f *frames) read() (Frame, error) {
	var head [5]byte
	if _, err := io.ReadFull(f.r, head[:]); err != nil {
		return Frame{}, err
	}
	n := binary.LittleEndian.Uint32(head[1:])
	if n > maxFrame {
		return Frame{}, fmt.Errorf("read frame: frame too large (%d bytes)", n)
	}
	// Room is made as the bytes come: a broken head may name any size.
	data := make([]byte, min(n, firstRoom))
	_, err := io.ReadFull(f.r, data)
	if left := int64(n) - firstRoom; err == nil && left > 0 {
		var rest []byte
		if rest, err = io.ReadAll(io.LimitReader(f.r, left)); err == nil && int64(len(rest)) < left {
			err = io.ErrUnexpectedEOF
		}
		data = append(data, rest...)
	}
	return Frame{head[0], data}, err
}
