package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// tryFinale opens the finale, or its text if it cannot start yet. The learner may have passed its exercise in a shell.
func (w *workshopUI) tryFinale() tea.Cmd {
	if p, err := w.Session.Progress(); err == nil {
		w.update(p)
	}
	if w.Course.Ending(w.Progress) < 0 {
		return w.openLesson(newLessonScreen(w, w.Course.Finale()))
	}
	return w.openFinale()
}

// openFinale opens the exercise on whose app the finale runs, and shows the first step in the App pane.
func (w *workshopUI) openFinale() tea.Cmd {
	open := w.openExercise(w.Course.Ending(w.Progress))
	w.ui.notice = draw.ErrorNotice(w.OpenFinale())
	w.exercise.exercise.InEnding = true
	w.exercise.turnTo(pane.App) // which starts the prompt
	return tea.Batch(open, w.keepPlace(w.Course.Finale()))
}

// leaveFinale continues the course. The finale counts as skipped unless it is done.
func (w *workshopUI) leaveFinale() tea.Cmd {
	err := w.SetFinale(workshop.Skipped)
	cmd := tea.Batch(w.moveTo(w.Course.Finale()), w.openAfter(w.Course.Finale()))
	if err != nil {
		w.ui.notice = draw.ErrorNotice(err)
	} else if w.Progress.Lessons.Finale() == workshop.Skipped {
		w.ui.notice = "Skipped the finale. You can open it from the chapter list at any time."
	}
	return cmd
}
