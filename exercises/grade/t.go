package grade

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/golines"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// T is one run of a grader, with one seed.
type T struct {
	ctx      context.Context
	seed     uint64
	folder   string
	journal  *journal.Recorder
	code     *history.Code // nil unless the journal has decisions
	clusters []*rama.Cluster
	checks   []Check
	checking *C     // the check that is running, or nil
	defect   string // describes a panic of the grader after a failed check
	premise  string // set by Premise
	finding  *finding
	slips    slips
	evidence *evidence         // nil until a check fails
	passes   []int64           // see evidence
	lastPass string            // the name of the check that passed last
	names    map[string]string // from the names passed to NameID to their identifiers
	replayed []*journal.Entry  // the run that the verdict shows, if it is that of a Violation

	labeled Labels
	call    Call // see Calling

	sims []*sched.Sim
	fold *journal.Fold
	fail int // which of the next events of first attempts fails, 0 for none
	slow time.Duration
	// attempts are the latest of each topology of the last cluster, and first those when Interrupted began.
	attempts, first map[string]int
	// explain is that of the Options.
	explain func(recovered any) (text, at string, grader bool)

	stopped *string // the argument of stop, nil before
	options Options
	memory  *memory      // nil while costs are measured
	trial   *trial       // nil outside a scenario of Explore
	cost    *cost.Report // set by ReportCost and RecordCost

	budgeted bool // set by Budget
	quiet    bool // set by Quiet
	// readFullJournal is set if the grader has read a journal that had dropped entries.
	readFullJournal bool
	// allowsFullJournal is set by AllowFullJournal.
	allowsFullJournal bool
}

const fullJournal = "The journal was full, so the grader did not see the whole run, and cannot judge it reliably. " +
	"Make your code run fewer statements."

// finding is what Diagnose recognised first.
type finding struct {
	code, text, at string
	event          int64
}

// stop ends the run. reason is why it could not judge, or "" if a check has failed after which no other is meaningful.
func (t *T) stop(reason string) {
	t.stopped = &reason // the interpreter may wrap the value of a panic
	panic("the grader has stopped")
}

// Stop ends the run with the checks so far. Call it after a failed check if later ones would only repeat its cause.
func (t *T) Stop() { t.stop("") }

// Context is the run's.
func (t *T) Context() context.Context { return t.ctx }

// Seed tells runs apart: use it where numbers should vary.
func (t *T) Seed() int64 { return int64(t.seed) }

// Cluster makes a simulated cluster, which is closed at the end of the run.
func (t *T) Cluster() *rama.Cluster { return t.ClusterWith() }

// ClusterWith is Cluster with options: with rama.Faults things go wrong on it.
func (t *T) ClusterWith(opts ...rama.ClusterOption) *rama.Cluster {
	c := rama.NewCluster(opts...)
	t.clusters = append(t.clusters, c)
	return c
}

// TestPState makes a TestPState that is in the journal, so that whoever looks at the run sees what the learner's code
// does with it. One of rama.NewTestPState is not: use that for what you try to recognise mistakes.
func (t *T) TestPState(s rama.Schema) *rama.TestPState {
	tests := func(recorded bool) {
		env := runenv.Get()
		env.Tests = recorded
		if where := t.options.Where; where != nil {
			env.Where = func() string { // for the entries of the learner's own calls
				if at := where(); own(at) {
					return at
				}
				return ""
			}
		}
		runenv.Set(env)
	}
	tests(true)
	defer tests(false)
	return rama.NewTestPState(s)
}

// Quiet keeps what dataflow prints from now on out of the verdict's output: where prints are to be
// predicted, they are not told before. Printed and the journal have them.
func (t *T) Quiet() {
	env := runenv.Get()
	env.Stdout = io.Discard
	runenv.Set(env)
	t.quiet = true
}

// Diagnose records that the state that a certain mistake leaves was recognised: code names the
// mistake, the text explains the state. Every check that fails from then on and has no code of its
// own carries it, as one mistake has many effects; whoever shows them tells it once. The first that
// is recorded counts: what comes of another mistake is a Fail of its check.
func (t *T) Diagnose(code, format string, args ...any) {
	t.DiagnoseAt("", 0, code, format, args...)
}

// DiagnoseAt is Diagnose with the place of a statement and an entry of the journal.
func (t *T) DiagnoseAt(at string, event int64, code, format string, args ...any) {
	if t.finding == nil {
		t.finding = &finding{code, sprintf(format, args...), at, event}
	}
}

// Premise states something that the grader has changed and the learner cannot see, such as a replaced schema. Every
// finding from now on starts with the text, including that of a panic. Run the checks that it applies to last.
func (t *T) Premise(format string, args ...any) { t.premise = sprintf(format, args...) + "\n" }

// AllowFullJournal lets checks pass although the grader has read a journal that had dropped entries. Call it if no
// missing entry could fail a check.
func (t *T) AllowFullJournal() { t.allowsFullJournal = true }

