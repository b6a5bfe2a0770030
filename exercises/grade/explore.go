package grade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
)

// Explore runs a scenario without faults, and then once for every way to inject up to k faults. Runs with fewer faults
// come first. The faults argument lists the kinds to inject, as in "stop; lose". Explore returns the number of runs.
//
//	t.Explore("stop; lose", 1, func(t *grade.T) {
//		c := t.Cluster()
//		t.WithoutFaults(func() { /* launch the module and append the initial records */ })
//		t.Deliver(c.Depot("Shop", "*orders"), order)
//		t.Settle()
//		t.Check("an order is filled once, even after a crash", ...)
//	})
//
// The scenario gets a new T for each run, with its own clusters and journal, and must behave the same each time.
//
// Explore stops the grader after the first run in which a check fails. The result then contains that run's journal.
// Each failed check lists the injected faults and links to the first fault. If a check has already failed before the
// call, Explore stops the grader immediately. If the search runs out of time, the result is CouldNotJudge.
//
// To keep the runs fast, a scenario should read the journal (Writes, Hops and so on) only to explain a wrong result.
func (t *T) Explore(faults string, k int, scenario func(t *T)) (runs int) {
	return t.search(faults, sched.Search{Depth: k}, scenario)
}

// Sample is like Explore with one fault, but tries only n of the possible faults, spread evenly over the run. Use it
// for a scenario with enough data to need several pages or batches.
func (t *T) Sample(faults string, n int, scenario func(t *T)) {
	if !t.memory.isBrief() {
		t.search(faults, sched.Search{Depth: 1, Sample: n}, scenario)
	}
}

func (t *T) search(faults string, s sched.Search, scenario func(t *T)) (runs int) {
	if statusOf(t.checks) != Passed {
		t.stop("")
	}
	if t.memory.isBrief() {
		if s.Depth == 0 && t.memory.requests >= enoughRequests {
			return 0
		}
		s.Depth = 0
	}
	return t.searchFaults(faults, s, scenario)
}

func (t *T) searchFaults(faults string, s sched.Search, scenario func(t *T)) (runs int) {
	kinds, err := sched.ParseFaults(faults)
	if err != nil {
		t.stop("the grader failed: Explore: " + err.Error())
	}
	ctx, cancel := withEarlierDeadline(t.ctx)
	defer cancel()
	x := &exploration{parent: t, ctx: ctx, scenario: scenario}
	s.Seed, s.Faults = t.seed, kinds
	r := s.Run(ctx, x.run)
	switch r.Verdict {
	case sched.Covered:
		if s.Depth == 0 && x.offered > 0 && t.seed%10 == 0 {
			x.trySubsets()
		}
		return r.Runs()
	case sched.Incomplete:
		if errors.Is(r.Err, context.DeadlineExceeded) {
			r.Err = errors.New("the time limit was reached")
		}
		t.stop(fmt.Sprintf("the fault search is incomplete: %v. It covered %s", r.Err, r.Coverage))
	case sched.NotDeterministic:
		t.checks = append(t.checks, Check{
			Name: "it behaves the same in every simulated run", Status: NotYet, Code: notDeterministic,
			Finding: fmt.Sprintf("The module cannot be checked against faults, because it is not deterministic: %v. "+
				"Check whether it uses math/rand, the time package, the order of a Go map, or a Go variable that keeps "+
				"its value between runs.", r.Err),
		})
	case sched.Counterexample:
		if s.Depth == 0 && !t.options.FailFast && statusOf(x.failed.checks) == NotYet {
			x.shorten()
		}
		t.adoptFailedRun(x.failed, r)
	}
	t.stop("")
	return 0
}

const notDeterministic = "not-deterministic"

// Separately runs a scenario once, without faults. The scenario gets its own clusters. To keep large scenarios cheap, a
// journal is recorded only if the scenario fails or reads the journal. Separately returns true if all checks pass.
// Otherwise, it stops the grader and does not return. See Omits for how a failure is shortened.
func (t *T) Separately(scenario func(t *T)) bool {
	t.Explore("stop", 0, scenario)
	return true
}

// withEarlierDeadline returns a context that expires after 90% of the time left in ctx. The last 10% is reserved for
// reporting an incomplete search.
func withEarlierDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if left, ok := timelimit.Remaining(ctx); ok {
		return timelimit.WithTimeout(ctx, left/10*9)
	}
	return context.WithCancel(ctx)
}

// WithoutFaults runs f, and prevents Explore from injecting faults meanwhile. Use it for the setup of a scenario.
func (t *T) WithoutFaults(f func()) {
	if t.trial == nil {
		f()
		return
	}
	t.trial.plan.WithoutSites(f)
}

// Faults returns the faults of the current run of Explore, such as "lose hop 2", or "" if there are none.
func (t *T) Faults() string {
	if t.trial == nil {
		return ""
	}
	return sched.FaultWords(t.trial.faults)
}

// Settle advances simulated time until the run's clusters have processed every record, including retries. If they are
// already idle, no time passes. It returns false if a record is still unprocessed three simulated minutes after the
// last fault.
func (t *T) Settle() bool {
	done := true
	for _, s := range t.sims {
		done = s.AwaitRetries() && done
	}
	return done
}

// Await lets simulated time pass until done returns true, but for no longer than limit. It returns the time that it
// has added. Use it before a check if the task allows a design to finish its work later.
func (t *T) Await(limit time.Duration, done func() bool) (waited time.Duration) {
	for !done() && waited < limit && t.ctx.Err() == nil {
		step := min(max(time.Second, (waited/4).Truncate(time.Second)), limit-waited)
		t.Pass(step)
		waited += step
	}
	return waited
}

