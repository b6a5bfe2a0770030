package tui

import (
	"fmt"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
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

// hintsOverlay shows the hints that were seen, the latest last.
func hintsOverlay(e *exercises.Exercise, seen []int, offer string, md *markdown.Renderer) *overlay {
	n := len(seen)
	o := &overlay{kind: onHints, title: fmt.Sprintf("Hint %d of %d", n, len(e.Hints))}
	o.text = func(w int) []string {
		var out []string
		for i, h := range seen {
			if n > 1 {
				out = append(out, draw.Muted.Render("hint "+strconv.Itoa(i+1)), "")
			}
			out = append(append(out, md.Render(e.Hints[h], w)...), "")
		}
		if n < len(e.Hints) {
			return append(out, draw.Muted.Render("Press h for the next hint."))
		}
		return append(out, draw.Muted.Render("No more hints. "+offer))
	}
	return o
}

// solutionOverlay shows how the learner's file becomes the solution.
func solutionOverlay(e *exercises.Exercise, text []byte) *overlay {
	o := &overlay{kind: onSolution, title: "Solution: " + e.Title, wide: true}
	typed := func(w int) []string { return nil }
	if e.Commands != "" {
		typed = func(w int) []string {
			head := draw.Wrap("Run these commands in a second terminal, in your workshop folder:", min(w, draw.ProseWidth))
			return append(append(append(head, ""), draw.SplitLines(Commands(e))...), "")
		}
	}
	if string(text) == string(e.Solution) {
		o.text = func(w int) []string {
			return append(typed(w), draw.Wrap("Your file is identical to the solution.", w)...)
		}
		return o
	}
	o.lead = valueview.DiffPrefixWidth
	lines := valueview.DiffLines(workshop.Diff(draw.SplitLines(string(text)), draw.SplitLines(string(e.Solution))))
	o.text = func(w int) []string {
		head := append(typed(w), draw.Wrap("Diff from your file (-) to the solution (+). Other solutions may also be "+
			"correct.", min(w, draw.ProseWidth))...)
		o.prose = len(head) + 1
		return append(append(head, ""), lines...)
	}
	return o
}

// helpOverlay lists the keys of a scope, and what the signs mean.
func helpOverlay(m *model, s scope) *overlay {
	return &overlay{kind: onHelp, title: "Keys", text: func(w int) []string {
		return helpLines(m.keys, s, w)
	}}
}

func helpLines(k keymap, s scope, w int) []string {
	var out []string
	section := ""
	for _, a := range k.in(s) {
		if a.section != section {
			if section != "" {
				out = append(out, "")
			}
			section = a.section
			out = append(out, draw.Title.Render(section))
		}
		out = append(out, helpLine(a, w)...)
	}
	out = append(out, "")
	out = append(out, draw.Title.Render("Symbols"))
	for _, st := range statusOrder {
		sg := statusSign(st)
		out = append(out, draw.Truncate("  "+sg.style.Render(draw.Fit(sg.glyph, 12))+sg.word, w))
	}
	for _, sg := range legend {
		out = append(out, draw.Truncate("  "+sg.style.Render(draw.Fit(sg.glyph, 12))+sg.word, w))
	}
	return append(out, "", draw.Muted.Render("Mouse: click to select, wheel to scroll, shift+drag to select text."))
}

const helpKeys = 16 // cells for the keys in the help

func helpLine(a *action, w int) []string {
	lead := "  " + draw.Key.Render(draw.Pad(a.labels(), helpKeys-2)) + "  "
	return draw.Indent(draw.Wrap(a.long, w-draw.Width(lead)), lead)
}
