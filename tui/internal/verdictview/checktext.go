package verdictview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// checkText lays out a failed check for the command check, plain mode and the Verdict pane.
type checkText struct {
	grade.Check
	width int
	// comparison and position are the rows for want and got, and for the line with a caret.
	comparison, position []string
	ids                  []string
	// unwrapped leaves the line breaks to the terminal, for screen readers.
	unwrapped bool
	// inWords describes the trace without columns or underlining.
	inWords bool
}

// lines returns the first sentence of the finding, the faults, want and got, the position, the deciding statement, the
// rest of the finding, the calls of a brief, and the trace.
func (c checkText) lines() []string {
	trace := *cmp.Or(c.Trace, &grade.Trace{})
	if c.tracesPosition() {
		c.position = c.position[:min(1, len(c.position))]
	}
	first, rest := c.Finding, ""
	if len(c.comparison)+len(trace) > 0 {
		first, rest = traceview.FirstSentence(c.Finding)
	}
	if c.Faults != "" && rest != "" && !strings.Contains(first, c.Faults) { // they explain the difference
		faults := "\nFaults injected: " + c.Faults + "."
		first, rest = first+faults, strings.TrimPrefix(strings.Replace("\n"+rest, faults, "", 1), "\n")
	}
	head := slices.Concat(c.paragraph(first), c.comparison, c.position)
	middle := c.paragraph(rest)
	if c.Calls != nil {
		middle = c.steps(*c.Calls, middle...)
	}
	return append(head, c.steps(trace, middle...)...)
}

func (c checkText) steps(trace grade.Trace, advice ...string) []string {
	if c.inWords {
		return traceview.Spoken(trace, advice...)
	}
	return TraceLines(trace, c.width, advice...)
}

// tracesPosition reports whether the trace takes the place of an excerpt.
func (c checkText) tracesPosition() bool { return c.Trace != nil && traceview.Shows(*c.Trace, c.At) }

func (c checkText) paragraph(text string) []string {
	switch {
	case text == "":
		return nil
	case c.unwrapped:
		return strings.Split(strings.ReplaceAll(text, "\\\n", ""), "\n") // a command may continue on the next line
	}
	return draw.Wrap(draw.Sanitize(text), c.width)
}

// TraceLines draws a trace in w cells, with the rows of advice after its deciding statement.
func TraceLines(t grade.Trace, w int, advice ...string) []string {
	style := traceview.Style{Code: draw.HighlightGo, Muted: draw.Muted.Render, Accent: draw.Changed.Render}
	return traceview.Styled(t, w, style, advice...)
}

// PrintedCheck returns the indented lines that follow the name of a failed check on a terminal of some columns.
func PrintedCheck(c grade.Check, place, source string, columns int, plainly bool, labels grade.Labels) []string {
	const indent = "      "
	width := max(1, columns-len(indent))
	c, names := withNames(c, labels)
	text := checkText{Check: c, width: width, ids: names, inWords: plainly}
	if c.At != "" {
		text.position = append([]string{"at " + place}, stepper.Excerpt(source, c.At, width)...)
	}
	if c.Want != "" || c.Got != "" {
		text.comparison = printedComparison(c.Want, c.Got, columns-len(indent), plainly, names)
	}
	lines := text.lines()
	for i, l := range lines {
		lines[i] = strings.TrimRight(indent+ansi.Strip(l), " ")
	}
	return lines
}

// printedComparison shows short values on two lines, and others as the pane does. plainly says in words where they
// differ.
func printedComparison(want, got string, cells int, plainly bool, ids []string) []string {
	if plainly {
		return valueview.DescribeComparison(want, got, ids...)
	}
	if valueview.IsClearAsText(want, got, cells) {
		want, got = valueview.UnquoteIDs(want, ids), valueview.UnquoteIDs(got, ids)
		return []string{"want " + valueview.Flatten(want), "got  " + valueview.Flatten(got)}
	}
	return valueview.Compare(want, got, cells, ids...)
}

// SpokenCheck describes a failed check for a terminal of w columns.
func SpokenCheck(c Checks, a *Attempt, w int) []string {
	const indent = "  "
	name := "Check failed: " + c.Name + "."
	text := checkText{width: w - len(indent), unwrapped: true, inWords: true}
	text.Check, text.ids = withNames(c.Check, a.labels())
	text.position = SpokenPosition(a.Source, c.At, min(ExcerptWidth, text.width-len(indent)))
	if c.At != "" && text.tracesPosition() {
		text.position = []string{"At " + c.At + "."}
	}
	if c.Want != "" || c.Got != "" {
		text.comparison = valueview.DescribeComparison(text.Want, text.Got, text.ids...)
	}
	body := text.lines()
	if c.Again {
		body = append(text.comparison, "Same cause as above.")
	}
	return append([]string{name}, draw.Indent(body, indent)...)
}
