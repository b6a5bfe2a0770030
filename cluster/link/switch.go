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

// A Switch lets two Hosts share an address. The main host is permanent. The guest host can be set or removed at any
// time. If a connection asks for the guest while none is set, the Switch just closes the connection. It sends no
// refusal message, because a refusal would stop the dialer from retrying.
type Switch struct {
	// Main is the main host, and Guest is the peer ID of the guest host. A connection that asks for this ID goes to the
	// host that was passed to SetGuest. All other connections go to Main.
	Main  *Host
	Guest string

	guest atomic.Pointer[Host]
}

// SetGuest makes h the guest host. A new connection goes to the guest host if it asks for the peer ID s.Guest. If h is
// nil, such connections are closed.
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

// peek reads the first frame of c, and returns a wrapper whose first Receive returns that frame again. If no frame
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
