package markdown

import (
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// OverwideLines renders Markdown text, and returns the lines that are wider than draw.ProseWidth. Such lines come from
// code, diagrams or tables.
func OverwideLines(text string) (out []string) {
	m := Renderer{asWritten: true}
	for _, l := range m.Render(text, draw.ProseWidth) {
		if draw.Width(l) > draw.ProseWidth {
			out = append(out, ansi.Strip(l))
		}
	}
	return out
}
