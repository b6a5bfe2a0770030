package telemetry

import (
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// A backlog "is not being processed" only if its topology is stuck.
func TestBacklogOfAWorkingTopology(t *testing.T) {
	const working, stuck = "is being processed", "is not being processed"
	const retried = "is waiting for a failed microbatch, which is retried"
	stream, microbatch := Topology{"t", Stream}, Topology{"t", Microbatch}
	type counts = task.TopologyStats
	for name, c := range map[string]struct {
		topology Topology
		counts   counts
		event    time.Duration // how long the thread has been running one of the topology's events
		want     string
	}{
		"a long microbatch":        {microbatch, counts{Events: 9, Running: 1000}, 0, working},
		"a microbatch's retry":     {microbatch, counts{Events: 9, Running: 1000, Failing: 1}, 0, retried},
		"a failing microbatch":     {microbatch, counts{Events: 9, Running: 1000, Failed: 2, Failing: 1}, 0, retried},
		"a queue of hops":          {stream, counts{Events: 9, Running: 3000}, 0, working},
		"hops and a poison record": {stream, counts{Events: 9, Running: 3000, Failed: 2, Failing: 1}, 0, working},
		"only poison records":      {stream, counts{Events: 9, Running: 5, Failed: 9, Failing: 3000}, 0, stuck},
		"slow records": {stream, counts{Events: 1, Records: 1}, 5 * time.Second,
			"will take about 12h30m0s to process"},
		"the first slow record": {stream, counts{}, time.Second, working},
		"a blocked thread": {stream, counts{}, time.Hour,
			"is waiting, and one event has occupied thread 0 for 1h0m0s"},
		"a blocked microbatch": {microbatch, counts{Failing: 1}, time.Hour,
			"is waiting, and one event has occupied thread 0 for 1h0m0s"},
		"a blocked microbatch after progress": {microbatch, counts{Records: 9, Failing: 1}, time.Hour,
			"is waiting, and one event has occupied thread 0 for 1h0m0s"},
		"a long Async": {stream, counts{Running: 7}, 0,
			"has 7 in progress, but no event has finished recently"},
	} {
		c.counts.Behind = 3000
		thread := task.Stats{Topologies: []counts{c.counts}}
		if c.event > 0 {
			thread.Late, thread.For, thread.Doing = true, c.event, &task.Busy{Topology: "t"}
		}
		w := Worker{
			Module: "M", Workers: 1, NumTasks: 1, Up: 15 * time.Second, Topologies: []Topology{c.topology},
			Threads: []task.Stats{thread},
		}
		got := Troubles([]Change{{&w, nil}}, nonePaused)
		if want := "a backlog of 3000 records " + c.want; len(got) != 1 || got[0].What != want {
			t.Errorf("%s: got %v, want %q", name, got, want)
		}
	}
}

// A microbatch topology has nothing in progress between two microbatches, just as when it is paused or stuck.
func TestBacklogBetweenMicrobatches(t *testing.T) {
	type counts = task.TopologyStats
	for name, c := range map[string]struct {
		before, now counts
		isPaused    bool
		want        string
	}{
		"new records":            {counts{}, counts{}, false, "is waiting for the next microbatch"},
		"stuck":                  {counts{Behind: 5}, counts{}, false, "is not being processed"},
		"waiting to retry":       {counts{}, counts{Failing: 1}, false, "is waiting for a failed microbatch, which is retried"},
		"paused":                 {counts{}, counts{}, true, "is not being processed"},
		"paused after some work": {counts{}, counts{Records: 5}, true, "is not being processed"},
		"paused, and finishing":  {counts{}, counts{Events: 9, Running: 1000}, true, "is being processed"},
	} {
		report := func(up time.Duration, topology counts) *Worker {
			return &Worker{
				Module: "M", Workers: 1, NumTasks: 1, Up: up, Topologies: []Topology{{"t", Microbatch}},
				Threads: []task.Stats{{Topologies: []counts{topology}}},
			}
		}
		c.now.Behind = 3000
		change := Change{report(time.Minute+10*time.Second, c.now), report(time.Minute, c.before)}
		got := Troubles([]Change{change}, func(_, _ string) bool { return c.isPaused })
		if want := "a backlog of 3000 records " + c.want; len(got) != 1 || got[0].What != want {
			t.Errorf("%s: got %v, want %q", name, got, want)
		}
	}
}

func TestBacklogWithoutAWorker(t *testing.T) {
	w := Worker{
		Module: "M", Workers: 2, NumTasks: 2, Up: 15 * time.Second, Topologies: []Topology{{"t", Stream}},
		Threads: []task.Stats{{Topologies: []task.TopologyStats{{Behind: 3000}}}},
	}
	got := Troubles([]Change{{&w, nil}}, nonePaused)
	if want := "a backlog of at least 3000 records is not being processed"; len(got) != 1 || got[0].What != want {
		t.Errorf("got %v, want %q", got, want)
	}
}
