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
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/golines"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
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
	// Lines, if set, records the statements of the program's Go functions.
	Lines *golines.Recorder
	// NameOf, if set, returns the name of a function of an interpreted program, or "".
	NameOf func(fn any) string
	// Explain, if set, finds the positions in an error of Main.
	Explain func(err error) []dataflow.Mistake
	// IsLiteral, if set, reports whether a function of an interpreted program is a function literal.
	IsLiteral func(fn any) bool
	// Enough, if set, ends the review early if it returns true for the report so far.
	Enough func(soFar *Report) bool
	// Progress, if set, is called with the report so far, before each check and after each finding.
	Progress func(check string, soFar *Report)
	// Settled, if set, receives the complete report before the traces are added.
	Settled func(*Report)

	scope *Scope // set by FirstViolation
}

// Variable is a package variable. Value must be addressable.
type Variable struct {
	Name, At string
	Value    reflect.Value
	// IsStateless is set if its declaration shows that its functions capture no variables.
	IsStateless bool
}

// unrestored returns the name of a variable that its snapshot cannot reset, or "".
func (p *Program) unrestored(saved []*snapshot.Snapshot) string {
	for i, s := range saved {
		if s.IsPartial() && !p.Variables[i].IsStateless {
			return p.Variables[i].Name
		}
	}
	return ""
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
		return report.New(p.nothingToReview(nil))
	}
	defer runenv.Set(runenv.Get()) // an abandoned replay does not restore the settings
	result, macros := report.New(), replay.Macros{}
	defer macros.Unmark()
	result.ReadComments(p.Sources)
	reviewers := runChecks(ctx, p, result, macros)
	result.CheckComments(p.Input == nil)
	if p.Settled != nil {
		p.Settled(result)
	}
	for _, r := range reviewers {
		if !r.diagnose() {
			break
		}
	}
	return result
}

// runChecks fills a report, and returns the reviewers that can explain its findings.
func runChecks(ctx context.Context, p Program, result *Report, macros replay.Macros) []*reviewer {
	wallMillis := time.Now().UnixMilli()
	initial := p.saveVariables()
	recordAgain := func(idOffset int64) *recording {
		for _, v := range initial {
			v.Restore()
		}
		return record(ctx, &p, idOffset)
	}
	reads := runenv.ObserveReads()
	rec := record(ctx, &p, 0)
	warnings := reads.Stop(rec.err != nil) // checkTasks reports keys on the wrong task, with a replay
	if !p.Compiled {                       // a test binary also has the warnings of other tests
		warnings = append(runenv.ProbableMistakes(), warnings...)
	}
	for _, w := range warnings {
		result.Warnings = append(result.Warnings, Gap{At: w.At, Text: value.Cut(w.Text, maxWarningLength)})
	}
	all := replay.DefinitionsOf(rec.calls())
	switch {
	case rec.err != nil:
		explain := p.Explain
		if explain == nil {
			explain = dataflow.Mistakes
		}
		for _, m := range explain(rec.err) {
			result.Problems = append(result.Problems, Gap{At: m.At, Text: "Main failed: " + m.Text})
		}
	case !slices.ContainsFunc(rec.calls(), (*replay.Call).IsWrite):
		result.Problems = []Gap{p.nothingToReview(all.Modules)}
	default:
		again := recordAgain(0)
		if !deterministic(result, rec, again, wallMillis) {
			return nil
		}
		// Large IDs cannot be confused with the amounts in later calls.
		rec = again
		if len(all.Counters) > 0 {
			if offset := recordAgain(minGeneratedID); offset.err == nil {
				rec = offset
			}
		}
	}
	result.NotChecked = append(result.NotChecked, rec.gaps...)
	result.Incomplete = rec.incomplete
	covered, dog := newCoverage(), &watchdog{}
	var finished []*reviewer
	hanging := dog.watch(cmp.Or(p.Patience, DefaultPatience), func() {
		for _, c := range rec.clusters {
			if !slices.ContainsFunc(c.calls, (*replay.Call).IsWrite) || ctx.Err() != nil || p.Input != nil && result.Runs > 0 {
				continue
			}
			r := &reviewer{
				Runner: replay.Runner{
					Ctx: ctx, Definitions: replay.DefinitionsOf(c.calls), Variables: c.variables, IDOffset: rec.idOffset,
					HeldClock: c.heldClock, Macros: macros, Effort: p.Effort, Runs: &result.Runs,
					Lines: p.Lines, Unrestored: p.unrestored(c.variables),
				},
				program: &p, report: result, statements: &c.statements, watchdog: dog, covered: covered,
				reruns:    map[*Replay]rerun{},
				explained: map[string]bool{}, excused: map[string]bool{}, unreliable: map[replay.Object]bool{},
			}
			r.prepare(c)
			r.review(wallMillis, rec.err != nil)
			finished = append(finished, r)
		}
	})
	result.Problems = append(result.Problems, hanging...)
	if ctx.Err() != nil {
		result.Problems = append(result.Problems, Gap{Text: "The review was stopped: " + context.Cause(ctx).Error()})
	} else if len(result.Problems) == 0 && p.Input == nil {
		result.NotChecked = append(result.NotChecked, covered.gaps(all)...)
		for _, f := range p.differences(all, rec.calls()) {
			f.Subject = f.At + f.Text
			result.Add(f)
		}
	}
	if len(hanging) > 0 { // a replay is still running
		return nil
	}
	return finished
}

