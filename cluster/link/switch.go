package link

import (
	"sync/atomic"
	"time"
)

// Server handles incoming connections. Host, Switch and Guard implement it.
type Server interface {
	// Serve handles c until the connection breaks. Serve then closes c.
	Serve(c Conn)
}

// A Switch lets two Hosts share an address: a permanent main host and an optional guest host.
//
// Connections to an absent guest are closed silently, because an explicit refusal would stop the dialer from retrying.
type Switch struct {
	// Main serves all connections that are not addressed to the guest host. Guest is the guest host's peer ID.
	Main  *Host
	Guest string

	guest atomic.Pointer[Host]
}

// SetGuest chooses the host that receives new connections addressed to s.Guest. If h is nil, those connections are
// closed.
func (s *Switch) SetGuest(h *Host) { s.guest.Store(h) }

// Serve implements Server.
func (s *Switch) Serve(c Conn) {
	p := peek(c)
	if p == nil {
		return
	}
	to := s.Main
	if hi, err := decodeHello(p.first); err == nil && hi.wantID == s.Guest {
		to = s.guest.Load()
	}
	if to == nil {
		c.Close()
		return
	}
	to.Serve(p)
}

// peek reads the first frame of c without consuming it: the returned connection still delivers that frame. If no frame
// arrives within handshakeTimeout, peek closes c and returns nil.
func peek(c Conn) *peekedConn {
	timer := time.AfterFunc(handshakeTimeout, c.Close)
	first, err := c.Receive()
	if !timer.Stop() || err != nil {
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
