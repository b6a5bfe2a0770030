package telemetry

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Trouble is a warning about a module's load: a backlog, slow writes or a hot partition. A healthy module can have one.
// For faults, see status.Problem.
type Trouble struct {
	Module string `json:"module"`
	// Topology and Worker locate the warning. For a warning that affects the whole module, Topology is "" and Worker is
	// -1.
	Topology string `json:"topology,omitempty"`
	Worker   int    `json:"worker"`
	What     string `json:"what"`
	// Lagging is set if the topology has a backlog that it will not process soon.
	Lagging bool `json:"lagging,omitempty"`
}

// The thresholds for warnings.
const (
	slowDisk         = 50 * time.Millisecond // average time that a thread waits for a write
	maxStorageWait   = 0.5                   // fraction of time that threads wait for the disk
	maxBacklogTime   = 10 * time.Second      // estimated time to process the backlog
	minEventsForSkew = 100                   // uneven load is reported only if there are this many events
	minHotShare      = 0.1                   // a hot spot must have at least this share of the total load
)

// A module is nearly idle, and has no hot partition, unless a task is busy for MinHotLoad of the time, or it has
// recently received MinHotRecords records. Uneven records count even at a low load, because they show a poor key.
const MinHotLoad, MinHotRecords = 0.1, 100

// Uneven detects a hot spot. If one of the given values is much larger than the others, Uneven returns that value's
// index and its fraction of the total. Otherwise the index is -1.
func Uneven[N int64 | float64](values []N) (index int, share float64) {
	if len(values) < 2 {
		return -1, 0
	}
	sum := N(0)
	for i, p := range values {
		sum += p
		if p > values[index] {
			index = i
		}
	}
	share = float64(values[index]) / max(1e-9, float64(sum))
	even := 1 / float64(len(values))
	if share < minHotShare || share < 4*even && share < max(0.5, 1.5*even) {
		return -1, 0
	}
	return index, share
}

// Change is a pair of consecutive reports from a worker. Before is nil for the first report.
type Change struct{ Now, Before *Worker }

// recentUptime is the longest uptime for which all of a worker's activity still counts as recent.
const recentUptime = 20 * time.Second

// withBaseline keeps old problems from causing warnings.
//
// Recent activity is measured as c.Now minus c.Before. The first report from a worker has no Before, so its counters go
// back to the worker's start. If that was long ago, withBaseline sets Before to a copy of Now, which makes every
// difference zero. ratesKnown is then false: only gauges, such as the backlog, are meaningful.
func (c Change) withBaseline() (_ Change, ratesKnown bool) {
	if c.Before != nil || c.Now.Up <= recentUptime {
		return c, true
	}
	baseline := *c.Now
	baseline.Up -= time.Second
	return Change{c.Now, &baseline}, false
}

// Troubles examines the workers' reports, and returns the warnings about each module. The reports do not show
// whether a topology is paused, so Troubles calls isPaused for a topology that lags.
func Troubles(changes []Change, isPaused func(module, topology string) bool) []Trouble {
	var out []Trouble
	modules := map[string][]Change{}
	for _, c := range changes {
		if c.Now.Threads != nil {
			modules[c.Now.Module] = append(modules[c.Now.Module], c)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(modules)) {
		out = append(out, moduleTroubles(name, modules[name], isPaused)...)
	}
	return out
}

func moduleTroubles(module string, changes []Change, isPaused func(module, topology string) bool) (out []Trouble) {
	sum := map[Key]Point{}
	behind := map[string]int64{} // each topology's backlog, summed over the workers
	ratesKnown := true
	for i, c := range changes {
		c, all := c.withBaseline()
		changes[i], ratesKnown = c, ratesKnown && all
		w := c.Now
		for k, p := range w.Since(c.Before, "") {
			sum[k] = sum[k].Plus(p)
		}
		now := w.Sum()
		for i, t := range w.Topologies {
			behind[t.Name] += now.Topologies[i].Behind
		}
		l := sum[OfWorker(module, w.Worker)].Load()
		slow := func(format string, args ...any) {
			out = append(out, Trouble{Module: module, Worker: w.Worker,
				What: "slow disk: a write takes " + fmt.Sprintf(format, args...)})
		}
		storing := slices.ContainsFunc(w.Threads, func(t task.Stats) bool { return t.Storing })
		waitShare := min(1, l.Stored.Seconds()/max(1e-9, l.Time.Seconds()*l.Threads))
		switch {
		case l.Turns > 0 && waitShare > maxStorageWait && l.Stored/time.Duration(l.Turns) > slowDisk:
			slow("%v, and the threads spend %.0f%% of their time waiting for writes",
				(l.Stored / time.Duration(l.Turns)).Round(time.Millisecond), 100*waitShare)
		case storing:
			slow("more than %v", statsTimeout)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(behind)) {
		work := sum[OfTopology(module, name)].Work()
		work.Behind = float64(behind[name])
		if ratesKnown && work.lagging() { // whether a backlog matters depends on the processing rate
			a := activityOf(name, changes)
			a.isPaused = isPaused(module, name)
			what := describeBacklog(work, a)
			out = append(out, Trouble{Module: module, Topology: name, Worker: -1, What: what, Lagging: true})
		}
	}
	runTimes, summary := sum[OfTasks(module)], sum[OfSummary(module)].Summary()
	if at, share := hotTask(changes, runTimes); at >= 0 && !isNearlyIdle(summary, runTimes[at]) {
		out = append(out, Trouble{Module: module, Worker: -1,
			What: fmt.Sprintf("hot partition: task %d is doing %.0f%% of the work", at, 100*share)})
	}
	return out
}

// isNearlyIdle reports whether a module has too little work for a hot partition, given its busiest task's run time.
func isNearlyIdle(s Summary, ranMicros int64) bool {
	isBusy := float64(ranMicros) >= MinHotLoad*float64(s.Time.Microseconds())
	return !isBusy && max(s.Appended, s.Processed) < MinHotRecords
}

// hotTask finds a task that does much more work than the module's other tasks. It returns the task's number and its
// share of the run time, or (-1, 0) if there is no such task. The task must stand out in both run time and number of
// events, so one slow event is not enough.
func hotTask(changes []Change, runTimes Point) (at int, share float64) {
	var events Point
	for _, c := range changes {
		events = events.Plus(c.Now.taskDeltas(c.Before, func(t task.TaskStats) int64 { return t.Events }))
	}
	all := int64(0)
	for _, n := range events {
		all += n
	}
	if all < minEventsForSkew {
		return -1, 0
	}
	at, share = Uneven(runTimes)
	if mostEvents, _ := Uneven(events); mostEvents != at {
		return -1, 0
	}
	return at, share
}

func (w Work) rate() float64 { return float64(w.Records) / max(1e-9, w.Time.Seconds()) }

func (w Work) lagging() bool { return w.Behind >= 100 && w.Behind >= w.rate()*maxBacklogTime.Seconds() }
