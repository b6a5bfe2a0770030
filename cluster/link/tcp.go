package link

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// largestFrame is the longest frame that a connection accepts. gRPC has the same limit.
	largestFrame = 4 << 20
	// beat is the keepalive interval. A side that has sent nothing for one interval sends an empty frame. A side that
	// has received nothing for silentBeats intervals closes the connection. TCP keepalive would not detect a frozen
	// process.
	beat        = 3 * time.Second
	silentBeats = 5
)

// A tcpConn sends each frame as a 4-byte length and the bytes. Unlike a gRPC stream, it has no goroutines of its own:
// Send and Receive make their system calls themselves.
type tcpConn struct {
	authenticated
	raw    net.Conn
	stream net.Conn // raw, or TLS on top of it
	in     *bufio.Reader

	sending sync.Mutex
	out     *bufio.Writer

	sent   atomic.Bool  // data was sent in the current keepalive interval
	silent atomic.Int32 // keepalive intervals since Read was called; negative outside Read
	closed atomic.Bool
}

func newTCPConn(raw, stream net.Conn) *tcpConn {
	c := &tcpConn{raw: raw, stream: stream, out: bufio.NewWriterSize(stream, 32<<10)}
	c.in = bufio.NewReaderSize(c, 32<<10)
	c.silent.Store(math.MinInt32)
	return c
}

// Read implements io.Reader for the buffered reader c.in. It resets the count of silent intervals.
func (c *tcpConn) Read(p []byte) (int, error) {
	c.silent.Store(0)
	n, err := c.stream.Read(p)
	if c.silent.Swap(math.MinInt32) >= silentBeats && err != nil {
		err = fmt.Errorf("no response for %v", silentBeats*beat)
	}
	return n, err
}

// keepAlive checks the connection once per interval, until it is closed.
func (c *tcpConn) keepAlive(interval time.Duration) {
	time.AfterFunc(interval, func() {
		if c.closed.Load() || c.silent.Add(1) >= silentBeats {
			c.Close()
			return
		}
		c.keepAlive(interval) // reschedule first, because the write can block
		if !c.sent.Swap(false) && c.sending.TryLock() {
			defer c.sending.Unlock()
			_ = c.write(nil) // after a write error, Receive fails too
		}
	})
}

func (c *tcpConn) Send(frame [][]byte) error {
	c.sent.Store(true)
	c.sending.Lock()
	defer c.sending.Unlock()
	return c.write(frame)
}

func (c *tcpConn) write(frame [][]byte) error {
	size := 0
	for _, b := range frame {
		size += len(b)
	}
	// Write errors can be ignored here, because the buffered writer returns its first error from Flush.
	_, _ = c.out.Write(binary.BigEndian.AppendUint32(c.out.AvailableBuffer(), uint32(size)))
	for _, b := range frame {
		_, _ = c.out.Write(b)
	}
	return c.out.Flush()
}

func (c *tcpConn) Receive() ([]byte, error) {
	for {
		head, err := c.in.Peek(4)
		if err != nil {
			return nil, err
		}
		size := binary.BigEndian.Uint32(head)
		_, _ = c.in.Discard(len(head)) // cannot fail: the bytes are buffered
		if size > largestFrame {
			return nil, fmt.Errorf("a frame of %d bytes exceeds the limit of %d bytes", size, largestFrame)
		}
		if size > 0 {
			frame := make([]byte, size)
			_, err = io.ReadFull(c.in, frame)
			return frame, err
		}
	}
}

// Close closes the socket without TLS's closing message, whose write could block.
func (c *tcpConn) Close() {
	c.closed.Store(true)
	_ = c.raw.Close() // fails only if it is closed already
}

func (c *tcpConn) Remote() string { return c.raw.RemoteAddr().String() }
