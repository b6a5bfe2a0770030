package link

import (
	"sync/atomic"
	"time"
)

// Server handles incoming connections. Host, Switch and Guard implement it.
type Server interface {
	// Serve handles a connection until it breaks, and closes it.
	Serve(c Conn)
}

// A Switch lets two Hosts share an address: a permanent main host, and a guest host that can be set or removed at any
// time. While no guest is set, connections for the guest are closed without a refusal, so that their dialers keep
// retrying.
type Switch struct {
	// Main is the permanent host. Guest is the peer ID of the guest host. Connections that ask for any other ID go to
	// Main.
	Main  *Host
	Guest string

	guest atomic.Pointer[Host]
}

// SetGuest sets the host that receives the connections for the peer ID in s.Guest. A nil host removes the guest.
func (s *Switch) SetGuest(h *Host) { s.guest.Store(h) }

// Serve implements Server.
func (s *Switch) Serve(c Conn) {
	p := peek(c)
	if p == nil {
		return
	}
	to := s.Main
	if hi, err := decodeHello(p.first); err == nil && hi.want == s.Guest {
		to = s.guest.Load()
	}
	if to == nil {
		c.Close()
		return
	}
	to.Serve(p)
}

// peek reads the first frame of a connection. If none arrives in time, it closes the connection and returns nil.
func peek(c Conn) *peekedConn {
	late := time.AfterFunc(handshakeTimeout, c.Close)
	first, err := c.Receive()
	if !late.Stop() || err != nil {
		c.Close()
		return nil
	}
	return &peekedConn{Conn: c, first: first}
}

// peekedConn is a connection whose first frame has already been read.
type peekedConn struct {
	Conn
	first []byte
	read  bool
}

func (p *peekedConn) Receive() ([]byte, error) {
	if p.read {
		return p.Conn.Receive()
	}
	p.read = true
	return p.first, nil
}