// trial holds the additional state that a T has during one run of Explore.
type trial struct {
	plan   *sched.Plan
	faults []sched.Fault
	// wantedJournal is set when the scenario tries to read the journal. If recording was off, Explore then repeats the
	// run with recording on.
	wantedJournal bool
	// abortReason is set if the scenario stopped without a verdict. It explains why.
	abortReason string
	// offered has the arguments of Omits. kept has the sorted indexes of those to send, or is nil for all.
	offered []any
	kept    []int
}

// recorded returns the journal's entries so far. During Explore, it also marks the run as needing a journal, so that an
// unrecorded run is repeated with recording on.
func (t *T) recorded() []*journal.Entry {
	if t.trial != nil {
		t.trial.wantedJournal = true
	}
	t.readFullJournal = t.journal.Note() != ""
	return t.journal.Entries()
}

// exploration holds the state of one call of Explore.
type exploration struct {
	parent   *T
	ctx      context.Context
	scenario func(t *T)
	// alwaysRecord makes every run record a journal. It is set once a passing run has needed the journal, so that later
	// runs do not have to be repeated just to record one.
	alwaysRecord bool
	failed       *T // the last run that failed

	last    *sched.Trial
	offered int   // the number of calls of Omits in the last trial
	kept    []int // see trial
}

var errCheckFailed = errors.New("a check failed")

// run executes the scenario with the faults of the trial tr. If the scenario tries to read the journal while recording
// is off, the scenario is repeated with recording on.
func (x *exploration) run(tr *sched.Trial) error {
	if progress := x.parent.options.Progress; progress != nil {
		progress(tr.Covered)
	}
	t := x.runOnce(tr, x.alwaysRecord || tr.Repeat)
	if t.journal == nil && t.trial.wantedJournal {
		t = x.runOnce(tr, true)
	}
	x.last, x.offered = tr, len(t.trial.offered)
	if t.trial.abortReason != "" || statusOf(t.checks) != Passed || t.trial.plan.Abandoned() {
		if x.ctx.Err() == nil {
			x.failed = t
		}
		return errCheckFailed
	}
	x.alwaysRecord = x.alwaysRecord || t.trial.wantedJournal
	for _, c := range t.checks {
		x.parent.record(c, nil)
	}
	return nil
}

func (x *exploration) runOnce(tr *sched.Trial, record bool) *T {
	p := x.parent
	t := &T{ctx: x.ctx, seed: p.seed, folder: p.folder, explain: p.explain, options: p.options, slips: p.slips}
	t.memory = p.memory
	t.trial = &trial{plan: tr.NewPlan(), faults: tr.Faults, kept: x.kept}
	if record {
		t.journal = journal.NewRecorder(0, nil)
		t.journal.Steps = tr.Repeat && (p.journal.TellsSteps() || x.kept != nil)
	}
	env := runenv.Get()
	env.Journal, env.Scheduler, env.Fail = t.journal, t.simulate, t.failing
	if !tr.Repeat || x.kept != nil {
		env.Stdout = io.Discard
	}
	defer runenv.Set(runenv.Set(env))
	defer t.observeCode()()
	t.trial.abortReason = t.run(x.scenario, t.options)
	t.WithoutFaults(func() {
		for _, c := range t.clusters {
			c.Close()
		}
	})
	return t
}

// faultsLabel starts the part of a finding that describes the faults.
const faultsLabel = "\nFaults injected: "

// rerunExplanation explains the fault "rerun" to the learner. It is appended to the message of a check that fails under
// that fault.
const rerunExplanation = "In a rerun, a stream topology processes records again that it had already finished. " +
	"Rama can do this after a failover, even to a record with only one event, because it saves a stream's progress " +
	"separately from its writes."

// adoptFailedRun is called when a fault search has found a failing run. It copies that run's checks and journal into t,
// so that they become t's result.
func (t *T) adoptFailedRun(failed *T, r sched.SearchResult) {
	checks, passedBefore := failed.checks, len(t.checks) > 0
	switch {
	// The run did not finish, so its cluster was shut down. Report only that the run was endless: the other checks may
	// have failed just because of the shutdown.
	case errors.Is(r.Err, sched.ErrAbandoned):
		checks = []Check{{
			Name: "it runs to completion", Status: NotYet, Code: "endless",
			Finding: "The module never became idle. It was stopped after many times its usual amount of work.",
		}}
	case failed.trial.abortReason != "":
		t.stop(failed.trial.abortReason)
	}
	t.journal, t.fold, t.evidence = failed.journal, nil, failed.evidence
	t.labeled, t.defect = failed.labeled, failed.defect
	entries := t.recorded()
	first := slices.IndexFunc(entries, func(e *journal.Entry) bool { return e.Kind == journal.Fault })
	for _, c := range checks {
		if c.Status == Passed {
			t.record(c, nil)
			continue
		}
		if passedBefore {
			c.Finding = withoutDefaultAdvice(c.Finding)
		}
		if c.Faults = failed.Faults(); c.Faults != "" && !strings.Contains(c.Finding, c.Faults) {
			c.Finding += faultsLabel + c.Faults + "."
		}
		if failed.Reran() {
			c.Finding += "\n" + rerunExplanation
		}
		if first >= 0 {
			c.Event = entries[first].ID
		}
		if i := slices.IndexFunc(t.checks, func(o Check) bool { return o.Name == c.Name }); i >= 0 {
			t.checks[i] = c
		} else {
			t.checks = append(t.checks, c)
		}
	}
}
