package status

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func worker(state meta.WorkerState, reason string) meta.Worker {
	return meta.Worker{Node: "node1", State: state, Reason: reason}
}

// TestCondition checks how a module's Condition is derived from its workers. It also checks that conditions such as
// "degraded" do not appear in the JSON field "state".
func TestCondition(t *testing.T) {
	runs, lost, back := worker(meta.Serving, ""), worker(meta.Lost, "gone"), worker(meta.Serving, "crashed")
	frozen, starts := worker(meta.Serving, supervisor.Unresponsive+" for 5s"), worker(meta.Starting, "")
	type workers = []meta.Worker
	const running = meta.Running
	for _, c := range []struct {
		state    meta.ModuleState
		workers  workers
		evidence Evidence
		want     string
	}{
		{running, workers{runs, runs}, Evidence{}, "running, 0 of 0 [running running]: is running"},
		{running, workers{runs, lost}, Evidence{}, "running, 1 of 1 [running lost]: is degraded: worker 1 on node1 is lost"},
		{running, workers{lost, runs, lost}, Evidence{}, "running, 2 of 2 [lost running lost]: is degraded: worker 0 on " +
			"node1 is lost, worker 2 on node1 is lost"},
		{running, workers{lost, lost, lost, lost}, Evidence{}, "down, 4 of 4 [lost lost lost lost]: is down: worker 0 on " +
			"node1 is lost, worker 1 on node1 is lost, worker 2 on node1 is lost, and 1 more"},
		{running, workers{lost}, Evidence{}, "down, 1 of 1 [lost]: is down: worker 0 on node1 is lost"},
		{running, workers{back}, Evidence{}, "running, 0 of 1 [running]: is running; worker 0 on node1 has restarted"},
		{running, workers{back, lost, runs}, Evidence{}, "running, 1 of 2 [running lost running]: is degraded: worker 1 " +
			"on node1 is lost, worker 0 on node1 has restarted"},
		{meta.Updating, workers{lost}, Evidence{}, "updating, 1 of 1 [lost]: is updating; worker 0 on node1 is lost"},
		{meta.Launching, workers{starts}, Evidence{}, "launching, 1 of 1 [starting]: is launching"},
		{running, workers{runs, frozen}, Evidence{}, "running, 0 of 0 [running not responding]: is degraded: worker 1 on " +
			"node1 is not responding"},
		{running, workers{frozen}, Evidence{}, "running, 0 of 0 [not responding]: is down: worker 0 on node1 is not responding"},
		{running, workers{runs}, Evidence{NoLeader: true}, "running, 0 of 0 [unknown]: is in an unknown state"},
		{running, workers{back}, Evidence{NoLeader: true}, "running, 0 of 1 [unknown]: is in an unknown state"},
		{running, workers{runs}, Evidence{NoLeader: true, Asked: true}, "running, 0 of 0 [running]: is running"},
		{running, workers{runs, lost}, Evidence{NoLeader: true}, "running, 1 of 1 [unknown lost]: is degraded: worker 1 on " +
			"node1 is lost"},
		{running, workers{runs, runs}, Evidence{Asked: true, Silent: []int{1}}, "running, 0 of 0 [running unknown]: is in " +
			"an unknown state: worker 1 on node1 did not respond"},
		{running, workers{runs}, Evidence{Asked: true, Blocked: true}, "running, 0 of 0 [running]: is degraded: a task " +
			"thread is blocked"},
	} {
		r := c.evidence.Row(&meta.Module{State: c.state, Instances: []*meta.Instance{{Workers: c.workers}}})
		got := fmt.Sprintf("%s, %d of %d %v: %s", r.State, r.Away(), r.Down, r.WorkerConditions, r.Summary())
		if got != c.want || r.NoLeader != c.evidence.NoLeader {
			t.Errorf("%v: %s, want %s", c.workers, got, c.want)
		}
	}
}

