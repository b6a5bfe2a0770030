package client

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"net"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
)

// echo returns each message to its sender.
type echo struct{}

func (echo) Receive(l *link.Link, messages [][]byte) {
	for _, m := range messages {
		_ = l.Send(m)
	}
}
func (echo) Gone(*link.Link, error) {}

func TestAdmit(t *testing.T) {
	dir := t.TempDir()
	if _, err := certs.Create(dir); err != nil {
		t.Fatal(err)
	}
	server, asNode, err := certs.Node(dir)
	if err != nil {
		t.Fatal(err)
	}
	asClient, err := certs.Client(dir)
	if err != nil {
		t.Fatal(err)
	}
	own := Identity{Cluster: "a", Store: "x"}
	host := link.New(link.Options{
		Self:   link.Peer{ID: ReplicaID(1, 0, 1), Incarnation: 1},
		Accept: func(*link.Link, []byte) (link.Handler, error) { return echo{}, nil },
	})
	defer host.Close()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ignore := func(error) {}
	defer link.Listen(listener, server, &link.Guard{Server: host, Check: own.Admit, Report: ignore}, ignore)()
	// dial opens a link. The returned function, ping, sends a message over the link and waits for the echo.
	dial := func(self link.Peer, tlsConfig *tls.Config, greeting Greeting) (ping func() error) {
		h := link.New(link.Options{Self: self, Dial: link.Network(tlsConfig)})
		t.Cleanup(h.Close)
		hello, _ := json.Marshal(greeting)
		got := make(singleResponse, 1)
		l := h.Dial(listener.Addr().String(), "", hello, got)
		return func() error {
			_ = l.Send([]byte("ping")) // a failure is reported through the got channel
			return (<-got).err
		}
	}
	leader := link.Peer{ID: ReplicaID(1, 0, 2), Incarnation: 1}
	restarted := link.Peer{ID: leader.ID, Incarnation: 2}
	user, zero := link.Peer{ID: "client", Incarnation: 1}, 0
	pingAsReplica := dial(leader, asNode, Greeting{Identity: own, Replica: 2})
	for _, c := range []struct {
		name      string
		self      link.Peer
		tlsConfig *tls.Config
		greeting  Greeting
		want      error
	}{
		{"client", link.Peer{ID: "client 1"}, asClient, Greeting{Identity: own}, nil},
		{"subscriber", link.Peer{ID: "client 2"}, asClient, Greeting{Identity: own, Subscribe: true}, nil},
		{"no identity", link.Peer{ID: ReplicaID(1, 0, 3)}, asNode, Greeting{Replica: 3}, nil},
		{"other cluster", leader, asNode, Greeting{Identity: Identity{Cluster: "b"}, Replica: 2}, link.ErrWrongPeer},
		{"other launch", restarted, asNode, Greeting{Identity: Identity{"a", "y"}, Replica: 2}, link.ErrWrongPeer},
		{"client of another cluster", user, asClient, Greeting{Identity: Identity{"b", "y"}}, link.ErrWrongPeer},
		{"client as replica", user, asClient, Greeting{Replica: 2}, link.ErrRefused},
		{"client as worker", user, asClient, Greeting{Worker: &zero}, link.ErrRefused},
		{"client as successor", user, asClient, Greeting{Copy: []int{0}}, link.ErrRefused},
		{"client with a replica's ID", restarted, asClient, Greeting{Subscribe: true}, link.ErrRefused},
	} {
		if err := pingAsReplica(); err != nil {
			t.Fatalf("before %s, the group's own link failed: %v", c.name, err)
		}
		err := dial(c.self, c.tlsConfig, c.greeting)()
		if !errors.Is(err, c.want) || errors.Is(err, link.ErrWrongPeer) != (c.want == link.ErrWrongPeer) {
			t.Errorf("%s: got %v, want %v", c.name, err, c.want)
		}
	}
	if err := pingAsReplica(); err != nil {
		t.Errorf("the group's own link failed: %v", err)
	}
}
