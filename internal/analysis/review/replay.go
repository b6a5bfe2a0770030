package review

import (
	"cmp"
	"errors"
	"io"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// scenario describes a replay.
type scenario struct {
	// tasks is the task count of every module. If it is 0, the count is that of the baseline.
	tasks int
	// firstTasks, if not 0, replaces tasks for the module that is launched first.
	firstTasks int
	// variant, if not 0, changes the clock, the random values and the generated IDs.
	variant int64
	// schedule, if not 0, is the seed that orders the events of concurrent records.
	schedule uint64
	faults   []sched.Fault
	// trial is set while a fault search chooses the faults.
	trial *sched.Trial
	// traced records the journal and the accesses. pathSteps adds the details that only the stepper needs.
	traced, pathSteps bool
	// watched records only the accesses.
	watched bool
	// checked evaluates the invariants at the end.
	checked bool
	// stopsOnPoison ends the replay when a topology keeps failing.
	stopsOnPoison bool
	// oneThread puts all tasks of a module on one thread, which is faster. Otherwise each task can crash on its own.
	oneThread bool
	// reruns is set if the tasks must remember the records before the fault, which a checkpoint does not.
	reruns bool
	// saveTo, if set, receives everything that is stored.
	saveTo *checkpoint
	// maxWork, if not 0, replaces maxWorkPerRun.
	maxWork int
	play    func(p *replay)
}

// replay is one run of a scenario, on a new cluster.
type replay struct {
	scenario
	r       *reviewer
	store   *storage.DB
	sim     *sched.Sim
	plan    *sched.Plan // takes effect at the end of reach
	cluster *engine.Cluster
	journal *journal.Recorder
	meter   *cost.Meter

	limit int // of reviewer.work
	// launched has the launch or the latest update of each module, and version counts the updates.
	launched []*call
	version  int
	restarts uint64
	// current is the latest call, and draws counts its random values.
	current *outcome
	draws   uint64
	// ids maps the generated values that Main received to those of this replay.
	ids map[generatedValue]any

	entries  []*journal.Entry
	outcomes []*outcome
	// history has the appends, including those before a checkpoint.
	history []*outcome
	// previous is the state that State.Before returns.
	previous *world
	// yields is how many more times YieldIfOvertime ends an event.
	yields int
	// broken has the invariants that a checked replay violates.
	broken []*invariant
	// poison is the attempt at which a topology was found to keep failing.
	poison *task.FailedAttempt
	// final is the state at the end.
	final []leaf
	// err is why the replay stopped early.
	err error
}

type generatedValue struct {
	copy int
	v    any
}

// outcome is what one call did in a replay. The events of concurrent calls all belong to the last of them.
type outcome struct {
	*call
	// record is what an append sent, with the generated values of this replay.
	record  any
	pending engine.Pending
	acks    task.Acks
	values  []any
	err     error
	// failure is the last error of a statement, and failures counts such errors.
	failure  *task.Failure
	failures int
	entries  []*journal.Entry
	accesses []task.Access
	// state is the state after a write. Only playAll sets it.
	state []leaf
}

var (
	errUnsettled = errors.New("its processing did not finish")
	errPoison    = errors.New("a topology keeps failing")
	errBudget    = errors.New("its processing needs more work than the review's budget allows")
)

// maxAttempts is how often a record may fail before a replay skips it.
const maxAttempts = 5

// run replays a scenario.
func (r *reviewer) run(s scenario) *replay {
	p := &replay{scenario: s, r: r, ids: map[generatedValue]any{}, current: &outcome{call: r.trace[0]}}
	defer runenv.Set(runenv.Set(runenv.Settings{
		Stdout: io.Discard, Seed: 1 + uint64(s.variant), Scheduler: orderedSim, ReplayClock: p.NowMillis,
		Record: RefuseCluster,
	}))
	r.report.Runs++
	r.work += workPerRun
	if p.cached() {
		defer func(outer *replay) { r.cache.active = outer }(r.cache.active) // a replay may run another for a checkpoint
		r.cache.active = p
	} else {
		r.work += 2 * len(r.calls)
	}
	for _, v := range r.variables {
		v.Restore()
	}
	p.sim = sched.NewSim(s.schedule)
	p.sim.Ordered = true
	p.limit = r.work + cmp.Or(s.maxWork, r.budget(maxWorkPerRun))
	p.sim.Gate = func() bool { return p.spend(1) }
	if s.trial != nil {
		p.plan = s.trial.NewPlan()
	} else if s.faults != nil {
		p.plan = sched.NewPlan(1, s.faults)
	}
	if p.plan != nil {
		p.sim.Plan = sched.NewPlan(1, nil) // makes tasks remember their records
	}
	if s.traced {
		p.journal = journal.NewRecorder(0, p.observe)
		p.journal.Steps = s.pathSteps
	}
	tap := func(b *storage.Batch) {
		if r.work += b.Size() / (4 * bytesPerWork); s.saveTo != nil && !b.Empty() {
			s.saveTo.batches = append(s.saveTo.batches, slices.Clone(b.Bytes()))
		}
	}
	if p.store, p.err = storage.Open(storage.Options{Tap: tap}); p.err != nil {
		return p
	}
	defer p.store.Close()
	p.open()
	s.play(p)
	if s.checked && p.err == nil && p.sim.InjectedFault() == (len(s.faults) > 0) {
		p.checkInvariants()
	}
	p.withoutFaults(p.close)
	return p
}

// spend counts work, and reports whether the replay may continue.
func (p *replay) spend(work int) bool {
	if p.r.work += work; p.r.work > p.limit {
		p.err = errBudget
	}
	p.err = cmp.Or(p.err, p.r.ctx.Err())
	return p.err == nil
}

func (p *replay) open() {
	var programs engine.ProgramCache
	if p.cached() {
		programs = p.r.cache.programs
	}
	// New cannot fail when it is given a store.
	p.cluster, _ = engine.New(engine.Config{
		Store: p.store, Spill: p.store, Scheduler: p.sim, Seed: 1, First: p.restarts << 12,
		Journal: p.journal, Cost: p.meter, Driver: p, Programs: programs,
		Failed: func(f task.FailedAttempt) {
			if c := f.Why.Cause; c != task.CauseTimeout && c != task.CauseDied && c != task.CauseUnanswered {
				p.current.failure = f.Why
				p.current.failures++
				if p.stopsOnPoison && !f.Final && f.Attempt >= maxAttempts-1 && p.err == nil {
					p.poison, p.err = &f, errPoison
				}
			}
		},
		Skip: func(journal.Work) bool { return !p.stopsOnPoison && p.current.failures >= maxAttempts },
	})
}

func (p *replay) close() { p.err = cmp.Or(p.err, p.cluster.Close()) }

// restart replaces the workers. It runs the modules' definitions again, and keeps only the stored data.
func (p *replay) restart() {
	p.close()
	p.restarts++
	p.open()
	for _, c := range p.launched {
		p.launch(c)
	}
	p.settle()
}

// deployed records a launch or an update.
func (p *replay) deployed(c *call) {
	if c.kind == updateCall {
		p.launched[slices.IndexFunc(p.launched, func(o *call) bool { return o.module == c.module })] = c
		p.version++
	} else if c.kind == launchCall {
		p.launched = append(p.launched, c)
	}
}

func (p *replay) launch(c *call) {
	m := p.build(c.def)
	if p.err != nil {
		return
	}
	l := engine.Launch{Tasks: p.tasksOf(c.module)}
	if !p.oneThread {
		l.Threads = l.Tasks
	}
	p.err = p.cluster.Launch(p.r.ctx, m, l)
}

func isRandom(d engine.Depot) bool {
	return d.Partition == nil && !d.Global && !d.Disallow && d.Every == 0
}

func (p *replay) tasksOf(module string) int {
	if p.firstTasks != 0 && module == p.r.modules[0].Name {
		return p.firstTasks
	}
	i := slices.IndexFunc(p.r.trace, func(c *call) bool { return c.def != nil && c.module == module })
	return cmp.Or(p.tasks, min(max(p.r.trace[i].tasks, 4), p.r.maxTasks))
}

func (p *replay) observe(e *journal.Entry) {
	if e.Kind == journal.Launch && p.current.kind != launchCall {
		e.Kind = journal.Updated // the stepper then keeps the module's data
	}
	p.entries, p.current.entries = append(p.entries, e), append(p.current.entries, e)
}

// entry returns the journal entry with the given ID, or an empty one.
func (p *replay) entry(id int64) *journal.Entry {
	if id < 1 || id > int64(len(p.entries)) {
		return &journal.Entry{}
	}
	return p.entries[id-1]
}

// do replays calls one after another. Each is processed completely before the next starts.
func (p *replay) do(calls ...*call) {
	for _, c := range calls {
		p.finish(p.start(c))
	}
}

// together replays appends concurrently.
func (p *replay) together(calls ...*call) {
	var started []*outcome
	for _, c := range calls {
		started = append(started, p.start(c))
	}
	p.race(started...)
}

// maxYields lets each of two records yield a few times, and keeps a long loop from using up the budget.
const maxYields = 8

// race is finish for concurrent calls, whose events the schedule orders.
func (p *replay) race(started ...*outcome) {
	p.sim.Ordered, p.yields = p.schedule == 0, maxYields
	p.finish(started...)
	p.sim.Ordered, p.yields = true, 0
}

// playAll replays calls, and saves the state after each write. If before is not nil, it is called between calls.
func (p *replay) playAll(calls []*call, before func()) {
	for i, c := range calls {
		if before != nil && i > 0 && calls[i-1].isWrite() {
			before()
		}
		if p.do(c); p.err != nil {
			return
		}
		if c.isWrite() {
			p.saveState()
			p.current.state = p.final
		}
	}
}

// withoutFaults runs f, and keeps a fault search from placing faults there.
func (p *replay) withoutFaults(f func()) {
	if p.sim.Plan == nil {
		f()
	} else {
		p.sim.Plan.WithoutSites(f)
	}
}

// start sends a call. Only a write is still in progress afterwards.
func (p *replay) start(c *call) *outcome {
	o := &outcome{call: c}
	if !p.spend(cost.Size(c.args...) / bytesPerWork) {
		return o
	}
	p.outcomes, p.current, p.draws = append(p.outcomes, o), o, 0
	c = p.bound(c)
	switch ctx := p.r.ctx; c.kind {
	case launchCall:
		p.launch(c)
		p.deployed(c)
		if p.variant > 0 {
			p.sim.Advance(p.variant * 61_000) // empty microbatches change the numbers of the later ones
		}
	case updateCall:
		if m := p.build(c.def); p.err == nil {
			p.err = p.cluster.Update(ctx, m, c.deleted)
			p.deployed(c)
		}
	case optionCall:
		p.err = p.cluster.SetOption(ctx, c.module, c.name, c.args[0].(string), c.args[1])
	case appendCall:
		o.pending, o.err = p.cluster.Append(c.module, c.name, c.args[0], task.FullAck)
		o.record = c.args[0]
		if o.err == nil {
			p.history = append(p.history, o)
		}
	case tickCall:
		p.sim.EachThread(func(th *task.Thread) {
			if th.Program().Name == c.module {
				th.Tick(c.name)
			}
		})
	case selectCall:
		var pkey *any
		if len(c.args) > 0 {
			pkey = &c.args[0]
		}
		o.values, o.err = p.cluster.Select(ctx, c.module, c.name, c.path, pkey)
		if p.traced {
			o.accesses = append(o.accesses, clientAccess(c, o.entries)...)
		}
	case queryCall:
		o.values = make([]any, 1)
		o.values[0], o.err = p.cluster.Invoke(ctx, c.module, c.name, c.args)
	}
	return o
}

// bound replaces the generated values that Main received with those of this replay.
func (p *replay) bound(c *call) *call {
	if len(p.ids) == 0 || c.isSetup() {
		return c
	}
	return c.rewritten(func(_ string, v any) any {
		return cmp.Or(p.ids[generatedValue{c.copy, v}], p.ids[generatedValue{0, v}], v)
	})
}

// clientAccess describes a client's select like that of a statement. Its Event is 0.
func clientAccess(c *call, entries []*journal.Entry) (out []task.Access) {
	for _, e := range entries {
		if e.Kind == journal.Select {
			keys := task.LeadingKeys(c.path.Nav(), nil)
			out = append(out, task.Access{Module: c.module, PState: c.name, At: c.at, Task: e.Task, Keys: keys})
		}
	}
	return out
}

// finish waits until the calls have been processed, including all retries.
func (p *replay) finish(started ...*outcome) {
	if !p.current.isRead() {
		p.settle()
	}
	for _, o := range started {
		if o.pending != nil && p.err == nil {
			var acks any
			acks, o.err = o.pending.Wait(p.r.ctx)
			o.acks, _ = acks.(task.Acks)
			o.values, o.pending = ackValues(acks), nil
		}
		if !p.r.generates[o.id] {
			continue
		}
		if was, now := scalarsOf(o.result...), scalarsOf(o.values...); len(was) == len(now) {
			for i, v := range was {
				if p.r.generated[v] && p.r.introducedBy[v].id == o.id {
					p.ids[generatedValue{o.copy, v}] = now[i]
				}
			}
		}
	}
}

func (p *replay) settle() {
	if p.err == nil && !p.sim.AwaitRetries() {
		p.err = cmp.Or(p.err, errUnsettled)
	}
}

// of returns the outcome of a call. It is empty if the replay stopped before the call.
func (p *replay) of(c *call) *outcome {
	if i := slices.IndexFunc(p.outcomes, func(o *outcome) bool { return o.call == c }); i >= 0 {
		return p.outcomes[i]
	}
	return &outcome{call: c}
}

// serial returns the scenario that replays calls one after another, and saves the final state.
func serial(before []*call, calls ...[]*call) scenario {
	return scenario{play: func(p *replay) {
		p.reach(before)
		p.do(slices.Concat(calls...)...)
		p.saveState()
	}}
}

// withTrace returns a scenario for the same run that also records what happens.
func (s scenario) withTrace() scenario {
	s.traced, s.trial = true, nil
	return s
}

// replayOf describes the runs of a finding. want may be the zero scenario.
func (r *reviewer) replayOf(gotLabel string, got scenario, wantLabel string, want scenario) *Replay {
	entries := func(s scenario) []*journal.Entry {
		if s.pathSteps = true; s.play == nil {
			return nil
		}
		entries := r.run(s.withTrace()).entries
		for _, e := range entries {
			e.At, _ = splitCaller(e.At)
		}
		return entries
	}
	return &Replay{gotLabel, wantLabel, func() (_, _ []*journal.Entry) { return entries(got), entries(want) }}
}
