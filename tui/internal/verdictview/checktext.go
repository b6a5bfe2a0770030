package verdictview

import (
	"regexp"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

const (
	// summaryRows limits the start of a failed check: its name, a sentence, want and got, and the lines to look at.
	summaryRows = 12
	// leadRows is the room for short sentences after the first, which often only describes the scenario.
	leadRows = 3
)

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

// lines returns the summary, followed by what did not fit in it.
func (c checkText) lines() []string {
	suspects, comparison := c.LookAt(), c.comparison
	if len(c.position) > 0 && len(suspects) > 0 && (*c.Suspects)[0].At == c.At && (*c.Suspects)[0].Text != "" {
		suspects[0] = (*c.Suspects)[0].Text // its position is right above it
	}
	if len(c.position) == 0 && len(suspects) > 0 {
		c.position = []string{"Look at:"}
	}
	lead, rest := c.splitFinding()
	free := summaryRows - c.used - c.height(c.position...) - len(suspects)
	if len(suspects) == 0 && c.height(c.Finding)+c.height(comparison...) <= free {
		lead, rest = c.Finding, ""
	}
	var details []string
	if c.height(comparison...) > max(2, free-c.height(lead)-len(suspects)) {
		comparison = valueview.CompareInTwoLines(c.Want, c.Got, c.width, c.ids...)
		if comparison[0] != c.comparison[0] || comparison[1] != c.comparison[1] {
			details = c.comparison
		}
	}
	free -= c.height(comparison...)
	if c.height(lead) > free {
		lead, rest = cutToRows(lead, c.width, free), c.Finding
	}
	free -= c.height(lead)
	out := slices.Concat(c.wrap(lead, ""), comparison, c.position)
	const hanging = "  "
	for i, s := range suspects {
		left := len(suspects) - i
		s = cutToRows(draw.OneLine(s), c.width-len(hanging), 1+(free+left-1)/left)
		free -= len(draw.Wrap(s, c.width-len(hanging))) - 1
		out = append(out, c.wrap(s, hanging)...)
	}
	return slices.Concat(out, c.wrap(rest, ""), details)
}

// sentenceBreak also matches quoted strings, so that their periods can be skipped.
var sentenceBreak = regexp.MustCompile(`"(?:[^"\\\n]|\\.)*"|\b(?:e\.g|i\.e)\. |\.\.\. |[.?][ \n]|$`)

// splitFinding returns the first sentence of the finding with any others that fit in leadRows, and the remainder.
func (c checkText) splitFinding() (lead, rest string) {
	for _, m := range sentenceBreak.FindAllStringIndex(c.Finding, -1) {
		if token := c.Finding[m[0]:m[1]]; len(token) > 2 || token == `""` {
			continue
		}
		longer := strings.TrimSpace(c.Finding[:m[1]])
		if lead != "" && c.height(longer) > leadRows {
			return lead, rest
		}
		lead, rest = longer, c.Finding[m[1]:]
	}
	if lead == "" {
		return c.Finding, ""
	}
	return lead, rest
}

func (c checkText) height(texts ...string) (rows int) {
	for _, text := range texts {
		if text != "" {
			rows += len(draw.Wrap(text, c.width))
		}
	}
	return rows
}

func (c checkText) wrap(text, hanging string) []string {
	if text == "" {
		return nil
	}
	if c.unwrapped {
		return strings.Split(strings.ReplaceAll(text, "\\\n", ""), "\n") // a command may continue on the next line
	}
	rows := draw.Wrap(draw.Sanitize(text), c.width-len(hanging))
	for i := 1; i < len(rows); i++ {
		rows[i] = hanging + rows[i]
	}
	return rows
}

// cutToRows shortens a text until it wraps to n rows of w columns. It keeps at least one row.
func cutToRows(text string, w, n int) string {
	n = max(1, n)
	for cells := w * n; cells > 0 && len(draw.Wrap(text, w)) > n; cells-- {
		text = draw.Truncate(draw.OneLine(text), cells)
	}
	return text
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
