package node

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// Native code runs with the node's privileges, so two independent checks restrict who can deploy it. Both require an
// authorized caller: one with a client certificate, or with proof that it knows the node's secret (see authorize).
//
// First, a node executes only binaries from its own store. Every binary enters the store through Upload, even if
// another node sends it. Upload requires --allow-native and an authorized caller. This check does not trust the
// cluster's metadata, because nodes without certificates cannot authenticate each other's Raft traffic.
//
// Second, the leader accepts a command that involves a binary only from an authorized caller. A node that forwards such
// a command adds its own proof only if the original caller is authorized.

// platform is the GOOS/GOARCH of this node.
const platform = runtime.GOOS + "/" + runtime.GOARCH

// createSecret generates the secret that authorizes native deployments on a node without certificates. It stores the
// secret in a file that only the file's owner can read.
func (n *Node) createSecret() error {
	file := filepath.Join(n.data.dir, api.SecretName)
	// Delete any existing file, so that the new one gets owner-only permissions. Overwriting would keep the old
	// permissions, which may be looser if the file was copied.
	if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if n.clientTLS != nil {
		return nil
	}
	n.secret = []byte(rand.Text() + "\n")
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(n.secret)
	return errors.Join(err, f.Close())
}

// SecretFile implements api.Service.
func (n *Node) SecretFile(context.Context, *api.Empty) (string, error) {
	return filepath.Join(n.data.dir, api.SecretName), nil
}

// authorize returns an error unless the caller may run native code.
func (n *Node) authorize(ctx context.Context, proof string) error {
	if p, ok := peer.FromContext(ctx); ok {
		if t, ok := p.AuthInfo.(credentials.TLSInfo); ok && len(t.State.VerifiedChains) > 0 {
			return nil
		}
		if n.secret != nil && hmac.Equal([]byte(proof), []byte(api.Proof(n.secret, p.LocalAddr))) {
			return nil
		}
	}
	return &meta.Refusal{Kind: meta.ErrUnauthorized.Kind, Text: fmt.Sprintf("node %s refused the request: managing a "+
		"compiled module requires a client certificate, or read access to the file %s in the node's data directory "+
		"(if that file is damaged, restart the node to generate it again)",
		n.cfg.Name, api.SecretName)}
}

// toAPI converts the member's gossip tags to an api.Node.
func (m member) toAPI() api.Node {
	return api.Node{
		Name: m.Name, Address: m.RPC, State: m.State, Roles: m.Roles, Version: m.Version, Drained: m.Drained,
		Platform: m.Platform, Protocol: api.Protocol, AllowNative: m.AllowNative,
	}
}

// checkRunnable returns an error if this node must not run a deployment.
func (n *Node) checkRunnable(d meta.Deployment) error {
	self := api.Node{Version: protocol.Release, Platform: platform, Protocol: api.Protocol, AllowNative: n.cfg.AllowNative}
	if why := self.Unfit(d); why != "" {
		return unfitError(n.cfg.Name, why)
	}
	return nil
}

// MissingSecrets implements api.Service. Workers inherit the node's environment.
func (n *Node) MissingSecrets(_ context.Context, q *api.SecretsQuery) ([]string, error) {
	return slices.DeleteFunc(q.Names, func(name string) bool { return os.Getenv(redact.Prefix+name) != "" }), nil
}

func unfitError(node, reason string) error {
	return &meta.Refusal{Kind: meta.ErrNodes.Kind, Text: "node " + node + " " + reason}
}

// admit validates an action that launches, updates or moves a module, and drops the candidate nodes that cannot run the
// module. It runs on the leader.
//
// If the action involves native code, admit fails with authErr. Pass nil if the caller may run native code.
func admit(a meta.Action, s *meta.State, nodes []member, authErr error) error {
	name, candidates := meta.Placement(a)
	d := meta.DeploymentOf(a)
	native := d.Binary != nil
	var current []string
	if m := s.Modules[name]; m != nil && m.Now() != nil {
		for old := range m.Deployments {
			native = native || old.Binary != nil
		}
		switch a.(type) {
		case *meta.Scale, *meta.ScaleReplicated, *meta.Replace, *meta.Rebuild:
			d = m.Now().Deployment
		case *meta.Update, *meta.Mend:
			current = m.Now().Nodes()
		}
	}
	if native && authErr != nil {
		return authErr
	}
	if update, ok := a.(interface{ CheckCurrent(*meta.State) error }); ok {
		if err := update.CheckCurrent(s); err != nil {
			return err
		}
	}
	if d.Binary == nil {
		return nil
	}
	check := func(node string) error {
		at := slices.IndexFunc(nodes, func(m member) bool { return m.Name == node })
		if at < 0 {
			return unfitError(node, api.NotJoined)
		} else if why := nodes[at].toAPI().Unfit(d); why != "" {
			return unfitError(node, why)
		}
		return nil
	}
	for _, node := range current {
		if err := check(node); err != nil {
			return err
		}
	}
	if candidates == nil {
		return nil
	}
	var first error
	*candidates = slices.DeleteFunc(*candidates, func(node string) bool {
		err := check(node)
		if first == nil {
			first = err
		}
		return err != nil
	})
	if first == nil {
		return nil
	}
	// Some nodes were ruled out. Do a dry run of the action to see whether enough remain. If not, tell the user why the
	// first node was ruled out.
	if _, _, err := s.Apply(meta.Command{Do: a}); errors.Is(err, meta.ErrNodes) {
		return &meta.Refusal{Kind: meta.ErrNodes.Kind, Text: fmt.Sprintf("too few nodes can run module %s: %v", name, first)}
	}
	return nil
}
