package replay

import (
	"cmp"
	"errors"
	"io"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Replay is one run of a scenario, on a new cluster.
type Replay struct {
	Scenario
	r       *Runner
	store   *storage.DB
	Sim     *sched.Sim
	Plan    *sched.Plan // takes effect at the end of reach
	Cluster *engine.Cluster
	journal *journal.Recorder
	Meter   *cost.Meter
	// Code is set with PathSteps.
	Code *history.Code

	limit int // of Runner.Work
	// Launched has the launch or the latest update of each module, and Version counts the updates.
	Launched []*Call
	Version  int
	restarts uint64
	// Current is the latest call, and Draws counts its random values.
	Current *Outcome
	Draws   uint64
	// IDs maps the generated values that Main received to those of this replay.
	IDs map[GeneratedValue]any

	Entries  []*journal.Entry
	Outcomes []*Outcome
	// History has the appends, including those before a checkpoint.
	History []*Outcome
	// yields is how many more times YieldIfOvertime ends an event.
	yields int
	// untilFailure counts down the events of Interrupt.
	untilFailure int
	// Poison is the attempt at which a topology was found to keep failing.
	Poison *task.FailedAttempt
	// Final is the state at the end.
	Final []Leaf
	// Err is why the replay stopped early.
	Err error
}

// GeneratedValue is a value that Main received, as used by one copy of its calls.
type GeneratedValue struct {
	Copy int
	V    any
}

var (
	errUnsettled = errors.New("its processing did not finish")
	errPoison    = errors.New("a topology keeps failing")
	ErrBudget    = errors.New("its processing needs more work than the review's budget allows")
)

// MaxAttempts is how often a record may fail before a replay skips it.
const MaxAttempts = 5

// Run replays a scenario.
func (r *Runner) Run(s Scenario) *Replay {
	p := &Replay{Scenario: s, r: r, IDs: map[GeneratedValue]any{}, Current: &Outcome{Call: r.Trace[0]}}
	defer runenv.Set(runenv.Set(runenv.Settings{
		Stdout: io.Discard, Seed: 1 + uint64(s.Variant), Scheduler: OrderedSim, ReplayClock: p.NowMillis,
		Record: RefuseCluster,
	}))
	*r.Runs++
	r.Work += workPerRun
	if p.cached() {
		defer func(outer *Replay) { r.cache.active = outer }(r.cache.active) // a replay may run another for a checkpoint
		r.cache.active = p
	} else {
		r.Work += 2 * len(r.Calls)
	}
	for _, v := range r.Variables {
		v.Restore()
	}
	p.Sim = sched.NewSim(s.Schedule)
	p.Sim.Ordered = true
	p.Sim.Quick = !s.Traced // a traced replay is the baseline, or confirms a finding
	p.limit = r.Work + cmp.Or(s.MaxWork, r.Budget(MaxWorkPerRun))
	p.Sim.Gate = func() bool { return p.spend(1) }
	if s.Trial != nil {
		p.Plan = s.Trial.NewPlan()
	} else if s.Faults != nil {
		p.Plan = sched.NewPlan(1, s.Faults)
	}
	if p.Plan != nil {
		p.Sim.Plan = sched.NewPlan(1, nil) // makes tasks remember their records
	}
	if s.Traced {
		p.journal = journal.NewRecorder(0, p.observe)
		p.journal.Steps = s.PathSteps
	}
	var observer dataflow.Observer // nil suspends that of a grader
	if s.PathSteps {
		p.Code = &history.Code{Recorded: func() int { return len(p.Entries) }}
		if r.Unrestored == "" || r.Lines == nil {
			p.Code.Lines = r.Lines
		} else { // a cache that earlier replays have filled would show lines that a first run does not execute
			p.Code.NoLines = "a replay cannot reset the variable " + r.Unrestored
		}
		observer = p.Code
	}
	defer dataflow.Observe(observer)()
	tap := func(b *storage.Batch) {
		r.Work += b.Size() / (4 * BytesPerWork)
		if s.saveTo != nil && !b.Empty() {
			s.saveTo.batches = append(s.saveTo.batches, slices.Clone(b.Bytes()))
		}
	}
	if p.store, p.Err = storage.Open(storage.Options{Tap: tap, Small: p.Sim.Quick}); p.Err != nil {
		return p
	}
	defer p.store.Close()
	p.open()
	s.Play(p)
	if s.Ended != nil && p.Err == nil && p.Sim.InjectedFault() == (len(s.Faults) > 0) {
		s.Ended(p)
	}
	p.WithoutFaults(p.close)
	return p
}

// spend counts work, and reports whether the replay may continue.
func (p *Replay) spend(work int) bool {
	if p.r.Work += work; p.r.Work > p.limit {
		p.Err = ErrBudget
	}
	p.Err = cmp.Or(p.Err, p.r.Ctx.Err())
	return p.Err == nil
}

func (p *Replay) open() {
	var programs engine.ProgramCache
	if p.cached() {
		programs = p.r.cache.programs
	}
	// New cannot fail when it is given a store.
	p.Cluster, _ = engine.New(engine.Config{
		Store: p.store, Spill: p.store, Scheduler: p.Sim, Seed: 1, First: p.restarts << 12,
		Journal: p.journal, Cost: p.Meter, Driver: p, Programs: programs, Fail: p.fail,
		Failed: func(f task.FailedAttempt) {
			if c := f.Why.Cause; c != task.CauseTimeout && c != task.CauseDied && c != task.CauseUnanswered {
				p.Current.Failure = f.Why
				p.Current.Failures++
				if p.StopsOnPoison && !f.Final && f.Attempt >= MaxAttempts-1 && p.Err == nil {
					p.Poison, p.Err = &f, errPoison
				}
			}
		},
		Skip: func(journal.Work) bool { return !p.StopsOnPoison && p.Current.Failures >= MaxAttempts },
	})
}

func (p *Replay) close() { p.Err = cmp.Or(p.Err, p.Cluster.Close()) }

// Restart replaces the workers. It runs the modules' definitions again, and keeps only the stored data.
func (p *Replay) Restart() {
	p.close()
	p.restarts++
	p.open()
	for _, c := range p.Launched {
		p.launch(c)
	}
	p.Settle()
}

// deployed records a launch or an update.
func (p *Replay) deployed(c *Call) {
	if c.Kind == UpdateCall {
		p.Launched[slices.IndexFunc(p.Launched, func(o *Call) bool { return o.Module == c.Module })] = c
		p.Version++
	} else if c.Kind == LaunchCall {
		p.Launched = append(p.Launched, c)
	}
}

func (p *Replay) launch(c *Call) {
	m := p.build(c.Def)
	if p.Err != nil {
		return
	}
	l := engine.Launch{Tasks: p.TasksOf(c.Module)}
	if !p.OneThread {
		l.Threads = l.Tasks
	}
	p.Err = p.Cluster.Launch(p.r.Ctx, m, l)
}

// IsRandom reports whether clients append to a random partition of the depot.
func IsRandom(d engine.Depot) bool {
	return d.Partition == nil && !d.Global && !d.Disallow && d.Every == 0
}

// TasksOf returns the task count of a module.
func (p *Replay) TasksOf(module string) int {
	if p.FirstTasks != 0 && module == p.r.Modules[0].Name {
		return p.FirstTasks
	}
	i := slices.IndexFunc(p.r.Trace, func(c *Call) bool { return c.Def != nil && c.Module == module })
	return cmp.Or(p.Tasks, min(max(p.r.Trace[i].Tasks, 4), p.r.MaxTasks))
}

func (p *Replay) observe(e *journal.Entry) {
	if e.Kind == journal.Launch && p.Current.Kind != LaunchCall {
		e.Kind = journal.Updated // the stepper then keeps the module's data
	}
	p.Entries, p.Current.Entries = append(p.Entries, e), append(p.Current.Entries, e)
}

// Entry returns the journal entry with the given ID, or an empty one.
func (p *Replay) Entry(id int64) *journal.Entry {
	if id < 1 || id > int64(len(p.Entries)) {
		return &journal.Entry{}
	}
	return p.Entries[id-1]
}

// Do replays calls one after another. Each is processed completely before the next starts.
func (p *Replay) Do(calls ...*Call) {
	for _, c := range calls {
		p.Finish(p.Start(c))
	}
}

// Together replays appends concurrently.
func (p *Replay) Together(calls ...*Call) {
	var started []*Outcome
	for _, c := range calls {
		started = append(started, p.Start(c))
	}
	p.Race(started...)
}

// maxYields lets each of two records yield a few times, and keeps a long loop from using up the budget.
const maxYields = 8

// Race is finish for concurrent calls, whose events the schedule orders.
func (p *Replay) Race(started ...*Outcome) {
	p.Sim.Ordered, p.yields = p.Schedule == 0, maxYields
	p.Finish(started...)
	p.Sim.Ordered, p.yields = true, 0
}

// PlayAll replays calls, and saves the state after each write. If before is not nil, it is called between calls.
func (p *Replay) PlayAll(calls []*Call, before func()) {
	for i, c := range calls {
		if before != nil && i > 0 && calls[i-1].IsWrite() {
			before()
		}
		if p.Do(c); p.Err != nil {
			return
		}
		if c.IsWrite() {
			p.SaveState()
			p.Current.State = p.Final
		}
	}
}

// WithoutFaults runs f, and keeps a fault search from placing faults there.
func (p *Replay) WithoutFaults(f func()) {
	if p.Sim.Plan == nil {
		f()
	} else {
		p.Sim.Plan.WithoutSites(f)
	}
}

// Start sends a call. Only a write is still in progress afterwards.
func (p *Replay) Start(c *Call) *Outcome {
	o := &Outcome{Call: c}
	if !p.spend(cost.Size(c.Args...) / BytesPerWork) {
		return o
	}
	p.Outcomes, p.Current, p.Draws = append(p.Outcomes, o), o, 0
	c = p.Bound(c)
	switch ctx := p.r.Ctx; c.Kind {
	case LaunchCall:
		p.launch(c)
		p.deployed(c)
		if p.Variant > 0 {
			p.Sim.Advance(p.Variant * 61_000) // empty microbatches change the numbers of the later ones
		}
	case UpdateCall:
		if m := p.build(c.Def); p.Err == nil {
			p.Err = p.Cluster.Update(ctx, m, c.Deleted)
			p.deployed(c)
		}
	case OptionCall:
		p.Err = p.Cluster.SetOption(ctx, c.Module, c.Name, c.Args[0].(string), c.Args[1])
	case AppendCall:
		o.pending, o.Err = p.Cluster.Append(c.Module, c.Name, c.Args[0], task.FullAck)
		o.Record, o.facts = c.Args[0], c.known()
		if o.Err == nil {
			p.History = append(p.History, o)
		}
	case TickCall:
		p.Sim.EachThread(func(th *task.Thread) {
			if th.Program().Name == c.Module {
				th.Tick(c.Name)
			}
		})
	case SelectCall:
		var pkey *any
		if len(c.Args) > 0 {
			pkey = &c.Args[0]
		}
		o.Values, o.Err = p.Cluster.Select(ctx, c.Module, c.Name, c.Path, pkey)
		if p.Traced {
			o.Accesses = append(o.Accesses, clientAccess(c, o.Entries)...)
		}
	case QueryCall:
		o.Values = make([]any, 1)
		o.Values[0], o.Err = p.Cluster.Invoke(ctx, c.Module, c.Name, c.Args)
	}
	return o
}

// Bound replaces the generated values that Main received with those of this replay.
func (p *Replay) Bound(c *Call) *Call {
	if len(p.IDs) == 0 || c.IsSetup() {
		return c
	}
	return c.Rewritten(func(_ string, v any) any {
		return cmp.Or(p.IDs[GeneratedValue{c.Copy, v}], p.IDs[GeneratedValue{0, v}], v)
	})
}

// clientAccess describes a client's select like that of a statement. Its Event is 0.
func clientAccess(c *Call, entries []*journal.Entry) (out []task.Access) {
	for _, e := range entries {
		if e.Kind == journal.Select {
			keys := task.LeadingKeys(c.Path.Nav(), nil)
			out = append(out, task.Access{Module: c.Module, PState: c.Name, At: c.At, Task: e.Task, Keys: keys})
		}
	}
	return out
}

// Finish waits until the calls have been processed, including all retries.
func (p *Replay) Finish(started ...*Outcome) {
	if !p.Current.IsRead() {
		p.Settle()
	}
	for _, o := range started {
		if o.pending != nil && p.Err == nil {
			var acks any
			acks, o.Err = o.pending.Wait(p.r.Ctx)
			o.Acks, _ = acks.(task.Acks)
			o.Values, o.pending = AckValues(acks), nil
		}
		if !p.r.Generates[o.ID] {
			continue
		}
		if was, now := fields.ScalarsOf(o.Result...), fields.ScalarsOf(o.Values...); len(was) == len(now) {
			for i, v := range was {
				if p.r.Generated[v] && p.r.IntroducedBy[v].ID == o.ID {
					p.IDs[GeneratedValue{o.Copy, v}] = now[i]
				}
			}
		}
	}
}

// Settle waits until all records have been processed.
func (p *Replay) Settle() {
	if p.Err == nil && !p.Sim.AwaitRetries() {
		p.Err = cmp.Or(p.Err, errUnsettled)
	}
}

// Of returns the outcome of a call. It is empty if the replay stopped before the call.
func (p *Replay) Of(c *Call) *Outcome {
	if i := slices.IndexFunc(p.Outcomes, func(o *Outcome) bool { return o.Call == c }); i >= 0 {
		return p.Outcomes[i]
	}
	return &Outcome{Call: c}
}
