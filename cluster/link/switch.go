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

// A Switch lets two Hosts share an address. The main host is permanent. The guest host can be set or removed at any
// time. While there is no guest, connections for it are simply closed. They get no refusal message, because that would
// stop the dialer from retrying.
type Switch struct {
	// Main receives all connections except those that ask for the peer ID Guest. Those go to the host that was passed
	// to SetGuest.
	Main  *Host
	Guest string

	guest atomic.Pointer[Host]
}

// SetGuest forwards future connections for the ID s.Guest to h. If h is nil, those connections are closed.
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

// peek reads the first frame of a connection. If none arrives in time, it closes the connection and returns nil.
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
