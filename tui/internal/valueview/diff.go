package valueview

import (
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// diffContext is how many kept lines stand around what changes.
const diffContext = 3

// DiffPrefixWidth is the width of the prefix, such as "+ ", of each line from DiffLines.
const DiffPrefixWidth = 2

// DiffLines draws a line diff, omitting unchanged lines that are far from a change.
func DiffLines(es []linediff.Edit) []string {
	near := make([]bool, len(es))
	for i, e := range es {
		if e.Op == ' ' {
			continue
		}
		for j := max(0, i-diffContext); j <= min(len(es)-1, i+diffContext); j++ {
			near[j] = true
		}
	}
	var out []string
	for i, e := range es {
		text := draw.Sanitize(e.Text)
		switch {
		case !near[i] && (i == 0 || near[i-1]):
			out = append(out, draw.Muted.Render("…"))
		case !near[i]:
		case e.Op == '-':
			out = append(out, draw.Failure.Render("- "+text))
		case e.Op == '+':
			out = append(out, draw.Success.Render("+ "+text))
		default:
			out = append(out, "  "+text)
		}
	}
	return out
}
