package node

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// callerHeader carries the caller's cluster ID and node ID in every call between nodes. The receiver uses these IDs to
// reject calls from another cluster. Such calls can arrive when an address is reused.
const callerHeader = "ramaworkshop-caller"

// epochHeader carries the caller's epoch, which changes when an operator runs "node recover". The receiver rejects
// calls from another epoch, so that Raft logs from before and after the recovery never mix.
const epochHeader = "ramaworkshop-epoch"

// calleeHeader carries the ID of the node that a Raft stream is meant for.
const calleeHeader = "ramaworkshop-callee"

var errIsolated = status.Error(codes.Unavailable, "the node is partitioned")

// identityOptions returns dial options that add this node's identity to outgoing calls.
func (n *Node) identityOptions() []grpc.DialOption {
	withIdentity := func(ctx context.Context) context.Context {
		self := n.data.identity()
		if self.Cluster == "" {
			return ctx
		}
		return metadata.AppendToOutgoingContext(ctx, callerHeader, self.Cluster+" "+self.ID, epochHeader,
			epochTag(self.Epoch))
	}
	return []grpc.DialOption{
		// By default, a "connection refused" error advises the user to start a cluster. Omit that advice, which does
		// not apply to calls between nodes.
		api.IfRefused(""),
		grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string, q, a any, c *grpc.ClientConn,
			call grpc.UnaryInvoker, o ...grpc.CallOption) error {
			if n.cfg.isIsolated() {
				return errIsolated
			}
			return call(withIdentity(ctx), method, q, a, c, o...)
		}),
		grpc.WithChainStreamInterceptor(func(ctx context.Context, d *grpc.StreamDesc, c *grpc.ClientConn, method string,
			open grpc.Streamer, o ...grpc.CallOption) (grpc.ClientStream, error) {
			if n.cfg.isIsolated() {
				return nil, errIsolated
			}
			return open(withIdentity(ctx), d, c, method, o...)
		}),
	}
}

// dialMember returns a connection to another conductor. It implements conductor.Service.Dial.
func (n *Node) dialMember(ctx context.Context, to meta.Member) (context.Context, grpc.ClientConnInterface, error) {
	peer, err := n.peer(to.Address)
	if err != nil {
		return nil, nil, err
	}
	return metadata.AppendToOutgoingContext(ctx, calleeHeader, to.ID), peer.Conn, nil
}

// checkCluster refuses an incoming call if:
//   - The call is meant for another node.
//   - The caller belongs to another cluster. (A node without a cluster accepts its gossip peers.)
//   - The caller or this node has not rejoined the cluster after a recovery.
func (n *Node) checkCluster(ctx context.Context) error {
	md, _ := metadata.FromIncomingContext(ctx)
	header := func(name string) string { return strings.Join(md.Get(name), "") }
	cluster, caller, _ := strings.Cut(header(callerHeader), " ")
	self := n.data.identity()
	isCaller := func(m member) bool { return m.ID == caller }
	switch callee := header(calleeHeader); {
	case callee != "" && callee != self.ID:
		return fmt.Errorf("the request is for node ID %s, but node %s has ID %s", callee, n.cfg.Name, self.ID)
	case cluster == "":
		return nil
	case n.cfg.isIsolated():
		return errIsolated
	case cluster != self.Cluster && (self.Cluster != "" || !slices.ContainsFunc(n.members.all(), isCaller)):
		return fmt.Errorf("%s and the calling node belong to different clusters", n.cfg.Name)
	case header(epochHeader) != epochTag(self.Epoch):
		return fmt.Errorf("either node %s or the calling node has not rejoined the cluster since the cluster was recovered",
			n.cfg.Name)
	}
	return nil
}

// nodeOnlyMethods is a space-separated list of the RPC methods and services that only nodes may call.
const nodeOnlyMethods = "Vouch Survey " + conductor.ServiceName

// authorizeCall rejects calls from nodes of other clusters. With TLS, it also keeps clients from calling
// nodeOnlyMethods. Without TLS, any process of the node's user may call those methods.
func (n *Node) authorizeCall(ctx context.Context, method string) error {
	if err := n.checkCluster(ctx); err != nil {
		return err
	}
	if n.clientTLS == nil || !strings.Contains(nodeOnlyMethods, method) {
		return nil
	}
	if p, ok := peer.FromContext(ctx); ok {
		if t, ok := p.AuthInfo.(credentials.TLSInfo); ok && certs.IsNode(t.State.PeerCertificates[0]) {
			return nil
		}
	}
	return fmt.Errorf("only nodes may call %s", method)
}