// TestBlame checks which cause the status reports for a failing topology. It may blame the record only if the record is
// clearly at fault. For a timeout, it must blame an unresponsive worker, if there is one.
func TestBlame(t *testing.T) {
	runs := worker(meta.Serving, "")
	in := &meta.Instance{Threads: 4, Workers: []meta.Worker{runs, runs}}
	silent, blocked := []Missing{{Worker: 1, Node: "node1"}}, []task.Busy{{Task: 7}}
	for _, c := range []struct {
		failure task.Failure
		// want has the results for three cases: all workers respond, worker 1 is unresponsive, and worker 1 is blocked
		// by the module's code.
		want [3]Blame
	}{
		{task.Failure{Cause: task.CauseDied, At: "m.go:1"}, [3]Blame{BlameWorker, BlameWorker, BlameWorker}},
		{task.Failure{Cause: task.CauseTimeout, At: "m.go:1"}, [3]Blame{BlameUnknown, BlameWorker, BlameUnknown}},
		{task.Failure{Cause: task.CauseThrottled, At: "m.go:1"}, [3]Blame{BlameUnknown, BlameWorker, BlameUnknown}},
		{task.Failure{Cause: task.CauseUnanswered, At: "m.go:1"}, [3]Blame{BlameUnknown, BlameWorker, BlameUnknown}},
		{task.Failure{Cause: task.CauseUnread}, [3]Blame{BlameRecord, BlameRecord, BlameRecord}},
		{task.Failure{}, [3]Blame{BlameUnknown, BlameWorker, BlameUnknown}},
		{task.Failure{Cause: task.CauseThrown, Text: "a worker has died"}, [3]Blame{BlameRecord, BlameRecord, BlameRecord}},
		{task.Failure{At: "m.go:1"}, [3]Blame{BlameRecord, BlameRecord, BlameRecord}},
		{task.Failure{Cause: task.CauseBatch}, [3]Blame{BlameBatch, BlameBatch, BlameBatch}},
	} {
		for i, h := range []Health{{}, {Missing: silent}, {Missing: silent, Busy: blocked}} {
			h.Failing = []Failing{{GivenUp: true, failure: &c.failure}}
			h.Microbatches = []Microbatch{{Failed: 1, failure: &c.failure}}
			h.assignBlame(in)
			f := h.Failing[0]
			if f.Blame != c.want[i] || h.Microbatches[0].Blame != c.want[i] ||
				f.Skippable() != (f.Blame == BlameRecord) {
				t.Errorf("%+v in situation %d: %+v, want %s", c.failure, i, f, c.want[i])
			}
			e := h.Evidence(&meta.Module{Instances: []*meta.Instance{in}}, false)
			if (len(e.Silent) == 1) != (i == 1) || e.Blocked != (i == 2) || (len(h.absentWorkers()) == 1) != (i == 1) {
				t.Errorf("situation %d: %+v, waiting for %v", i, e, h.absentWorkers())
			}
		}
	}
}

func TestMissingConductors(t *testing.T) {
	node := func(name, state string, voter bool) api.Node {
		return api.Node{Name: name, State: state, Voter: voter, Roles: []string{"conductor"}}
	}
	a, b := node("a", "alive", true), node("b", "alive", true)
	for want, nodes := range map[string]Nodes{
		"^$": {a, b, node("c", "failed", false), node("d", "left", false)},
		"^Conductor c is missing: the node that you queried has not heard from this conductor": {a, b, {Name: "c", State: "missing", Voter: true}},
		"^Conductor c is missing: its node is running with a new data directory.*" +
			"Voters alive: 2 of 3. A quorum requires 2. Start or reconnect.*node remove": {
			a, b, node("c", "alive", false), {Name: "c", State: "missing", Voter: true},
		},
		"^Conductor b is missing.*Conductor c is missing.*1 of 3.*node recover": {a, node("b", "left", true), node("c", "failed", true)},
		// No node is marked as a voter, so the message cannot describe the quorum.
		"^Conductor b is missing: its node is not responding.$": {
			node("a", "alive", false), node("b", "failed", false), node("c", "left", false), {Name: "d", State: "failed"},
		},
	} {
		if got := strings.Join(nodes.MissingConductors(), " "); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("got %q, want %s", got, want)
		}
	}
	c := node("c", "alive", false)
	c.Drained = true
	if known, unknown := (Nodes{a, c}).Notes(c), (Nodes{c}).Notes(c); known != ", not a voter, drained" || unknown != ", drained" {
		t.Errorf("the notes are %q, and %q if the voters are unknown", known, unknown)
	}
}

// TestMissing checks the messages about workers that do not respond. A message lists the unresponsive tasks, unless the
// whole worker is unresponsive.
func TestMissing(t *testing.T) {
	p := &task.Program{Tasks: 8, Threads: 4}
	serving := worker(meta.Serving, "")
	got := missingWorkers(p, []meta.Worker{serving, worker(meta.Lost, "its node is unavailable"), serving, serving},
		map[int]bool{0: true, 3: true, 7: true}, time.Now().Add(-2*time.Second))
	want := "[worker 0 on node1 sent no response within 2s for task 0 worker 1 on node1 is lost (its node is unavailable) " +
		"worker 3 on node1 sent no response within 2s]"
	if fmt.Sprint(got) != want {
		t.Errorf("%v, want %s", got, want)
	}
}

// TestReady checks that a module is ready if any of its workers is running. A cluster is ready if any module is ready,
// or if it has no module that is expected to run.
func TestReady(t *testing.T) {
	runs, lost := worker(meta.Serving, ""), worker(meta.Lost, "gone")
	s := &meta.State{Modules: map[string]*meta.Module{}}
	want := func(module, want string) {
		t.Helper()
		if got := fmt.Sprint(Ready(s, module)); !strings.HasPrefix(got, want) {
			t.Errorf("%q is ready: %s, want %s", module, got, want)
		}
	}
	add := func(name string, state meta.ModuleState, workers ...meta.Worker) {
		s.Modules[name] = &meta.Module{Name: name, State: state, Instances: []*meta.Instance{{Workers: workers}}}
	}
	want("", "<nil>")
	add("New", meta.Launching, worker(meta.Starting, ""))
	want("", "<nil>")
	want("New", `module "New" has no running workers`)
	add("Words", meta.Running, lost, lost)
	want("", "no module has a running worker")
	want("Words", `module "Words" has no running workers`)
	add("Shop", meta.Running, lost, runs)
	want("", "<nil>")
	want("Shop", "<nil>")
	want("Words", `module "Words" has no running workers`)
	add("Frozen", meta.Running, worker(meta.Serving, supervisor.Unresponsive))
	want("Frozen", `module "Frozen" has no running workers`)
	want("Wrods", `module "Wrods" has no running workers`)
}
