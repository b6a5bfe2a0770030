package review

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

const maxWarningLength = 2000

// Options are the settings of a review.
type Options struct {
	// Effort multiplies the budgets; 0 means 1.
	Effort int
	// Sources are the program's files, by their names in positions. Their comments accept findings.
	Sources map[string][]byte
	// Patience is how long one call of an invariant or an assumption may take; 0 means DefaultPatience.
	Patience time.Duration
}

// DefaultPatience is far more than a function needs for the small states of a replay.
const DefaultPatience = 10 * time.Second

// Program is a program to review.
type Program struct {
	Options
	// Input, if not nil, is replayed in place of all checks.
	Input []Step
	// Main runs the program. It is called up to three times. It is nil if the program has no Main.
	Main func(ctx context.Context) error
	// Variables are the program's package variables. The review restores them before each run.
	Variables []Variable
	// Compiled is set if the program's sleeps do not advance simulated time.
	Compiled bool
	// Modules, if set, returns the modules that the program defines, even if it does not launch them.
	Modules func() []*engine.Module
	// Where, if set, returns the position of the statement that Main is running.
	Where func() string
	// Explain, if set, finds the positions in an error of Main.
	Explain func(err error) []dataflow.Mistake
	// IsLiteral, if set, reports whether a function of an interpreted program is a function literal.
	IsLiteral func(fn any) bool
	// Enough, if set, ends the review early if it returns true for the report so far.
	Enough func(soFar *Report) bool
	// Progress, if set, is called with the report so far, before each check and after each finding.
	Progress func(check string, soFar *Report)

	scope *Scope // set by FirstViolation
}

// Variable is a package variable. Value must be addressable.
type Variable struct {
	Name, At string
	Value    reflect.Value
}

func (p *Program) saveVariables() (out []*snapshot.Snapshot) {
	for _, v := range p.Variables {
		out = append(out, snapshot.Take(v.Value))
	}
	return out
}

// Run reviews a program.
func Run(ctx context.Context, p Program) *Report {
	if p.Main == nil {
		return NewReport(p.nothingToReview(nil))
	}
	defer runenv.Set(runenv.Get()) // an abandoned replay does not restore the settings
	report, wallMillis := NewReport(), time.Now().UnixMilli()
	report.comments = commentsOf(p.Sources)
	defer func() { report.checkComments(p.Input == nil) }()
	initial := p.saveVariables()
	recordAgain := func(idOffset int64) *recording {
		for _, v := range initial {
			v.Restore()
		}
		return record(ctx, &p, idOffset)
	}
	reads := runenv.ObserveReads()
	rec := record(ctx, &p, 0)
	warnings, _ := reads.Stop(rec.err != nil) // checkTasks reports keys on the wrong task, with a replay
	if !p.Compiled {                          // a test binary also has the warnings of other tests
		warnings = append(runenv.ProbableMistakes(), warnings...)
	}
	for _, w := range warnings {
		report.Warnings = append(report.Warnings, Gap{w.At, value.Cut(w.Text, maxWarningLength)})
	}
	all := definitionsOf(rec.calls())
	switch {
	case rec.err != nil:
		explain := p.Explain
		if explain == nil {
			explain = dataflow.Mistakes
		}
		for _, m := range explain(rec.err) {
			report.Problems = append(report.Problems, Gap{m.At, "Main failed: " + m.Text})
		}
	case !slices.ContainsFunc(rec.calls(), (*call).isWrite):
		report.Problems = []Gap{p.nothingToReview(all.modules)}
	default:
		again := recordAgain(0)
		if !deterministic(report, rec, again, wallMillis) {
			return report
		}
		// Large IDs cannot be confused with the amounts in later calls.
		if rec = again; len(all.counters) > 0 {
			if offset := recordAgain(minGeneratedID); offset.err == nil {
				rec = offset
			}
		}
	}
	report.NotChecked = append(report.NotChecked, rec.gaps...)
	report.Incomplete = rec.incomplete
	covered, dog, macros := newCoverage(), &watchdog{}, macros{}
	defer macros.unmark()
	hanging := dog.watch(cmp.Or(p.Patience, DefaultPatience), func() {
		for _, c := range rec.clusters {
			if !slices.ContainsFunc(c.calls, (*call).isWrite) || ctx.Err() != nil || p.Input != nil && report.Runs > 0 {
				continue
			}
			r := &reviewer{
				ctx: ctx, program: &p, report: report, definitions: definitionsOf(c.calls), variables: c.variables,
				idOffset: rec.idOffset, explained: map[string]bool{}, excused: map[string]bool{},
				unreliable: map[object]bool{}, covered: covered, statements: &c.statements, heldClock: c.heldClock,
				watchdog: dog, macros: macros,
			}
			r.prepare(c)
			r.review(wallMillis, rec.err != nil)
			r.citeHistories()
		}
	})
	report.Problems = append(report.Problems, hanging...)
	if ctx.Err() != nil {
		report.Problems = append(report.Problems, Gap{Text: "The review was stopped: " + context.Cause(ctx).Error()})
	} else if len(report.Problems) == 0 && p.Input == nil {
		report.NotChecked = append(report.NotChecked, covered.gaps(all)...)
		for _, f := range p.differences(all, rec.calls()) {
			f.subject = f.At + f.Text
			report.add(f)
		}
	}
	return report
}

