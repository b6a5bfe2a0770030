package grade

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// A Workload measures what a learner's module costs to run. Each exercise with a cost report defines a scenario
// in workload.go:
//
//	func Workload(w *grade.Workload) {
//		w.Launch(Chat, "messages in the room")
//		say := func(room string, i int) { w.Append("*messages", M{"room": room, "id": i}) }
//		w.Load(w.Size, func(i int) { say("kitchen", i) })
//		w.Probe("*messages", "message", func(i int) { say("kitchen", w.Size+i) })
//		w.Spread(func(i int) { say(fmt.Sprint("room ", i), i) })
//	}
//
// To show how the costs grow, the scenario runs three times without faults: a base run with 100 items and
// 8 tasks, a run with 800 items, and a run with 64 tasks. Only the operations passed to Probe are compared.
// If a call fails, the run ends and the learner gets no cost report.
//
// A scenario should verify its results with Equal, so that a design cannot save work by omitting some. If the module
// has tick depots, the report also shows the cost of idle ticks.
type Workload struct {
	// Size is the number of items to load, and Tasks is the number of tasks.
	Size, Tasks int

	t        *T
	run      cost.Run
	sizeUnit string
	module   *rama.ModuleDef
	cluster  *rama.Cluster
	meters   []*cost.Meter
	report   cost.Report
	err      error

	// budgeted is set in the runs of T.Budget, which omit the measurements that lead only to notes.
	budgeted bool
	// waited is the time that Await has added to the current operation.
	waited time.Duration
	// awaits is set once the scenario has called Await, which shows that it tolerates additional time.
	awaits bool
	// measuresTicks is set if the current operation has moved the clock itself.
	measuresTicks bool
	// mismatch is the failure of Equal, or nil.
	mismatch *Check
	sharing  snapshot.Sharing
	// hasCache is set if the scenario calls Caches, and the module has task globals.
	hasCache bool
	// These fields are for a brief. lastCall is the argument of the latest Call.
	caller   *caller
	server   *webServer
	model    any
	lastCall Invocation
}

var scale = cost.Scale{Size: 100, LargeSize: 800, Tasks: 8, ManyTasks: 64}

const (
	// Probes is the number of times that Probe calls its function.
	Probes int = 8
	// SpreadKeys is the number of times that [Workload.Spread] calls each function passed to it.
	SpreadKeys int = 256
	// maxWork is the amount of work at which a run is aborted as too expensive. Each row, hop and kilobyte counts as
	// one unit. Unlike a timeout, the limit is deterministic. It is high enough for a design with quadratic cost to
	// finish.
	maxWork = 1_000_000
)

// verification is the operation that pays for the reads with which a scenario waits. The report omits it.
const verification = "verification"

var errTooExpensive = errors.New("the run is too expensive")

// Launch launches a module. Later calls of Append, Query and Select use this module. sizeUnit tells the cost report
// what w.Size counts, such as "messages in the room". All modules of one run share a cluster.
func (w *Workload) Launch(m *rama.ModuleDef, sizeUnit string) {
	if w.cluster == nil {
		for _, v := range answer.variables {
			v.initial.Restore()
		}
		w.cluster = w.t.Cluster()
	}
	w.module, w.sizeUnit = m, sizeUnit
	earlier := answer.locals
	answer.locals = nil
	defer func() { answer.locals = append(earlier, answer.locals...) }()
	w.check(w.cluster.Launch(w.t.ctx, m, rama.Launch{Tasks: w.Tasks}))
	w.watchSharing()
}

// Update updates the module, and waits until it has processed all records. Later calls use the new version.
func (w *Workload) Update(m *rama.ModuleDef) {
	w.module = m
	w.check(w.cluster.Update(w.t.ctx, m))
	w.t.Settle()
}

// T returns the [T] of the current run.
//
// Instead of calling Launch, a workload can use the T to create its own clusters. The cost report then lists the
// operations on those clusters. Such a workload runs only once, with Size 100 and Tasks 8.
func (w *Workload) T() *T { return w.t }

// Cluster returns the cluster on which Launch has launched the modules.
func (w *Workload) Cluster() *rama.Cluster { return w.cluster }

