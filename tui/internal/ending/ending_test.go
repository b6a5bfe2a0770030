//go:build medium

package ending

import (
	"errors"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakecluster"
)

// healthy returns three nodes with a replicated app, whose worker 0 is led by node2.
func healthy() *state {
	_, cluster := fakecluster.Cluster()
	m := cluster.Modules["Words"]
	fakecluster.Replicate(m.Now(), 3, 1)
	e := status.Evidence{Leaders: status.Leaders(m.Now(), fakecluster.Counters(m, 1))}
	return &state{
		nodes:  []*local.Node{{Name: "node1", PID: 1}, {Name: "node2", PID: 2}, {Name: "node3", PID: 3}},
		module: m, groups: e.Groups(m, m.Now()),
	}
}

func TestNext(t *testing.T) {
	const up, scale = "cluster up --nodes 3", "scale --module TodoAppModule --replication-factor 3"
	kill := func(s *state) {
		s.nodes[1].PID = 0
		s.faults = []local.Fault{{Kind: local.Killed, Node: "node2", Served: []string{app.Module}}}
	}
	stop := func(s *state) { s.nodes[0].PID, s.nodes[1].PID, s.nodes[2].PID = 0, 0, 0 }
	unreplicate := func(s *state) { s.module.Now().Replication, s.groups = 1, nil }
	for _, c := range []struct {
		name, want string
		change     func(*state)
	}{
		{"in sync", "cluster kill node2", func(*state) {}},
		{"one copy", scale, unreplicate},
		{"two copies", scale, func(s *state) { s.module.Now().Replication = 2 }},
		{"scaling", "wait", func(s *state) { unreplicate(s); s.module.State = meta.Scaling }},
		{"behind", "wait", func(s *state) { s.groups[2].Replicas[1].Condition = status.CatchingUp }},
		{"no reports", "wait", func(s *state) { s.groups = status.Evidence{}.Groups(s.module, s.module.Now()) }},
		{"unreachable", "wait", func(s *state) { s.module, s.err = nil, errors.New("timeout") }},
		{"kill not noticed", "wait", kill},
		{"electing", "wait", func(s *state) { kill(s); s.groups[0] = status.Group{Condition: status.Electing} }},
		{"failed over", Stop, func(s *state) { kill(s); s.groups[0].Leader = "node3" }},
		{"follower killed", up, func(s *state) { kill(s); s.faults[0].Served = nil }},
		{"an earlier kill", up, func(s *state) { kill(s); s.faults[0].Restarted = fakecluster.Clock(1) }},
		{"killed too early", up, func(s *state) { kill(s); unreplicate(s) }},
		{"two dead", up, func(s *state) { kill(s); s.nodes[0].PID = 0 }},
		{"one node", up, func(s *state) { s.nodes = s.nodes[:1] }},
		{"paused", "cluster resume node3", func(s *state) { s.nodes[2].Paused = true }},
		{"partitioned", "cluster heal node1", func(s *state) { s.nodes[0].Cut = true }},
		{"no app", "done", func(s *state) { s.module = nil }},
		{"stopped too early", up, stop},
		{"stopped", "done", func(s *state) { kill(s); stop(s) }},
	} {
		s := healthy()
		c.change(s)
		step := s.next()
		got := step.Command
		if step.Waiting {
			got += "wait"
		}
		if step.Done {
			got += "done"
		}
		if got != c.want {
			t.Errorf("%s: got %+v, want %s", c.name, step, c.want)
		}
	}
}

func TestOnlyTheFoldersCluster(t *testing.T) {
	r := &clustercmd.Runner{Home: clustercmd.Target{Dir: t.TempDir()}}
	r.Connect(r.Home)
	if step := Next(t.Context(), r); !step.Done {
		t.Errorf("without a cluster: %+v", step)
	}
	for _, leave := range []func(){r.Disconnect, func() { r.Connect(clustercmd.Target{Dir: t.TempDir()}) }} {
		leave()
		if step := Next(t.Context(), r); step.Command != "" || !strings.Contains(step.Text, `"connect"`) {
			t.Errorf("with another target: %+v", step)
		}
	}
}
