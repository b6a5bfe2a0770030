package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
)

// State implements api.Service. A node never returns a state that is older than a state it has returned before.
func (n *Node) State(ctx context.Context, q *api.StateQuery) (*api.Seen, error) {
	if v, _ := n.view(); q.Fresh || v.state == nil {
		if err := n.refresh(ctx, q.Hops); err != nil {
			return nil, err
		}
	}
	wait := requestTimeout
	if q.After > 0 {
		wait = api.Polled
	}
	v, err := n.awaitView(ctx, wait, func(v *view) bool { return q.After == 0 || q.AnsweredBy(v.version(), v.digest) })
	if err != nil {
		return nil, err
	}
	seen := &api.Seen{Leader: v.leader.Name}
	var state meta.State
	switch {
	// The caller may be another node, which will use the response as its own state. Return only committed state,
	// without the worker reports that are still uncommitted.
	case q.Fresh || q.Hops > 0:
		state = *v.state
	case q.Observed != nil:
		state, seen.Observed = *v.routingState, v.digest
	default:
		state, seen.Observed = *v.displayState, v.digest
	}
	if state.Done = nil; !q.Log {
		state.Log = nil
	}
	if !q.Tokens {
		state.Tokens = nil
	}
	seen.State = &state
	return seen, nil
}

// Do implements api.Service.
func (n *Node) Do(ctx context.Context, q *api.Order) (meta.Answer, error) {
	if c := n.conductor(); c != nil && c.Leads() {
		cmd, err := meta.DecodeCommand(q.Command)
		if err != nil {
			return meta.Answer{}, err
		}
		cmd.Revision = meta.Revision
		if module, _ := meta.Placement(cmd.Do); module != "" {
			n.admitMu.Lock() // the module must not change between admit and Apply
			defer n.admitMu.Unlock()
			var s *meta.State
			if s, err = c.Fresh(ctx); err == nil && !s.Applied(cmd.ID) {
				err = admit(cmd.Do, s, n.members.all())
			}
			if err == nil {
				_, _, err = s.Apply(cmd) // keep a refused command, which may hold source code, out of the Raft log
			}
		}
		var answer meta.Answer
		if err == nil {
			answer, err = c.Apply(ctx, n.stamp(cmd))
		}
		if _, candidates := meta.Placement(cmd.Do); candidates != nil {
			err = n.withStalledDisks(err)
		}
		return answer, err
	}
	return forward(ctx, n, q.Hops, requestTimeout, func(ctx context.Context, p *api.Client) (meta.Answer, error) {
		return p.Order(ctx, api.Order{Command: q.Command, Hops: q.Hops + 1})
	})
}

// submit submits an action on behalf of this node.
func (n *Node) submit(ctx context.Context, a meta.Action) (meta.Answer, error) {
	b, err := meta.Command{By: n.cfg.Name, At: time.Now(), Do: a}.Encode()
	if err != nil {
		return meta.Answer{}, err
	}
	return n.Do(ctx, &api.Order{Command: b})
}

// Source implements api.Service.
func (n *Node) Source(ctx context.Context, q *api.SourceQuery) ([]byte, error) {
	if c := n.conductor(); c != nil {
		if b := c.State().Source(q.Hash); b != nil {
			return b, nil
		}
	}
	if b, ok, err := n.data.db.Get(nil, sourceKey(q.Hash)); ok || err != nil {
		return b, err
	}
	return forward(ctx, n, q.Hops, requestTimeout, func(ctx context.Context, p *api.Client) ([]byte, error) {
		return p.Source(ctx, api.SourceQuery{Hash: q.Hash, Hops: q.Hops + 1})
	})
}

// Nodes implements api.Service.
func (n *Node) Nodes(context.Context, *api.NodesQuery) ([]api.Node, error) {
	v, _ := n.view()
	workers := map[string]int{}
	if v.displayState != nil { // workers can be counted only if the cluster state is known
		for _, m := range v.displayState.Modules {
			for _, i := range m.Instances {
				for number := range i.Workers {
					for _, p := range i.Processes(number) {
						if p.State == meta.Serving {
							workers[p.Node]++
						}
					}
				}
			}
		}
	}
	voters := v.voters
	if c := n.conductor(); c != nil && (c.Leader().ID != "" || len(voters) == 0) {
		voters = c.Members()
	}
	out := []api.Node{}
	nodes := n.members.all()
	for _, m := range nodes {
		node := m.toAPI()
		node.Workers, node.Leader = workers[m.Name], m.ID == v.leader.ID && v.ready()
		node.Voter = slices.ContainsFunc(voters, func(v meta.Member) bool { return v.ID == m.ID })
		node.Impairment = v.impaired[m.Name]
		out = append(out, node)
	}
	for _, v := range voters {
		if !slices.ContainsFunc(nodes, func(m member) bool { return m.ID == v.ID }) {
			out = append(out, api.Node{
				Name: voterName(v, nil), Address: v.Address, State: api.NodeMissing,
				Roles: []string{RoleConductor}, Voter: true,
			})
		}
	}
	slices.SortStableFunc(out, func(a, b api.Node) int { return strings.Compare(a.Name, b.Name) })
	return out, nil
}

// Worker implements api.Service.
func (n *Node) Worker(_ context.Context, q *api.WorkerQuery) (*api.Worker, error) {
	out := &api.Worker{Processes: []api.Process{}}
	if n.workers != nil {
		key := supervisor.Key{Instance: q.Instance, Worker: q.Worker}
		for k := range n.workers.Status() { // find the newest replica, if the node has several
			if k.Instance == key.Instance && k.Worker == key.Worker {
				key.Replica = max(key.Replica, k.Replica)
			}
		}
		all, latest := n.workers.Processes(key)
		out.Starts = all
		for _, p := range latest {
			out.Processes = append(out.Processes, api.Process(p))
		}
	}
	var err error
	out.Log, err = supervisor.Lines(n.logPath(q.Module, q.Worker), q.Find, min(max(q.Lines, 0), maxLogLines))
	if err != nil {
		out.NoLog = fmt.Sprintf("worker %d of module %s has no log on node %s: %v", q.Worker, q.Module, n.cfg.Name, err)
	}
	return out, nil
}

// Conducts implements api.Service.
func (n *Node) Conducts(context.Context, *api.ConductsQuery) (meta.Progress, error) {
	if c := n.conductor(); c != nil {
		return c.Progress(), nil
	}
	return meta.Progress{ID: n.data.identity().ID}, nil
}

// Profile implements api.Service.
func (n *Node) Profile(ctx context.Context, q *api.ProfileQuery) ([]byte, error) {
	return telemetry.Profile(ctx, q.Kind, q.Lasts)
}
