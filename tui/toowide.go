package tui

import (
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// OverwideLines returns the lines of a text of the course that are wider than a screen of 80 cells: lines of code, pictures
// and tables, which cannot be broken.
func OverwideLines(text string) (out []string) {
	m := markdown{asWritten: true}
	for _, l := range m.Render(text, draw.ProseWidth) {
		if draw.Width(l) > draw.ProseWidth {
			out = append(out, ansi.Strip(l))
		}
	}
	return out
}
