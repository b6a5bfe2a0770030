package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hashicorp/serf/serf"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// watchMembers logs nodes that join and leave, and remembers their addresses.
func (n *Node) watchMembers(ctx context.Context) {
	words := map[serf.EventType]string{
		serf.EventMemberJoin: "has joined", serf.EventMemberLeave: "has left",
		serf.EventMemberFailed: "has failed: it is not responding", serf.EventMemberReap: "was removed",
	}
	for {
		_, viewChanged := n.views.get()
		select {
		case <-ctx.Done():
			return
		case <-viewChanged:
			if len(n.removedNodes()) > 0 {
				n.savePeers()
			}
		case e := <-n.members.events:
			if e, ok := e.(serf.MemberEvent); ok {
				level := slog.LevelInfo
				if e.Type == serf.EventMemberFailed {
					level = slog.LevelWarn
				}
				for _, one := range e.Members {
					if one.Name != n.cfg.Name && words[e.Type] != "" {
						n.log.Log(ctx, level, "node "+one.Name+" "+words[e.Type])
					}
				}
			}
			n.savePeers()
			n.wake()
		}
	}
}

// savePeers saves the other nodes' gossip addresses, for reconnecting after a restart or a long partition. It also
// forgets the addresses of removed nodes.
func (n *Node) savePeers() {
	saved := n.data.identity().Peers
	peers := map[string]string{}
	maps.Copy(peers, saved)
	for _, name := range n.removedNodes() {
		delete(peers, name)
	}
	for _, m := range n.members.all() {
		if m.Name != n.cfg.Name && m.alive() {
			peers[m.Name] = m.Gossip
		}
	}
	if maps.Equal(peers, saved) {
		return
	}
	if err := n.data.updateIdentity(func(i *identity) { i.Peers, i.Others = peers, nil }); err != nil {
		n.fail(err)
	}
}

// seeds returns the gossip addresses of other nodes: those from --join and those saved earlier.
func (n *Node) seeds() []string {
	self := n.data.identity()
	var out []string
	for _, a := range slices.Concat(n.cfg.Join, slices.Sorted(maps.Values(self.Peers)), self.Others) {
		if a != n.members.gossipAddress() && !slices.Contains(out, a) {
			out = append(out, a)
		}
	}
	return out
}

// These are the intervals between a node's attempts to join the cluster. The node uses the fast one until it has found
// another live node, and the slow one after that.
const fastJoinInterval, slowJoinInterval = 500 * time.Millisecond, 5 * time.Second

// join keeps contacting the other nodes for as long as this node runs. Joining once is not enough,
// because the gossip library:
//   - reports success even if this node reached only itself, and
//   - never retries a node that it has not seen since startup.
func (n *Node) join(ctx context.Context) {
	hasLivePeer := func() bool {
		return slices.ContainsFunc(n.members.all(), func(m member) bool { return m.Name != n.cfg.Name && m.alive() })
	}
	logged := map[string]bool{}
	for joined, firstAttempt := false, true; ; firstAttempt = false {
		failures := map[string]error{}
		for _, address := range n.seeds() {
			// Until this node has joined, contact every address, because peers that saw it leave ignore gossip about
			// its return. Afterward, skip the members that Serf is already in contact with.
			known := joined && slices.ContainsFunc(n.members.all(), func(m member) bool {
				return m.Gossip == address && m.State != api.NodeLeft
			})
			if !known && ctx.Err() == nil {
				failures[address] = n.members.join(address)
			}
		}
		n.wake()
		joined = joined || hasLivePeer()
		for address, err := range failures {
			var refusal *joinRefusal
			switch {
			case err == nil || joined:
			// Of two nodes with different protocols, the one that starts later exits.
			case errors.Is(err, protocol.ErrMismatch) && firstAttempt,
				errors.As(err, &refusal) && slices.Contains(n.cfg.Join, address):
				n.fail(err)
				return
			case !logged[address+failureKind(err)]:
				logged[address+failureKind(err)] = true
				n.log.Warn("could not join the cluster; retrying", "reason", err)
			}
		}
		wait := fastJoinInterval
		if joined || len(failures) == 0 {
			wait = slowJoinInterval
		}
		if !sleep.For(ctx, wait) {
			return
		}
	}
}

// failureKind returns the text of a join error without the cause in parentheses, which can differ in each attempt.
func failureKind(err error) string {
	kind, _, _ := strings.Cut(err.Error(), " (")
	return kind
}

// join joins the gossip cluster through the node at address. It returns a *joinRefusal or a protocol.ErrMismatch if
// retrying cannot help.
func (m *members) join(address string) error {
	joined, err := m.serf.Join([]string{address}, true)
	if joined > 0 || err == nil {
		return nil
	}
	// memberlist returns its errors as text: "1 error occurred: * failed to join ADDRESS: CAUSE".
	_, cause, _ := strings.Cut(err.Error(), "failed to ")
	_, cause, _ = strings.Cut(strings.Join(strings.Fields(cause), " "), ": ")
	if cause == "" {
		cause = err.Error()
	}
	has := func(phrases ...string) bool {
		return slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(cause, p) })
	}
	closedByPeer := oserr.InText(cause, syscall.ECONNRESET) || has("broken pipe", "EOF")
	switch {
	case has(errRejoinTooSoon.Error()):
		return errRejoinTooSoon
	case has(protocol.ErrMismatch.Error()):
		before, after, _ := strings.Cut(cause, protocol.ErrMismatch.Error())
		return fmt.Errorf("%s%w%s", before, protocol.ErrMismatch, after)
	case has("belongs to another cluster", "is already used by"):
		return &joinRefusal{cause}
	case strings.Contains(err.Error(), "failed to resolve"):
		return fmt.Errorf("cannot resolve the host name in %s (%s)", address, cause)
	case has("refused"):
		return fmt.Errorf("cannot reach a node at %s: connection refused", address)
	case has("dial ", "partitioned"):
		return fmt.Errorf("cannot reach a node at %s (%s)", address, cause)
	case has("timeout"):
		return fmt.Errorf("%s accepts connections but does not respond: the process may be paused or overloaded", address)
	case has("decrypt"):
		return fmt.Errorf("cannot exchange gossip with the node at %s: check that both nodes use the same gossip key, from "+
			"--encrypt or --tls-dir. Without those flags, they must run as one user, and have the same file gossip.key "+
			"in their data directories (%s)", address, cause)
	case has("is not encrypted") && !speaksOtherProtocol(address): // only v0.12.0 and earlier send plain gossip
		return mismatchError(m.name, "the node at "+address, protocol.Version{})
	case closedByPeer && !speaksOtherProtocol(address):
		// Omit the cause. It names the local port, which would make every retry look like a new error to log.
		return fmt.Errorf("%s closed the connection before completing the gossip exchange: check the network between "+
			"the nodes, and the other node's log", address)
	}
	return fmt.Errorf("%s does not appear to be a gossip port: --join expects another node's --bind address, port 7946 "+
		"by default (%s)", address, cause)
}

// encryptedGossip is the first byte of every encrypted message of memberlist.
const encryptedGossip = 10

// speaksOtherProtocol reports whether a server other than gossip, such as an HTTP or gRPC server, listens at address.
// Without this check, passing such an address to --join would give a misleading error.
func speaksOtherProtocol(address string) bool {
	conn, err := net.DialTimeout("tcp", address, time.Second)
	if err != nil {
		return false
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(requestTimeout))
	io.WriteString(conn, "HEAD /healthz HTTP/1.0\r\n\r\n")
	var first [1]byte
	n, _ := conn.Read(first[:])
	return n > 0 && first[0] != encryptedGossip
}
