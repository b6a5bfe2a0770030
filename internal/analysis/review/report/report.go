// Package report holds the findings of a review, applies the comments that accept them, and prints them.
package report

import (
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// The levels of a Finding.
const (
	Error  = "error"
	Advice = "advice"
)

// The codes of a Finding.
const (
	NotIdempotent = "not-idempotent"
	LostWork      = "lost-work"
	Rerun         = "rerun"
	WrongTask     = "wrong-task"
	VolatileState = "volatile-state"
	Race          = "race"
	Overtaken     = "overtaken"
	Invariant     = "invariant"
	PoisonRecord  = "poison-record"
	GrowsWithData = cost.GrowsWithData
	HotTask       = cost.HotTask
	SharedState   = cost.SharedState
)

var codes = []string{
	NotIdempotent, LostWork, Rerun, WrongTask, VolatileState, Race, Overtaken, GrowsWithData, HotTask, SharedState,
	DiffersFromRama, Invariant, PoisonRecord,
}

// Version is the version of a Report's JSON format.
const Version = 1

// Report is the result of a review.
type Report struct {
	Version int `json:"version"`
	// Findings lists errors before advice. Accepted holds the findings that a comment in the source accepts.
	Findings   []Finding `json:"findings"`
	Accepted   []Finding `json:"accepted,omitempty"`
	NotChecked []Gap     `json:"not_checked"`
	// Warnings are the probable mistakes that a plain run of Main reports too.
	Warnings []Gap `json:"warnings,omitempty"`
	// Problems explains why the program could not be reviewed, or why the review stopped early.
	Problems []Gap `json:"problems,omitempty"`
	// Records is the number of Main's records that were replayed, and Runs the number of replays.
	Records int `json:"records"`
	Runs    int `json:"runs"`
	// Failed is the number of those records on which a statement failed without a fault. Most checks skip them.
	Failed int `json:"failed,omitempty"`
	// FailedReads is the number of Main's selects and queries that failed without a fault.
	FailedReads int `json:"failed_reads,omitempty"`
	// Invariants is the number of Main's invariants, Inputs that of generated inputs, and Refused that of their records
	// that assumptions refused.
	Invariants int `json:"invariants"`
	Inputs     int `json:"inputs"`
	Refused    int `json:"refused"`
	// Assumptions is the number of Main's calls of Assume.
	Assumptions int `json:"assumptions,omitempty"`
	// Roles says how the check of balance has treated each field of Main's records.
	Roles map[string]string `json:"roles,omitempty"`
	// Incomplete is set if a budget ran out, or an assumption left little to try. NotChecked has the details.
	Incomplete bool `json:"incomplete"`

	comments []comment
}

// Finding is one probable bug.
type Finding struct {
	Code  string `json:"code"`
	Level string `json:"level"`
	At    string `json:"at"`
	// Text describes what happened, with the program's own values.
	Text   string `json:"text"`
	Remedy string `json:"remedy"`
	Lesson string `json:"lesson"`
	// Place is the stored value that a wrong task or a race affects, such as $$balances["ana"].
	Place string `json:"place,omitempty"`
	// Accepted is the reason given by the comment that accepts the finding.
	Accepted string  `json:"accepted,omitempty"`
	Replay   *Replay `json:"replay,omitempty"`
	// Input has a line for each step of a generated input, and Test is a Go test that replays it.
	Input []string `json:"input,omitempty"`
	Test  string   `json:"test,omitempty"`
	// ShownInput is Input with the records as they are typed at the prompt.
	ShownInput []string `json:"shown_input,omitempty"`
	// TestImports are the packages that Test needs.
	TestImports []string `json:"test_imports,omitempty"`
	// Trace lists the statements that the failing record or query ran. Suspects are up to three lines to look at.
	Trace    traceview.Trace   `json:"trace,omitempty"`
	Suspects []history.Suspect `json:"suspects,omitempty"`
	// History lists the records behind the value that the statement wrote in the replay, on indented lines.
	History string `json:"history,omitempty"`

	// Cause is equal for findings that are merged. Subject distinguishes findings with the same code and line.
	Cause, Subject string `json:"-"`
	// Macro is the position of the statement, if At is that of its caller. A comment at alsoAt accepts the finding too.
	Macro, AlsoAt string `json:"-"`
	// About is the value that Text describes, if any. It selects the deciding statement and the history.
	About history.Place `json:"-"`
	// Brief is Violation.Brief.
	Brief string `json:"-"`
}

// InputText returns the numbered lines of the finding's input, or "" if it has none.
func (f Finding) InputText(indent string) string {
	if len(f.ShownInput) == 0 {
		return ""
	}
	const shownAtEachEnd = 10
	text, hidden := indent+"Input:\n", len(f.ShownInput)-2*shownAtEachEnd
	for i, line := range f.ShownInput {
		if hidden < shownAtEachEnd || i < shownAtEachEnd || i >= shownAtEachEnd+hidden {
			text += fmt.Sprintf("%s  %d. %s\n", indent, i+1, value.Escape(line))
		} else if i == shownAtEachEnd {
			text += fmt.Sprintf("%s  ... %d more steps, which --test and --json show\n", indent, hidden)
		}
	}
	return text
}

// Caret returns the position that gets a caret, or "".
func (f Finding) Caret() string { return history.Explanation{Suspects: f.Suspects}.Caret() }

// SplitText returns the part of Text that precedes the deciding statement, and the part that follows it.
func (f Finding) SplitText() (first, rest string) {
	if len(f.Trace) == 0 {
		return f.Text, ""
	}
	return traceview.FirstSentence(f.Text)
}

// HistoryText returns the indented lines of the finding's history, or "" if it has none.
func (f Finding) HistoryText(indent string) string {
	if f.History == "" {
		return ""
	}
	return indent + strings.ReplaceAll(f.History, "\n", "\n"+indent) + "\n"
}

// Replay names the run that shows a finding, and the run that it was compared with. A finding about cost has no
// WantLabel.
type Replay struct {
	GotLabel  string `json:"got"`
	WantLabel string `json:"want,omitempty"`

	// Journals records the two runs for the stepper. It is set only in the process that made the review.
	Journals func() (got, want []*journal.Entry) `json:"-"`
}

// Gap is something that a review did not check. At may be empty.
type Gap struct {
	At   string `json:"at"`
	Text string `json:"text"`
}

// New returns a report without findings.
func New(problems ...Gap) *Report {
	return &Report{Version: Version, Findings: []Finding{}, NotChecked: []Gap{}, Problems: problems}
}

// Errors returns the number of findings of level Error.
func (r *Report) Errors() (n int) {
	for _, f := range r.Findings {
		if f.Level == Error {
			n++
		}
	}
	return n
}

// headline is the start of the summary. It says "No errors found" only if the checks could run.
func (r *Report) headline() string {
	switch {
	case r.Errors() > 0:
	case len(r.Problems) > 0:
		return "The program could not be fully reviewed"
	case r.Failed > 0 && r.Failed == r.Records:
		return "Most checks could not run, because every replayed record failed"
	}
	found := "No errors found"
	if n := r.Errors(); n > 0 {
		found = plural.Count(n, "error") + " found"
	}
	found += fmt.Sprintf(" in %s of %s", plural.Count(r.Runs, "replay"), plural.Count(r.Records, "record"))
	if r.Inputs > 0 {
		found += " and " + plural.Count(r.Inputs, "generated input")
	}
	if r.Invariants > 0 {
		found += ", with " + plural.Count(r.Invariants, "invariant")
	}
	if r.Failed > 0 {
		found += "; " + plural.Count(r.Failed, "record") + " failed"
	}
	if r.FailedReads > 0 {
		found += "; " + plural.Count(r.FailedReads, "read") + " of Main failed"
	}
	return found
}

// Summary describes the result in one line.
func (r *Report) Summary() string {
	if len(r.Problems) > 0 && len(r.Findings) == 0 {
		return "The program could not be reviewed."
	}
	found := r.headline()
	if r.Refused > 0 {
		found += "; assumptions refused " + plural.Count(r.Refused, "record")
	}
	if n := len(r.Findings) - r.Errors(); n > 0 {
		found += "; " + plural.Count(n, "piece") + " of advice"
	}
	if n := len(r.Warnings); n > 0 {
		found += "; " + plural.Count(n, "warning")
	}
	if n := len(r.Accepted); n > 0 {
		found += fmt.Sprintf("; %d accepted", n)
	}
	if len(r.Problems) > 0 || r.Incomplete {
		found += "; incomplete"
	}
	return found + "."
}

// traceWidth leaves room for indentation in 80 columns.
const traceWidth = 78

// Write prints the report. place, if not nil, converts source positions for display. excerpt, if not nil,
// returns the lines that show the source at a position.
func (r *Report) Write(w io.Writer, place, excerpt func(at string) string) {
	if excerpt == nil {
		excerpt = func(string) string { return "" }
	}
	prefix := func(at string) string {
		if at == "" {
			return ""
		} else if place != nil {
			at = place(at)
		}
		return at + ": "
	}
	explained := map[string]int{}
	for i, f := range r.Findings {
		fmt.Fprintf(w, "%s%s: %s [%d]\n", value.Escape(prefix(f.At)), f.Level, f.Code, i+1)
		if first := explained[f.Text+f.Remedy]; first > 0 && f.Level == Advice && f.Input == nil {
			fmt.Fprintf(w, "  The same as [%d].\n\n", first)
			continue
		}
		explained[f.Text+f.Remedy] = i + 1
		first, rest := f.SplitText()
		paragraph(w, "  ", "  ", first)
		if f.Caret() == f.At && !traceview.Shows(f.Trace, f.At) {
			fmt.Fprint(w, excerpt(f.At))
		}
		var advice strings.Builder
		if rest != "" {
			paragraph(&advice, "  ", "  ", rest)
		}
		advice.WriteString(f.InputText("  "))
		paragraph(&advice, "  ", "  ", "Remedy: "+f.Remedy)
		// The advice has its own line breaks and indentation.
		for _, row := range f.Trace.Rows(traceWidth, strings.TrimSpace(advice.String())) {
			fmt.Fprintln(w, strings.TrimRight("  "+row, " "))
		}
		fmt.Fprint(w, f.HistoryText("  "))
		fmt.Fprintf(w, "  Lesson: ramaworkshop lesson %s\n\n", f.Lesson)
	}
	for _, g := range r.Warnings {
		paragraph(w, "", "  ", prefix(g.At)+"warning: "+g.Text)
		fmt.Fprintln(w, excerpt(g.At))
	}
	var accepted []Gap
	for _, f := range r.Accepted {
		accepted = append(accepted, Gap{f.At, f.Code + ": " + f.Accepted})
	}
	list := func(title string, items []Gap) {
		if len(items) == 0 {
			return
		}
		fmt.Fprintln(w, title)
		for _, g := range items {
			paragraph(w, "- ", "  ", prefix(g.At)+g.Text)
		}
		fmt.Fprintln(w)
	}
	list("Accepted:", accepted)
	list("Not checked:", r.NotChecked)
	for _, p := range r.Problems {
		fmt.Fprintf(w, "%s\n%s\n", value.EscapeLines(prefix(p.At)+p.Text), excerpt(p.At))
	}
	fmt.Fprintln(w, r.Conclusion())
}

// Conclusion returns the summary, followed by lines that state its limits.
func (r *Report) Conclusion() string {
	text := r.Summary()
	if len(r.Problems) > 0 {
		return text
	}
	if r.Incomplete {
		text += "\nSee \"Not checked\" for what was left out. If a budget ran out, raise --effort."
	}
	if r.Invariants == 0 {
		text += "\nResults were not checked, because Main states no invariant. To add one:\n" +
			`  c.Invariant("name", func(s *invariant.State) error { ... })`
		if r.Assumptions == 0 {
			text += "\nFailures on values such as 0 can go unreported unless Main calls c.Assume."
		}
	}
	return text
}

// MapPositions replaces the position of each finding and gap. Positions in texts stay as they are.
func (r *Report) MapPositions(place func(at string) string) {
	for _, list := range [][]Finding{r.Findings, r.Accepted} {
		for i := range list {
			list[i].At = place(list[i].At)
			for j, s := range list[i].Suspects {
				list[i].Suspects[j].At = place(s.At)
			}
			for j, s := range list[i].Trace {
				list[i].Trace[j].At = place(s.At)
			}
		}
	}
	for _, list := range [][]Gap{r.NotChecked, r.Warnings, r.Problems} {
		for i := range list {
			list[i].At = place(list[i].At)
		}
	}
}

// unbroken matches the text between two single spaces. Repeated spaces would be invisible at the end of a line.
var unbroken = regexp.MustCompile(`[^ ]*(?:  +[^ ]*)*`)

// paragraph prints text in lines of up to 80 columns.
func paragraph(w io.Writer, firstIndent, indent, text string) {
	words := unbroken.FindAllString(value.Escape(text), -1)
	line := firstIndent + words[0]
	for _, word := range words[1:] {
		if len(line)+len(word) < 79 {
			line += " " + word
			continue
		}
		fmt.Fprintln(w, line)
		line = indent + word
	}
	fmt.Fprintln(w, line)
}

// DiffersFromRama is the code of the findings that come from reading the code, without a replay.
const DiffersFromRama = differs.Code
