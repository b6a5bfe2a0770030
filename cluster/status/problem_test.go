package status

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func twoWorkers() *meta.Module {
	runs := worker(meta.Serving, "")
	return &meta.Module{Name: "M", State: meta.Running, Instances: []*meta.Instance{{
		Tasks: 2, Threads: 2, Workers: []meta.Worker{runs, runs},
	}}}
}

func failingRecord(offset int, f task.Failure) Failing {
	return Failing{Topology: "s", Depot: "*d", Offset: int64(offset), Attempts: 2, Why: f.Error(), failure: &f}
}

func problemsOf(m *meta.Module, h Health) []Problem {
	h.assignBlame(m.Now())
	return h.Evidence(m, false).Problems(m, &h)
}

// TestCombinedFaults checks every combination of faults: none hides another, and no remedy loses data needlessly.
func TestCombinedFaults(t *testing.T) {
	thrown := task.Failure{At: "m.go:1", Cause: task.CauseThrown}
	faults := []struct {
		kind  Kind
		plant func(m *meta.Module, h *Health)
	}{
		{WorkerUnavailable, func(m *meta.Module, h *Health) {
			m.Now().Workers[1].State = meta.Lost
			h.Missing = append(h.Missing, Missing{Worker: 1, Unavailable: true})
			h.Failing = append(h.Failing, failingRecord(1, task.Failure{Cause: task.CauseDied}))
		}},
		{ThreadBlocked, func(_ *meta.Module, h *Health) {
			h.Busy, h.Missing = []task.Busy{{Task: 0}}, append(h.Missing, Missing{Worker: 0})
		}},
		{MigrationStopped, func(_ *meta.Module, h *Health) { h.Migrations = []Migration{{Object: "$$p", Error: "no"}} }},
		{RecordsFailing, func(_ *meta.Module, h *Health) {
			h.Failing = append(h.Failing, failingRecord(2, task.Failure{Cause: task.CauseBatch}), failingRecord(3, thrown))
		}},
		{MicrobatchFailing, func(_ *meta.Module, h *Health) {
			h.Microbatches[0].Failed, h.Microbatches[0].failure = 2, &thrown
		}},
		{TopologyPaused, func(_ *meta.Module, h *Health) { h.Microbatches[0].Paused = true }},
	}
	for chosen := range 1 << len(faults) {
		m, h := twoWorkers(), Health{Microbatches: []Microbatch{{Topology: "mb"}}}
		var got, want []Kind
		for i, f := range faults {
			if chosen>>i&1 == 1 {
				f.plant(m, &h)
				want = append(want, f.kind)
			}
		}
		mayBeValid := slices.Contains(want, ThreadBlocked) || slices.Contains(want, MigrationStopped)
		problems := problemsOf(m, h)
		for _, p := range problems {
			got = append(got, p.Kind)
			last := p.Remedies[len(p.Remedies)-1]
			switch skips := strings.Join(last.Command, " ") == "ramaworkshop skip-record M s *d 0 3"; {
			case p.Remedies[0].Discards != "":
				t.Errorf("%v: the first remedy of %s discards data", want, p.Kind)
			case p.Kind == RecordsFailing && skips == mayBeValid, skips && !strings.Contains(last.String(), "discards"):
				t.Errorf("%v: the remedies are %#v", want, p.Remedies)
			}
		}
		if problems == nil || !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", problems, want)
		}
	}
}

func TestProblemTexts(t *testing.T) {
	died := task.Failure{Cause: task.CauseDied}
	for want, plant := range map[string]func(m *meta.Module, h *Health){
		"status_unknown": func(_ *meta.Module, h *Health) { h.Silent = "no response" },
		"[worker 1 on n sent nothing]": func(_ *meta.Module, h *Health) {
			h.Missing = []Missing{{Worker: 1, Node: "n", Why: "sent nothing"}}
		},
		"Worker 1 on node1 is not responding.": func(m *meta.Module, _ *Health) {
			m.Now().Workers[1].Reason = supervisor.Unresponsive
		},
		"has crashed repeatedly": func(m *meta.Module, _ *Health) {
			m.Now().Workers[1].Reason = "restarted after 5 unexpected exits; cause of the last exit: exit status 2"
		},
		"data_damaged":     func(m *meta.Module, _ *Health) { m.Now().Workers[1].Reason = meta.DataDamaged },
		"launch_failed":    func(m *meta.Module, _ *Health) { m.State = meta.Failed },
		"topology_waiting": func(_ *meta.Module, h *Health) { h.Failing = []Failing{failingRecord(0, died)} },
		"are retried after an update": func(_ *meta.Module, h *Health) {
			h.Failing = []Failing{{GivenUp: true, failure: &died}}
		},
		"If the code is at fault, deploy a fix.]": func(_ *meta.Module, h *Health) {
			h.Failing = []Failing{failingRecord(0, task.Failure{Cause: task.CauseTimeout})}
		},
		"updated 3 hours ago": func(_ *meta.Module, h *Health) {
			h.Microbatches = []Microbatch{{Failed: 2, oldestMillis: time.Now().UnixMilli()}}
			h.updated = time.Now().Add(-3 * time.Hour)
		},
	} {
		m, h := twoWorkers(), Health{}
		plant(m, &h)
		if got := problemsOf(m, h); len(got) != 1 || len(got[0].Remedies) == 0 || !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("got %v, want one problem with %q", got, want)
		}
	}
}

