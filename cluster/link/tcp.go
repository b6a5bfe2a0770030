package link

import (
	"bufio"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/credentials"
)

const (
	// maxFrameSize is the longest frame that a connection accepts.
	maxFrameSize = 4 << 20
	// An idle connection sends an empty frame every keepaliveInterval. A connection is closed after maxIdleIntervals
	// consecutive intervals in which it has received nothing. TCP's own keepalive is not sufficient, because it does
	// not detect a frozen process.
	keepaliveInterval = 3 * time.Second
	maxIdleIntervals  = 5
)

// A tcpConn implements Conn over TCP. Each frame has a 4-byte length prefix. Send and Receive do their I/O directly on
// the calling goroutine.
type tcpConn struct {
	auth   credentials.AuthInfo // the result of the TLS handshake, on the listener's side
	raw    net.Conn
	stream net.Conn // the raw connection, or a TLS connection that wraps it
	in     *bufio.Reader

	sendMu sync.Mutex
	out    *bufio.Writer

	sent atomic.Bool // data was sent in the current keepalive interval
	// idleIntervals is how long the current Read has been blocked, measured in keepalive intervals. It is negative when
	// no Read is in progress.
	idleIntervals atomic.Int32
	closed        atomic.Bool
}

func newTCPConn(raw, stream net.Conn) *tcpConn {
	c := &tcpConn{raw: raw, stream: stream, out: bufio.NewWriterSize(stream, 32<<10)}
	c.in = bufio.NewReaderSize(c, 32<<10)
	c.idleIntervals.Store(math.MinInt32)
	return c
}

// Read reads from the socket on behalf of the buffered reader c.in. Each call restarts the keepalive timeout.
func (c *tcpConn) Read(p []byte) (int, error) {
	c.idleIntervals.Store(0)
	n, err := c.stream.Read(p)
	if c.idleIntervals.Swap(math.MinInt32) >= maxIdleIntervals && err != nil {
		err = fmt.Errorf("no response for %v", maxIdleIntervals*keepaliveInterval)
	}
	return n, err
}

// keepAlive sends keepalive frames at the given interval, and closes the connection if the peer stays silent for too
// long.
func (c *tcpConn) keepAlive(interval time.Duration) {
	time.AfterFunc(interval, func() {
		if c.closed.Load() || c.idleIntervals.Add(1) >= maxIdleIntervals {
			c.Close()
			return
		}
		c.keepAlive(interval) // reschedule first, because the write can block
		if !c.sent.Swap(false) && c.sendMu.TryLock() {
			defer c.sendMu.Unlock()
			_ = c.write(nil) // ignore the error: Receive also detects a broken connection
		}
	})
}

func (c *tcpConn) Send(frame [][]byte) error {
	c.sent.Store(true)
	c.sendMu.Lock()
	defer c.sendMu.Unlock()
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
		if size > maxFrameSize {
			return nil, fmt.Errorf("a frame of %d bytes exceeds the limit of %d bytes", size, maxFrameSize)
		}
		if size > 0 {
			frame := make([]byte, size)
			_, err = io.ReadFull(c.in, frame)
			return frame, err
		}
	}
}

// Close closes the socket directly. It skips the TLS close notification, because writing that could block.
func (c *tcpConn) Close() {
	c.closed.Store(true)
	_ = c.raw.Close() // fails only if it is closed already
}

func (c *tcpConn) Remote() string { return c.raw.RemoteAddr().String() }

// certificate returns the caller's verified certificate, or nil without TLS.
func (c *tcpConn) certificate() *x509.Certificate {
	if t, ok := c.auth.(credentials.TLSInfo); ok && len(t.State.PeerCertificates) > 0 {
		return t.State.PeerCertificates[0]
	}
	return nil
}
