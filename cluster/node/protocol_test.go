//go:build unix

package node

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/hashicorp/memberlist"
	"github.com/hashicorp/serf/serf"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// startSerf starts the gossip of a node of another release.
func startSerf(t *testing.T, name string, tags map[string]string, key []byte) *serf.Serf {
	conf := serf.DefaultConfig()
	conf.MemberlistConfig = memberlist.DefaultLocalConfig()
	conf.MemberlistConfig.BindAddr, conf.MemberlistConfig.BindPort = "127.0.0.1", 0
	conf.MemberlistConfig.SecretKey = key
	conf.LogOutput, conf.MemberlistConfig.LogOutput = io.Discard, io.Discard
	conf.NodeName, conf.Tags = name, tags
	s := must[*serf.Serf](t)(serf.Create(conf))
	t.Cleanup(func() { s.Shutdown() })
	return s
}

func TestGossipWithoutAKeyIsRefused(t *testing.T) {
	t.Parallel()
	plain, n := startSerf(t, "plain", nil, nil), open(t, config(t, "a"))
	if _, err := plain.Join([]string{n.Gossip()}, true); err == nil || len(plain.Members()) != 1 {
		t.Errorf("joining without a key: %v, with the members %v", err, plain.Members())
	}
	address := netAddress(plain.LocalMember().Addr, plain.LocalMember().Port)
	if err := n.members.join(address); !errors.Is(err, protocol.ErrMismatch) {
		t.Errorf("joining a node without a key: %v", err)
	}
}

// TestNodeOfAnotherProtocol checks that a running node refuses such a node, and that a starting node exits, even if it
// knows the other one only from before its restart.
func TestNodeOfAnotherProtocol(t *testing.T) {
	next := protocol.Version{Number: protocol.Number + 1, Release: "v9.0.0"}
	tags := map[string]string{tagProtocol: fmt.Sprint(next.Number), tagVersion: next.Release}
	newer := startSerf(t, "newer", tags, must[[]byte](t)(certs.NodeGossip(t.TempDir())))

	cfg := config(t, "a")
	cfg.Bind, cfg.RPC = suite.ReserveAddress(t), suite.ReserveAddress(t)
	n := openWhenFree(t, cfg)
	peer := newer.Memberlist().LocalNode()
	for _, err := range []error{n.members.NotifyMerge([]*memberlist.Node{peer}), n.members.NotifyAlive(peer)} {
		if !errors.Is(err, protocol.ErrMismatch) || n.Err() != nil {
			t.Errorf("the running node answers %v, and has the error %v", err, n.Err())
		}
	}
	n.cancel(nil) // otherwise the node could overwrite its peers
	address := netAddress(newer.LocalMember().Addr, newer.LocalMember().Port)
	err := n.data.updateIdentity(func(i *identity) { i.Peers = map[string]string{"newer": address} })
	n.stop()
	if err != nil {
		t.Fatal(err)
	}

	n = open(t, cfg)
	suite.Eventually(t, "the restarted node exits", func() bool { return n.Err() != nil })
	want := fmt.Sprintf("a runs ramaworkshop %v and newer runs %v", protocol.Own, next)
	if !errors.Is(n.Err(), protocol.ErrMismatch) || !strings.HasPrefix(n.Err().Error(), want) {
		t.Errorf("got %v, want %q", n.Err(), want)
	}
}
