package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// voter returns the node as a member of the Raft configuration.
func (m member) voter() meta.Member {
	return meta.Member{ID: m.ID, Address: m.RPC, Name: m.Name}
}

// voterName returns the name of a voter. If the name is unknown (earlier releases did not store it), the result is a
// prefix of the voter's ID.
func voterName(v meta.Member, nodes []member) string {
	if i := slices.IndexFunc(nodes, func(m member) bool { return m.ID == v.ID }); i >= 0 {
		return nodes[i].Name
	}
	if v.Name != "" {
		return v.Name
	}
	return v.ID[:min(8, len(v.ID))]
}

// changeVoters brings the list of Raft voters in line with the nodes known through gossip. It adds, updates and removes
// voters, and continues if one of these changes fails.
func (t *maintainer) changeVoters(ctx context.Context, c *conductor.Conductor, nodes []member) error {
	var errs []error
	for _, v := range c.Members() {
		i := slices.IndexFunc(nodes, func(m member) bool { return m.ID == v.ID })
		if why := t.removalReason(v, nodes); why != "" {
			t.log.Info("removing conductor "+voterName(v, nodes)+" from the voters", "reason", why)
			errs = append(errs, c.Remove(ctx, v.ID))
		} else if i >= 0 && nodes[i].alive() && nodes[i].voter() != v {
			errs = append(errs, c.Add(ctx, nodes[i].voter()))
		}
	}
	for _, m := range nodes {
		voters := c.Members()
		isVoter := slices.ContainsFunc(voters, func(v meta.Member) bool { return v.ID == m.ID })
		if isVoter || !m.isConductor() || !m.alive() || m.Epoch != t.data.identity().Epoch ||
			len(voters) >= maxConductors {
			continue
		}
		// Check that the node responds before adding it. An unreachable voter would enlarge the quorum without being
		// able to vote.
		p, err := call(ctx, t.Node, m, (*api.Client).Conducts)
		if err != nil {
			errs = append(errs, fmt.Errorf("cannot add node %s to the voters: %w", m.Name, err))
		} else if p.ID == m.ID {
			t.log.Info("adding conductor " + m.Name + " to the voters")
			errs = append(errs, c.Add(ctx, m.voter()))
		}
	}
	return errors.Join(errs...)
}

// removalReason returns the reason for removing the voter v, or "" if v should stay. A stop or a crash alone is not a
// reason, because the node usually comes back.
func (t *maintainer) removalReason(v meta.Member, nodes []member) string {
	if v.ID == t.data.identity().ID {
		return ""
	}
	liveConductors, known, replaced := 0, false, false
	for _, m := range nodes {
		known = known || m.ID == v.ID
		switch {
		case !m.alive():
			continue
		case m.ID == v.ID && !m.isConductor():
			return "it no longer has the conductor role"
		case m.ID == v.ID:
			delete(t.downSince, v.ID)
			return ""
		case m.Name == v.Name, v.Name == "" && m.RPC == v.Address:
			replaced = true
		}
		if m.isConductor() {
			liveConductors++
		}
	}
	if t.downSince[v.ID].IsZero() {
		t.downSince[v.ID] = time.Now()
	}
	switch enough := min(maxConductors, max(t.cfg.Expect, 3)); {
	case replaced && !known:
		return "it was replaced by a node with a new data directory"
	case time.Since(t.downSince[v.ID]) > t.cfg.ReplaceAfter && liveConductors >= enough:
		return fmt.Sprintf("it has been unreachable for %v, and there are enough conductors without it", t.cfg.ReplaceAfter)
	}
	return ""
}

// handOver transfers the Raft leadership to another conductor before this node stops. The other conductors then need
// not wait for an election timeout. This node stays a voter.
func (n *Node) handOver() error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	c := n.conductor()
	if c == nil || !c.Leads() {
		return nil
	}
	var err error
	for _, v := range c.Members() {
		if v.ID != n.data.identity().ID && n.isAlive(v.ID) {
			if err = c.HandOver(ctx, v); err == nil || !c.Leads() {
				return nil
			}
		}
	}
	return err
}

// Remove implements api.Service.
func (n *Node) Remove(ctx context.Context, q *api.Removal) (api.Empty, error) {
	c := n.conductor()
	if c == nil || !c.Leads() {
		return forward(ctx, n, q.Hops, requestTimeout, func(ctx context.Context, p *api.Client) (api.Empty, error) {
			return api.Empty{}, p.RemoveNow(ctx, api.Removal{Name: q.Name, Hops: q.Hops + 1})
		})
	}
	nodes := n.members.all()
	named := slices.IndexFunc(nodes, func(m member) bool { return m.Name == q.Name })
	if named >= 0 && nodes[named].running() {
		return api.Empty{}, &meta.Refusal{Kind: meta.ErrNodes.Kind, Text: fmt.Sprintf("node %s is running and "+
			`would rejoin immediately if it were removed. Move its workers with "ramaworkshop node drain %[1]s", stop the `+
			"node, and then remove it",
			q.Name)}
	}
	for _, v := range c.Members() {
		if voterName(v, nodes) == q.Name {
			if err := c.Remove(ctx, v.ID); err != nil {
				return api.Empty{}, err
			}
		}
	}
	record := meta.Command{By: n.cfg.Name, At: time.Now(), Do: &meta.SetRemoved{Node: q.Name, Removed: true}}
	if _, err := c.Apply(ctx, record); err != nil {
		return api.Empty{}, err
	}
	n.log.Info("removing node " + q.Name + " from the cluster")
	n.members.remove(q.Name)
	return api.Empty{}, nil
}
