package node

import (
	"errors"
	"log"
	"net"
	"time"

	"github.com/hashicorp/memberlist"
)

// gossipTransport carries a node's gossip, and drops it in both directions during a simulated network partition.
type gossipTransport struct {
	*memberlist.NetTransport
	isolated func() bool
	packets  chan *memberlist.Packet
	streams  chan net.Conn
	done     chan struct{}
}

func newGossipTransport(isolated func() bool, host string, port int, logger *log.Logger) (*gossipTransport, error) {
	t, err := memberlist.NewNetTransport(&memberlist.NetTransportConfig{BindAddrs: []string{host}, BindPort: port,
		Logger: logger})
	if err != nil {
		return nil, err
	}
	c := &gossipTransport{t, isolated, make(chan *memberlist.Packet), make(chan net.Conn), make(chan struct{})}
	go c.forward()
	return c, nil
}

// forward passes on incoming gossip packets and streams. It drops them while a network partition isolates this node.
func (c *gossipTransport) forward() {
	for {
		select {
		case p := <-c.NetTransport.PacketCh():
			if c.isolated() {
				continue
			}
			select {
			case c.packets <- p:
			case <-c.done:
				return
			}
		case s := <-c.NetTransport.StreamCh():
			if c.isolated() {
				s.Close()
				continue
			}
			select {
			case c.streams <- s:
			case <-c.done:
				s.Close()
				return
			}
		case <-c.done:
			return
		}
	}
}

// PacketCh implements memberlist.Transport.
func (c *gossipTransport) PacketCh() <-chan *memberlist.Packet { return c.packets }

// StreamCh implements memberlist.Transport.
func (c *gossipTransport) StreamCh() <-chan net.Conn { return c.streams }

// WriteTo implements memberlist.Transport. A dropped packet is not an error.
func (c *gossipTransport) WriteTo(b []byte, addr string) (time.Time, error) {
	return c.WriteToAddress(b, memberlist.Address{Addr: addr})
}

// WriteToAddress implements memberlist.NodeAwareTransport.
func (c *gossipTransport) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	if c.isolated() {
		return time.Now(), nil
	}
	return c.NetTransport.WriteToAddress(b, a)
}

// DialTimeout implements memberlist.Transport.
func (c *gossipTransport) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	return c.DialAddressTimeout(memberlist.Address{Addr: addr}, timeout)
}

// DialAddressTimeout implements memberlist.NodeAwareTransport.
func (c *gossipTransport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	if c.isolated() {
		return nil, errors.New("this node is partitioned")
	}
	return c.NetTransport.DialAddressTimeout(a, timeout)
}

// Shutdown implements memberlist.Transport. It stops the forwarding goroutine last, because NetTransport can finish
// shutting down only while its channels are being read.
func (c *gossipTransport) Shutdown() error {
	defer close(c.done)
	return c.NetTransport.Shutdown()
}
