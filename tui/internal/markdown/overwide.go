package markdown

import (
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// OverwideLines returns the rendered lines of a text that are wider than draw.ProseWidth. These are lines of code,
// diagrams and tables, which cannot be wrapped.
func OverwideLines(text string) (out []string) {
	m := Renderer{asWritten: true}
	for _, l := range m.Render(text, draw.ProseWidth) {
		if draw.Width(l) > draw.ProseWidth {
			out = append(out, ansi.Strip(l))
		}
	}
	return out
}
