//go:build unix

package node

import (
	"slices"
	"testing"

	"github.com/hashicorp/serf/serf"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// knows reports whether the machine lists a node, or has an address at which it would dial that node.
func (m *machine) knows(name string) bool {
	return m.data.identity().Peers[name] != "" ||
		slices.ContainsFunc(m.members.serf.Members(), func(s serf.Member) bool { return s.Name == name }) ||
		slices.ContainsFunc(must[[]api.Node](m.t)(m.Nodes(m.t.Context(), nil)), func(n api.Node) bool { return n.Name == name })
}

// TestMissedRemoval removes n3 while n2 cannot hear the announcement, and then lets the name join again.
func TestMissedRemoval(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	remove := func(r rack) {
		c := dialNode(r[0].t, r[0].Node)
		suite.Eventually(r[0].t, "n3 is removed", func() bool { return c.Remove(r[0].t.Context(), "n3") == nil })
	}
	for name, miss := range map[string]func(r rack){
		// The record precedes the news of the failure, and nothing is announced.
		"no announcement": func(r rack) {
			r[2].wipe()
			must[meta.Answer](r[0].t)(dialNode(r[0].t, r[0].Node).Do(r[0].t.Context(), &meta.SetRemoved{Node: "n3", Removed: true}))
		},
		// A node that joins ignores the earlier user events.
		"stopped": func(r rack) {
			r[1].crash()
			r[2].shutDown()
			remove(r)
			r[0].crash() // discards the announcements that are still queued
			r.start(r[0], r[1])
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var r rack
			r.add(t, 1)
			for range 2 {
				r.add(t, 1).cfg.Roles = []string{RoleSupervisor}
			}
			r[:1].start(r[0])
			r.start(r[1:]...)
			await := func(what string, ok func(m *machine) bool) {
				t.Helper()
				suite.Eventually(t, what, func() bool { return ok(r[0]) && ok(r[1]) })
			}
			await("n3 is known", func(m *machine) bool { return m.data.identity().Peers["n3"] != "" })
			miss(r)
			await("n3 is forgotten", func(m *machine) bool { return len(m.removedNodes()) == 1 && !m.knows("n3") })
			r.start(r[2])
			await("n3 is a member again", func(m *machine) bool {
				return len(m.removedNodes()) == 0 && m.isAlive(r[2].self().ID) && m.data.identity().Peers["n3"] != ""
			})
		})
	}
}
