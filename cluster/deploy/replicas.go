package deploy

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// A change to a module's replicas can be blocked, for example by a worker that has no leader. After blockedTimeout, the
// command stops waiting for such a change and returns an error.
const blockedTimeout = 15 * time.Second

// MoveReplicas moves a module's replicas off the named node, which need not be running. It waits until the replacement
// replicas have become Raft voters.
func (c *Cluster) MoveReplicas(ctx context.Context, module, node string) (*meta.Module, error) {
	nodes, err := c.Node().Supervisors(ctx)
	if err != nil {
		return nil, err
	}
	return c.changeReplicas(ctx, module, &meta.Replace{Module: module, Node: node, Nodes: nodes},
		func(i *meta.Instance) bool { return !slices.Contains(i.Nodes(), node) })
}

// AwaitLosses returns the module once all its replicas on failed nodes have been marked meta.Lost. This takes longer
// just after an election, because a new leader gives the nodes time to come back.
func (c *Cluster) AwaitLosses(ctx context.Context, module string) (*meta.Module, error) {
	for waited := false; ; waited = true {
		nodes, err := c.Node().Nodes(ctx)
		if err != nil {
			return nil, err
		}
		seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
		if err != nil {
			return nil, err
		}
		m, err := seen.State.Module(module)
		if err != nil || m.Now() == nil {
			return m, err
		}
		replicas := slices.Concat(m.Now().Replicas...)
		at := slices.IndexFunc(replicas, func(r meta.Replica) bool {
			return r.State != meta.Lost && !slices.ContainsFunc(nodes, func(n api.Node) bool {
				return n.Name == r.Node && (n.State == api.NodeAlive || n.State == api.NodeLeaving)
			})
		})
		if at < 0 {
			return m, nil
		}
		if !waited && c.Stdout != nil {
			fmt.Fprintf(c.Stdout, "Waiting until the conductors declare node %s lost.\n", replicas[at].Node)
		}
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// Rebuild replaces each of the module's replica groups that has lost its quorum. It waits until the new groups are
// complete.
func (c *Cluster) Rebuild(ctx context.Context, module string) (*meta.Module, error) {
	nodes, err := c.Node().Supervisors(ctx)
	if err != nil {
		return nil, err
	}
	return c.changeReplicas(ctx, module, &meta.Rebuild{Module: module, Nodes: nodes}, func(i *meta.Instance) bool {
		return !slices.ContainsFunc(slices.Concat(i.Replicas...), func(r meta.Replica) bool { return r.Reset.Term != 0 })
	})
}

// changeReplicas submits an action, and waits until the module's instance satisfies the given predicate.
func (c *Cluster) changeReplicas(
	ctx context.Context, module string, a meta.Action, finished func(*meta.Instance) bool,
) (*meta.Module, error) {
	answer, err := c.Node().Do(ctx, a)
	if err != nil {
		return nil, annotateUnreachable(err, module)
	}
	seen, err := c.Node().Newer(ctx, api.StateQuery{After: answer.Version - 1})
	for lastUnblocked := time.Now(); err == nil; {
		m, lookupErr := seen.State.Module(module)
		if lookupErr != nil || m.Now() == nil || finished(m.Now()) {
			return m, lookupErr
		}
		if reason := blockedReason(m.Now()); reason == "" {
			lastUnblocked = time.Now()
		} else if time.Since(lastUnblocked) > blockedTimeout {
			return m, fmt.Errorf("the new replicas are not complete: %s. The change continues once that is fixed; see "+
				`"ramaworkshop status %s"`, reason, module)
		}
		select {
		case <-ctx.Done():
			return m, context.Cause(ctx)
		case <-time.After(100 * time.Millisecond):
		}
		seen, err = c.Node().State(ctx, api.StateQuery{})
	}
	return nil, annotateUnreachable(err, module)
}

// blockedReason describes what prevents the instance from adding or removing replicas. It returns "" if nothing does.
func blockedReason(i *meta.Instance) string {
	for n, group := range i.Replicas {
		if i.Leader(n) == nil {
			return strings.TrimSuffix(fmt.Sprintf("worker %d has no leader: %s", n, i.Workers[n].Reason), ": ")
		}
		for _, r := range group {
			if r.Joining && !r.Leaving && (r.State == meta.Down || r.State == meta.Lost) {
				return fmt.Sprintf("the new replica of worker %d on node %s is not running: %s", n, r.Node, r.Reason)
			}
		}
	}
	return ""
}
