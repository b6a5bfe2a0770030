package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Drain stops node n from taking new workers, and moves its workers and replicas to other nodes. nodeClient must be
// connected to n. Drain calls onMoved after moving each module. A failed drain can be repeated.
func (c *Cluster) Drain(ctx context.Context, n api.Node, nodeClient *api.Client, onMoved func(*meta.Module)) error {
	seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
	if err != nil {
		return err
	}
	others, err := c.Node().Supervisors(ctx)
	if err != nil {
		return err
	}
	if len(seen.State.ModulesOn(n.Name)) > 0 && !slices.ContainsFunc(others, func(o string) bool { return o != n.Name }) {
		return fmt.Errorf(`no other node can take the workers from node %s: add a node with "ramaworkshop serve --join", `+
			`or undo another node's drain with "ramaworkshop node drain --undo NAME"`, n.Name)
	}
	if err := c.Mark(ctx, n.Name, nodeClient, true); err != nil {
		return err
	}
	// Read the cluster's state again, because a module may have been launched on the node just before the node was
	// marked as drained.
	if seen, err = c.Node().State(ctx, api.StateQuery{Fresh: true}); err != nil {
		return err
	}
	var errs []error
	for _, name := range seen.State.ModulesOn(n.Name) {
		var m *meta.Module
		if seen.State.Modules[name].Now().Replicated() {
			m, err = c.MoveReplicas(ctx, name, n.Name)
		} else {
			m, err = c.scale(ctx, name, Launched{}, n.Name)
		}
		if ctx.Err() != nil {
			if c.Stdout != nil {
				fmt.Fprintf(c.Stdout, "Node %s is only partly drained: repeat the command to move the remaining modules.\n", n.Name)
			}
			return err
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s is still on %s: %w", name, n.Name, err))
			continue
		}
		onMoved(m)
	}
	if len(errs) > 0 {
		return fmt.Errorf("%w\nNode %s accepts no new workers, but some of its workers have not been moved. Repeat the "+
			"command to move them", errors.Join(errs...),
			n.Name)
	}
	return nil
}

// gossipTimeout is how long Cluster.Mark waits for its change to reach other nodes by gossip.
const gossipTimeout = 10 * time.Second

// Mark marks the named node as drained, or clears the mark. nodeClient must be connected to that node. Mark waits until
// gossip has spread the change, so that the next command sees it.
func (c *Cluster) Mark(ctx context.Context, name string, nodeClient *api.Client, drained bool) error {
	var lastRequest time.Time
	for deadline := time.Now().Add(gossipTimeout); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		// Gossip sends a change to only a few random nodes, so a node can miss it. Repeating the request makes gossip
		// send the change again.
		if time.Since(lastRequest) > gossipTimeout/5 {
			if err := nodeClient.Drain(ctx, api.Drainage{Name: name, Drained: drained}); err != nil {
				return err
			}
			lastRequest = time.Now()
		}
		nodes, err := c.Node().Nodes(ctx)
		if err != nil || slices.ContainsFunc(nodes, func(n api.Node) bool { return n.Name == name && n.Drained == drained }) {
			return err
		}
	}
	return fmt.Errorf("the drain status of node %s was changed, but the change did not reach the other nodes within %v: "+
		`check "ramaworkshop nodes" and repeat the command`, name, gossipTimeout)
}
