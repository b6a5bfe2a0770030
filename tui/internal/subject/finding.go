package subject

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// FindingRuns holds the recorded runs that demonstrate a finding of a review.
type FindingRuns struct {
	review.Finding
	// Got shows the problem. Want is the correct run, or nil for a finding about cost.
	Got, Want []*journal.Entry
	// Command is the shell command that opens these runs.
	Command string
}

// Comparison returns nil if there is no correct run to compare with.
func (f *FindingRuns) Comparison() *stepper.FaultRuns {
	if len(f.Want) == 0 {
		return nil
	}
	runs := stepper.CompareRuns(f.Want, f.Got, [2]string{f.Replay.WantLabel, f.Replay.GotLabel}, f.Text, f.Command)
	runs.Fork = max(runs.Fork, f.Position())
	if len(runs.Differences) == 0 { // the final state does not show the problem
		runs.Focus = f.Position()
	}
	return runs
}

// Position returns where the stepper opens in Got: at the fault, or else at the last execution of the statement.
// It prefers an execution whose key the finding names.
func (f *FindingRuns) Position() int {
	var last, named int
	for i, e := range f.Got {
		if e.Kind == journal.Fault {
			return i + 1
		}
		if e.At == f.At && f.At != "" {
			last = i + 1
			if len(e.Path) > 0 && strings.HasPrefix(f.Place, e.Object+"["+valueview.Verbatim.Format(e.Path[0])+"]") {
				named = last
			}
		}
	}
	return cmp.Or(named, last)
}

// ReviewItem is one paragraph of a review, as the Verdict pane and plain mode present it.
type ReviewItem struct {
	Heading string
	review.Finding
	Number    int // of the finding in the report; 0 for other items
	IsWarning bool
}

// Marked returns the position to show with its source, or "" if the item's trace takes its place.
func (it ReviewItem) Marked() string {
	if len(it.Trace) > 0 && it.Caret() != it.At || traceview.Shows(it.Trace, it.At) {
		return ""
	}
	return it.At
}

// Texts returns the text before the item's position, the advice after its deciding statement, and the text after its
// trace.
func (it ReviewItem) Texts() (first, advice, rest string) {
	if it.Remedy == "" {
		return strings.TrimSpace(it.Text), "", ""
	}
	first, advice = it.SplitText()
	advice = strings.TrimLeft(advice+"\n", "\n") + it.InputText("") + "Remedy: " + it.Remedy
	rest = it.HistoryText("") + "To accept this finding, add above " + report.LineOf(it.At) + ":\n" + it.AcceptComment()
	return first, advice, rest
}

// Body returns the text below the heading, for plain mode and the clipboard. position describes it.Marked().
func (it ReviewItem) Body(position ...string) string {
	first, advice, rest := it.Texts()
	lines := slices.Concat([]string{first}, position, traceview.Spoken(it.Trace, advice), []string{rest})
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// Items lists the review's problems, findings, accepted findings and gaps. Until the review ends, it lists the
// findings so far, or else the error of the run.
func (r Results) Items() (items []ReviewItem) {
	add := func(heading, level, at, text string) {
		items = append(items, ReviewItem{Heading: heading, Finding: review.Finding{Level: level, At: at, Text: text}})
	}
	addFindings := func(findings []review.Finding) {
		for i, f := range findings {
			items = append(items, ReviewItem{fmt.Sprintf("%d. %s: %s", i+1, f.Level, f.Code), f, i + 1, false})
		}
	}
	switch {
	case r.Err != nil:
		add("not reviewed", review.Error, "", r.Err.Error())
	case r.Report != nil:
		for _, g := range r.Report.Problems {
			add("not reviewed", review.Error, g.At, g.Text)
		}
		addFindings(r.Report.Findings)
		for _, g := range r.Report.Warnings {
			add("warning", review.Advice, g.At, g.Text)
			items[len(items)-1].IsWarning = true
		}
		for _, f := range r.Report.Accepted {
			add("accepted: "+f.Code, "", f.At, f.Accepted)
		}
		for _, g := range r.Report.NotChecked {
			add("not checked", "", g.At, g.Text)
		}
	case len(r.SoFar) > 0:
		addFindings(r.SoFar)
	case r.Ran != nil && r.Ran.Wrong != "":
		add("the run failed", review.Error, "", strings.TrimSpace(r.Ran.Wrong))
	}
	return items
}

// FindLesson returns the lesson that explains the item, or nil.
func (it ReviewItem) FindLesson() *lessons.Lesson { return lessons.Find(lessons.All(), it.Lesson) }
