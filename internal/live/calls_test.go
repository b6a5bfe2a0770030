package live_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/answertest"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const (
	unlockCall = `Unlock(ctx, c, "r1", "gold", "ann", 100)`
	reproduced = "These inputs reproduce the failed check."
	// riderOfHead and returnHead end the first lines of two functions in the solution of bike-hire.
	riderOfHead = "(rider string, err error) {\n"
	returnHead  = "bike string, at int64) error {\n"
)

func bikeHire() *exercises.Exercise { return exercises.All().Find("bike-hire") }

func asBrief(o *live.Options) { o.IsBrief = true }

// withStatement returns the solution of bike-hire with a statement at the start of a function.
func withStatement(head, statement string) []byte {
	return []byte(strings.Replace(string(bikeHire().Solution), head, head+statement+"\n", 1))
}

// offerCalls grades an answer to bike-hire, and offers its failed check to a new prompt.
func offerCalls(t *testing.T, text []byte) (p *answerPrompt, out string) {
	t.Helper()
	v := answertest.Verdicts{}.Of(t, bikeHire().ID, exercises.Wrong{Name: "changed", Text: text})
	c := v.Checks[slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Status == grade.NotYet })]
	p = openAnswer(t, text, asBrief)
	return p, p.offer(live.FailedCheck(v, c))
}

func TestCallsAtThePrompt(t *testing.T) {
	t.Parallel()
	solution := bikeHire().Solution
	p := openAnswer(t, solution, asBrief)
	const example = `Unlock(ctx, c, "ride", "bike", "rider", 1)`
	p.want(p.out[len(p.out)-1].Text, example)
	if state, _ := p.State(); state.Suggestion != example {
		t.Errorf("the suggestion is %q", state.Suggestion)
	}
	if _, list := p.Complete(t.Context(), "Rider", 5); len(list) != 1 || list[0].Name != "RiderOf" {
		t.Errorf("the completions are %v", list)
	}

	p.want(p.enter(unlockCall), "true\nprocessed: task 2")
	state, _ := p.State()
	if !slices.ContainsFunc(state.Entries[state.From:], func(e *journal.Entry) bool { return e.Kind == journal.Write }) {
		t.Error("the panes have no write of the call")
	}
	p.want(p.enter(`Return(ctx, c, "r1", "gold", 160)`), "no error\nprocessed: task 2 → task 3")
	p.want(p.enter(`SecondsOn(ctx, c, "ann", 0)`), "60")

	renamed := strings.NewReplacer("UnlockBike", "Started", "ReturnBike", "Finished", "*commands", "*rides")
	p.want(p.save([]byte(renamed.Replace(string(solution)))), "3 inputs replayed, no result changed")

	p.want(p.enter("lose"), "Now call a function.")
	if state, _ := p.State(); !strings.HasPrefix(state.Suggestion, "Return(") {
		t.Errorf("the suggestion for a pending fault is %q", state.Suggestion)
	}
}

// announcer interrupts the running input when that prints to standard error.
type announcer struct{ interrupt context.CancelFunc }

func (a announcer) Write(b []byte) (int, error) {
	a.interrupt()
	return len(b), nil
}

func TestCallThatNeverReturns(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, statement := range []string{"for {}", "select {}", "<-make(chan int)"} {
		t.Run(statement, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			text := withStatement(riderOfHead, `println("started"); if true { `+statement+" }")
			p := openAnswer(t, text, asBrief, func(o *live.Options) { o.Stderr = announcer{interrupt} })
			p.enter(unlockCall)
			out := p.output(func() error { _, err := p.Enter(ctx, `RiderOf(ctx, c, "gold")`); return err })
			p.want(out, "The run was restored with 1 earlier input.")
			if strings.Contains(out, "no error") {
				t.Errorf("the call is reported to have returned:\n%s", out)
			}
			p.want(p.enter(`Unlock(ctx, c, "r2", "gold", "bob", 120)`), "false")
		})
	}
}