// Check runs a named check. It holds when f reports no failure. Checks of one name are one check,
// which holds when all of them do.
func (t *T) Check(name string, f func(c *C)) {
	c := &C{t: t, check: Check{Name: name, Status: Passed}}
	outer := t.checking
	t.checking = c
	f(c)
	t.checking = outer
	t.finish(c)
	if t.options.FailFast && c.check.Status == NotYet {
		t.stop("")
	}
}

// finish records a check, with the diagnosis and the evidence that belong to it.
func (t *T) finish(c *C) {
	if d := t.finding; c.check.Status == NotYet && d != nil && c.check.Code == "" {
		c.check.Code, c.check.Finding, c.check.Event = d.code, d.text, d.event
		if d.at != "" {
			c.check.At = d.at
		}
	}
	if c.check.Status == NotYet && t.readFullJournal && !c.errorOnly {
		c.check.Finding += "\n" + fullJournal
	}
	isUnreliable := t.readFullJournal && !t.allowsFullJournal
	if c.check.Status == Passed && isUnreliable && !c.errorOnly && statusOf(t.checks) != NotYet {
		t.stop(fullJournal) // the missing entries could have failed the check
	}
	if !c.errorOnly {
		t.call = Call{}
	}
	t.noteEvidence(c)
	t.record(c.check, c.span)
}

// record adds a check to the result. span is the part of the run that it is about, or nil.
func (t *T) record(c Check, span *Span) {
	if c.Status == NotYet && t.memory != nil {
		t.memory.failed = true
	}
	if c.Status == NotYet {
		t.labelFailure(c.Name)
		c = t.withNames(c)
		observed := c.Finding
		c.Finding, c.At = t.withReason(c.Finding, c.At, span)
		t.slips.before(&c, t.failedAt(c.At))
		c.hasCause = c.hasCause || c.Finding != observed
	}
	c.Finding, c.At = placed(c.Finding, c.At)
	if c.Status == NotYet {
		c.Finding = t.premise + c.Finding
	}
	for i := range t.checks {
		if t.checks[i].Name == c.Name {
			if t.checks[i].Status == Passed {
				t.checks[i] = c
			}
			return
		}
	}
	t.checks = append(t.checks, c)
}

// NoError is a check that nothing went wrong; after an error the run ends.
func (t *T) NoError(name string, err error) {
	t.Check(name, func(c *C) {
		c.errorOnly = true
		c.NoError(err)
	})
	if err != nil {
		t.stop("")
	}
}

// C is one check. Its first failure counts; the first values that differ are shown with it.
type C struct {
	t     *T
	check Check

	got, want any            // the first values that differ
	place     *history.Place // set by About
	span      *Span          // set by During
	errorOnly bool           // a pass does not show that any value is correct
}

func (c *C) fail(why string) {
	if c.check.Status == Passed {
		c.check.Status, c.check.Finding = NotYet, why
		c.t.labelCall(c.check.Name)
	}
}

// Equal compares two values as the engine does: 1 and int64(1) are equal. why says what the
// value means.
func (c *C) Equal(got, want any, why string, args ...any) {
	if matches(got, want) {
		return
	}
	c.fail(sprintf(why, args...))
	if c.check.Want == "" {
		c.check.Got, c.check.Want, c.got, c.want = show(got), show(want), got, want
	}
}

// True holds when ok.
func (c *C) True(ok bool, why string, args ...any) {
	if !ok {
		c.fail(sprintf(why, args...))
	}
}

// NoError holds when err is nil; else the error is the finding, with its place.
func (c *C) NoError(err error) {
	if err == nil || c.check.Status != Passed {
		return
	}
	text, at := explain(err)
	c.fail(text)
	c.check.At = at
}

// Fail is a failure that the grader has named itself.
func (c *C) Fail(code, why string, args ...any) {
	if c.check.Status == Passed {
		c.fail(sprintf(why, args...))
		c.check.Code = code
	}
}

// FailAt is Fail with the place of a statement, and an entry of the journal or 0.
func (c *C) FailAt(at string, event int64, code, why string, args ...any) {
	if c.check.Status == Passed {
		c.Fail(code, why, args...)
		c.check.At, c.check.Event = at, event
	}
}

// Options of Run.
type Options struct {
	Seeds []uint64
	// Folder is the learner's, whose cluster Deployed looks at.
	Folder string
	// Journal is told of the journal of the run that the result is of.
	Journal func(entries []*journal.Entry)
	// Explain turns what interpreted code panicked with into a sentence and a place; grader
	// reports whether the place is in the grader.
	Explain func(recovered any) (text, at string, grader bool)
	// Timeout bounds one run; 0 means a minute.
	Timeout time.Duration
	// FailFast ends a run at its first failed check.
	FailFast bool
	// Progress, if not nil, is called before each run of Explore.
	Progress func(covered sched.Coverage)
	// Measuring, if not nil, is called with a description of each step of a Workload or a Search.
	Measuring func(step string)
	// Where, if not nil, returns the position of the last Go statement that ran.
	Where func() string
	// NameOf, if not nil, names a Go function.
	NameOf func(fn any) string
	// Lines, if not nil, records the statements of the learner's Go functions.
	Lines *golines.Recorder
	// Settled, if not nil, receives a failing result before each step that only explains it. The caller can use it
	// if Run does not return in time.
	Settled func(Result)
	// Sources, if not nil, has the text of the learner's files by name, so that a trace can quote them.
	Sources map[string][]byte
}

