package clustertest

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// Client is an additional client of a Cluster. Closing it leaves the workers running.
type Client struct {
	*engine.Router
	*Cluster // for Launch, Update and Destroy

	host    *link.Host
	modules *client.Cluster
}

// NewClient returns a client with its own connections.
func (c *Cluster) NewClient() *Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.incarnation++
	self := link.Peer{ID: fmt.Sprint("client ", c.incarnation), Incarnation: 1}
	host := link.New(link.Options{Self: self, Dial: c.dialer(FromClient)})
	modules := client.New(&c.places, host)
	return &Client{Router: engine.NewRouter(modules), Cluster: c, host: host, modules: modules}
}

// Close implements engine.Client, in the same way as client.Opened.
func (c *Client) Close() error {
	return c.Shutdown(func() error {
		c.modules.Close()
		c.host.Close()
		return c.Router.Close()
	})
}

// FromClient stands for a client in a call of Cluster.Delay.
const FromClient = -1

// dialer returns the function with which a worker or a client connects to workers.
func (c *Cluster) dialer(from int) func(context.Context, string) (link.Conn, error) {
	return func(ctx context.Context, address string) (link.Conn, error) {
		conn, err := c.Net.Dial(ctx, address)
		if err != nil || c.Delay == nil {
			return conn, err
		}
		return &slowConn{conn, func() { c.Delay(from, address) }}, nil
	}
}

// slowConn calls delay for each frame, in both directions.
type slowConn struct {
	link.Conn
	delay func()
}

// Send implements link.Conn.
func (c *slowConn) Send(frame [][]byte) error {
	c.delay()
	return c.Conn.Send(frame)
}

// Receive implements link.Conn.
func (c *slowConn) Receive() ([]byte, error) {
	defer c.delay()
	return c.Conn.Receive()
}
