package conductor

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// raftAddress formats a member's address for the Raft configuration, as NAME/ID@HOST:PORT. The Raft library needs
// unique addresses, because it identifies votes and connections by address. HOST:PORT alone is not unique, because a
// new node can reuse an old node's host and port.
func raftAddress(m meta.Member) raft.ServerAddress {
	return raft.ServerAddress(m.Name + "/" + m.ID + "@" + m.Address)
}

// parseMember converts a server in the Raft configuration to a Member. The address has the form NAME/ID@HOST:PORT, or
// just HOST:PORT if an earlier release wrote it.
func parseMember(id raft.ServerID, address raft.ServerAddress) meta.Member {
	prefix, hostPort, ok := strings.Cut(string(address), "@")
	if !ok {
		return meta.Member{ID: string(id), Address: prefix}
	}
	name, memberID, _ := strings.Cut(prefix, "/")
	return meta.Member{ID: memberID, Address: hostPort, Name: name}
}

func configurationOf(members ...meta.Member) (conf raft.Configuration) {
	for _, m := range members {
		conf.Servers = append(conf.Servers, raft.Server{ID: raft.ServerID(m.ID), Address: raftAddress(m)})
	}
	return conf
}

func membersOf(conf raft.Configuration) (out []meta.Member) {
	for _, s := range conf.Servers {
		out = append(out, parseMember(s.ID, s.Address))
	}
	return out
}

// Members returns the Raft voters according to this conductor, whose information may be out of date. The result is
// empty until the conductor has bootstrapped or joined a cluster.
func (c *Conductor) Members() []meta.Member {
	return membersOf(c.raft.GetConfiguration().Configuration())
}

// Leader returns the current Raft leader. It returns the zero Member if this conductor has not heard from a leader for
// two election timeouts.
func (c *Conductor) Leader() meta.Member {
	address, id := c.raft.LeaderWithID()
	// After this process resumes from a pause, the Raft library reports the old leader until the election timer fires.
	// That leader may be gone, so check when it was last heard from.
	if c.isSuspended() || string(id) != c.cfg.ID && time.Since(c.raft.LastContact()) > 2*c.cfg.Election {
		return meta.Member{}
	}
	return parseMember(id, address)
}

// Leads reports whether this conductor is the Raft leader. It returns false while [Conductor.Suspend] keeps the
// conductor disconnected from the other conductors.
func (c *Conductor) Leads() bool { return c.raft.State() == raft.Leader && !c.isSuspended() }

// Bootstrap creates a cluster with the given members. It must be called on only one of the members.
func (c *Conductor) Bootstrap(members []meta.Member) error {
	return c.raft.BootstrapCluster(configurationOf(members...)).Error()
}

// Add adds a member, or changes its address. It works only on the leader.
func (c *Conductor) Add(ctx context.Context, m meta.Member) error {
	return c.wait(ctx, c.raft.AddVoter(raft.ServerID(m.ID), raftAddress(m), 0, enqueueTimeout(ctx)))
}

// Remove removes a member from the Raft group. c must be the leader, and may remove itself.
func (c *Conductor) Remove(ctx context.Context, id string) error {
	return c.wait(ctx, c.raft.RemoveServer(raft.ServerID(id), 0, enqueueTimeout(ctx)))
}

// HandOver transfers leadership to another member.
func (c *Conductor) HandOver(ctx context.Context, to meta.Member) error {
	return c.wait(ctx, c.raft.LeadershipTransferToServer(raft.ServerID(to.ID), raftAddress(to)))
}

// resolver gives Raft the current address of a member.
type resolver struct{ c *Conductor }

// ServerAddr implements raft.ServerAddressProvider. The returned address includes the member's ID, so that Dial can
// verify the peer.
//
// ServerAddr must never return an error: Raft would then use its stored address, which lacks the ID if an earlier
// release wrote it.
func (r resolver) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	m := meta.Member{ID: string(id)}
	if r.c.cfg.AddressOf != nil {
		m.Address = r.c.cfg.AddressOf(m.ID)
	}
	if <-r.c.opened; m.Address == "" && r.c.raft != nil {
		all := r.c.Members()
		if i := slices.IndexFunc(all, func(v meta.Member) bool { return v.ID == m.ID }); i >= 0 {
			m.Address = all[i].Address
		}
	}
	return raftAddress(m), nil
}
