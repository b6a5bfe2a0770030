package link

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
)

// preface is the first data that each side of a tcpConn sends. Its length matches the HTTP/2 preface,
// so that older, gRPC-only releases reject it instead of waiting for more bytes.
//
// One frame follows the preface:
//   - The dialer sends its node's name, for simulating network partitions.
//   - The listener sends its reason for refusing the connection, if any.
const preface = "ramalink frames 1\r\n\r\n\r\n\n"

func credentialsOf(tlsConfig *tls.Config) credentials.TransportCredentials {
	if tlsConfig == nil {
		return insecure.NewCredentials()
	}
	return credentials.NewTLS(tlsConfig)
}

// Network returns a dialer for Options.Dial. The dialer connects over TCP, and uses TLS unless tlsConfig is nil. It
// falls back to gRPC if the peer runs an earlier release.
func Network(tlsConfig *tls.Config) func(ctx context.Context, addr string) (Conn, error) {
	creds := credentialsOf(tlsConfig)
	fallback := GRPC(grpc.WithTransportCredentials(creds))
	return func(ctx context.Context, addr string) (Conn, error) {
		dialCtx, cancel := context.WithTimeout(ctx, handshakeTimeout)
		defer cancel()
		raw, err := new(net.Dialer).DialContext(dialCtx, "tcp", addr)
		if err != nil {
			return nil, err
		}
		stop := context.AfterFunc(dialCtx, func() { raw.Close() })
		c, refusal, err := dialTCP(dialCtx, creds, addr, raw)
		if inTime := stop(); inTime && err == nil && refusal == "" {
			c.keepAlive(keepaliveInterval)
			return c, nil
		}
		raw.Close()
		switch {
		case dialCtx.Err() != nil:
			return nil, fmt.Errorf("%s accepted the connection but did not respond: %w", addr, dialCtx.Err())
		case err != nil:
			// Fall back to gRPC, in case the peer runs an earlier release. If err is really a TLS failure, the gRPC
			// attempt will report that failure too.
			return fallback(ctx, addr)
		}
		return nil, errors.New(refusal)
	}
}

func dialTCP(ctx context.Context, creds credentials.TransportCredentials, addr string, raw net.Conn) (
	c *tcpConn, refusal string, err error,
) {
	stream, _, err := creds.ClientHandshake(ctx, addr, raw)
	if err != nil {
		return nil, "", err
	}
	c = newTCPConn(raw, stream)
	if err := c.sendPreface(netfault.Self().Agent()); err != nil {
		return nil, "", err
	}
	if _, matched, err := readPreface(c.in); !matched {
		return nil, "", errors.Join(err, ErrProtocol)
	}
	refusal, err = c.receiveText()
	return c, refusal, err
}

// sendPreface sends the preface, and then the text in one frame. It appends a newline to the text, because an empty
// frame would be mistaken for a keepalive.
func (c *tcpConn) sendPreface(text string) error {
	_, _ = c.out.WriteString(preface) // a write error is returned by the Send call below
	return c.Send([][]byte{[]byte(text + "\n")})
}

func (c *tcpConn) receiveText() (string, error) {
	b, err := c.Receive()
	return string(bytes.TrimSuffix(b, []byte("\n"))), err
}

// readPreface reads until it has the whole connection preface or finds a mismatch. It returns the bytes read, and
// whether they equal the preface.
func readPreface(r io.Reader) (read []byte, matched bool, err error) {
	read = make([]byte, 0, len(preface))
	for err == nil && len(read) < len(preface) && string(read) == preface[:len(read)] {
		var n int
		n, err = r.Read(read[len(read):cap(read)])
		read = read[:len(read)+n]
	}
	return read, string(read) == preface, err
}

// Listen accepts connections on l and passes them to server. Peers may use either plain TCP framing (see Network) or
// gRPC. If the listener fails, Listen calls onError. The returned function closes the listener and all connections.
func Listen(l net.Listener, tlsConfig *tls.Config, server Server, onError func(error)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	s := grpc.NewServer(append(ServerOptions(), grpc.Creds(&dispatcher{credentialsOf(tlsConfig), ctx, server}))...)
	Register(s, server)
	var serving sync.WaitGroup
	serving.Go(func() {
		if err := s.Serve(l); err != nil && ctx.Err() == nil {
			onError(err)
		}
	})
	return func() {
		cancel()
		s.Stop()
		serving.Wait()
	}
}

// A dispatcher lets this package's own TCP protocol share a port with gRPC. It hooks into the gRPC server's TLS
// handshake, and takes over each connection whose first bytes are this protocol's preface.
type dispatcher struct {
	credentials.TransportCredentials
	ctx    context.Context
	server Server
}

func (d *dispatcher) ServerHandshake(raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	defer context.AfterFunc(d.ctx, func() { raw.Close() })()
	stream, info, err := d.TransportCredentials.ServerHandshake(raw)
	if err != nil {
		return nil, nil, err
	}
	read, matched, err := readPreface(stream)
	if matched {
		c := newTCPConn(raw, stream)
		c.auth = info
		go d.serve(c)
		return nil, nil, credentials.ErrConnDispatched
	}
	return &replayConn{stream, io.MultiReader(bytes.NewReader(read), stream)}, info, err
}

func (d *dispatcher) serve(c *tcpConn) {
	defer c.Close()
	ctx, cancel := context.WithCancel(d.ctx)
	defer cancel()
	context.AfterFunc(ctx, c.Close)
	c.keepAlive(keepaliveInterval)
	agent, err := c.receiveText()
	if err != nil || c.raw.SetDeadline(time.Time{}) != nil { // clear gRPC's handshake deadline
		return
	}
	connected, err := netfault.Self().Admit(ctx, agent)
	if err != nil {
		_ = c.sendPreface(err.Error()) // best effort: the dialer retries even if it misses the reason
		return
	}
	context.AfterFunc(connected, c.Close)
	if c.sendPreface("") == nil {
		d.server.Serve(c)
	}
}

// replayConn wraps a connection from which some bytes were already read. Read returns those bytes again before any new
// data.
type replayConn struct {
	net.Conn
	from io.Reader
}

func (r *replayConn) Read(p []byte) (int, error) { return r.from.Read(p) }