// Run runs a grader with every seed, up to the first that does not pass. It then looks for two causes that are the
// same in all exercises: state that a crash loses ("state-in-memory") and joined keys that collide ("key-collision").
func Run(ctx context.Context, grader func(t *T), o Options) Result {
	if len(o.Seeds) == 0 {
		o.Seeds = []uint64{1}
	}
	if o.Timeout == 0 {
		o.Timeout = time.Minute
	}
	start := time.Now()
	answer.running, answer.realDataOpens = true, runenv.RealDataOpens()
	defer func() { answer = answerFacts{} }()
	for _, v := range answer.variables {
		v.initial = snapshot.Take(v.value)
	}
	var first outcome
	for i, seed := range o.Seeds {
		r := runSeed(ctx, grader, seed, o, &memory{})
		if i == 0 || r.Status != Passed {
			first = r
		}
		if r.Status != Passed {
			break
		}
	}
	first, explained := checkMemory(ctx, grader, o, first)
	var why history.Explanation
	if !explained && first.Status == NotYet && first.Cost == nil && !first.failure().marksClient() {
		first.settle(o)
		first, why = diagnose(ctx, grader, o, explainCollision(first))
	}
	first.addAdvice(why)
	if first.Status == NotYet && !o.FailFast {
		first = withOtherWarnings(first, why)
	}
	if first.Status == Passed && !o.FailFast {
		first.Differences = ownDifferences()
	}
	first.nameIDsInFindings()
	if o.Journal != nil {
		o.Journal(first.entries)
	}
	if first.Status == NotYet && !o.FailFast {
		first.settle(o)
		first.addTrace(why, o.Sources)
	}
	first.Duration = time.Since(start)
	return first.Result
}

func runSeed(ctx context.Context, grader func(t *T), seed uint64, o Options, m *memory) outcome {
	var r Result
	answer.locals = nil
	ctx, cancel := timelimit.WithTimeout(ctx, o.Timeout)
	defer cancel()
	t := &T{ctx: ctx, seed: seed, folder: o.Folder, journal: journal.NewRecorder(0, nil), explain: o.Explain}
	t.options, t.memory = o, m
	t.journal.Steps = o.Journal != nil && len(o.Seeds) == 1 // somebody will look at it
	env := runenv.Get()
	env.Seed, env.Journal = seed, t.journal
	env.Scheduler = t.simulate
	env.Fail = t.failing
	old := runenv.Set(env)
	defer runenv.Set(old)
	defer t.observeCode()()
	r.Seed = seed
	r.Reason = t.run(grader, o)
	for _, c := range t.clusters {
		c.Close()
	}
	r.Checks, r.Status, r.Cost = t.checks, statusOf(t.checks), t.cost
	switch {
	case r.Reason != "":
		r.Status = CouldNotJudge
	case len(t.checks) == 0:
		r.Status, r.Reason = CouldNotJudge, "the grader did not run any checks"
	default:
		r.Reason = t.defect
	}
	if t.replayed != nil {
		return outcome{r, t.replayed, m, t.evidence}
	}
	r.Labels = t.labels()
	return outcome{r, t.journal.Entries(), m, t.evidence}
}

// run runs the grader and returns why it could not judge, "" when it could.
func (t *T) run(grader func(t *T), o Options) (reason string) {
	defer func() {
		if r := recover(); t.stopped != nil {
			reason = *t.stopped
		} else if r != nil {
			reason = t.panicked(r, o)
		}
	}()
	grader(t)
	return ""
}

// panicked makes a finding of a panic in the learner's code, and a reason of any other.
func (t *T) panicked(r any, o Options) (reason string) {
	text, at, inGrader := fmt.Sprint(r), "", true
	if o.Explain != nil {
		text, at, inGrader = o.Explain(r)
	}
	if inGrader {
		return t.graderPanicked("the grader failed: " + text)
	}
	c := Check{Name: "it runs", Status: NotYet, Code: "panic", At: at, Finding: "Your code panicked: " + text}
	t.slips.before(&c, own(at))
	c.Finding = t.premise + c.Finding
	t.checks = append(t.checks, c)
	return ""
}

// graderPanicked keeps a check that has already failed. Without one, it returns the reason for not judging.
func (t *T) graderPanicked(text string) (reason string) {
	if c := t.checking; c != nil && c.check.Status == NotYet {
		t.finish(c)
	}
	if statusOf(t.checks) == NotYet {
		t.defect = text
		return ""
	}
	if t.readFullJournal {
		return text + "\n" + fullJournal
	}
	return text + "\nIf you have changed the given code, restore it. Otherwise, report this to the course's author."
}