func (rec *recording) calls() (out []*replay.Call) {
	for _, c := range rec.clusters {
		out = append(out, c.calls...)
	}
	return out
}

// deterministic reports whether two runs of Main appended the same records, apart from their order and timestamps.
func deterministic(result *Report, first, second *recording, wallMillis int64) bool {
	withoutTimes := func(c *replay.Call) string {
		return c.Rewritten(func(_ string, v any) any {
			if replay.IsWallTime(v, wallMillis) {
				return nil
			}
			return v
		}).Identity()
	}
	a, b := lists.Filter(first.calls(), (*replay.Call).IsAppend), lists.Filter(second.calls(), (*replay.Call).IsAppend)
	surplus := map[string]int{}
	for _, c := range a {
		surplus[withoutTimes(c)]++
	}
	for _, c := range b {
		surplus[withoutTimes(c)]--
	}
	const advice = "Use fixed values instead of math/rand and the system clock, and use the cluster from one goroutine."
	if second.err != nil {
		result.Problems = []Gap{{Text: fmt.Sprintf("Main is not deterministic: it succeeded once, and then failed: %v.\n%s",
			second.err, advice)}}
		return false
	}
	for _, c := range slices.Concat(a, b) {
		if surplus[withoutTimes(c)] != 0 {
			result.Problems = []Gap{{At: c.At,
				Text: fmt.Sprintf("Main is not deterministic: two runs differ in whether, or how "+
					"often, they append %s.\n%s", c, advice)}}
			return false
		}
	}
	for i, c := range a {
		if !value.Equal(c.Args[0], b[i].Args[0]) {
			result.NotChecked = append(result.NotChecked, Gap{At: c.At, Text: "Main is not deterministic: the order or the " +
				"timestamps of its records vary. Only one run was reviewed, so the next review may differ."})
			break
		}
	}
	return true
}

// reviewer reviews the trace of one cluster.
type reviewer struct {
	replay.Runner
	program *Program
	report  *Report
	*statements
	watchdog *watchdog

	// sampled is set if the trace lacks some of Main's records. recorded has all calls.
	sampled  bool
	recorded []*replay.Call
	// failedRecords are the records of the trace on which a statement fails even without a fault.
	failedRecords []*replay.Outcome
	// stoppedAt is the call that the first replay could not finish, or nil. The trace ends before it.
	stoppedAt *replay.Call
	// single replays the trace on one task.
	single  *replay.Replay
	covered *coverage

	// check is the name of the current check.
	check string
	// explained has the statements that a finding already accounts for. unreliable has the PStates that are
	// wrong even without a fault or a race.
	explained  map[string]bool
	unreliable map[replay.Object]bool
	// excused has the writes of which a comment accepts that they are not idempotent.
	excused map[string]bool
	// reruns repeats the run of each finding, for its explanation.
	reruns map[*Replay]rerun
}

func (r *reviewer) review(wallMillis int64, mainFailed bool) {
	r.replicated, r.remembered, r.sentTypes = map[replay.Object]bool{}, map[replay.Object]bool{}, map[reflect.Type]bool{}
	r.report.Invariants += len(r.invariants)
	r.report.Assumptions += len(r.assumptions)
	r.begin("replay")
	defer func() { r.report.Problems = append(r.report.Problems, r.mistakes...) }()
	if !r.baseline(wallMillis) {
		isWholeReview := r.program.scope == nil && r.program.Input == nil
		if isWholeReview && len(r.failedRecords) > 0 && r.begin(failedRecordsCheck) {
			newInputSearch(r).checkFailedRecords()
		}
		return
	}
	if r.program.Input != nil {
		r.begin("input")
		newInputSearch(r).replayInput(r.program.Input)
		return
	}
	p := &pass{reviewer: r, pairs: raceCheck{r}.pairs(), inputs: newInputSearch(r)}
	for _, c := range checks {
		applies := r.program.scope.includes(c.kind) && (!mainFailed || c.explainsMain)
		if applies && r.begin(c.name) {
			c.run(p)
		}
	}
	p.inputs.reportStatements()
}

// begin starts a check, unless the review is over.
func (r *reviewer) begin(check string) bool {
	r.check, r.Work = check, 0
	r.progress()
	return !r.over()
}

// over reports whether the review is cancelled, or has found what its caller needs.
func (r *reviewer) over() bool {
	return r.Ctx.Err() != nil || r.program.Enough != nil && r.program.Enough(r.report)
}

func (r *reviewer) progress() {
	if r.program.Progress != nil {
		r.program.Progress(r.check, r.report)
	}
}