func (rec *recording) calls() (out []*call) {
	for _, c := range rec.clusters {
		out = append(out, c.calls...)
	}
	return out
}

// deterministic reports whether two runs of Main appended the same records, apart from their order and timestamps.
func deterministic(report *Report, first, second *recording, wallMillis int64) bool {
	withoutTimes := func(c *call) string {
		return c.rewritten(func(_ string, v any) any {
			if isWallTime(v, wallMillis) {
				return nil
			}
			return v
		}).identity()
	}
	a, b := filter(first.calls(), (*call).isAppend), filter(second.calls(), (*call).isAppend)
	surplus := map[string]int{}
	for _, c := range a {
		surplus[withoutTimes(c)]++
	}
	for _, c := range b {
		surplus[withoutTimes(c)]--
	}
	const advice = "Use fixed values instead of math/rand and the system clock, and use the cluster from one goroutine."
	if second.err != nil {
		report.Problems = []Gap{{Text: fmt.Sprintf("Main is not deterministic: it succeeded once, and then failed: %v.\n%s",
			second.err, advice)}}
		return false
	}
	for _, c := range slices.Concat(a, b) {
		if surplus[withoutTimes(c)] != 0 {
			report.Problems = []Gap{{c.at, fmt.Sprintf("Main is not deterministic: two runs differ in whether, or how "+
				"often, they append %s.\n%s", c, advice)}}
			return false
		}
	}
	for i, c := range a {
		if !value.Equal(c.args[0], b[i].args[0]) {
			report.NotChecked = append(report.NotChecked, Gap{c.at, "Main is not deterministic: the order or the " +
				"timestamps of its records vary. Only one run was reviewed, so the next review may differ."})
			break
		}
	}
	return true
}

