package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// matchesAll checks that text matches every pattern. A leading "!" negates a pattern.
func matchesAll(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		pattern, not := strings.CutPrefix(p, "!")
		if regexp.MustCompile(pattern).MatchString(text) == not {
			t.Errorf("want %s in:\n%s", p, text)
		}
	}
}

// bankState returns a cluster state that contains one module, Bank. Worker 0 is serving, and worker 1 is w.
func bankState(leader string, w meta.Worker) *api.Seen {
	return &api.Seen{Leader: leader, State: &meta.State{Modules: map[string]*meta.Module{"Bank": {
		Name: "Bank", State: meta.Running,
		Instances: []*meta.Instance{{Workers: []meta.Worker{{Node: "n1", State: meta.Serving}, w}}},
	}}}}
}

// TestPrintReplicas checks that the commands show replicas only for replicated modules, and that the advice depends on
// whether a quorum remains.
func TestPrintReplicas(t *testing.T) {
	render := func(seen *api.Seen) string {
		var out strings.Builder
		nodes := status.Nodes{{Name: "n1", State: "alive", Leader: true}}.Rows(seen.State)
		if err := errors.Join(printModules(&out, moduleList{rows: status.Rows(seen)}), printNodes(&out, nodes),
			printStatus(&out, status.Known(seen, "Bank"))); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	seen := bankState("n1", meta.Worker{})
	matchesAll(t, render(seen), `!(?i)replica`)
	i := seen.State.Modules["Bank"].Now()
	i.Replication, i.Workers, i.Replicas = 3, i.Workers[:1], make([][]meta.Replica, 1)
	for n, node := range []string{"n1", "n2", "n3"} {
		i.Replicas[0] = append(i.Replicas[0], meta.Replica{ID: uint64(n + 1), Worker: meta.Worker{Node: node, State: meta.Serving}})
	}
	i.Replicas[0][0].Leads = meta.Leadership{Term: 2, State: meta.Serving}
	seen.State, _ = seen.State.Observed(nil, []string{"n3"})
	matchesAll(t, render(seen), `Bank +under-replicated`, `REPLICAS +LEADING\nn1 .* 1 +1\n`,
		`0 +n1 +under-replicated +2/3 +2`, `0 +3 +n3 +lost`, `node remove n3`)
	seen.State, _ = seen.State.Observed(nil, []string{"n1"})
	matchesAll(t, render(seen), `0 +- +no quorum +1/3`, `Start or reconnect node n1`, `!node remove`)
	m := seen.State.Modules["Bank"]
	matchesAll(t, (&targetFlags{}).describeDownWorker(m, m.Now(), 0), `^Worker 0 has no quorum: it needs 2 of its 3 replicas, but has 1\.`,
		`replica on n3 is lost; to restart that node, run "ramaworkshop serve"`, `!keeps trying`,
		`"ramaworkshop cluster start n3" in its workshop folder`)
}

func TestPrintWithoutLeader(t *testing.T) {
	seen := bankState("", meta.Worker{Node: "n2", State: meta.Lost})
	const first = `^The cluster has no leader, so the state shown may be out of date`
	var modules, module, nodes strings.Builder
	for _, err := range []error{
		printModules(&modules, moduleList{status.Rows(seen), true}), printStatus(&module, status.Known(seen, "Bank")),
		printNodes(&nodes, status.Nodes{{Name: "n1", State: "alive", Voter: true, Drained: true}, {Name: "n2", State: "missing", Voter: true}}.Rows(seen.State)),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	matchesAll(t, modules.String(), first, `Bank +degraded`, `Worker 1 on n2 is lost`, `!running`)
	matchesAll(t, module.String(), first, `Bank is degraded`, `0 +n1 +unknown`, `1 +n2 +lost`, `!running`)
	matchesAll(t, nodes.String(), first, `n1 +alive, drained`, `Conductor n2 is missing`, `node recover`)
}

// TestPrintFrozenWorker checks that the status output does not advise skipping a record that is only waiting for a
// frozen worker. That advice must appear only if the record itself is bad.
func TestPrintFrozenWorker(t *testing.T) {
	seen := bankState("n1", meta.Worker{Node: "n2", State: meta.Serving, Reason: supervisor.Unresponsive})
	m := status.Known(seen, "Bank")
	m.Missing = []status.Missing{{Worker: 1, Node: "n2", Why: "is not responding"}}
	m.Failing = []status.Failing{{Topology: "ids", Blame: status.BlameWorker}}
	m.Microbatches = []status.Microbatch{{Topology: "money", Failed: 1, Blame: status.BlameWorker}}
	m.Topologies = []status.Topology{{Topology: telemetry.Topology{Name: "ids", Kind: "stream"}, Partial: true}}
	text := func() string {
		m.SetHealth(m.Health, seen.State.Modules["Bank"])
		var b strings.Builder
		if err := printStatus(&b, m); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	matchesAll(t, text(), `^Bank is degraded, with 1 problem\n\n! Worker 1 on n2 is not responding`, `1 +n2 +not responding`, `ids +stream +unknown`,
		`waiting for a retry: 1`, `money is waiting`, `!skip|Filter|no leader`)
	m.Failing = append(m.Failing, status.Failing{Topology: "ids", Depot: "d", Offset: 4, Blame: status.BlameBatch},
		status.Failing{Topology: "ids", Depot: "d", Offset: 5, Attempts: 2, Blame: status.BlameRecord, Why: "bad\x1b\nBank is running"})
	matchesAll(t, text(), `2 records are failing in ids`, `skip-record Bank ids d 0 5`, `bad\\x1b\n +Bank is running`)
}

func TestEscaper(t *testing.T) {
	var b strings.Builder
	w := &escaper{w: &b}
	// Write one byte at a time, so that multibyte characters are split between writes.
	for _, c := range []byte("ä😀\t\x1b[2J\u202e\xc3(\n") {
		if n, err := w.Write([]byte{c}); n != 1 || err != nil {
			t.Fatal(n, err)
		}
	}
	if want := "ä😀\t" + `\x1b[2J\u202e\xc3(` + "\n"; b.String() != want {
		t.Errorf("got %q, want %q", b.String(), want)
	}
	err := fmt.Errorf("query: %w\nsee the schema", &task.Failure{Text: "\a\nramaworkshop: forged"})
	if got, want := errorText(err), "query: \\a\n      ramaworkshop: forged\nsee the schema"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
