package tui

import (
	"fmt"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// nextHint shows one more hint.
func (m *model) nextHint() tea.Cmd {
	e := m.bench.exercise
	return m.change(func(f *workshop.Folder) error {
		_, _, err := f.NextHint(e)
		return err
	}, func(m *model) tea.Cmd {
		if m.bench == nil || m.bench.exercise != e {
			return nil
		}
		m.lay(hintsOverlay(e, m.progress.seen[e.ID], m.offerSolution(), &markdown.Renderer{Backticks: m.set.plainCode}))
		m.over.Scroll.Top = far // scroll to the newest hint, at the bottom
		return nil
	})
}

// hintsOverlay shows the hints that the learner has revealed, oldest first.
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
