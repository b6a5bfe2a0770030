package telemetry

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func nonePaused(_, _ string) bool { return false }

// TestTroubles checks that each kind of problem is detected in worker reports, and that healthy reports produce no
// warnings.
func TestTroubles(t *testing.T) {
	for want, inject := range map[string]func(w *Worker){
		"count: a backlog of 2000 records will take about 8m20s to process": func(w *Worker) { w.Threads[1].Topologies[0].Behind = 993 },
		": hot partition: task 0 is doing 97% of the work": func(w *Worker) {
			w.Threads[0].Tasks[0].Ran += time.Second
			w.Threads[0].Tasks[0].Events += 100
		},
		"worker 0: slow disk: a write takes 102ms, and the threads spend 51% of their time waiting for writes": func(w *Worker) {
			for i := range w.Threads {
				w.Threads[i].Stored = task.Histogram{}
				for range 50 + 1 {
					w.Threads[i].Stored.Add(100 * time.Millisecond)
				}
				w.Threads[i].Turns = 100
			}
		},
	} {
		var changes []Change
		for n := range 2 {
			before, now := sampleReport(10), sampleReport(20)
			for i := range now.Threads { // spread the load evenly
				for _, w := range []*Worker{&before, &now} {
					w.Threads[i].Tasks = append(w.Threads[i].Tasks, w.Threads[i].Tasks[0])
					w.Threads[i].Tasks[1].Task++
				}
			}
			inject(&now)
			now.Worker = n
			changes = append(changes, Change{&now, &before})
		}
		changes = append(changes, Change{&Worker{Module: "Silent"}, nil})
		var got []string
		for _, p := range Troubles(changes, nonePaused) {
			where := p.Topology
			if p.Worker >= 0 {
				where = fmt.Sprint("worker ", p.Worker)
			}
			got = append(got, where+": "+p.What)
		}
		if len(got) == 0 {
			got = []string{""}
		}
		if !strings.HasPrefix(got[0], want) || want == "" && got[0] != "" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestTroublesOfSome checks the warnings when only one of two workers reports. The reported backlog
// must not be extrapolated to both workers.
func TestTroublesOfSome(t *testing.T) {
	w := sampleReport(10)
	w.Threads[0].Topologies[0].Behind = 993
	got := Troubles([]Change{{&w, nil}, {&Worker{Module: w.Module, Worker: 1, Workers: 2}, nil}}, nonePaused)
	if len(got) == 0 || !strings.HasPrefix(got[0].What, "a backlog of at least 1000 records") {
		t.Errorf("got %v", got)
	}
}

// TestTroublesOfLongAgo checks that the first report from a long-running worker causes no warnings.
// The report's counters also include problems that ended long ago.
func TestTroublesOfLongAgo(t *testing.T) {
	for _, c := range []struct {
		up   time.Duration
		want string
	}{
		{time.Hour, "[]"},
		{10 * time.Second, "[{M  0 slow disk: a write takes 1s, and the threads spend 100% of their time waiting for writes false} " +
			"{M batches -1 a backlog of 200 records is not being processed true} {M  -1 hot partition: task 1 is doing 100% of the work false}]"},
	} {
		w := Worker{Module: "M", Workers: 1, NumTasks: 2, Up: c.up, Topologies: []Topology{{"batches", Microbatch}},
			Threads: []task.Stats{{
				Turns: 10_000, Tasks: []task.TaskStats{{Task: 0, Events: 1}, {Task: 1, Events: 999, Ran: time.Minute}},
				Topologies: []task.TopologyStats{{Failed: 7, Behind: 200}},
			}}}
		for range 10_000 {
			w.Threads[0].Stored.Add(time.Second)
		}
		if got := fmt.Sprint(Troubles([]Change{{&w, nil}}, nonePaused)); got != c.want {
			t.Errorf("after %v: %s, want %s", c.up, got, c.want)
		}
	}
}

// TestUneven checks how large a value must be for Uneven to report it as a hot spot. The threshold depends on the
// number of values. For example, a third of the total is a hot spot among 16 values, but not among 4. Even among
// thousands of values, a hot spot needs at least minHotShare of the total.
func TestUneven(t *testing.T) {
	for _, c := range []struct {
		parts   int
		largest int64 // the size of the largest part; every other part has size 1
		want    int
	}{
		{1, 100, -1}, {2, 1, -1}, {2, 4, 1}, {4, 2, -1}, {4, 3, 2}, {16, 4, -1}, {16, 6, 8}, {4096, 200, -1}, {4096, 600, 2048},
	} {
		parts := make([]int64, c.parts)
		for i := range parts {
			parts[i] = 1
		}
		parts[c.parts/2] = c.largest
		if at, share := Uneven(parts); at != c.want || (at >= 0) != (share > 0) {
			t.Errorf("%d parts, one of which has %d: %d with %v", c.parts, c.largest, at, share)
		}
	}
	if at, _ := Uneven(make([]float64, 8)); at != -1 {
		t.Errorf("of nothing, %d has most", at)
	}
}

// TestHotPartitionNeedsWork checks that a nearly idle module gets no warning, although one task does all of its work.
func TestHotPartitionNeedsWork(t *testing.T) {
	for name, c := range map[string]struct {
		ran      time.Duration
		appended int64
		want     int
	}{
		"a few queries":         {300 * time.Millisecond, 1, 0},
		"many queries":          {3 * time.Second, 1, 1},
		"a short burst of data": {30 * time.Millisecond, 400, 1},
	} {
		w := Worker{Module: "M", Workers: 1, NumTasks: 2, Up: 10 * time.Second, Depots: []string{"*in"},
			Threads: []task.Stats{{
				Tasks:  []task.TaskStats{{Task: 0}, {Task: 1, Events: 400, Ran: c.ran}},
				Depots: []task.DepotStats{{Appended: c.appended}},
			}}}
		if got := Troubles([]Change{{&w, nil}}, nonePaused); len(got) != c.want {
			t.Errorf("%s: got %v, want %d warnings", name, got, c.want)
		}
	}
}