func (w *Workload) check(err error) {
	if err != nil {
		w.err = err
		w.t.stop("")
	}
}

// Append appends a record to a depot, and waits until the stream topologies have processed the record.
func (w *Workload) Append(depot string, record any) {
	_, err := w.cluster.Depot(w.module.Name, depot).Append(w.t.ctx, record)
	w.check(err)
}

// Query invokes a query topology.
func (w *Workload) Query(name string, args ...any) any {
	v, err := w.cluster.Query(w.module.Name, name).Invoke(w.t.ctx, args...)
	w.check(err)
	return v
}

// Select reads a PState.
func (w *Workload) Select(pstate string, path ...rama.Nav) []any {
	vs, err := w.cluster.PState(w.module.Name, pstate).Select(w.t.ctx, path...)
	w.check(err)
	return vs
}

// Pass lets simulated time pass.
func (w *Workload) Pass(d time.Duration) {
	w.measuresTicks = true
	w.t.Pass(d)
}

// Await is like [T.Await]. Within Probe, the work that the module does meanwhile counts toward the operation, except
// for the cost of idle ticks. The reads of done are not counted. After the first Await, Probe lets further ticks pass
// to measure that cost.
func (w *Workload) Await(limit time.Duration, done func() bool) {
	w.awaits = true
	w.waited += w.t.Await(limit, func() (ok bool) {
		w.meters[0].Pin(w.module.Name, verification, func() { ok = done() })
		return ok
	})
}

// Equal verifies a result. what names it, as in "the balance of %q". A difference ends the run with the code
// "wrong-at-scale", which is a failed check in [T.Budget], and otherwise a note in the cost report.
func (w *Workload) Equal(got, want any, what string, args ...any) {
	if matches(got, want) {
		return
	}
	w.mismatch = &Check{
		Name: "the results are correct with a large workload", Status: NotYet, Code: cost.WrongResult,
		Got: show(got), Want: show(want),
		Finding: fmt.Sprintf("With %d %s on %s, %s is wrong.", w.Size, w.sizeUnit, plural.Count(w.Tasks, "task"),
			sprintf(what, args...)),
	}
	w.t.noteEvidence(&C{check: *w.mismatch, got: got, want: want})
	w.check(errors.New(w.mismatch.Finding))
}

// Stored verifies the value under some nested keys of a PState, as Equal does. Call it outside Probe.
func (w *Workload) Stored(want any, pstate string, keys ...any) {
	w.Equal(w.Select(pstate, rama.Key(keys...))[0], want, "the value of %s%s", pstate, show(keys))
}

// Count verifies the size of the collection under some nested keys of a PState, as Equal does. Call it outside Probe.
func (w *Workload) Count(want int, pstate string, keys ...any) {
	w.Equal(len(w.Select(pstate, rama.Key(keys...), rama.All)), want, "the size of %s%s", pstate, show(keys))
}

func (w *Workload) progress(step string) {
	if f := w.t.options.Measuring; f != nil {
		f(fmt.Sprintf("Measuring on %s: %s", plural.Count(w.Tasks, "task"), step))
	}
}

func (w *Workload) now() time.Duration {
	return time.Duration(w.t.sims[0].NowMillis()) * time.Millisecond
}

func (w *Workload) settle() {
	if w.caller != nil {
		w.caller.release()
	}
	if !w.t.Settle() {
		w.check(errors.New("some records remain unprocessed after three minutes of simulated time"))
	}
}

// Load calls f(0) to f(n-1) to append records, and then waits until the records are processed. Microbatch topologies
// are paused during the calls, so that the records share a microbatch as they would under load.
func (w *Workload) Load(n int, f func(i int)) {
	w.progress("loading records")
	w.t.Together(w.cluster, w.module, func() {
		for i := range n {
			f(i)
		}
	})
	w.settle()
	if w.caller != nil { // in a brief, a design may do part of the work at its next tick
		w.skipToNextCycle()
		w.settle()
	}
}

