package link

import (
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/credentials"
)

// Caller is the process at the other end of an incoming connection.
type Caller struct {
	// Peer and Greeting are sent by the caller, and are not verified.
	Peer
	Greeting []byte
	// Certificate is the caller's verified certificate. It is nil without TLS.
	Certificate *x509.Certificate
}

// A Guard authorizes connections before a Host sees them. Options.Accept runs too late for this purpose: by claiming
// the ID of a known process, a connection can resume that process's link without a call of Accept. By claiming a higher
// incarnation, it can close that process's links.
type Guard struct {
	Server Server
	// Check authorizes each connection. If Check returns an error that matches ErrWrongPeer, the caller's link ends
	// with ErrWrongPeer. After any other error, the link ends with ErrRefused.
	Check func(Caller) error
	// Report receives the refusals.
	Report func(error)
}

// Serve implements Server. The connection must come directly from Listen or Register, because a wrapper would hide the
// caller's certificate.
func (g *Guard) Serve(c Conn) {
	p := peek(c)
	if p == nil {
		return
	}
	hi, err := decodeHello(p.first)
	if err != nil { // the host reports the invalid greeting
		g.Server.Serve(p)
		return
	}
	caller := Caller{Peer: hi.from, Greeting: hi.greeting}
	if secure, ok := c.(interface{ certificate() *x509.Certificate }); ok {
		caller.Certificate = secure.certificate()
	}
	if err = g.Check(caller); err == nil {
		g.Server.Serve(p)
		return
	}
	defer c.Close()
	no := &closeError{ErrRefused, fmt.Sprintf("the link from %s at %s was refused: %v", hi.from, c.Remote(), err)}
	if errors.Is(err, ErrWrongPeer) {
		no.kind = ErrWrongPeer
	}
	g.Report(no)
	sendRefusal(c, no, afterFunc)
}

func afterFunc(d time.Duration, f func()) (stop func() bool) { return time.AfterFunc(d, f).Stop }

// authenticated is embedded in Conn implementations to hold the result of the TLS handshake.
type authenticated struct{ auth credentials.AuthInfo }

func (a *authenticated) certificate() *x509.Certificate {
	if t, ok := a.auth.(credentials.TLSInfo); ok && len(t.State.PeerCertificates) > 0 {
		return t.State.PeerCertificates[0]
	}
	return nil
}
