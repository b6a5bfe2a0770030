package tui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func (s *exerciseScreen) keys() keymap {
	edit := s.editKeys(func() { s.workshop.Session.Edited(s.exercise.Exercise) })
	check := &action{
		id: "verdict.go", keys: []string{"enter"}, in: scope.Verdict, short: "jump", rank: 4,
		long: "in the Verdict pane: jump to the journal entry or source line of a check",
		why:  s.exercise.CheckReason, do: s.showCheck,
	}
	return slices.Concat(under("Exercise", s.withChoiceKeys(append(edit, s.benchKeys()...))...), s.workbench.keys(),
		under("Panes", check, s.costAction()),
		under("Popups", append(s.hintKeys(), s.nextDesignAction())...), s.workshop.summaryKeys(),
		under("App", s.app.keys()...))
}

// benchKeys are the actions of an exercise.
func (s *exerciseScreen) benchKeys() []*action {
	return append(s.fileKeys(), []*action{
		{
			id: "next", keys: []string{"n"}, in: scope.Exercise, short: "next", rank: 3,
			long: "go to the next lesson or exercise",
			why: func() string {
				e := s.exercise.Exercise
				if !course.Settled(s.workshop.Progress.Status[e.ID]) && s.exercise.Attempt.Status() != grade.Passed {
					return "You have not passed this exercise yet. Press S to skip it; you can return to it at any time."
				}
				return ""
			},
			do: func() tea.Cmd {
				if s.exercise.InEnding {
					return s.continueEnding()
				}
				return s.workshop.openAfter(s.exercise.Item)
			},
		},
		s.workshop.previousAction("previous", scope.Exercise, s.exercise.Item),
		{
			id: "lesson", keys: []string{"l"}, in: scope.Exercise, short: "lesson", rank: 9,
			long: "open this exercise's lesson",
			why: func() string {
				if s.workshop.Course.LessonOf(s.exercise.Item) == nil {
					return "This exercise has no lesson."
				}
				return ""
			},
			do: func() tea.Cmd {
				from := s.exercise.Item
				c, id := s.workshop.Course, s.workshop.Course.LessonOf(from).ID
				if s.focus == pane.Verdict && c.Find("lesson:"+s.exercise.Check().Lesson) >= 0 {
					id = s.exercise.Check().Lesson
				}
				lesson := newLessonScreen(s.workshop, c.Find("lesson:"+id))
				lesson.from = &from
				return s.workshop.openLesson(lesson)
			},
		},
		{
			id: "hint", keys: []string{"h"}, in: scope.Exercise, short: "hint", rank: 6,
			long: "show the next hint",
			why: func() string {
				if len(s.exercise.Exercise.Hints) == 0 {
					return "This exercise has no hints. " + s.solutionOffer()
				}
				return ""
			},
			do: s.nextHint,
		},
		{
			id: "solution", keys: []string{"s"}, in: scope.Exercise, short: "solution", rank: 11,
			long:   "show the solution as a diff, or the designs of a passed brief",
			footer: s.solutionFooter,
			do:     s.showSolution, offer: s.offersSolution,
		},
	}...)
}

// fileKeys are the actions on the learner's file.
func (s *exerciseScreen) fileKeys() []*action {
	return []*action{
		{
			id: "check", keys: []string{"c"}, in: scope.Exercise, short: "check", rank: 7,
			long: "check (grade) the file now", do: s.check,
		},
		{
			id: "main", keys: []string{"x"}, in: scope.Exercise, short: "run", rank: 7,
			long: "run the file's Main function and show its output",
			why:  s.mainReason,
			do:   s.runMain,
		},
		{
			id: "reset", keys: []string{"R"}, in: scope.Exercise,
			long: "reset your file to the start file (press u to restore your version)",
			do: func() tea.Cmd {
				return s.replace(func(f *workshop.Folder, e *exercises.Exercise) (string, error) {
					note := subject.ResetSays(f, e, "Press u")
					return note, f.Reset(e)
				})
			},
		},
		{
			id: "undo", keys: []string{"u"}, in: scope.Exercise,
			long: "undo the last reset",
			why: func() string {
				if !s.workshop.Progress.Undo[s.exercise.Exercise.ID] {
					return "Nothing to undo: you have not reset this file."
				}
				return ""
			},
			do: func() tea.Cmd {
				return s.replace(func(f *workshop.Folder, e *exercises.Exercise) (string, error) {
					return "Reset undone: your file is restored. Press U to redo.", f.Undo(e)
				})
			},
		},
		{
			id: "redo", keys: []string{"U"}, in: scope.Exercise,
			long: "redo: reverse the last undo",
			why: func() string {
				if !s.workshop.Progress.Redo[s.exercise.Exercise.ID] {
					return "Nothing to redo: you have not undone a reset."
				}
				return ""
			},
			do: func() tea.Cmd {
				return s.replace(func(f *workshop.Folder, e *exercises.Exercise) (string, error) {
					return "Restored your file as it was before the undo. Press u to undo again.", f.Redo(e)
				})
			},
		},
		{
			id: "skip", keys: []string{"S"}, in: scope.Exercise,
			long: "skip this exercise without passing it, or skip the finale",
			why: func() string {
				if s.exercise.InEnding {
					return ""
				}
				switch s.workshop.Progress.Status[s.exercise.Exercise.ID] {
				case workshop.Passed:
					return "You have already passed this exercise. " + s.exercise.Continuation()
				case workshop.Skipped:
					return "You have already skipped this exercise. " + s.exercise.Continuation()
				}
				return ""
			},
			do: func() tea.Cmd {
				if s.exercise.InEnding {
					return s.workshop.leaveFinale()
				}
				e := s.exercise.Exercise
				return s.workshop.change(func(f *workshop.Folder) error { return f.Skip(e) },
					func() tea.Cmd { // the skip may have finished the route
						s.ui.notice = "Skipped. You can return to it later. " + s.exercise.Continuation()
						return nil
					})
			},
		},
	}
}