// reviewer reviews the trace of one cluster.
type reviewer struct {
	ctx     context.Context
	program *Program
	report  *Report
	*definitions
	variables []*snapshot.Snapshot
	idOffset  int64
	*statements
	heldClock bool
	watchdog  *watchdog
	macros    macros

	trace []*call
	// sampled is set if the trace lacks some of Main's records. recorded has all calls.
	sampled  bool
	recorded []*call
	// inputs are the values that Main chose. generated are those that it received and passed to a later call, and
	// generates has the IDs of the calls that returned them.
	inputs, generated map[any]bool
	generates         map[int]bool
	introducedBy      map[any]*call
	// keyFields are the numeric fields that hold keys. idFields has the field for record IDs, by shape.
	keyFields map[string]bool
	idFields  map[string]string
	recordIDs map[any]bool

	// base replays the trace without faults, and single does so on one task.
	base, single *replay
	mask         mask
	covered      *coverage

	// maxTasks limits the task count of most replays, because every task takes part in every microbatch.
	maxTasks int
	// checkpoints is nil unless the modules keep all of their state in PStates.
	checkpoints     map[string]*checkpoint
	checkpointBytes int
	// cannotRestart is set if a replay with restarts has stopped early.
	cannotRestart bool
	// cache is nil unless a module's definition can serve several replays.
	cache *moduleCache
	// routes caches the results of route.
	routes map[*call]string

	// check is the name of the current check, and work counts its units of work.
	check string
	work  int
	// explained has the statements that a finding already accounts for. unreliable has the PStates that are
	// wrong even without a fault or a race.
	explained  map[string]bool
	unreliable map[object]bool
	// excused has the writes of which a comment accepts that they are not idempotent.
	excused map[string]bool
}

func (r *reviewer) review(wallMillis int64, mainFailed bool) {
	r.replicated, r.remembered, r.sentTypes = map[object]bool{}, map[object]bool{}, map[reflect.Type]bool{}
	r.report.Invariants += len(r.invariants)
	r.begin("replay")
	defer func() { r.report.Problems = append(r.report.Problems, r.mistakes...) }()
	if !r.baseline(wallMillis) {
		return
	}
	if r.program.Input != nil {
		r.begin("input")
		r.newGenerator().replayInput(r.program.Input)
		return
	}
	if r.program.scope.includes(inNoScope) && r.begin("task counts") {
		r.checkTasks()
	}
	if mainFailed { // only data on the wrong task could explain that
		return
	}
	pairs, g := r.pairs(), r.newGenerator()
	for _, check := range []struct {
		name string
		kind checkKind
		run  func()
	}{
		{"restarts", inEveryScope, func() { r.checkRestarts(); r.tryCache() }},
		{"invariants", inEveryScope, g.checkMain},
		{"invariants on all records", inEveryScope, g.checkAllOfMain},
		{"crashes and lost messages", withFaults, r.checkRetries},
		{"reruns", withFaults, r.checkReruns},
		{"races", withFaults, func() { r.checkRaces(pairs) }},
		{"late retries", withFaults, func() { r.checkOvertaking(pairs) }},
		{"generated inputs", inEveryScope, g.search},
		{"crashes with generated inputs", inNoScope, g.checkNewRoutes},
		{"growth", inNoScope, r.checkGrowth},
		{"balance", inNoScope, r.checkBalance},
	} {
		if r.program.scope.includes(check.kind) && r.begin(check.name) {
			check.run()
		}
	}
	g.reportStatements()
}

// begin starts a check, unless the review is over.
func (r *reviewer) begin(check string) bool {
	r.check, r.work = check, 0
	r.progress()
	return !r.over()
}

// over reports whether the review is cancelled, or has found what its caller needs.
func (r *reviewer) over() bool {
	return r.ctx.Err() != nil || r.program.Enough != nil && r.program.Enough(r.report)
}

func (r *reviewer) progress() {
	if r.program.Progress != nil {
		r.program.Progress(r.check, r.report)
	}
}

// whole returns the scenario that replays calls and saves every state.
func whole(calls []*call, tasks int) scenario {
	return scenario{tasks: tasks, oneThread: tasks > 0, play: func(p *replay) { p.playAll(calls, nil) }}
}