func TestUpdateIsMentionedOnlyBeforeFailures(t *testing.T) {
	updated := time.Now().Add(-4 * time.Minute)
	before, after := updated.UnixMilli()-1, updated.UnixMilli()+1
	for name, c := range map[string]struct {
		appended  []int64
		mentioned bool
	}{
		"after":     {[]int64{after, after}, true},
		"before":    {[]int64{before}, false},
		"both":      {[]int64{after, before}, false},
		"not known": {[]int64{after, 0}, false},
	} {
		h := Health{updated: updated, Microbatches: []Microbatch{{Failed: 2, oldestMillis: slices.Min(c.appended)}}}
		for offset, millis := range c.appended {
			f := failingRecord(offset, task.Failure{At: "m.go:1", Cause: task.CauseThrown})
			f.oldestMillis = millis
			h.Failing = append(h.Failing, f)
		}
		got := fmt.Sprint(problemsOf(twoWorkers(), h))
		for _, phrase := range []string{"updated 4 minutes ago", "previous version"} {
			if n := strings.Count(got, phrase); c.mentioned && n != 2 || !c.mentioned && n != 0 {
				t.Errorf("%s: got %q %d times in %s", name, phrase, n, got)
			}
		}
	}
}

func TestFirstFailureIsNoProblem(t *testing.T) {
	thrown, batch := &task.Failure{At: "m.go:1", Cause: task.CauseThrown}, &task.Failure{Cause: task.CauseBatch}
	for name, c := range map[string]struct {
		record         Failing
		problem, skips bool
	}{
		"first attempt":       {Failing{Attempts: 1, failure: thrown}, false, false},
		"retry":               {Failing{Attempts: 2, failure: thrown}, true, true},
		"no retries":          {Failing{Attempts: 1, GivenUp: true, failure: thrown}, true, true},
		"first after a batch": {Failing{Attempts: 3, batchFailures: 2, failure: thrown}, false, false},
		"batch after a first": {Failing{Attempts: 2, batchFailures: 1, failure: batch}, false, false},
		"batch after a retry": {Failing{Attempts: 3, batchFailures: 1, failure: batch}, true, false},
		"starved by batches":  {Failing{Attempts: 10, batchFailures: 10, failure: batch}, true, false},
		"crash of a mirror":   {Failing{Attempts: 1, failure: &task.Failure{Cause: task.CauseDied, Mirror: "U"}}, false, false},
	} {
		h := Health{Failing: []Failing{c.record}}
		got := problemsOf(twoWorkers(), h)
		skips := strings.Contains(fmt.Sprint(got), "skip")
		if (len(got) > 0) != c.problem || skips != c.skips || h.Failing[0].Skippable() != c.skips {
			t.Errorf("%s: got %v, want a problem: %v, with a skip: %v", name, got, c.problem, c.skips)
		}
	}
	if got := problemsOf(twoWorkers(), Health{Microbatches: []Microbatch{{Failed: 1, failure: thrown}}}); len(got) > 0 {
		t.Errorf("the first attempt of a microbatch: got %v", got)
	}
}

func TestMirrorIsBlamed(t *testing.T) {
	for _, cause := range []task.Cause{"", task.CauseTimeout, task.CauseUnread, task.CausePanic, task.CauseBatch} {
		for _, givenUp := range []bool{false, true} {
			f := task.Failure{At: "m.go:1", Cause: cause, Mirror: "Users"}
			h := Health{Failing: []Failing{failingRecord(0, f)}, Microbatches: []Microbatch{{Failed: 2, failure: &f}}}
			h.Failing[0].GivenUp = givenUp
			got := problemsOf(twoWorkers(), h)
			if len(got) != 2 || h.Failing[0].Skippable() || h.Failing[0].Mirror != "Users" {
				t.Fatalf("%q: got %v for %+v", cause, got, h.Failing)
			}
			for _, p := range got {
				discards := slices.ContainsFunc(p.Remedies, func(r Remedy) bool { return r.Discards != "" })
				if p.Kind != TopologyWaiting || !strings.Contains(p.Text, "module Users") || discards {
					t.Errorf("%q: got %v", cause, p)
				}
			}
		}
	}
}

