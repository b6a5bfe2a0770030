package subject

import (
	"cmp"
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// StoreVerdict selects the first check of a new verdict. Unless KeepsMain is true, it records the graded run.
func (x *Exercise) StoreVerdict() {
	x.verdict = verdictview.View{}
	if !x.KeepsMain() {
		x.cost = costview.View{}
		x.storeGraded()
	}
}

func (x *Exercise) storeGraded() {
	a, r := x.Attempt, x.run
	if r.Kind == runview.Main {
		r.Journal.ShowOutput = false
	}
	if r.Source == nil && a.Source != nil {
		r.Text.Top = runview.FirstLineOfInterest(a.Source)
	}
	r.Load(stepper.NewTravel(a.Story()), a.Source, a.Output())
	r.Kind, r.LineReport, x.main = runview.Graded, a.Cost, nil
	if v := a.Result.Verdict; v != nil {
		r.Travel.NameIDs(v.Labels.IDs)
	}
	x.followCheck(a.Untouched)
}

// Check returns the selected check, or the zero value.
func (x *Exercise) Check() grade.Check {
	if c := x.verdict.Selected(x.Attempt); c != nil {
		return c.Check
	}
	return grade.Check{}
}

// Failure returns the selected check. A learner who has not edited the file gets it only from the Verdict pane.
func (x *Exercise) Failure(focus pane.ID) Failure {
	v, c := x.Attempt.Result.Verdict, x.Check()
	wanted := focus == pane.Verdict || !x.Attempt.Untouched && x.run.Kind == runview.Graded
	if !wanted || !x.Attempt.Prospect(c).Loads {
		return nil
	}
	return func(context.Context) (*live.Failure, error) { return live.FailedCheck(v, c), nil }
}

// OpenUnrepeatable moves the graded run to the selected check if the prompt cannot repeat it, and says why. For any
// other check, it does nothing and returns "".
func (x *Exercise) OpenUnrepeatable() string {
	obstacle := x.Attempt.Prospect(x.Check()).Obstacle
	if obstacle == "" {
		return ""
	}
	if x.run.Kind != runview.Graded {
		x.storeGraded()
	}
	x.followCheck(false)
	return "The prompt cannot repeat this check: " + obstacle + "."
}

func (x *Exercise) moveCheck(d int) {
	x.verdict.Move(d, x.Attempt)
	if x.run.Kind == runview.Graded {
		x.followCheck(false)
	}
}

// CheckReason says why the selected check leads nowhere, or returns "".
func (x *Exercise) CheckReason() string {
	a := x.Attempt
	switch c := x.verdict.Selected(a); {
	case c == nil:
		return "No check is selected."
	case a.Story().ByID(a.Event(*c)) == nil && a.Source.FileAt(c.Position()).LineAt(c.Position()) == 0:
		return "This check applies to the whole run. Panes 3 to 5 show what happened."
	}
	return ""
}

// GoToCheck moves the recorded run to the entry that the selected check is about, and returns it. If there is none, it
// marks the check's line and returns nil.
func (x *Exercise) GoToCheck() *journal.Entry {
	a := x.Attempt
	c := x.verdict.Selected(a)
	x.run.Playing = 0
	e := a.Story().ByID(a.Event(*c))
	if e == nil {
		x.run.ShowLine(c.Position())
		return nil
	}
	if x.run.Kind != runview.Graded {
		x.storeGraded()
	}
	x.followCheck(false)
	if a.Source.LineOf(e) > 0 {
		x.run.Text.Mark = 0
	}
	return e
}

// followCheck makes the panes show the selected check of the graded run: its line, its entry and the wrong value. If
// the check has no entry, or if overview is set and no fault is involved, they summarize the run.
func (x *Exercise) followCheck(overview bool) {
	a, r := x.Attempt, x.run
	var c verdictview.Checks
	if selected := x.verdict.Selected(a); selected != nil && selected.Status != grade.Passed {
		c = *selected
	}
	e := a.Story().ByID(a.Event(c))
	r.Playing = 0
	if e != nil && (!overview || c.Faults != "") {
		r.GoTo(int(e.ID))
	} else {
		r.Travel.GoToEnd()
		if a.Status() == grade.Passed { // else the end is near what is wrong
			r.Travel.StartAtFirstPart()
		} else if c.Name != "" {
			later := a.Result.Verdict.Checks[slices.Index(a.Result.Verdict.Checks, c.Check)+1:]
			r.Travel.StartAtTest(c.Check, later, a.Result.Verdict.Labels)
		}
		r.Moved()
		r.Partitions.Summarize(r.Travel)
	}
	c.At = c.Position()
	if e != nil {
		c.At = cmp.Or(c.At, e.At)
	}
	r.ShowLine(c.At)
	var labels grade.Labels
	if a.Result.Verdict != nil && x.verdict.Cursor == 0 {
		labels = a.Result.Verdict.Labels
	}
	r.Travel.MarkWrong(labels)
}