// baseline makes the replays that the checks compare with, and reports whether anything can be reviewed.
func (r *reviewer) baseline(wallMillis int64) bool {
	failed := func(o *outcome) bool { return o.failure != nil || o.err != nil }
	for _, r.maxTasks = range []int{4, 64} { // a module may depend on Main's task count
		r.base = r.run(whole(r.trace, 0).withTrace())
		if r.base.err == nil && !slices.ContainsFunc(r.base.outcomes, failed) {
			break
		}
	}
	if o := r.base.current; r.base.err != nil {
		problem := Gap{o.at, fmt.Sprintf("The replay stopped at %s: %v.", o.call, r.base.err)}
		if o.failure != nil {
			problem = Gap{o.failure.At, fmt.Sprintf("The replay stopped at %s, because this statement keeps failing: %s",
				o.call, o.failure.Text)}
		}
		r.trace = r.trace[:slices.Index(r.trace, o.call)]
		problem.At, _ = splitCaller(problem.At)
		if len(r.report.Problems) == 0 && r.ctx.Err() == nil {
			r.report.Problems = []Gap{problem}
		}
		if !slices.ContainsFunc(r.trace, (*call).isWrite) {
			return false
		}
		r.definitions = definitionsOf(r.trace)
	}
	for _, o := range firstOfEach(filter(r.base.outcomes, failed), 1, (*outcome).shape) {
		if o.failure == nil {
			r.gap(o.at, "Even without a fault, %s returns %s.", o.call, o.answer())
		} else if r.base.err == nil && r.sampled {
			r.gap(o.failure.At, "This statement fails on %s in the review's sample, which may lack a record that it "+
				"needs: %s", o.call, o.failure.Text)
		} else if r.base.err == nil {
			r.gap(o.failure.At, "Even without a fault, this statement fails on %s: %s", o.call, o.failure.Text)
		}
	}
	r.findKeyFields()
	twice := r.repeated()
	p := r.run(whole(twice, 0).withTrace())
	if p.err == nil && !slices.ContainsFunc(p.outcomes[len(r.trace):], failed) {
		r.trace, r.base, r.routes = twice, p, nil
	}
	r.covered.add(r.base)

	r.mask = mask{inputs: r.inputs, wallMillis: wallMillis, fields: map[string]bool{}}
	for _, v := range r.literals {
		r.mask.fields[value.Text(v)] = true
	}
	var variants []*replay
	for i := range int64(3) {
		s := whole(r.trace, 1)
		s.variant = i
		variants = append(variants, r.run(s))
	}
	r.single = r.run(whole(r.trace, 1))
	if diffs := r.mask.compare(r.single.final, variants[0].final); len(diffs) > 0 {
		r.gap(string(r.pstates[diffs[0].object].At), "The module is not deterministic: in the second of two identical "+
			"replays, %s. Values in that position were not compared. Check its Go functions for package variables, "+
			"math/rand and the system clock.", diffs[0])
	}
	r.mask.learn(variants...)
	return true
}

func (r *reviewer) gap(at, format string, args ...any) {
	at, _ = splitCaller(at)
	if g := (Gap{at, fmt.Sprintf(format, args...)}); !slices.Contains(r.report.NotChecked, g) && r.ctx.Err() == nil {
		r.report.NotChecked = append(r.report.NotChecked, g)
	}
}

// add reports a finding, and returns whether a comment accepts it.
func (r *reviewer) add(f Finding) (accepted bool) {
	if r.ctx.Err() != nil { // the replays were cut short
		return false
	}
	defer r.progress()
	return r.report.add(f)
}

// compare returns the differences between two states that no earlier finding explains.
func (r *reviewer) compare(got, want []leaf) []difference {
	return filter(r.mask.compare(got, want), func(d difference) bool { return !r.unreliable[d.object] })
}

// before returns the calls that lead to the state in which c runs.
func (r *reviewer) before(c *call) []*call { return r.withoutReads(r.trace[:slices.Index(r.trace, c)]) }

// origin explains where a call comes from, if Main did not make it.
func origin(c *call) string {
	if c.story != "" {
		return " (This happened with a generated input: " + c.story + ".)"
	} else if c.copy == 0 {
		return ""
	}
	return " (This happened when the review repeated Main's calls, with new record IDs if they have any.)"
}
