package task

import (
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// runner leads the tasks of a microbatch topology through its attempts. It stores one thing: which attempt was the last
// that is decided. Each step begins when every task has done the one before.
type runner struct {
	coordinator
	m *microbatch
	decision
	stored bool // the decision that this turn made or changed

	step  step
	tries int      // of this microbatch that failed
	why   *Failure // of the last of them
	// errors are the attempts in which an event failed, since somebody was told.
	errors int
	// wrong are those of the running microbatch.
	wrong int
	// slow are the attempts in which nothing happened for too long, since somebody waits.
	slow int
	// answered are the tasks that have done the step, and missing how many have not. starts are the threads that began
	// the attempt, and wrote the tasks that have something to apply.
	answered []bool
	missing  int
	starts   []uint64
	wrote    []bool

	bisection bisection
	has       []int64 // records of each task

	records int64 // of this microbatch
	more    bool  // behind them
	anyhow  bool  // it runs also without records
	again   bool  // it may have been tried before
	begun   bool  // all have heard of what was decided before the runner began
	began   int64
	due     int64 // when the next attempt begins, 0 when nothing is planned
	idleAt  int64 // when a timer looks whether to run without, 0 without one

	patience int64 // until when something has to happen
	timed    bool  // there is a timer for it

	entry int64 // the last Phase in the journal

	waiting []*Processed
	pausing []*Pause
}

// newRunner begins with what was decided last: some tasks may not have heard of it.
func newRunner(m *microbatch, done decision) *runner {
	n := m.t.th.env.Program.Tasks
	r := &runner{
		m: m, decision: done, answered: make([]bool, n), starts: make([]uint64, n), wrote: make([]bool, n),
		has:   make([]int64, n),
		again: true, begun: done.ID == 0,
		more: true, // a task whose attempt is forgotten may have told only the runner before
	}
	r.coordinator = coordinator{t: m.t, p: &m.topologyBase,
		send: func(o Message) { m.t.th.sends = append(m.t.th.sends, o) }}
	r.coordinator.begin(r.rootOf(done.attempt))
	if done.ID > 0 {
		for i := range r.wrote {
			r.wrote[i] = true
		}
		r.step = deciding
	}
	r.later(0)
	return r
}

func (r *runner) rootOf(a attempt) Root {
	return Root{Topology: r.m.index, Key: topology.Key{Offset: a.ID, Attempt: int(a.Version)}, Start: r.m.t.th.start}
}

func attemptOf(r Root) attempt { return attempt{r.Key.Offset, int64(r.Key.Attempt)} }

// lead is the timer of a runner.
type lead struct {
	topology int
	at       int64 // when an attempt is due, 0 to look at what takes too long
	idle     bool
}

// Dest implements Message.
func (m *lead) Dest() int { return 0 }

func (m *lead) run(t *Task) {
	r := t.microbatch(m.topology).runner
	switch {
	case m.idle:
		r.idle()
	case m.at == 0:
		r.late()
	case m.at == r.due:
		r.due = 0
		r.begin()
	}
}

// later plans the next attempt in so many milliseconds, unless it begins before.
func (r *runner) later(wait int64) {
	th := r.m.t.th
	at := max(1, th.now+wait)
	if r.began > 0 {
		at = max(at, r.began+r.m.opt.ForceDelay)
	}
	if r.due == 0 || at < r.due {
		r.due = at
		th.timers.add(at, &lead{topology: r.m.index, at: at})
	}
}

// rest waits for records, where none have come meanwhile, and after a while runs without them.
func (r *runner) rest(wait int64) {
	th := r.m.t.th
	r.step = resting
	if r.Paused {
		r.paused()
	} else if r.more {
		r.later(wait)
	}
	if r.idleAt == 0 {
		r.idleAt = th.now + r.m.opt.EmptySleep
		th.timers.addIdle(r.idleAt, &lead{topology: r.m.index, idle: true})
	}
}

// idle runs without records when there were none for long enough.
func (r *runner) idle() {
	th := r.m.t.th
	r.idleAt = 0
	switch at := r.began + r.m.opt.EmptySleep; {
	case r.step != resting: // it rests again afterwards
	case at > th.now:
		r.idleAt = at
		th.timers.addIdle(at, &lead{topology: r.m.index, idle: true})
	default:
		r.anyhow = true
		r.begin()
	}
}

// begin begins an attempt: of the microbatch that failed before, or of the next one.
func (r *runner) begin() {
	th := r.m.t.th
	switch {
	case th.retiring:
	case r.step == deciding: // since the thread began
		r.all(applying)
	case r.step == resting && r.Paused:
		r.paused()
	case r.step == resting:
		last := max(r.Version, int64(r.root.Key.Attempt))
		r.coordinator.begin(r.rootOf(attempt{r.ID + 1, last + 1}))
		r.records, r.more, r.began = 0, false, th.now
		clear(r.starts)
		clear(r.wrote)
		r.all(priming)
	}
}

// all asks the tasks to do a step; only those apply something that have written.
func (r *runner) all(s step) {
	if r.m.t.th.retiring && s < deciding { // the module's heir tries again
		r.step = resting
		return
	}
	r.step, r.missing = s, 0
	clear(r.answered)
	for t := range r.answered {
		if s != applying || r.wrote[t] {
			r.missing++
			r.ask(t)
		}
	}
	r.patient()
	if r.missing == 0 {
		r.finish()
	}
}

func (r *runner) ask(t int) {
	th := r.m.t.th
	p := &Phase{Task: t, Root: r.root, Step: r.step, Tries: r.tries, Again: r.again}
	if r.bisection.on && r.step == priming {
		r.bisection.part(p, r.has)
	}
	th.sends = append(th.sends, p)
}

// ready takes what a task answers, or tells.
func (r *runner) ready(m *Ready) {
	r.m.touch()
	switch {
	case m.Step == resting:
		r.told(m)
		return
	case m.Root != r.root || m.Step != r.step || r.answered[m.From]:
		return
	case m.Fail != nil:
		r.failed(m.Fail)
		return
	}
	r.answered[m.From] = true
	r.missing--
	r.patient()
	r.more = r.more || m.More
	switch m.Step {
	case priming:
		r.starts[m.From] = m.Start
		r.records += m.Records
		r.has[m.From] = m.Records
		if m.Only != "" {
			r.bisection.only = m.Only
		}
		r.anyhow = r.anyhow || m.Ticks
	case preparing:
		r.wrote[m.From] = m.Wrote
	}
	if r.missing > 0 {
		return
	}
	switch r.step {
	case priming:
		if r.records == 0 && !r.anyhow {
			wait := r.m.opt.Poll
			if r.again {
				wait = 0
			}
			r.again = false
			r.rest(wait)
			return
		}
		r.again = true
		r.step = working
		r.phase(journal.Entry{Why: journal.PhaseWorks})
		r.body(0)
	case preparing:
		r.step = deciding
		r.attempt = attemptOf(r.root)
		r.Records += r.records
		r.store()
	case applying:
		r.finish()
	}
}

// told hears of a task that has records, or that has begun: what it did before in this attempt it has forgotten.
func (r *runner) told(m *Ready) {
	th := r.m.t.th
	th.sends = append(th.sends, &Phase{Task: m.From, Root: m.Root, Step: resting})
	switch {
	case r.step == resting || r.step == deciding:
		if m.More && r.step == resting {
			r.later(r.m.opt.Poll)
		}
	case r.step == applying:
		if r.wrote[m.From] && !r.answered[m.From] {
			r.ask(m.From)
		}
	case r.starts[m.From] == 0:
		r.ask(m.From)
	case r.starts[m.From] != m.Start:
		r.failed(r.m.restarted())
		return
	}
	r.more = r.more || m.More
}

// body runs the sources one after the other, from the n-th on.
func (r *runner) body(n int) {
	switch {
	case n < len(r.m.prog.Sources):
	case r.bisection.on:
		r.bisected(false)
		return
	default:
		r.all(preparing)
		return
	}
	root, tree := r.round(0, func() { r.body(n + 1) })
	th := r.m.t.th
	th.sends = append(th.sends, &Body{Root: root, ID: r.first(tree), Source: n, Cause: r.entry})
}

// report takes what the events of a turn report.
func (r *runner) report(d *Done) {
	of := d.Root
	if of.Key.Source = 0; of != r.root || r.step != working {
		return
	}
	r.patient()
	switch {
	case d.Fail == nil:
		r.coordinator.report(d)
	case r.bisection.on:
		r.bisected(true)
	default:
		r.failed(r.named(d.Fail))
		r.despair()
		r.suspects()
	}
}

// broken begins again with what threads that have died may not have heard, or done.
func (r *runner) broken() {
	switch r.step {
	case resting, deciding:
	case applying:
		for t, done := range r.answered {
			if !done && r.wrote[t] {
				r.ask(t)
			}
		}
	default:
		r.failed(&Failure{Topology: r.m.Name, Cause: CauseDied, Text: "a worker of the module crashed during the attempt"})
	}
}

// failed ends an attempt. The next one has the same records, and begins later each time.
func (r *runner) failed(why *Failure) {
	th := r.m.t.th
	if r.step == applying { // it is decided: it goes on until all is in its place
		r.patience = th.now + firstRetryMillis
		return
	}
	wait := min(int64(lastRetryMillis), firstRetryMillis<<min(r.tries, 10))
	r.why = why
	r.reportFailed(why)
	r.m.did.Failed++
	r.step = resting
	r.anyhow = true
	r.phase(journal.Entry{Why: journal.PhaseFailed, At: why.At, Text: why.Text, Key: th.dayAt(th.now + wait)})
	r.tries++
	r.due = 0
	r.later(wait)
}

// phase records how far the attempt has come.
func (r *runner) phase(e journal.Entry) {
	e.Kind, e.Topology, e.Offset, e.To, e.Partition = journal.Phase, r.m.Name, r.root.Key.Offset, r.tries+1, int(r.records)
	r.entry = r.m.t.journal(e)
}

// finish ends a microbatch that is in its place everywhere.
func (r *runner) finish() {
	if r.begun {
		r.phase(journal.Entry{Why: journal.PhaseDone})
		r.m.did.Records += r.records
		r.m.did.Took.Add(time.Duration(r.m.t.th.now-r.began) * time.Millisecond)
	}
	r.tries, r.errors, r.wrong, r.why, r.anyhow, r.again = 0, 0, 0, nil, false, !r.begun
	r.bisection = bisection{}
	r.begun = true
	r.waiting = slices.DeleteFunc(r.waiting, func(w *Processed) bool {
		if r.Records >= w.N {
			r.m.t.th.answer(w.Reply, r.Records, nil)
			return true
		}
		return false
	})
	r.rest(0)
}

// settle goes on when what the turn has decided is stored.
func (r *runner) settle() {
	if !r.stored {
		return
	}
	r.stored = false
	if r.step == deciding {
		r.phase(journal.Entry{Why: journal.PhaseCommits})
		r.all(applying)
	}
}

// patient waits from now on for something to happen.
func (r *runner) patient() {
	th := r.m.t.th
	r.patience = th.now + r.m.opt.Timeout
	if !r.timed {
		r.timed = true
		th.timers.add(r.patience, &lead{topology: r.m.index})
	}
}

// late looks whether nothing has happened for too long.
func (r *runner) late() {
	th := r.m.t.th
	r.timed = false
	switch {
	case r.step == resting:
		return
	case r.patience > th.now:
		r.timed = true
		th.timers.add(r.patience, &lead{topology: r.m.index})
		return
	case r.step == applying:
		for t, done := range r.answered {
			if !done && r.wrote[t] {
				r.ask(t)
			}
		}
		r.patient()
	default:
		r.failed(&Failure{Topology: r.m.Name, Cause: CauseTimeout, Text: fmt.Sprintf(
			"the attempt made no progress for %v: an event is still running, or an event or its acknowledgment was lost",
			time.Duration(r.m.opt.Timeout)*time.Millisecond)})
		// Within a process nothing is lost: it does not end.
		if r.slow++; r.slow >= hopeless && th.env.InlineQueries && th.env.Transport == nil {
			r.tellWhy()
		}
	}
}