func TestFailedCallOfTheStartFile(t *testing.T) {
	t.Parallel()
	p, out := offerCalls(t, bikeHire().Start)
	p.want(out, "> "+unlockCall+"\nfalse  want true\n"+reproduced)
	p.want(p.save(bikeHire().Solution), "true (was false) ✓")
}

func TestFailedCallThatPrints(t *testing.T) {
	t.Parallel()
	_, out := offerCalls(t, withStatement(riderOfHead, `println(bike); if true { return "zoe", nil }`))
	if !strings.Contains(out, "gold\n") || !strings.Contains(out, reproduced) {
		t.Errorf("the printed text is missing, or counts as a part of the result:\n%s", out)
	}
}

func TestFailedCallWithoutResult(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for statement, want := range map[string]string{
		`if true { return context.Canceled }`: "context canceled\n" + reproduced,
		`if true { panic("no way") }`:         "panic: no way\n" + reproduced,
		`go func() {}()`:                      "do not reproduce the failed check: there, the last call failed.",
	} {
		p, out := offerCalls(t, withStatement(returnHead, statement))
		p.want(out, "> Return(ctx, c, ", want)
	}
}

func TestFailedCallsThatThePromptCannotTest(t *testing.T) {
	t.Parallel()
	p := openAnswer(t, bikeHire().Start, asBrief)
	c := grade.Check{Name: "check", Status: grade.NotYet, Got: "false", Want: "true", Calls: &grade.Trace{}}
	v := &exercises.Verdict{}
	v.Labels = grade.Labels{Inputs: []grade.Call{{Text: unlockCall}}, InMemory: true}
	p.want(p.offer(live.FailedCheck(v, c)), "false\nThese are the calls", "what the module kept in memory")

	v.Journal = []*journal.Entry{{Kind: journal.Fault, Why: "rerun", Text: "rerun record 1"}}
	v.Labels.InMemory, v.Labels.Failed = false, map[string]int{c.Name: 1}
	p.want(p.offer(live.FailedCheck(v, c)), "false\nThese are the calls", `the fault "rerun record 1"`)
}

// TestFailedCallsOfWrongAnswers requires each claim to be true: where the prompt reproduces a failure, the same inputs
// must have the correct result with the solution.
func TestFailedCallsOfWrongAnswers(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	const untested = "They do not repeat that check, because "
	wants := map[string][]string{
		"day-of-start":         {"> wait 1m0s", reproduced},
		"two-depots":           {"> c.PauseMicrobatch(", reproduced},
		"retry-stops-early":    {"> lose\n", reproduced},
		"microbatch-appends":   {"> crash ", reproduced},
		"no-retry":             {"> lose\n", reproduced},
		"hop-before-sum":       {"do not reproduce the failed check: the prompt cannot make the same event fail."},
		"client-decides":       {`"bob", 120)` + "\nfalse\n", untested + "two of its calls overlapped."},
		"client-writes-twice":  {untested + "a web server died"},
		"read-ignores-error":   {untested + "the grader made a request fail."},
		"latest-among-bikes":   {`"latest unlock"`, reproduced},
		"state-in-map":         {untested + "its calls ran on several web servers."},
		"return-does-not-wait": {untested + "a read came before a record was processed."},
	}
	e, verdicts := bikeHire(), answertest.Open(t)
	for name, want := range wants {
		t.Run(name, func(t *testing.T) {
			v, c, text := gradeWrong(t, verdicts, e, name)
			if prospect := live.ProspectOf(v, c, nil); !prospect.Loads || prospect.Reproduces && v.Labels.Obstacle != "" {
				t.Fatalf("the prospect is %+v", prospect)
			}
			p := openAnswer(t, text, asBrief)
			out := p.offer(live.FailedCheck(v, c))
			p.want(out, want...)
			if strings.Contains(out, "> append") || strings.Contains(out, untested) && strings.Contains(out, "  want ") {
				t.Errorf("a record was loaded, or a result was compared that the prompt cannot test:\n%s", out)
			}
			if saved := p.save(e.Solution); strings.HasSuffix(saved, "✓") != strings.Contains(out, reproduced) {
				t.Errorf("after\n%s\nthe solution gives\n%s", out, saved)
			}
		})
	}
}
