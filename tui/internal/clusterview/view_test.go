package clusterview

import (
	"regexp"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
)

func TestOnlyRespondingTasksAreMigrating(t *testing.T) {
	got := describeMigrations(&status.Health{Migrations: []status.Migration{
		{Object: "$$a", Tasks: 4, Done: 2, Unreported: 2}, {Object: "$$b", Tasks: 4, Done: 1, Unreported: 2},
	}})
	if len(got) != 1 || !strings.HasPrefix(got[0], "migrating $$b") {
		t.Errorf("got %q, want only $$b", got)
	}
}

// TestWorkersAreNotCut checks that a long event history does not hide any of a module's three workers. A pane that is
// too short for all workers must show the number of hidden lines.
func TestWorkersAreNotCut(t *testing.T) {
	now := healthy()
	for i, name := range []string{"Monitoring", "Reads"} {
		m := healthy().State.Modules["Words"]
		m.Name, m.Instances[0].Number = name, uint64(i+2)
		now.State.Modules[name] = m
	}
	w := now.State.Modules["Words"].Instances[0]
	w.Workers = append(w.Workers, meta.Worker{Node: "node3", State: meta.Serving})
	w.Assignments[2].Worker = 2
	for range 9 {
		now.State.Log = append(now.State.Log, now.State.Log[0])
	}
	v := View{}
	v.Update(now)
	for h := 3; h < 40; h++ {
		lines := v.Render(38, h, "here")
		text := ansi.Strip(strings.Join(lines, "\n"))
		workers := strings.Count(text, "worker 2  node3") + strings.Count(text, "Words/2") + strings.Count(text, "3 workers running") +
			strings.Count(text, "Words is running")
		if len(lines) > h || h > 6 && !strings.Contains(text, "launch Words") || workers == 0 && !strings.Contains(text, "more lines") {
			t.Errorf("in %d lines:\n%s", h, text)
		}
		if h == 29 && !strings.Contains(text, "Words/2") {
			t.Errorf("a pane of 120x36 has no worker 2:\n%s", text)
		}
	}
}

// TestClusterConditions checks that the pane shows a module or a worker as running only if it is known to be running.
func TestClusterConditions(t *testing.T) {
	shows := func(change func(s *Snapshot, m *meta.Module), wants ...string) {
		t.Helper()
		s := healthy()
		change(&s, s.State.Modules["Words"])
		v := View{}
		v.Update(s)
		text := ansi.Strip(strings.Join(v.moduleRows(120, everyWorker), "\n"))
		for _, want := range wants {
			if !regexp.MustCompile(want).MatchString(text) {
				t.Errorf("no %s in:\n%s", want, text)
			}
		}
	}
	shows(func(_ *Snapshot, m *meta.Module) { m.Now().Workers[1].Reason = supervisor.Unresponsive },
		"Words is degraded", "✗ worker 1  node2  not responding  hosts thread")
	shows(func(s *Snapshot, _ *meta.Module) {
		s.Health = map[string]status.Health{"Words": {Missing: []status.Missing{{Worker: 1, State: meta.Serving}}}}
	}, "Words is in an unknown state", "worker 0  node1  running", "worker 1  node2  unknown")
	shows(func(s *Snapshot, m *meta.Module) {
		m.Name = "Wo\nrds\x1b"
		for i := range s.Nodes {
			s.Nodes[i].Leader = false
		}
	}, "^✗ The cluster has no leader", `Wo\\nrds\\x1b is in an unknown state`, "worker 0  node1  unknown")
}

func TestEveryTroubledModuleFits(t *testing.T) {
	s, names := healthy(), []string{"A", "B", "C", "D", "Words"}
	s.Health = map[string]status.Health{}
	for _, name := range names {
		s.State.Modules[name] = healthy().State.Modules["Words"]
		s.State.Modules[name].Name = name
		s.Health[name] = status.Health{Microbatches: []status.Microbatch{{Topology: "t\x1b", Failed: 2, Why: "no"}}}
	}
	v := View{}
	v.Update(s)
	text := ansi.Strip(strings.Join(v.Render(78, 16, "here"), "\n"))
	for _, name := range names {
		if !strings.Contains(text, name+`: Topology t\x1b is blocked`) {
			t.Errorf("the problem of %s is missing:\n%s", name, text)
		}
	}
}
