package verdictview

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// checkRows is the height that a failed check should have. It includes two rows about its history and its lesson.
const checkRows = 20

// checkText lays out a failed check for the command check, plain mode and the Verdict pane.
type checkText struct {
	grade.Check
	// width is the number of columns, and used the number of rows that the check's name has taken.
	width, used int
	// comparison and position are the rows for want and got, and for the line with a caret.
	comparison, position []string
	ids                  []string
	// unwrapped leaves the line breaks to the terminal, for screen readers.
	unwrapped bool
}

// lines returns the finding, want and got, the position and the trace.
func (c checkText) lines() []string {
	finding := draw.Wrap(draw.Sanitize(c.Finding), c.width)
	if c.unwrapped {
		finding = strings.Split(strings.ReplaceAll(c.Finding, "\\\n", ""), "\n") // a command may continue on the next line
	}
	if c.Finding == "" {
		finding = nil
	}
	if c.Trace == nil {
		return slices.Concat(finding, c.comparison, c.position)
	}
	trace := c.Trace.Rows(c.width)
	if c.unwrapped {
		trace = nil
		for _, s := range *c.Trace {
			trace = append(trace, s.String())
		}
	}
	if c.Trace.HasCaret() { // which takes the place of the excerpt
		c.position = c.position[:min(1, len(c.position))]
	}
	n := len(draw.Wrap(strings.Join(c.comparison, "\n"), c.width))
	if n > 2 && !c.unwrapped && c.used+len(finding)+n+len(c.position)+len(trace)+2 > checkRows {
		c.comparison = valueview.CompareInTwoLines(c.Want, c.Got, c.width, c.ids...)
	}
	return slices.Concat(finding, c.comparison, c.position, trace)
}

// PrintedCheck returns the indented lines that follow the name of a failed check on a terminal of some columns.
func PrintedCheck(c grade.Check, place, source string, columns int, plainly bool, ids ...grade.NamedID) []string {
	const nameIndent, indent = "  ✗ ", "      "
	width := max(1, columns-len(indent))
	c, names := withNames(c, ids)
	text := checkText{Check: c, width: width, ids: names}
	if c.At != "" {
		text.position = append([]string{"at " + place}, stepper.Excerpt(source, c.At, width)...)
	}
	text.used = len(draw.Wrap(nameIndent+c.Name, columns))
	if c.Want != "" || c.Got != "" {
		text.comparison = printedComparison(c.Want, c.Got, columns-len(indent), plainly, names)
	}
	lines := text.lines()
	for i, l := range lines {
		lines[i] = indent + ansi.Strip(l)
	}
	return lines
}

// printedComparison shows nested values as two trees if they fit in some cells, and other values on two lines. plainly
// says in words where they differ.
func printedComparison(want, got string, cells int, plainly bool, ids []string) []string {
	if plainly {
		return valueview.DescribeComparison(want, got, ids...)
	}
	a, b, ok := valueview.AsTrees(want, got, cells)
	if !ok || cells < valueview.MinSideBySide {
		want, got = valueview.UnquoteIDs(want, ids), valueview.UnquoteIDs(got, ids)
		return []string{"want " + valueview.Flatten(want), "got  " + valueview.Flatten(got)}
	}
	return valueview.SideBySide(a, b, cells, ids...)
}

// SpokenCheck describes a failed check for a terminal of w columns.
func SpokenCheck(c Checks, a *Attempt, w int) []string {
	const indent = "  "
	name := "Check failed: " + c.Name + "."
	text := checkText{width: w - len(indent), used: len(draw.Wrap(name, w)), unwrapped: true}
	text.Check, text.ids = withNames(c.Check, a.ids())
	text.position = SpokenPosition(a.Source, c.At, min(ExcerptWidth, text.width-len(indent)))
	if c.Want != "" || c.Got != "" {
		text.comparison = valueview.DescribeComparison(text.Want, text.Got, text.ids...)
	}
	body := text.lines()
	if c.Again {
		body = append(text.comparison, "Same cause as above.")
	}
	return append([]string{name}, draw.Indent(body, indent)...)
}
