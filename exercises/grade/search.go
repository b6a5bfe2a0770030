package grade

import (
	"context"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Search describes a search for an input that breaks an invariant, as in "ramaworkshop review".
type Search struct {
	// Main creates a cluster with rama.NewCluster, states invariants and assumptions, and appends a few records. It is
	// called several times, and must not use the T.
	Main func(ctx context.Context) error
	// Faults adds crashes, lost messages, reruns and races to the records of Main.
	Faults bool
	// Inputs is the number of inputs to generate from those records.
	Inputs int
}

// Violation is the result of a successful search.
type Violation struct {
	// Code is "invariant" for a broken invariant, and "poison-record" for a topology that keeps failing. It is
	// "cannot-check" if Main has failed, or if an invariant cannot be evaluated.
	Code string
	// Text describes the failure, followed by the shortest input that causes it.
	Text string
	// At is the most likely position of the mistake in the learner's code, or "".
	At string

	finding review.Finding
}

// Search returns the first violation that it finds, or nil. The result does not depend on the seed.
func (t *T) Search(s Search) *Violation {
	scope := review.Scope{Faults: s.Faults, Inputs: s.Inputs}
	if t.memory.isBrief() {
		scope = review.Scope{}
	}
	p := review.Program{Main: s.Main, Where: runenv.Get().Where, NameOf: t.options.NameOf, Lines: t.options.Lines}
	if show := t.options.Measuring; show != nil && scope != (review.Scope{}) {
		p.Progress = func(_ string, soFar *review.Report) { show(fmt.Sprint("checking invariants: run ", soFar.Runs+1)) }
	}
	v, problem := review.FirstViolation(t.ctx, p, scope)
	switch {
	case t.ctx.Err() != nil:
		t.stop("the invariants could not be checked within the time limit")
	case problem != nil:
		return &Violation{Code: "cannot-check", Text: problem.Text, At: problem.At}
	case v == nil:
		return nil
	}
	out := &Violation{Code: v.Code, At: v.At, finding: v.Finding}
	out.Text = v.Brief + "\n" + strings.TrimRight(v.InputText(""), "\n")
	if !own(v.At) { // the module is the grader's, so the invariant is the suspect
		out.At, out.finding = v.InvariantAt, review.Finding{}
	}
	return out
}

// NoViolation fails unless v is nil. The verdict shows the history of the wrong value, and the run that produced it.
func (c *C) NoViolation(v *Violation) {
	if v == nil || c.check.Status != Passed {
		return
	}
	c.FailAt(v.At, 0, v.Code, "%s", v.Text)
	if r := v.finding.Replay; r != nil && c.t.evidence == nil {
		c.check.History, c.t.evidence = v.finding.History, &evidence{}
		c.check.setSuspects(v.finding.Suspects)
		if trace := v.finding.Trace.WithCode(c.t.options.Sources); len(trace) > 0 {
			c.check.Trace = &trace
		}
		if v.Code == report.Invariant {
			c.check.At, c.check.Lesson = v.finding.Caret(), v.finding.Lesson
		}
		c.t.replayed, _ = r.Journals()
	}
}