// TestCrashLoopKeepsItsKind follows a replica through a crash and a restart, while another one leads.
func TestCrashLoopKeepsItsKind(t *testing.T) {
	for reason, want := range map[string]Kind{
		"exit status 2 (the replica has crashed repeatedly as the leader)": WorkerUnavailable,
		"exit status 2 (the replica has crashed repeatedly)":               ReplicaUnavailable,
	} {
		for _, state := range []meta.WorkerState{meta.Down, meta.Starting, meta.Serving} {
			runs := worker(meta.Serving, "")
			m := &meta.Module{Name: "M", State: meta.Running, Instances: []*meta.Instance{{
				Tasks: 1, Threads: 1, Replication: 3, Workers: []meta.Worker{runs}, Replicas: [][]meta.Replica{{
					{ID: 1, Worker: runs, Leads: meta.Leadership{Term: 2, State: meta.Serving}},
					{ID: 2, Worker: runs}, {ID: 3, Worker: worker(state, reason)},
				}},
			}}}
			got := Evidence{}.Problems(m, nil)
			if len(got) != 1 || got[0].Kind != want || !strings.Contains(got[0].Brief(), reason) {
				t.Errorf("%s, %s: got %v, want %s", state, reason, got, want)
			}
		}
	}
}

func TestTasksOfAProblem(t *testing.T) {
	m := twoWorkers()
	h := Health{
		Failing:      []Failing{{Topology: "s", Partition: 3, Attempts: 2}, {Topology: "s", Partition: 0, Attempts: 1}},
		Microbatches: []Microbatch{{Topology: "mb"}}, unanswered: map[int]bool{0: true},
	}
	stream, batch := h.TasksOf(m, Problem{Topology: "s"}), h.TasksOf(m, Problem{Topology: "mb"})
	if !slices.Equal(stream, []int{1}) || !h.Answered(m, stream) || h.Answered(m, batch) {
		t.Errorf("got the tasks %v and %v, want [1], which has answered, and [0], which has not", stream, batch)
	}
	m.Now().Workers[1].State = meta.Down
	if h.Answered(m, stream) {
		t.Error("a task that was not asked has answered")
	}
}

func TestUncheckedIsNeitherHealthyNorAProblem(t *testing.T) {
	updating := twoWorkers()
	updating.State, updating.Now().Leaving, updating.Now().Workers[0].State = meta.Updating, true, meta.Ended
	for name, got := range map[string][]Problem{
		"not asked":       Evidence{}.Problems(twoWorkers(), nil),
		"updating":        problemsOf(updating, Health{Silent: "no response"}),
		"an update began": problemsOf(twoWorkers(), Health{Silent: "no response", superseded: true}),
	} {
		if got != nil {
			t.Errorf("%s: got %#v, want nil", name, got)
		}
	}
}

func TestManyFailingRecordsAreOneProblem(t *testing.T) {
	h := Health{Failing: []Failing{failingRecord(0, task.Failure{At: "m.go:1", Text: strings.Repeat("é", 1<<20)})}}
	for n := 1; n < 100_000; n++ {
		f := task.Failure{At: "m.go:2", Text: fmt.Sprint("cannot parse ", n)}
		if n <= 9 {
			f = task.Failure{At: "m.go:3", Text: "divide by zero"}
		}
		h.Failing = append(h.Failing, failingRecord(n, f))
	}
	got := problemsOf(twoWorkers(), h)
	want := []string{
		"m.go:2: cannot parse 10 (99990 records fail at this statement, including *d partition 0 offset 10, 2 attempts)",
		"m.go:3: divide by zero (9 records, including *d partition 0 offset 1, 2 attempts)",
	}
	if len(got) != 1 || len(got[0].Details) != 3 || !slices.Equal(got[0].Details[:2], want) || len(got[0].Details[2]) > 1000 {
		t.Errorf("got %.2000s", fmt.Sprint(got))
	}
}

func TestManualListsEveryKind(t *testing.T) {
	manual, err := os.ReadFile("../../docs/cluster/monitoring.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range Kinds {
		if !strings.Contains(string(manual), "| `"+string(kind)+"` |") {
			t.Errorf("the manual does not describe %s", kind)
		}
	}
}
