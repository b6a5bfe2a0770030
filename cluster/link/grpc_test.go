package link

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
)

// listen runs a gRPC server on a free port until the test ends. If h is not nil, the server accepts links for h.
func listen(t testing.TB, h *Host, options ...grpc.ServerOption) (addr string) {
	t.Helper()
	at, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(append(ServerOptions(), options...)...)
	if h != nil {
		Register(server, h)
	}
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go server.Serve(at)
	t.Cleanup(server.Stop)
	return at.Addr().String()
}

func soon(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	t.Cleanup(cancel)
	return ctx
}

func host(t testing.TB, o Options) *Host {
	h := New(o)
	t.Cleanup(h.Close)
	return h
}

var plain = grpc.WithTransportCredentials(insecure.NewCredentials())

func TestGRPC(t *testing.T) {
	var there, back recorder
	long := bytes.Repeat([]byte("0123456789"), 1<<20)
	there.each = func(l *Link, m []byte) { must(t, l.Send(m)) }
	addr := listen(t, host(t, Options{Self: Peer{"worker", 1}, Accept: there.accept}))
	l := host(t, Options{Self: Peer{"client", 1}, Dial: GRPC(plain)}).Dial(addr, "worker", nil, &back)
	for _, m := range [][]byte{[]byte("first"), long, nil, []byte("last")} {
		must(t, l.Send(m))
	}
	must(t, l.Room(soon(t), 0))
	must(t, there.link(t).Room(soon(t), 0))
	if want := "first " + string(long) + "  last"; there.received() != want || back.received() != want {
		t.Errorf("there came %d bytes, back %d, of %d", len(there.received()), len(back.received()), len(want))
	}

	// Check that other gRPC services work on the same port.
	client, err := grpc.NewClient(addr, plain)
	must(t, err)
	defer client.Close()
	_, err = grpc_health_v1.NewHealthClient(client).Check(soon(t), &grpc_health_v1.HealthCheckRequest{})
	must(t, err)

	l.Close()
	for there.goneBy() == nil && soon(t).Err() == nil {
		time.Sleep(time.Millisecond)
	}
	checkError(t, there.goneErr(t), ErrClosed, "client has closed the link")
}

// TestGRPCBreaks checks that no message is lost, duplicated or reordered when connections break with traffic in both
// directions.
func TestGRPCBreaks(t *testing.T) {
	var mu sync.Mutex
	var conns []net.Conn
	dialer := grpc.WithContextDialer(func(ctx context.Context, addr string) (net.Conn, error) {
		c, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		mu.Lock()
		defer mu.Unlock()
		conns = append(conns, c)
		return c, err
	})
	var there, back recorder
	there.each = func(l *Link, m []byte) { must(t, l.Send(m)) }
	addr := listen(t, host(t, Options{Self: Peer{"worker", 1}, Accept: there.accept}))
	l := host(t, Options{Self: Peer{"client", 1}, Dial: GRPC(plain, dialer)}).Dial(addr, "worker", nil, &back)
	var want []string
	for round := range 10 {
		must(t, l.Ready(soon(t)))
		for range 1000 {
			want = append(want, fmt.Sprint(len(want)))
			must(t, l.Send([]byte(want[len(want)-1])))
		}
		must(t, l.Room(soon(t), 2000)) // keep some messages in flight
		mu.Lock()
		for _, c := range conns {
			c.Close()
		}
		if len(conns) < round {
			t.Errorf("%d connections after %d breaks", len(conns), round)
		}
		mu.Unlock()
	}
	must(t, l.Room(soon(t), 0))
	must(t, there.link(t).Room(soon(t), 0))
	if all := strings.Join(want, " "); there.received() != all || back.received() != all {
		t.Error("what came is not what was sent")
	}
}

func TestNobodyThere(t *testing.T) {
	at, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	at.Close()
	var k recorder
	l := host(t, Options{Self: Peer{"client", 1}, Dial: GRPC(plain)}).Dial(at.Addr().String(), "worker", nil, &k)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if err := l.Ready(ctx); err == nil || !strings.Contains(err.Error(), "connection refused") {
		t.Errorf("it does not say that the connection was refused: %v", err)
	}
	k.goesOn(t)

	none := listen(t, nil)
	l = host(t, Options{Self: Peer{"client", 1}, Dial: GRPC(plain)}).Dial(none, "worker", nil, &k)
	checkError(t, l.Ready(soon(t)), ErrRefused, none+" does not accept links: unknown service ramaworkshop.Link")
}

// certificate creates a certificate for 127.0.0.1 with the given issuer, or a self-signed one if the issuer is nil.
func certificate(t *testing.T, by *tls.Certificate) *tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	c := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "test"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: by == nil, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign}
	parent, signer := c, any(key)
	if by != nil {
		parent, signer = by.Leaf, by.PrivateKey
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent, &key.PublicKey, signer)
	must(t, err)
	leaf, err := x509.ParseCertificate(der)
	must(t, err)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

func TestMutualTLS(t *testing.T) {
	ca := certificate(t, nil)
	pool := x509.NewCertPool()
	pool.AddCert(ca.Leaf)
	var there, back recorder
	there.each = func(l *Link, m []byte) { must(t, l.Send(m)) }
	addr := listen(t, host(t, Options{Self: Peer{"worker", 1}, Accept: there.accept}), grpc.Creds(credentials.NewTLS(
		&tls.Config{Certificates: []tls.Certificate{*certificate(t, ca)}, ClientCAs: pool,
			ClientAuth: tls.RequireAndVerifyClientCert})))
	with := func(own ...tls.Certificate) grpc.DialOption {
		return grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{Certificates: own, RootCAs: pool}))
	}
	l := host(t, Options{Self: Peer{"client", 1}, Dial: GRPC(with(*certificate(t, ca)))}).Dial(addr, "", nil, &back)
	must(t, l.Send([]byte("secret")))
	must(t, l.Room(soon(t), 0))
	must(t, there.link(t).Room(soon(t), 0))
	if back.received() != "secret" {
		t.Errorf("%q came back", back.received())
	}

	// Check that a client without a certificate cannot connect. Expect a timeout rather than a refusal, because the
	// link treats the failure as temporary and keeps retrying.
	var none recorder
	l = host(t, Options{Self: Peer{"other", 1}, Dial: GRPC(with())}).Dial(addr, "", nil, &none)
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	if err := l.Ready(ctx); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "is not reachable") {
		t.Errorf("without a certificate: %v", err)
	}
	none.goesOn(t)
}
