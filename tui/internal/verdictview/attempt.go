// Package verdictview presents verdicts: as the Verdict pane, and as text for plain mode and the check command.
package verdictview

import (
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// Attempt is the state of an exercise's grading, as the front ends present it.
type Attempt struct {
	grading.State
	Source    *stepper.SourceFile // of Result
	Untouched bool                // Result is about the start file
	Seconds   int                 // how long the current grading has taken

	// prospects caches Prospect for the checks of prospectsOf, because it reads the whole journal.
	prospects   map[string]live.Prospect
	prospectsOf *exercises.Verdict
}

// Update takes the state of a grading event.
func (a *Attempt) Update(ev grading.Event) {
	if ev.Seq != a.Seq || !ev.Grading {
		a.Seconds = 0
	}
	a.State = ev.State
	if ev.Kind == grading.Verdict {
		a.Source = runview.NewSource(FileName, string(ev.Result.Text), ev.Result.Beside)
		a.Untouched = ev.Result.Start && !grading.OnCluster(ev.Exercise)
	}
}

// Status is the verdict so far, "" before the first.
func (a *Attempt) Status() grade.Status {
	if a == nil {
		return ""
	}
	return a.Result.Status()
}

// FileName is what a learner's file is called in places such as main.go:12:3.
const FileName = "main.go"

// Story is what happened in the run that the verdict is about.
func (a *Attempt) Story() stepper.Entries {
	if a == nil || a.Result.Verdict == nil {
		return nil
	}
	return a.Result.Verdict.Journal
}

// Output is what the graded run printed.
func (a *Attempt) Output() string {
	if a.Result.Verdict == nil {
		return ""
	}
	return a.Result.Verdict.Output
}

// Event is the entry that a check is about, 0 for none: the one that it names, or the error that
// was raised at its place.
func (a *Attempt) Event(c Checks) int64 {
	if c.Event != 0 || c.At == "" {
		return c.Event
	}
	for _, e := range a.Story() {
		if e.Kind == journal.Error && e.At == c.At {
			return e.ID
		}
	}
	return 0
}

// Position returns the line of a check, or else that of its deciding statement or its most likely suspect.
func (c Checks) Position() string {
	if c.At == "" && c.Trace != nil {
		for _, s := range *c.Trace {
			if s.Deciding && s.At != "" {
				return s.At
			}
		}
	}
	if c.At == "" && c.Suspects != nil && len(*c.Suspects) > 0 {
		return (*c.Suspects)[0].At
	}
	return c.At
}

// Broken reports whether the file does not compile.
func (a *Attempt) Broken() bool {
	if a.Result.Verdict == nil || len(a.Result.Verdict.Checks) == 0 {
		return false
	}
	return !slices.ContainsFunc(a.Result.Verdict.Checks, func(c grade.Check) bool { return c.Code != "compile" })
}

// Checks are the checks of the verdict, with equal ones as one; those that do not hold come first.
func (a *Attempt) Checks() []Checks {
	if a == nil || a.Result.Verdict == nil {
		return nil
	}
	cs := groupChecks(a.Result.Verdict.Checks)
	slices.SortStableFunc(cs, func(a, b Checks) int { return a.last() - b.last() })
	return cs
}

// Failed returns the checks that have not passed.
func (a *Attempt) Failed() []Checks {
	return slices.DeleteFunc(a.Checks(), func(c Checks) bool { return c.Status == grade.Passed })
}

// last orders checks: 1 for one that holds.
func (c Checks) last() int {
	if c.Status == grade.Passed {
		return 1
	}
	return 0
}

// Checks is a check, and how often it came with nothing else to tell.
type Checks struct {
	grade.Check
	Times int
	// Again is set if the previous failed check has the same finding.
	Again bool
}

// groupChecks puts checks that are the same to the letter together, where the first of them is.
func groupChecks(in []grade.Check) []Checks {
	var out []Checks
	at := map[grade.Check]int{}
	previous := "" // the finding of the last failed check
	for _, c := range in {
		if i, ok := at[c]; ok {
			out[i].Times++
			continue
		}
		at[c] = len(out)
		out = append(out, Checks{Check: c, Times: 1, Again: c.Finding != "" && c.Finding == previous})
		if c.Status != grade.Passed {
			previous = c.Finding
		}
	}
	return out
}

// Summary says the verdict in a few words.
func (a *Attempt) Summary() string {
	if a.Status() == "" {
		return ""
	}
	s := StatusSign(a.Status()).String()
	switch {
	case a.Result.Unread != nil:
		return s + draw.Muted.Render(" · file missing")
	case a.Broken():
		s += draw.Muted.Render(" · does not compile")
	case a.Status() == grade.NotYet:
		s += draw.Muted.Render(" · " + a.Holding())
	}
	if v := a.Result.Verdict; v != nil && len(v.Differences)+len(v.Failing) > 0 {
		s += draw.Warning.Render(" · " + plural.Count(len(v.Differences)+len(v.Failing), "warning"))
	}
	return s
}

// Working says that it is being graded, and for how long when that is long.
func (a *Attempt) Working() string {
	if a.Search != "" {
		return draw.BusyGlyph + " " + draw.OneLine(a.Search)
	}
	if a.Seconds == 0 {
		return draw.BusyGlyph + " grading"
	}
	return draw.BusyGlyph + " grading · " + strconv.Itoa(a.Seconds) + " s"
}

// NothingRan says why there is no run to look at.
func NothingRan(a *Attempt) string {
	switch {
	case a == nil || a.Status() == "":
		return "No run recorded yet. Save the file to grade it, then step through the run here."
	case a.Result.Unread != nil:
		return "No run recorded: the file is missing."
	case a.Broken() && a.Untouched:
		return "No run recorded yet: the start file does not compile until you edit it. Save the file to grade it, then " +
			"step through the run here."
	case a.Broken():
		return "No run recorded: the file does not compile."
	}
	return "The run launched no module, so there is nothing to step through."
}

// Holding says how many checks have passed. It gives a total only if that includes the checks that have not run.
func (a *Attempt) Holding() string {
	held, all := a.Held()
	if v := a.Result.Verdict; v.Status != grade.Passed {
		if v.SolutionChecks == 0 {
			return plural.Count(held, "check") + " passed so far"
		}
		all = max(all, v.SolutionChecks)
	}
	return strconv.Itoa(held) + " of " + plural.Count(all, "check") + " passed"
}

// Held is how many checks hold, of how many.
func (a *Attempt) Held() (held, all int) {
	for _, c := range a.Result.Verdict.Checks {
		if c.Status == grade.Passed {
			held++
		}
	}
	return held, len(a.Result.Verdict.Checks)
}

// CostHint returns the line in the Verdict pane that points the learner to the cost report, or "".
func (a *Attempt) CostHint() string {
	switch {
	case a.Cost == nil:
		return ""
	case a.Status() != grade.Passed:
		return "Press 9 to see all that was measured."
	case len(a.Cost.Notes) == 0 && a.Comparison.HasOthers():
		return "Press 9 to compare your design with others, and s to read them."
	case len(a.Cost.Notes) == 0:
		return "Press 9 to see what your design costs."
	}
	return "The cost report has " + plural.Count(len(a.Cost.Notes), "note") + " on your design: press 9."
}
