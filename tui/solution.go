package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// offerSolution returns a sentence that tells the learner how to see the open exercise's solution. If the solution is
// held back, the sentence says so instead.
func (m *model) offerSolution() string {
	if m.progress.holds(m.bench.exercise) {
		return "The solution is held back."
	}
	return "Press s to see the solution."
}

// solution shows the solution. If the learner has not passed and has unread hints, it first asks for confirmation.
func (m *model) solution() tea.Cmd {
	b := m.bench
	left := len(b.exercise.Hints) - m.progress.hints[b.exercise.ID]
	if left > 0 && !b.askedSolution && m.progress.status[b.exercise.ID] != workshop.Passed &&
		!m.progress.holds(b.exercise) {
		b.askedSolution = true
		m.notice = "You have " + plural.Count(left, "hint") + " left. Press h for a hint, or s again to see the solution."
		return nil
	}
	return m.readSolution(b.exercise)
}

func (m *model) showSolution(msg solutionMsg) {
	m.update(msg.progress)
	if msg.err != nil {
		m.notice = draw.OneLine(msg.err.Error())
		return
	}
	if m.bench != nil && m.bench.exercise == msg.exercise {
		m.lay(solutionOverlay(msg.exercise, msg.text))
	}
}

// solutionOverlay shows a diff from the learner's file to the solution.
func solutionOverlay(e *exercises.Exercise, text []byte) *overlay {
	o := &overlay{kind: onSolution, title: "Solution: " + e.Title, wide: true}
	commandLines := func(w int) []string { return nil }
	if e.Commands != "" {
		commandLines = func(w int) []string {
			head := draw.Wrap("Run these commands at the prompt (8), or from a shell in your workshop folder:",
				min(w, draw.ProseWidth))
			return append(append(append(head, ""), draw.SplitLines(Commands(e))...), "")
		}
	}
	if string(text) == string(e.Solution) {
		o.text = func(w int) []string {
			return append(commandLines(w), draw.Wrap("Your file is identical to the solution.", w)...)
		}
		return o
	}
	o.lead = valueview.DiffPrefixWidth
	lines := valueview.DiffLines(workshop.Diff(draw.SplitLines(string(text)), draw.SplitLines(string(e.Solution))))
	o.text = func(w int) []string {
		head := append(commandLines(w), draw.Wrap("Diff from your file (-) to the solution (+). Other solutions may "+
			"also be correct.", min(w, draw.ProseWidth))...)
		o.prose = len(head) + 1
		return append(append(head, ""), lines...)
	}
	return o
}
