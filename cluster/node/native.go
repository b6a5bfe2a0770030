package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// Native code runs with the node's privileges. A node therefore executes only binaries from its own store. Every binary
// enters the store through Upload, even if another node sends it, and Upload requires --allow-native.

// platform is the GOOS/GOARCH of this node.
const platform = runtime.GOOS + "/" + runtime.GOARCH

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
func admit(a meta.Action, s *meta.State, nodes []member) error {
	name, candidates := meta.Placement(a)
	d := meta.DeploymentOf(a)
	var current []string
	if m := s.Modules[name]; m != nil && m.Now() != nil {
		switch a.(type) {
		case *meta.Scale, *meta.ScaleReplicated, *meta.Replace, *meta.Rebuild:
			d = m.Now().Deployment
		case *meta.Update, *meta.Mend:
			current = m.Now().Nodes()
		}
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
