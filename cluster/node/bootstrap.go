package node

import (
	"context"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// bootstrap creates a cluster if none exists and enough conductors are running. Only the conductor whose name sorts
// first does this, after the others have promised to join.
func (t *maintainer) bootstrap(ctx context.Context, c *conductor.Conductor) {
	if t.data.identity().Cluster != "" {
		return
	}
	var conductors []member
	for _, m := range t.members.all() {
		if m.Cluster != "" && m.alive() {
			return // a cluster already exists, and its leader will add this node
		}
		if m.isConductor() && m.alive() {
			conductors = append(conductors, m)
		}
	}
	if t.waitingSince.IsZero() {
		t.waitingSince = time.Now()
	}
	joinOnly := t.cfg.Expect == 1 && len(t.cfg.Join) > 0
	if joinOnly || len(conductors) < t.cfg.Expect {
		if !t.waitLogged && time.Since(t.waitingSince) > 5*time.Second {
			t.waitLogged = true
			t.log.Warn("waiting to bootstrap or join a cluster",
				"conductors found", len(conductors), "needed", t.cfg.Expect,
				"hint", "all conductors that bootstrap a cluster must have the same --bootstrap-expect value; to bootstrap a "+
					"single-node cluster, omit --join")
		}
		return
	}
	start := time.Now()
	founders := conductors[:t.cfg.Expect]
	me := api.Founder{ID: t.data.identity().ID, Name: t.cfg.Name}
	if founders[0].ID != me.ID {
		return
	}
	var members []meta.Member
	for _, f := range founders {
		v, err := t.requestVouch(ctx, f, &me)
		if err != nil || !v.Free {
			t.log.Debug("cannot bootstrap the cluster yet", "waiting for", f.Name, "reason", v.Why, "error", err)
			return
		}
		members = append(members, f.voter())
	}
	if time.Since(start) > vouchDuration/3 {
		return
	}
	if err := c.Bootstrap(members); err != nil {
		t.log.Warn("could not bootstrap the cluster", "reason", err)
	}
}

func (t *maintainer) requestVouch(ctx context.Context, m member, me *api.Founder) (api.Vouched, error) {
	if m.ID == me.ID {
		return t.Vouch(ctx, me)
	}
	p, err := t.peer(m.RPC)
	if err != nil {
		return api.Vouched{}, err
	}
	return p.Vouch(ctx, *me)
}

// Vouch implements api.Service.
func (n *Node) Vouch(_ context.Context, q *api.Founder) (api.Vouched, error) {
	switch c := n.conductor(); {
	case c == nil:
		return api.Vouched{Why: "the node is not a conductor"}, nil
	case len(c.Members()) > 0 || n.data.identity().Cluster != "":
		return api.Vouched{Why: "the node already belongs to a cluster"}, nil
	}
	ok, err := n.data.vouch(q.ID, vouchDuration)
	if err != nil || ok {
		return api.Vouched{Free: ok}, err
	}
	return api.Vouched{Why: "the node is already bootstrapping a cluster with a different node"}, nil
}
