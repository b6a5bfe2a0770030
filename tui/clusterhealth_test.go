package tui

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
)

// What workers tell of their topologies is seen beside those that run.
func TestClusterShowsTrouble(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d, f := withCluster(t, size[0], size[1])
		d.press("7").sees("worker 1").misses("✗", "ramaworkshop status")
		f.set(2, func(now *ClusterSight, _ *meta.Module) {
			now.Page = "http://127.0.0.1:8888"
			now.Health = map[string]status.Health{"Words": {
				Failing: []status.Failing{
					{Topology: "count", Depot: "*words", Partition: 2, Offset: 7, Attempts: 3, Why: "words.go:7:3: no number"}, {},
				},
				Migrations: []status.Migration{
					{Object: "$$users", Tasks: 4, Done: 1, Error: "words.go:20:5: a user has no name"},
					{Object: "$$counts", Tasks: 4, Done: 3}, {Object: "$$done", Tasks: 4, Done: 4},
				},
			}}
		})
		d.sees("2 records are failing, the first in", "✗ migration of $$users stopped", "migrating $$counts: 3 of 4", "ramaworkshop status Words",
			"http://127.0.0.1:8888").misses("$$done")
		d.golden(fmt.Sprintf("cluster-ails-%dx%d", size[0], size[1]))
	}
}

// Each kind of trouble is a sentence; what goes well is none.
func TestAils(t *testing.T) {
	words := newFakeCluster().now.State.Modules["Words"]
	for want, h := range map[string]status.Health{
		"": {Microbatches: []status.Microbatch{{Topology: "sum", Records: 7}}, Migrations: []status.Migration{{Tasks: 2}}},
		"1 record is failing in count at *words partition 0 offset 1 (abandoned): no number": {
			Failing: []status.Failing{{Topology: "count", Depot: "*words", Offset: 1, GivenUp: true, Why: "no number"}},
		},
		"sum is blocked after 1 failed attempt: no number": {
			Microbatches: []status.Microbatch{{Topology: "sum", Failed: 1, Why: "no number"}},
		},
		"1 record waiting for worker 1 on node2; sum is waiting for worker 1 on node2": {
			Failing:      []status.Failing{{Topology: "count", Blame: status.BlameWorker}},
			Microbatches: []status.Microbatch{{Topology: "sum", Failed: 1, Blame: status.BlameWorker}},
			Missing:      []status.Missing{{Worker: 1, Node: "node2", State: meta.Lost}},
		},
		`sum is blocked after 1 failed attempt: \x1b[2J\x9b`: {
			Microbatches: []status.Microbatch{{Topology: "sum", Failed: 1, Why: "\x1b[2J\x9b"}},
		},
		"sum is paused": {Microbatches: []status.Microbatch{{Topology: "sum", Paused: true}}},
		"worker 1 on node2 has given no answer in 2s": {Missing: []status.Missing{
			{Worker: 1, Node: "node2", State: meta.Serving, Why: "has given no answer in 2s"}, {State: meta.Lost},
		}},
		"topology status is unknown: no answer in 2s": {Silent: "no answer in 2s"},
	} {
		if got := strings.Join(ails(words, h), "; "); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	words.Instances[0].Workers[0].State = meta.Down
	if got := ails(words, status.Health{Silent: "no answer"}); got != nil {
		t.Errorf("that a worker is down is said already, and again: %q", got)
	}
}

// Three workers are all seen, above what happened; where there is no room for them it says how many lines are missing.
func TestWorkersAreNotCut(t *testing.T) {
	f := newFakeCluster()
	for i, name := range []string{"Monitoring", "Reads"} {
		m := newFakeCluster().now.State.Modules["Words"]
		m.Name, m.Instances[0].Number = name, uint64(i+2)
		f.now.State.Modules[name] = m
	}
	w := f.now.State.Modules["Words"].Instances[0]
	w.Workers = append(w.Workers, meta.Worker{Node: "node3", State: meta.Serving})
	w.Assignments[2].Worker = 2
	for range 9 {
		f.now.State.Log = append(f.now.State.Log, f.now.State.Log[0])
	}
	v := clusterView{}
	v.take(f.now)
	for h := 3; h < 40; h++ {
		lines := v.Render(38, h, "here")
		text := strings.Join(lines, "\n")
		workers := strings.Count(text, "worker 2  node3") + strings.Count(text, "3 workers running")
		if len(lines) > h || h > 6 && !strings.Contains(text, "launch Words") || workers == 0 && !strings.Contains(text, "more lines") {
			t.Errorf("in %d lines:\n%s", h, text)
		}
		if h == 29 && !strings.Contains(text, "worker 2  node3") {
			t.Errorf("a pane of 120x36 has no worker 2:\n%s", text)
		}
	}
}

// The pane does not call a module or a worker running unless it is known to be.
func TestClusterConditions(t *testing.T) {
	shows := func(change func(s *ClusterSight, m *meta.Module), wants ...string) {
		t.Helper()
		s := newFakeCluster().now
		change(&s, s.State.Modules["Words"])
		text := ansi.Strip(strings.Join(clusterRows(&s, 120, everyWorker), "\n"))
		for _, want := range wants {
			if !regexp.MustCompile(want).MatchString(text) {
				t.Errorf("no %s in:\n%s", want, text)
			}
		}
	}
	shows(func(_ *ClusterSight, m *meta.Module) { m.Now().Workers[1].Reason = supervisor.Unresponsive },
		"Words is degraded", "✗ worker 1  node2  not responding  hosts thread")
	shows(func(s *ClusterSight, _ *meta.Module) {
		s.Health = map[string]status.Health{"Words": {Missing: []status.Missing{{Worker: 1, State: meta.Serving}}}}
	}, "Words is in an unknown state", "worker 0  node1  running", "worker 1  node2  unknown")
	shows(func(s *ClusterSight, m *meta.Module) {
		m.Name = "Wo\nrds\x1b"
		for i := range s.Nodes {
			s.Nodes[i].Leader = false
		}
	}, "^✗ The cluster has no leader", `Wo\\nrds\\x1b is in an unknown state`, "worker 0  node1  unknown")
}
