package link

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// listen serves s until the test ends, and returns the address.
func listen(t testing.TB, s Server, tlsConfig *tls.Config) (addr string) {
	t.Helper()
	at, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(Listen(at, tlsConfig, s, func(err error) { t.Error(err) }))
	return at.Addr().String()
}

// mutualTLS returns TLS configurations for a server and a client. The same CA signs both certificates.
func mutualTLS(t *testing.T) (server, client *tls.Config) {
	ca := newCertificate(t, nil)
	pool := x509.NewCertPool()
	pool.AddCert(ca.Leaf)
	server = &tls.Config{Certificates: []tls.Certificate{*newCertificate(t, ca)}, ClientCAs: pool,
		ClientAuth: tls.RequireAndVerifyClientCert}
	return server, &tls.Config{Certificates: []tls.Certificate{*newCertificate(t, ca)}, RootCAs: pool}
}

type serverFunc func(Conn)

func (f serverFunc) Serve(c Conn) { f(c) }

func TestListenRequiresCertificate(t *testing.T) {
	server, client := mutualTLS(t)
	_, stranger := mutualTLS(t)
	stranger.RootCAs = client.RootCAs
	addr := listen(t, serverFunc(func(c Conn) { t.Error("the connection was accepted"); c.Close() }), server)
	for name, security := range map[string]*tls.Config{
		"no TLS": nil, "no certificate": {RootCAs: client.RootCAs}, "another authority": stranger,
	} {
		if c, err := Network(security)(timeoutCtx(t), addr); err == nil {
			c.Close()
			t.Errorf("%s: connected", name)
		}
	}
}

// The certificate must match the configured name of the server, and not the address that is dialed.
func TestDialVerifiesServerName(t *testing.T) {
	server, client := mutualTLS(t)
	listed := listen(t, serverFunc(func(c Conn) { c.Close() }), server)
	unlisted := strings.Replace(listed, "127.0.0.1", "localhost", 1)
	for _, test := range []struct {
		addr, serverName string
		connects         bool
	}{{unlisted, "127.0.0.1", true}, {listed, "another name", false}} {
		client.ServerName = test.serverName
		c, err := Network(client)(timeoutCtx(t), test.addr)
		if err == nil {
			c.Close()
		}
		if (err == nil) != test.connects {
			t.Errorf("dial %s as %q: %v", test.addr, test.serverName, err)
		}
	}
}

// A worker's old address may now belong to another kind of server. The dialer must keep retrying until it learns the
// new address, so the error must not be one that ends the link.
func TestDialAnotherServer(t *testing.T) {
	at, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer at.Close()
	go func() {
		if c, err := at.Accept(); err == nil {
			defer c.Close()
			_, _ = c.Write([]byte("220 mail"))
			<-t.Context().Done()
		}
	}()
	_, err = Network(nil)(timeoutCtx(t), at.Addr().String())
	endsLink := errors.Is(err, ErrRefused) || errors.Is(err, ErrProtocol)
	if err == nil || endsLink || !strings.Contains(err.Error(), "does not use the link protocol") {
		t.Errorf("dial: %v", err)
	}
}

func TestStopClosesConnections(t *testing.T) {
	at, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	stop := Listen(at, nil, serverFunc(func(c Conn) { _, _ = c.Receive() }), func(err error) { t.Error(err) })
	mute, err := net.Dial("tcp", at.Addr().String()) // this client connects but sends nothing
	must(t, err)
	defer mute.Close()
	c, err := Network(nil)(timeoutCtx(t), at.Addr().String())
	must(t, err)
	defer c.Close()
	stop()
	if _, err := c.Receive(); err == nil || strings.Contains(err.Error(), "no response") {
		t.Errorf("Receive after stop: %v", err)
	}
}

// TestDialFrozenProcess checks that a dial can be canceled if the peer accepts the connection but never responds, as
// happens with a frozen process.
func TestDialFrozenProcess(t *testing.T) {
	at, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer at.Close()
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		if c, err := at.Accept(); err == nil {
			defer c.Close()
			_, _ = newTCPConn(c, c).receivePreface()
			cancel()
			<-t.Context().Done()
		}
	}()
	if _, err := Network(nil)(ctx, at.Addr().String()); !errors.Is(err, context.Canceled) {
		t.Errorf("dial: %v", err)
	}
}

func TestKeepAlive(t *testing.T) {
	for _, frozen := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			here, there := net.Pipe()
			a, b := newTCPConn(here, here), newTCPConn(there, there)
			defer a.Close()
			defer b.Close()
			a.keepAlive(keepaliveInterval)
			if !frozen {
				b.keepAlive(keepaliveInterval)
				go func() { _, _ = b.Receive() }()
				time.AfterFunc(time.Hour+time.Second, func() { _ = b.Send([][]byte{[]byte("la"), []byte("te")}) })
			}
			began := time.Now()
			frame, err := a.Receive()
			if frozen && (err == nil || err.Error() != "no response for 15s" || time.Since(began) > 15*time.Second) {
				t.Errorf("frozen peer: %v after %v", err, time.Since(began))
			} else if !frozen && string(frame) != "late" {
				t.Errorf("idle peer: %q, %v", frame, err)
			}
		})
	}
}

func TestFrameTooLong(t *testing.T) {
	here, there := net.Pipe()
	defer here.Close()
	go func() { _, _ = there.Write([]byte("GET / HTTP/1.1\r\n")) }()
	if _, err := newTCPConn(here, here).Receive(); err == nil || !strings.Contains(err.Error(), "exceeds the limit") {
		t.Errorf("Receive: %v", err)
	}
}
