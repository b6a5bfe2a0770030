package tui

import (
	"fmt"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// This file shows the named designs of a brief, in the overlay of the solution.

// solutionFooter labels the key s with what it shows.
func (s *exerciseScreen) solutionFooter() (key, word string) {
	if e := s.exercise.Exercise; s.workshop.Progress.Status[e.ID] == workshop.Passed && len(e.Designs()) > 0 {
		return "s", "designs"
	}
	return "s", "solution"
}

func (s *exerciseScreen) nextDesignAction() *action {
	v := &s.solution
	return &action{
		id: "design.next", keys: []string{"s"}, in: scope.Solution, short: "next design", rank: 1,
		long: "among the designs of a brief: show the next one",
		why: func() string {
			if len(v.designs) < 2 {
				return "There is no other design to show."
			}
			return ""
		},
		do: func() tea.Cmd {
			s.showDesign((v.design + 1) % len(v.designs))
			return nil
		},
	}
}

// showDesign shows a whole program, because a diff between two different designs is hard to read.
func (s *exerciseScreen) showDesign(i int) {
	v := &s.solution
	v.design = i
	d := v.designs[i]
	title := fmt.Sprintf("Design %d of %d: %s", i+1, len(v.designs), draw.OneLine(d.Name))
	o, code := &overlay{kind: scope.Solution, title: title, wide: true}, draw.HighlightGo(string(d.Source))
	o.text = func(w int) []string {
		head := append(draw.Wrap(draw.OneLine(d.TradeOff), min(w, draw.ProseWidth)), "")
		o.prose = len(head)
		return append(head, code...)
	}
	s.laySolution(o, d.Source)
}
