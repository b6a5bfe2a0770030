package tui

import (
	"cmp"
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// benchKeys are the actions of an exercise.
func benchKeys() []*action {
	return append(fileKeys(), []*action{
		{
			id: "next", keys: []string{"n"}, in: onBench, short: "next", rank: 3,
			long: "go to the next lesson or exercise",
			why: func(m *model) string {
				e := m.bench.exercise
				if !settled(m.progress.status[e.ID]) && m.attempt(e).status() != grade.Passed {
					return "You have not passed this exercise yet. Press S to skip it; you can return to it at any time."
				}
				return m.lastReason(m.bench.item)
			},
			do: func(m *model) tea.Cmd { return m.openItem(m.course.after(m.bench.item, m.progress)) },
		},
		{
			id: "previous", keys: []string{"p"}, in: onBench, long: "go to the previous lesson or exercise",
			why: func(m *model) string { return firstReason(m.bench.item) },
			do:  func(m *model) tea.Cmd { return m.openItem(m.course.neighbour(m.bench.item, -1)) },
		},
		{
			id: "lesson", keys: []string{"l"}, in: onBench, short: "lesson", rank: 9,
			long: "open this exercise's lesson",
			why: func(m *model) string {
				if m.course.lessonOf(m.bench.item) == nil {
					return "This exercise has no lesson."
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				from := m.bench.item
				id := cmp.Or(m.focusedCheck().Lesson, m.course.lessonOf(from).ID)
				cmd := m.openItem(m.course.find("lesson:" + id))
				m.lesson.from = &from
				return cmd
			},
		},
		{
			id: "hint", keys: []string{"h"}, in: onBench, short: "hint", rank: 6,
			long: "show the next hint",
			why: func(m *model) string {
				if len(m.bench.exercise.Hints) == 0 {
					return "This exercise has no hints. " + m.offerSolution()
				}
				return ""
			},
			do: func(m *model) tea.Cmd { return m.nextHint() },
		},
		{
			id: "solution", keys: []string{"s"}, in: onBench, short: "solution", rank: 11,
			long: "show the solution as a diff against your file",
			do:   func(m *model) tea.Cmd { return m.solution() },
		},
	}...)
}

// fileKeys are the actions on the learner's file.
func fileKeys() []*action {
	return []*action{
		{
			id: "edit", keys: []string{"e"}, in: onBench | onProject, short: "edit", rank: 5,
			long: "edit the file in your editor",
			why:  func(m *model) string { return m.editorReason() },
			do: func(m *model) tea.Cmd {
				e := m.bench.exercise
				file, line := m.editTarget()
				return m.edit(file, line, func(wrong string) tea.Msg {
					if e == nil {
						return noticeMsg(wrong)
					}
					text, err := m.shop.f.Read(e)
					return editedMsg{fileMsg{e, text, err, wrong, time.Now()}}
				})
			},
		},
		{
			id: "edit.beside", keys: []string{"E"}, in: onBench | onProject,
			long: "edit the file in a tmux or Zellij split",
			why: func(m *model) string {
				if m.set.editor.beside == "" {
					return "Split editing requires tmux or Zellij. Press e to edit the file here."
				}
				return m.editorReason()
			},
			do: func(m *model) tea.Cmd {
				file, line := m.editTarget()
				ed, where := m.set.editor, sideOf(m.w, m.h)
				return m.jobs.do(func(ctx context.Context) tea.Msg { return ed.openBeside(ctx, file, line, where) })
			},
		},
		{
			id: "check", keys: []string{"c"}, in: onBench, short: "check", rank: 7,
			long: "check (grade) the file now",
			do: func(m *model) tea.Cmd {
				a := m.attempt(m.bench.exercise)
				a.done, a.asked, a.byItself = nil, true, false // grade it again, also when it has not changed
				m.bench.stopMain()                             // what it prints would come before the verdict
				m.bench.ran, m.bench.zoom = nil, false
				m.bench.turnTo(verdictPane)
				return m.readFile(m.bench.exercise, "")
			},
		},
		{
			id: "main", keys: []string{"x"}, in: onBench, short: "run", rank: 7,
			long: "run the file's Main function and show its output",
			why:  func(m *model) string { return m.mainReason() },
			do:   func(m *model) tea.Cmd { return m.startMain(m.set.runMain) },
		},
		{
			id: "reset", keys: []string{"R"}, in: onBench,
			long: "reset your file to the start file (press u to restore your version)",
			do: func(m *model) tea.Cmd {
				e, say := m.bench.exercise, ""
				return m.change(func(f *workshop.Folder) error {
					say = resetSays(f, e, "Press u")
					return f.Reset(e)
				}, func(m *model) tea.Cmd { return m.readFile(e, say) })
			},
		},
		{
			id: "undo", keys: []string{"u"}, in: onBench,
			long: "undo the last reset",
			why: func(m *model) string {
				if !m.progress.undo[m.bench.exercise.ID] {
					return "Nothing to undo: you have not reset this file."
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				e := m.bench.exercise
				return m.change(func(f *workshop.Folder) error { return f.Undo(e) },
					reloaded(e, "Reset undone: your file is restored. Press U to redo."))
			},
		},
		{
			id: "redo", keys: []string{"U"}, in: onBench,
			long: "redo: reverse the last undo",
			why: func(m *model) string {
				if !m.progress.redo[m.bench.exercise.ID] {
					return "Nothing to redo: you have not undone a reset."
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				e := m.bench.exercise
				return m.change(func(f *workshop.Folder) error { return f.Redo(e) },
					reloaded(e, "Restored your file as it was before the undo. Press u to undo again."))
			},
		},
		{
			id: "skip", keys: []string{"S"}, in: onBench,
			long: "skip this exercise without passing it",
			why: func(m *model) string {
				switch m.progress.status[m.bench.exercise.ID] {
				case workshop.Passed:
					return "You have already passed this exercise. " + m.goOn()
				case workshop.Skipped:
					return "You have already skipped this exercise. " + m.goOn()
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				e := m.bench.exercise
				return m.change(func(f *workshop.Folder) error { return f.Skip(e) },
					told("Skipped. You can return to it later. "+m.goOn()))
			},
		},
	}
}

// resetSays is what to say about a reset that is to be done; undo is how it is taken back.
func resetSays(f *workshop.Folder, e *exercises.Exercise, undo string) string {
	if _, err := f.Read(e); err == nil && !f.Changed(e) {
		return "Nothing to reset: the file is already the start file."
	}
	say := "Restored the start file. " + undo + " to get your version back."
	if e.Commands != "" {
		say += " The cluster is unchanged."
	}
	return say
}
