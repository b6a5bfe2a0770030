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

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func timeoutCtx(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	t.Cleanup(cancel)
	return ctx
}

func newHost(t testing.TB, o Options) *Host {
	h := New(o)
	t.Cleanup(h.Close)
	return h
}

func TestTCP(t *testing.T) {
	var atWorker, atClient recorder
	long := bytes.Repeat([]byte("0123456789"), 1<<20)
	atWorker.onMessage = func(l *Link, m []byte) { must(t, l.Send(m)) }
	addr := listen(t, newHost(t, Options{Self: Peer{"worker", 1}, Accept: atWorker.accept}), nil)
	l := newHost(t, Options{Self: Peer{"client", 1}, Dial: Network(nil)}).Dial(addr, "worker", nil, &atClient)
	for _, m := range [][]byte{[]byte("first"), long, nil, []byte("last")} {
		must(t, l.Send(m))
	}
	must(t, l.Room(timeoutCtx(t), 0))
	must(t, atWorker.link(t).Room(timeoutCtx(t), 0))
	if want := "first " + string(long) + "  last"; atWorker.received() != want || atClient.received() != want {
		t.Errorf("there came %d bytes, back %d, of %d", len(atWorker.received()), len(atClient.received()), len(want))
	}

	l.Close()
	for ctx := timeoutCtx(t); atWorker.joinedGoneErrs() == nil && ctx.Err() == nil; {
		time.Sleep(time.Millisecond)
	}
	checkError(t, atWorker.goneErr(t), ErrClosed, "client has closed the link")
}

// TestTCPBreaks breaks connections while messages flow in both directions. No message may be lost, duplicated or
// reordered.
func TestTCPBreaks(t *testing.T) {
	var mu sync.Mutex
	var conns []Conn
	dial := func(ctx context.Context, addr string) (Conn, error) {
		c, err := Network(nil)(ctx, addr)
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			conns = append(conns, c)
		}
		return c, err
	}
	var atWorker, atClient recorder
	atWorker.onMessage = func(l *Link, m []byte) { must(t, l.Send(m)) }
	addr := listen(t, newHost(t, Options{Self: Peer{"worker", 1}, Accept: atWorker.accept}), nil)
	l := newHost(t, Options{Self: Peer{"client", 1}, Dial: dial}).Dial(addr, "worker", nil, &atClient)
	var want []string
	for round := range 10 {
		must(t, l.Ready(timeoutCtx(t)))
		for range 1000 {
			want = append(want, fmt.Sprint(len(want)))
			must(t, l.Send([]byte(want[len(want)-1])))
		}
		// Wait for most, but not all, of the data to arrive. Then break the connections in mid-transfer.
		must(t, l.Room(timeoutCtx(t), 2000))
		mu.Lock()
		for _, c := range conns {
			c.Close()
		}
		if len(conns) < round {
			t.Errorf("%d connections after %d breaks", len(conns), round)
		}
		mu.Unlock()
	}
	must(t, l.Room(timeoutCtx(t), 0))
	must(t, atWorker.link(t).Room(timeoutCtx(t), 0))
	if all := strings.Join(want, " "); atWorker.received() != all || atClient.received() != all {
		t.Error("what came is not what was sent")
	}
}

func TestNobodyThere(t *testing.T) {
	var k recorder
	l := newHost(t, Options{Self: Peer{"client", 1}, Dial: Network(nil)}).Dial(suite.ReserveAddress(t), "worker", nil, &k)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if err := l.Ready(ctx); err == nil || !strings.Contains(err.Error(), "connection refused") {
		t.Errorf("it does not say that the connection was refused: %v", err)
	}
	k.checkNotGone(t)
}

// newCertificate creates a certificate for 127.0.0.1 with the given issuer, or a self-signed one if the issuer is nil.
func newCertificate(t *testing.T, issuer *tls.Certificate) *tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	c := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "test"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: issuer == nil, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign}
	parent, signer := c, any(key)
	if issuer != nil {
		parent, signer = issuer.Leaf, issuer.PrivateKey
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent, &key.PublicKey, signer)
	must(t, err)
	leaf, err := x509.ParseCertificate(der)
	must(t, err)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

func TestMutualTLS(t *testing.T) {
	ca := newCertificate(t, nil)
	pool := x509.NewCertPool()
	pool.AddCert(ca.Leaf)
	var atWorker, atClient recorder
	atWorker.onMessage = func(l *Link, m []byte) { must(t, l.Send(m)) }
	worker := newHost(t, Options{Self: Peer{"worker", 1}, Accept: atWorker.accept})
	addr := listen(t, worker, &tls.Config{Certificates: []tls.Certificate{*newCertificate(t, ca)}, ClientCAs: pool,
		ClientAuth: tls.RequireAndVerifyClientCert})
	with := func(own ...tls.Certificate) *tls.Config { return &tls.Config{Certificates: own, RootCAs: pool} }
	client := newHost(t, Options{Self: Peer{"client", 1}, Dial: Network(with(*newCertificate(t, ca)))})
	l := client.Dial(addr, "", nil, &atClient)
	must(t, l.Send([]byte("secret")))
	must(t, l.Room(timeoutCtx(t), 0))
	must(t, atWorker.link(t).Room(timeoutCtx(t), 0))
	if atClient.received() != "secret" {
		t.Errorf("%q came back", atClient.received())
	}

	// Check that a client without a certificate cannot connect. Expect a timeout rather than a refusal, because the
	// link treats the failure as temporary and keeps retrying.
	var none recorder
	l = newHost(t, Options{Self: Peer{"other", 1}, Dial: Network(with())}).Dial(addr, "", nil, &none)
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	if err := l.Ready(ctx); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "is not reachable") {
		t.Errorf("without a certificate: %v", err)
	}
	none.checkNotGone(t)
}
