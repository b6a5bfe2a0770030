package conductor

import (
	"errors"
	"net"
	"time"

	"github.com/hashicorp/raft"
)

// When the leader's disk stalls, Raft alone cannot replace the leader. Its main loop is blocked, so it cannot step
// down. It still sends heartbeats, so the followers do not start an election. This file forces an election by
// suspending the leader, that is, by disconnecting it from the other conductors.

var errSuspended = errors.New("this conductor is suspended because its node is impaired")

// Suspend disconnects the conductor from the other conductors, or reconnects it. Raft sees a suspension as a network
// partition, so a suspended leader is replaced. A suspended conductor accepts no commands and reports no leader.
func (c *Conductor) Suspend(on bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case on == isClosed(c.suspended):
	case on:
		close(c.suspended)
	default:
		c.suspended = make(chan struct{})
	}
}

// suspension returns a channel that is closed when the conductor is suspended.
func (c *Conductor) suspension() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.suspended
}

func (c *Conductor) isSuspended() bool { return isClosed(c.suspension()) }

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// streamLayer implements raft.StreamLayer. Its connections fail while the conductor is suspended.
type streamLayer struct {
	Streams
	c *Conductor
}

// Dial implements raft.StreamLayer.
func (l streamLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return l.guard(l.Streams.Dial(parseMember("", address), timeout))
}

// Accept implements raft.StreamLayer.
func (l streamLayer) Accept() (net.Conn, error) { return l.guard(l.Streams.Accept()) }

func (l streamLayer) guard(conn net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	return suspendableConn{conn, l.c}, nil
}

type suspendableConn struct {
	net.Conn
	c *Conductor
}

func (g suspendableConn) Read(p []byte) (int, error) {
	n, err := g.Conn.Read(p)
	if g.c.isSuspended() {
		return 0, errSuspended
	}
	return n, err
}

func (g suspendableConn) Write(p []byte) (int, error) {
	if g.c.isSuspended() {
		return 0, errSuspended
	}
	return g.Conn.Write(p)
}