// baseline makes the replays that the checks compare with, and reports whether anything can be reviewed.
func (r *reviewer) baseline(wallMillis int64) bool {
	failed := func(o *replay.Outcome) bool { return o.Failure != nil || o.Err != nil }
	for _, r.MaxTasks = range []int{4, 64} { // a module may depend on Main's task count
		r.Base = r.Run(replay.Whole(r.Trace, 0).WithTrace())
		if r.Base.Err == nil && !slices.ContainsFunc(r.Base.Outcomes, failed) {
			break
		}
	}
	r.failedRecords = lists.Filter(r.Base.Outcomes, func(o *replay.Outcome) bool {
		return o.IsAppend() && o.Failure != nil
	})
	r.report.Failed += len(r.failedRecords)
	r.report.FailedReads += len(lists.Filter(r.Base.Outcomes, func(o *replay.Outcome) bool {
		return o.IsRead() && failed(o) && slices.Contains(r.recorded, o.Call)
	}))
	r.covered.failed = r.report.Failed > 0
	if o := r.Base.Current; r.Base.Err != nil {
		r.stoppedAt = o.Call
		problem := Gap{At: o.At, Text: fmt.Sprintf("The replay stopped at %s: %v.", o.Call, r.Base.Err)}
		if o.Failure != nil {
			problem = Gap{At: o.Failure.At, Text: fmt.Sprintf(
				"The replay stopped at %s, because this statement keeps failing: %s",
				o.Call, o.Failure.Text)}
		}
		r.Trace = r.Trace[:slices.Index(r.Trace, o.Call)]
		problem.At, _ = report.SplitCaller(problem.At)
		if len(r.report.Problems) == 0 && r.Ctx.Err() == nil {
			r.report.Problems = []Gap{problem}
		}
		if !slices.ContainsFunc(r.Trace, (*replay.Call).IsWrite) {
			return false
		}
		r.Definitions = replay.DefinitionsOf(r.Trace)
		r.Constants = r.Literals
	}
	for _, o := range lists.FirstOfEach(lists.Filter(r.Base.Outcomes, failed), 1, (*replay.Outcome).Shape) {
		if o.Failure == nil {
			r.gap(o.At, "Even without a fault, %s returns %s.", o.Call, o.Answer())
		} else if r.Base.Err == nil && r.sampled {
			r.gap(o.Failure.At, "In the sample of Main's records, this statement fails on %s: %s", o.Call, o.Failure.Text)
		} else if r.Base.Err == nil {
			r.gap(o.Failure.At, "Even without a fault, this statement fails on %s: %s", o.Call, o.Failure.Text)
		}
	}
	r.Infer(r.Samples(r.Trace))
	twice := r.Repeated()
	p := r.Run(replay.Whole(twice, 0).WithTrace())
	if p.Err == nil && !slices.ContainsFunc(p.Outcomes[len(r.Trace):], failed) {
		r.SetBase(twice, p)
	}
	r.covered.add(r.Base)

	r.Mask = replay.Mask{Inputs: r.Inputs, WallMillis: wallMillis, Fields: map[string]bool{}}
	for _, v := range r.Literals {
		r.Mask.Fields[value.Text(v)] = true
	}
	variants := r.runVariants(0, 1, 2)
	r.single = r.Run(replay.Whole(r.Trace, 1))
	if diffs := r.Mask.Compare(r.single.Final, variants[0].Final); len(diffs) > 0 {
		r.gap(string(r.PStates[diffs[0].Object].At), "The module is not deterministic: in the second of two identical "+
			"replays, %s. Values in that position were not compared. Check its Go functions for package variables, "+
			"math/rand and the system clock.", diffs[0])
	}
	r.Mask.Learn(variants...)
	return true
}

// runVariants replays the trace on one task, once with each Scenario.Variant.
func (r *reviewer) runVariants(variants ...int64) (replays []*replay.Replay) {
	for _, variant := range variants {
		s := replay.Whole(r.Trace, 1)
		s.Variant = variant
		replays = append(replays, r.Run(s))
	}
	return replays
}

func (r *reviewer) gap(at, format string, args ...any) {
	at, _ = report.SplitCaller(at)
	if g := (Gap{At: at, Text: fmt.Sprintf(format, args...)}); !slices.Contains(r.report.NotChecked, g) &&
		r.Ctx.Err() == nil {
		r.report.NotChecked = append(r.report.NotChecked, g)
	}
}

// add reports a finding, and returns whether a comment accepts it.
func (r *reviewer) add(f Finding) (accepted bool) {
	if r.Ctx.Err() != nil { // the replays were cut short
		return false
	}
	defer r.progress()
	return r.report.Add(f)
}

// compare returns the differences between two states that no earlier finding explains.
func (r *reviewer) compare(got, want []replay.Leaf) []replay.Difference {
	return lists.Filter(r.Mask.Compare(got, want), func(d replay.Difference) bool { return !r.unreliable[d.Object] })
}

// origin explains where a call comes from, if Main did not make it.
func origin(c *replay.Call) string {
	if c.Story != "" {
		return " (This happened with a generated input: " + c.Story + ".)"
	} else if c.Copy == 0 {
		return ""
	}
	return " (This happened when the review repeated Main's calls, with new record IDs if they have any.)"
}
