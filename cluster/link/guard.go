package link

import (
	"crypto/x509"
	"errors"
	"fmt"
	"time"
)

// Caller is the process at the other end of an incoming connection.
type Caller struct {
	// Peer and Greeting are sent by the caller, and are not verified.
	Peer
	Greeting []byte
	// Certificate is the caller's verified certificate. It is nil without TLS.
	Certificate *x509.Certificate
}

// A Guard authorizes every incoming connection before passing it to a Host.
//
// Authorizing in Options.Accept would not be enough, because that callback runs only for new links. An unauthorized
// caller could claim the ID of a connected peer. It could then take over that peer's existing links, or end them by
// faking a restart.
type Guard struct {
	Server Server
	// Check authorizes a connection, or refuses it by returning an error. If that error matches ErrWrongPeer, the
	// dialer gets ErrWrongPeer. For any other error, the dialer gets ErrRefused.
	Check func(Caller) error
	// Report is called with the error for each refused connection.
	Report func(error)
}

// Serve implements Server. The connection must come directly from the transport, because Serve cannot read the caller's
// certificate from a wrapped Conn.
func (g *Guard) Serve(c Conn) {
	p := peek(c)
	if p == nil {
		return
	}
	hi, err := decodeHello(p.first)
	if err != nil { // let the wrapped server reject the malformed greeting
		g.Server.Serve(p)
		return
	}
	caller := Caller{Peer: hi.from, Greeting: hi.greeting}
	if secure, ok := c.(*tcpConn); ok {
		caller.Certificate = secure.certificate()
	}
	if err = g.Check(caller); err == nil {
		g.Server.Serve(p)
		return
	}
	defer c.Close()
	refusal := &closeError{ErrRefused, fmt.Sprintf("the link from %s at %s was refused: %v", hi.from, c.Remote(), err)}
	if errors.Is(err, ErrWrongPeer) {
		refusal.kind = ErrWrongPeer
	}
	g.Report(refusal)
	sendRefusal(c, refusal, afterFunc)
}

func afterFunc(d time.Duration, f func()) (stop func() bool) { return time.AfterFunc(d, f).Stop }
