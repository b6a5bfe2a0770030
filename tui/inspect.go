package tui

import (
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// The texts of what lies over a screen.

// notesOverlay tells what the learner should know about the folder.
func notesOverlay(notes []string) *overlay {
	return &overlay{kind: onNotes, title: "Before you continue", text: func(w int) []string {
		var out []string
		for i, n := range notes {
			if i > 0 {
				out = append(out, "")
			}
			out = append(out, draw.Wrap(draw.Sanitize(n), w)...)
		}
		return out
	}}
}