// Probe measures the cost of the operation that f performs, including all the work that it causes. It calls
// f(0) through f(Probes-1), and counts each call as one operation.
//
// The other arguments label the operation in the report:
//   - name is the depot's name for an append, "query NAME" for a query, or "select $$name" for a select.
//   - noun is the word for one operation, such as "message".
func (w *Workload) Probe(name, noun string, f func(i int)) {
	w.report.Operations = append(w.report.Operations, w.probe(name, noun, f))
}

// background is the operation for the idle work that a probe subtracts.
const background = "background"

func (w *Workload) probe(name, noun string, f func(i int)) cost.Operation {
	w.progress(name)
	m := w.meters[0]
	m.Reset()
	for i := range Probes {
		w.waited, w.measuresTicks = 0, false
		if w.caller != nil {
			w.probeCall(name, func() { f(i) })
			continue
		}
		var window time.Duration
		m.Pin(w.module.Name, name, func() {
			start := w.now()
			f(i)
			w.settle()
			if window = w.waited; w.awaits && !w.measuresTicks {
				// Ticks also arrive while microbatches settle. The idle window that is subtracted must contain as many.
				elapsed := w.now() - start
				window = w.wholeTicks(elapsed)
				w.Pass(window - elapsed)
			}
		})
		m.Pin(w.module.Name, background, func() {
			if window > 0 {
				w.Pass(window)
			}
		})
	}
	r := cost.Summarize(m)
	op := *r.Operation(name)
	op.Noun, op.Counts = noun, op.Without(r.Operation(background).Counts)
	return op
}

// Spread measures how evenly the work is distributed across the tasks. It runs the phases in order, using Load to call
// each phase SpreadKeys times. Each call should append records for a different key.
//
// Spread must be the last measurement of a scenario. It does nothing unless the scenario is being run with 64 tasks.
func (w *Workload) Spread(phases ...func(i int)) {
	if w.run != cost.MoreTasks {
		return
	}
	m := w.meters[0]
	m.Reset()
	for _, f := range phases {
		w.Load(SpreadKeys, f)
	}
	w.report.Balance = m.Balance(w.module.Name)
}

// measure performs one run of a scenario. If j is not nil, the run is recorded in it.
func (t *T) measure(scenario func(w *Workload), run cost.Run, j *journal.Recorder) *Workload {
	w := &Workload{Size: scale.Size, Tasks: scale.Tasks, run: run, budgeted: t.budgeted}
	switch run {
	case cost.MoreData:
		w.Size = scale.LargeSize
	case cost.MoreTasks:
		w.Tasks = scale.ManyTasks
	case oneTask:
		w.Tasks = 1
	}
	w.t = &T{ctx: t.ctx, seed: 1, journal: j, explain: t.explain, options: t.options}
	w.report.Balance = cost.Balance{TaskLoad: []int64{}}
	exhausted := false
	env := runenv.Get()
	env.Seed, env.Journal, env.Fail, env.Stdout = 1, j, nil, io.Discard
	env.Metered = func(m *cost.Meter) { w.meters = append(w.meters, m) }
	env.Scheduler = func(seed uint64) sched.Scheduler {
		s, m := w.t.simulate(seed).(*sched.Sim), w.meters[len(w.meters)-1]
		s.Ordered = true
		s.Gate = func() bool {
			exhausted = exhausted || m.Spent() > maxWork
			return !exhausted
		}
		return s
	}
	defer runenv.Set(runenv.Set(env))
	defer w.t.observeCode()()
	reason := w.t.run(func(*T) {
		if scenario(w); w.cluster != nil && (!w.budgeted || w.caller != nil) && run != oneTask {
			w.probeIdleTicks()
		}
	}, t.options)
	for _, c := range w.t.checks {
		if c.Status != Passed {
			reason = cmp.Or(reason, c.Finding)
		}
	}
	runenv.FinishSims()
	for _, c := range w.t.clusters {
		c.Close()
	}
	switch {
	case exhausted:
		w.err = errTooExpensive
	case w.err == nil && reason != "":
		w.err = errors.New(reason)
	case w.cluster == nil:
		w.report = *cost.Summarize(w.meters...)
	}
	return w
}
