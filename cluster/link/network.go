package link

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/ramaworkshop/ramaworkshop/cluster/netfault"
	"github.com/ramaworkshop/ramaworkshop/cluster/sameuser"
)

// preface is the first data that each side of a tcpConn sends. It must never change, so that any two releases reach the
// handshake, which compares their protocol numbers.
//
// One frame follows the preface:
//   - The dialer sends its node's name, for simulating network partitions.
//   - The listener sends its reason for refusing the connection, if any.
const preface = "ramalink frames 1\r\n\r\n\r\n\n"

// Network returns a dialer for Options.Dial. The dialer connects over TCP, and uses TLS unless tlsConfig is nil.
func Network(tlsConfig *tls.Config) func(ctx context.Context, addr string) (Conn, error) {
	creds := sameuser.Credentials(tlsConfig)
	return func(ctx context.Context, addr string) (Conn, error) {
		dialCtx, cancel := context.WithTimeout(ctx, handshakeTimeout)
		defer cancel()
		raw, err := new(net.Dialer).DialContext(dialCtx, "tcp", addr)
		if err != nil {
			return nil, err
		}
		stop := context.AfterFunc(dialCtx, func() { raw.Close() })
		// A node's certificate has the name that all nodes share, and need not list the node's address.
		serverName := addr
		if tlsConfig != nil && tlsConfig.ServerName != "" {
			serverName = tlsConfig.ServerName
		}
		c, refusal, err := dialTCP(dialCtx, creds, serverName, raw)
		if inTime := stop(); inTime && err == nil && refusal == "" {
			c.keepAlive(keepaliveInterval)
			return c, nil
		}
		raw.Close()
		switch {
		case dialCtx.Err() != nil:
			return nil, fmt.Errorf("%s accepted the connection but did not respond: %w", addr, dialCtx.Err())
		case err != nil:
			return nil, fmt.Errorf("%s did not accept a link: %w", addr, err)
		}
		return nil, errors.New(refusal)
	}
}

func dialTCP(ctx context.Context, creds credentials.TransportCredentials, serverName string, raw net.Conn) (
	c *tcpConn, refusal string, err error,
) {
	stream, _, err := creds.ClientHandshake(ctx, serverName, raw)
	if err != nil {
		return nil, "", err
	}
	c = newTCPConn(raw, stream)
	if err := c.sendPreface(netfault.Self().Agent()); err != nil {
		return nil, "", err
	}
	refusal, err = c.receivePreface()
	return c, refusal, err
}

// sendPreface sends the preface, and then the text in one frame. It appends a newline to the text, because an empty
// frame would be mistaken for a keepalive.
func (c *tcpConn) sendPreface(text string) error {
	_, _ = c.out.WriteString(preface) // a write error is returned by the Send call below
	return c.Send([][]byte{[]byte(text + "\n")})
}

// receivePreface reads what sendPreface has sent, and returns the text.
func (c *tcpConn) receivePreface() (string, error) {
	for i := range len(preface) { // byte by byte, because another kind of process may send less and then wait
		b, err := c.in.ReadByte()
		if err != nil {
			return "", err
		}
		if b != preface[i] {
			return "", errors.New("the process does not use the link protocol")
		}
	}
	b, err := c.Receive()
	return string(bytes.TrimSuffix(b, []byte("\n"))), err
}

// acceptRetryDelay is the pause after a failure to accept a connection, as when the process has too many open files.
const acceptRetryDelay = time.Second

// Listen accepts connections on l and passes them to server. If accepting fails, Listen calls onError and retries. The
// returned function closes the listener and all connections.
func Listen(l net.Listener, tlsConfig *tls.Config, server Server, onError func(error)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	creds := sameuser.Credentials(tlsConfig)
	var accepting sync.WaitGroup
	accepting.Go(func() {
		for ctx.Err() == nil {
			raw, err := l.Accept()
			if err == nil {
				go serveTCP(ctx, creds, raw, server)
			} else if ctx.Err() == nil {
				onError(err)
				select {
				case <-ctx.Done():
				case <-time.After(acceptRetryDelay):
				}
			}
		}
	})
	return func() {
		cancel()
		l.Close()
		accepting.Wait()
	}
}

// serveTCP exchanges the prefaces on an incoming connection, and serves it until it fails or ctx ends.
func serveTCP(ctx context.Context, creds credentials.TransportCredentials, raw net.Conn, server Server) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { raw.Close() })
	timeout := time.AfterFunc(handshakeTimeout, cancel)
	defer timeout.Stop()
	stream, auth, err := creds.ServerHandshake(raw)
	if err != nil {
		return
	}
	c := newTCPConn(raw, stream)
	defer c.Close()
	c.auth = auth
	agent, err := c.receivePreface()
	if err != nil || !timeout.Stop() {
		return
	}
	connected, err := netfault.Self().Admit(ctx, agent)
	if err != nil {
		_ = c.sendPreface(err.Error()) // best effort: the dialer retries even if it misses the reason
		return
	}
	context.AfterFunc(connected, c.Close)
	if c.sendPreface("") == nil {
		c.keepAlive(keepaliveInterval)
		server.Serve(c)
	}
}
