package tui

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// measured shows the cost report of an answer that has passed. r is nil if the measurement failed.
func (s *exerciseScreen) measured(r *cost.Report) {
	if r == nil {
		return
	}
	s.recorded.LineReport = r
	if n := len(r.Notes); n > 0 && strings.HasPrefix(s.ui.notice, "✓ passed.") {
		s.ui.notice = "✓ passed, with " + plural.Count(n, "note") + " on cost. Press 9 to read, or n to continue."
	} else if s.exercise.Attempt.Comparison.HasOthers() && strings.HasPrefix(s.ui.notice, "✓ passed. Press n") {
		s.ui.notice = "✓ passed. Press 9 to compare designs, s to read them, or n to continue."
	}
}

func (s *exerciseScreen) costAction() *action {
	return &action{
		id: "cost.go", keys: []string{"enter"}, in: scope.Cost, short: "jump", rank: 4,
		long: "in the Cost pane: open the expensive event of a note in the stepper",
		why: func() string {
			if s.exercise.CostNote() == nil {
				return "There is no note to open."
			}
			return ""
		},
		do: s.recordCostEvent,
	}
}

// recordCostEvent lets the learner step through the expensive event that the selected cost note describes. To get a
// journal, it repeats the measured run with recording turned on.
func (s *exerciseScreen) recordCostEvent() tea.Cmd {
	e, a, note := s.exercise.Exercise, s.exercise.Attempt, *s.exercise.CostNote()
	if note.Run == "" { // the run did not finish
		s.showCostEvent(note, nil, 0)
		return nil
	}
	s.ui.notice = "Recording the run with the expensive event…"
	seq, files := a.Seq, a.Result.Files
	return s.ui.background(func(context.Context) applyMsg {
		o := exercises.Options{Beside: files.Beside}
		entries, event, err := e.CostEvent(s.ctx, s.workshop.Session.Grader, files.Text, o, note)
		return func() tea.Cmd {
			switch {
			case s.workshop.exercise != s || a.Seq != seq:
			case err != nil:
				s.ui.notice = "The run could not be recorded: " + draw.OneLine(err.Error())
			default:
				s.showCostEvent(note, entries, event)
			}
			return nil
		}
	})
}

func (s *exerciseScreen) showCostEvent(note cost.Note, entries []*journal.Entry, event int64) {
	at := costview.ExpensiveEntry(entries, event, note.At)
	if at == 0 {
		s.markLine(note.At)
		s.ui.notice = "The run is too long to step through. The note refers to this line."
		return
	}
	s.exercise.StoreWorkload(entries, int(at))
	s.showRecorded()
	s.turnTo(pane.OfEntry(entries[at-1]))
	s.turnTo(pane.Source)
	s.ui.notice = "This is the expensive event of the workload. Press 9 for the report."
}
