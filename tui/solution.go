package tui

import (
	"errors"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// solutionView holds the solution's overlays, one for each language, and its translation.
type solutionView struct {
	inGo, inClojure *overlay
	translation     *translation
	shown           *[]exercises.File // the source of inGo, which also identifies its translation

	// designs is set while the overlay shows one of the named designs of a brief, the one with the index design.
	designs []exercises.Design
	design  int
}

// offersSolution reports whether the footer has the key. It works anyway, so that it notices a release.
func (s *exerciseScreen) offersSolution() bool {
	return !s.workshop.Progress.Holds(s.exercise.Exercise)
}

// solutionOffer returns a sentence that tells the learner how to see the solution, or that it is held back.
func (s *exerciseScreen) solutionOffer() string {
	if !s.offersSolution() {
		return "The solution is held back."
	}
	return "Press s to see the solution."
}

// showSolution shows the solution. If the learner has not passed and has unread hints, it first asks for confirmation.
// After a brief has passed, it shows the named designs instead.
func (s *exerciseScreen) showSolution() tea.Cmd {
	w, e := s.workshop, s.exercise.Exercise
	left := len(e.Hints) - w.Progress.Hints[e.ID]
	if left > 0 && !s.askedSolution && w.Progress.Status[e.ID] != workshop.Passed && s.offersSolution() {
		s.askedSolution = true
		s.ui.notice = "You have " + plural.Count(left, "hint") + " left. Press h for a hint, or s again to see the solution."
		return nil
	}
	var c workshop.Comparison
	var designs []exercises.Design
	return w.change(func(f *workshop.Folder) (err error) {
		// The solution may have been held back or released by a command since the progress was read.
		if _, err := f.Solution(e); err != nil {
			return errors.New(draw.ErrorNotice(err))
		}
		designs, _ = f.Designs(e) // without designs, the solution is shown
		c, err = f.CompareSolution(e)
		return err
	}, func() tea.Cmd {
		s.solution.designs = designs
		switch {
		case w.exercise != s:
		case designs != nil:
			s.showDesign(0)
		default:
			s.laySolution(solutionOverlay(e, c), e.Solution)
		}
		return nil
	})
}

func (s *exerciseScreen) laySolution(o *overlay, source []byte) {
	v, files := &s.solution, subject.AnswerFiles(source)
	v.inGo, v.shown = o, &files
	v.inClojure = &overlay{kind: scope.Solution, title: o.title + " · in Clojure", wide: true, text: v.clojureLines}
	s.ui.lay(o)
}

// followSolution shows an open solution in the language that the learner has chosen. It translates it in advance, so
// that switching to Clojure is immediate.
func (s *exerciseScreen) followSolution() tea.Cmd {
	u, shown := s.ui, s.solution.shown
	if u.over == nil || u.over.kind != scope.Solution {
		return nil
	}
	u.over = s.solution.inGo
	if u.inClojure {
		u.over = s.solution.inClojure
	}
	return u.translate(&s.solution.translation, shown, func() []exercises.File { return *shown })
}

func (v *solutionView) clojureLines(w int) (lines []string) {
	if status := v.translation.status(w); status != nil {
		return status
	}
	for _, l := range v.translation.lines {
		lines = append(lines, draw.HighlightClojure(l.Text))
	}
	return lines
}

// solutionOverlay shows a diff from the learner's answer to the solution.
func solutionOverlay(e *exercises.Exercise, c workshop.Comparison) *overlay {
	o := &overlay{kind: scope.Solution, title: "Solution: " + e.Title, wide: true}
	commandLines := func(w int) []string { return nil }
	if e.Commands != "" {
		commandLines = func(w int) []string {
			head := draw.Wrap("Run these commands at the prompt (8), or from a shell in your workshop folder:",
				min(w, draw.ProseWidth))
			return append(append(append(head, ""), draw.SplitLines(Commands(e))...), "")
		}
	}
	if c.Identical() != "" {
		o.text = func(w int) []string {
			return append(commandLines(w), draw.Wrap(c.Identical(), w)...)
		}
		return o
	}
	o.lead = valueview.DiffPrefixWidth
	lines := valueview.DiffLines(linediff.Diff(draw.SplitLines(c.From), draw.SplitLines(c.To)))
	o.text = func(w int) []string {
		head := append(commandLines(w), draw.Wrap("Diff from "+c.Subject+" (-) to the solution (+). Other solutions may "+
			"also be correct.", min(w, draw.ProseWidth))...)
		o.prose = len(head) + 1
		return append(append(head, ""), lines...)
	}
	return o
}
