package link

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
)

// listenBoth serves s over both transports (plain TCP framing and gRPC) until the test ends, and returns the address.
func listenBoth(t testing.TB, s Server, tlsConfig *tls.Config) (addr string) {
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

// TestReleasesConnect checks that processes of the current and of an earlier release can connect to each other. Two
// current processes must use plain TCP framing. Any other pair must use gRPC.
func TestReleasesConnect(t *testing.T) {
	if len(preface) != len("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n") {
		t.Errorf("the preface has %d bytes, unlike that of HTTP/2", len(preface))
	}
	secureServer, secureClient := mutualTLS(t)
	for name, c := range map[string]struct {
		oldDialer, oldListener bool
		server, client         *tls.Config
	}{
		"current":          {},
		"old dialer":       {oldDialer: true},
		"old listener":     {oldListener: true},
		"TLS":              {false, false, secureServer, secureClient},
		"TLS old dialer":   {true, false, secureServer, secureClient},
		"TLS old listener": {false, true, secureServer, secureClient},
	} {
		t.Run(name, func(t *testing.T) {
			var atWorker, atClient recorder
			atWorker.onMessage = func(l *Link, m []byte) { must(t, l.Send(m)) }
			worker := newHost(t, Options{Self: Peer{"worker", 1}, Accept: atWorker.accept})
			addr, dial := listenBoth(t, worker, c.server), Network(c.client)
			if c.oldListener {
				addr = listen(t, worker, grpc.Creds(credentialsOf(c.server)))
			} else if c.oldDialer {
				dial = GRPC(grpc.WithTransportCredentials(credentialsOf(c.client)))
			}
			l := newHost(t, Options{Self: Peer{"client", 1}, Dial: dial}).Dial(addr, "worker", nil, &atClient)
			long := bytes.Repeat([]byte("0123456789"), 200_000)
			for _, m := range [][]byte{[]byte("first"), long, nil, []byte("last")} {
				must(t, l.Send(m))
			}
			must(t, l.Room(timeoutCtx(t), 0))
			must(t, atWorker.link(t).Room(timeoutCtx(t), 0))
			if want := "first " + string(long) + "  last"; atClient.received() != want {
				t.Errorf("received %d bytes, want %d", len(atClient.received()), len(want))
			}
			l.mu.Lock()
			defer l.mu.Unlock()
			if _, direct := l.conn.(*tcpConn); direct == (c.oldDialer || c.oldListener) {
				t.Errorf("the connection is a %T", l.conn)
			}
		})
	}
}

type serverFunc func(Conn)

func (f serverFunc) Serve(c Conn) { f(c) }

func TestListenRequiresCertificate(t *testing.T) {
	server, client := mutualTLS(t)
	_, stranger := mutualTLS(t)
	stranger.RootCAs = client.RootCAs
	addr := listenBoth(t, serverFunc(func(c Conn) { t.Error("the connection was accepted"); c.Close() }), server)
	for name, security := range map[string]*tls.Config{
		"no TLS": nil, "no certificate": {RootCAs: client.RootCAs}, "another authority": stranger,
	} {
		if c, err := Network(security)(timeoutCtx(t), addr); err == nil {
			c.Close()
			t.Errorf("%s: connected", name)
		}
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
			_, _, _ = readPreface(c)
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
