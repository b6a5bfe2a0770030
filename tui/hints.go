package tui

import (
	"fmt"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// hintKeys are the actions while the hints are shown.
func (s *exerciseScreen) hintKeys() []*action {
	return []*action{
		{
			id: "hint.more", keys: []string{"h"}, in: scope.Hints, short: "next hint", rank: 1, long: "show the next hint",
			why: func() string {
				e := s.exercise.Exercise
				if s.workshop.Progress.Hints[e.ID] >= len(e.Hints) {
					return "No more hints. " + s.solutionOffer()
				}
				return ""
			},
			do: s.nextHint,
		},
		{
			id: "hint.solution", keys: []string{"s"}, in: scope.Hints, short: "solution", rank: 2,
			long: "show the solution",
			do:   s.showSolution, offer: s.offersSolution,
		},
	}
}

// nextHint shows one more hint.
func (s *exerciseScreen) nextHint() tea.Cmd {
	e := s.exercise.Exercise
	return s.workshop.change(func(f *workshop.Folder) error {
		_, _, err := f.NextHint(e)
		return err
	}, func() tea.Cmd {
		if s.workshop.exercise != s {
			return nil
		}
		s.ui.lay(hintsOverlay(e, s.workshop.Progress.Seen[e.ID], s.solutionOffer(), s.ui.markdown()))
		s.ui.over.Scroll.Top = far // scroll to the newest hint, at the bottom
		return nil
	})
}

// hintsOverlay shows the hints that the learner has revealed, oldest first.
func hintsOverlay(e *exercises.Exercise, seen []int, offer string, md *markdown.Renderer) *overlay {
	n := len(seen)
	o := &overlay{kind: scope.Hints, title: fmt.Sprintf("Hint %d of %d", n, len(e.Hints))}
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
