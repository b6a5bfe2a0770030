package tui

import (
	"cmp"
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// exerciseScreen is the workbench of an exercise.
type exerciseScreen struct {
	*workbench
	workshop *workshopUI
	exercise *subject.Exercise
	app      appDock
	ending   endingDock

	askedSolution bool // s was pressed while hints were left
	solution      solutionView
}

// openExercise shows an exercise with what is known of it, and has its file graded.
func (w *workshopUI) openExercise(item int) tea.Cmd {
	x, onCluster := subject.NewExercise(w.Workshop, item, &w.ui.display), grading.OnCluster(w.Course.Items[item].Exercise)
	s := &exerciseScreen{workbench: newWorkbench(w.ui, x, exerciseTiling), workshop: w, exercise: x}
	s.conn.local, s.back = w.cluster, func() { w.goHome(x.Place(), "") }
	s.app = appDock{bench: s.workbench, view: x.App}
	if onCluster {
		s.tiling = clusterExerciseTiling
	}
	w.ui.open(s)
	if onCluster || w.hasCluster {
		s.addClusterPane()
	}
	s.showGraded()
	w.exercise = s
	w.Session.SetOpen(x.Exercise)
	w.Session.Load(x.Exercise)
	return s.conn.findLocal(nil)
}

func (s *exerciseScreen) close() {
	s.workbench.close()
	s.workshop.exercise, s.workshop.hasCluster = nil, s.conn.localExists
	s.workshop.Session.SetOpen(nil)
}

func (s *exerciseScreen) update(msg tea.Msg) tea.Cmd {
	if at, ok := msg.(clickMsg); ok {
		s.app.click(at)
	}
	return s.workbench.update(msg)
}

func (s *exerciseScreen) arrange(msg tea.Msg) tea.Cmd {
	return tea.Batch(s.app.open(), s.followEnding(), s.workbench.arrange(msg), s.app.follow(), s.followSolution())
}

func (s *exerciseScreen) scope() scope.Set { return cmp.Or(s.app.scope(), s.workbench.scope()) }

func (s *exerciseScreen) typing() func(tea.Msg) tea.Cmd {
	if s.app.scope() == scope.AppText {
		return s.ui.typeInto(s.app.view.Text, func() {})
	}
	return s.workbench.typing()
}

func (s *exerciseScreen) render() picture {
	w := s.workshop
	return s.renderWith(s.head(w.chapterPrefix(s.exercise.Item), w.sharingBadge(""), s.exercise.Status()))
}

func (s *exerciseScreen) likely() string {
	switch {
	case s.quiz.prediction != nil:
	case s.focus == pane.App:
		return "app.act"
	case s.exercise.Attempt.Status() == grade.Passed:
		return "next"
	case s.focus == pane.Task:
		return "edit"
	case s.focus == pane.Verdict:
		return "verdict.go"
	case s.focus == pane.Cluster:
		return "whole"
	}
	return s.workbench.likely()
}

func (s *exerciseScreen) rank(a *action) int {
	if a.id == "check" && !grading.OnCluster(s.exercise.Exercise) || a.id == "hint" && s.likely() == "next" {
		return 12 // every save is graded, and a passed exercise needs no hint
	}
	return s.workbench.rank(a)
}

// gradingHeadStart is how long a replay waits for the verdict on the same save, so as not to slow it down.
const gradingHeadStart = 300 * time.Millisecond

// handle shows an event about the exercise.
func (s *exerciseScreen) handle(ev grading.Event) tea.Cmd {
	switch ev.Kind {
	case grading.Saved:
		s.exercise.FollowFiles()
		replay := s.ui.after(gradingHeadStart, func() tea.Cmd { s.prompt.reload(); return nil })
		if ev.Files.Start { // a reset is a save, too, and moves nothing
			return replay
		}
		s.revealVerdict()
		return tea.Batch(replay, s.workshop.moveTo(s.exercise.Item))
	case grading.Started:
		s.exercise.FollowFiles()
	case grading.ClusterChanged:
		return s.conn.findLocal(nil)
	case grading.Verdict:
		s.exercise.StoreVerdict()
		if s.Run == s.recorded && !s.exercise.KeepsMain() {
			s.showGraded()
		}
		s.announce(ev)
		s.prompt.reload()
	case grading.Cost:
		s.measured(ev.Cost)
	}
	return nil
}

// revealVerdict follows a save. The verdict comes into view when the task was read just now, or what Main printed
// before the save; otherwise the learner keeps looking at what they look at.
func (s *exerciseScreen) revealVerdict() {
	switch {
	case s.prompt.servesApp():
	case s.Kind == runview.Live && s.prompt.mode == promptClosed:
		s.turnTo(pane.Verdict)
	case s.Kind == runview.Live:
		s.raise(pane.Verdict)
	case s.focus == pane.Task, s.Kind == runview.Main && !s.exercise.KeepsMain():
		s.turnTo(pane.Verdict)
	case s.shown[pane.Task] >= max(s.shown[pane.Cluster], s.shown[pane.Cost]):
		s.raise(pane.Verdict)
	}
}

// showGraded shows the run that was graded.
func (s *exerciseScreen) showGraded() {
	s.showRecorded()
	if len(s.Travel.Modules) == 0 && !s.Travel.IsEmpty() && s.shown[pane.Journal] == 0 {
		s.raise(pane.Journal) // the panes that share its place are empty
	}
}

// announce mentions a verdict, unless the screen shows it anyway.
func (s *exerciseScreen) announce(ev grading.Event) {
	u, a := s.ui, s.exercise.Attempt
	unseen := s.focus == pane.Task && ev.Cause == grading.ByCluster && u.notice == "" && !s.sees(pane.Verdict)
	switch {
	case s.exercise.InEnding && ev.Cause != grading.BySave: // the finale is not graded
	case a.Status() == grade.Passed:
		if u.over != nil && u.over.kind == scope.Hints {
			u.over = nil // they have done what they are for
		}
		u.notice = "✓ passed. " + s.exercise.Continuation()
		if u.scope()&scope.Exercise == 0 { // where keys go elsewhere
			u.notice = "✓ passed. Press esc to close this view. " + s.exercise.Continuation()
		}
	case s.prompt.isFocused(): // the header has the verdict, and the key 2 would be typed
	case a.Untouched && u.notice != "": // after a reset, the notice explains how to undo it
	case unseen, s.focus != pane.Verdict && s.focus != pane.Task:
		u.notice = statusWords(a) + ". Press 2 for the verdict."
	}
	if u.notice == "" && ev.Same {
		u.notice = "Graded again: the verdict has not changed."
	}
}

// check grades the file again, also when it has not changed.
func (s *exerciseScreen) check() tea.Cmd {
	s.stopJob() // what it prints would come before the verdict
	s.exercise.ReleaseMain()
	s.exercise.Asked, s.zoom = true, false
	s.turnTo(pane.Verdict)
	s.workshop.Session.Check(s.exercise.Exercise)
	return nil
}

// replace replaces the file, and has it graded. change returns the notice.
func (s *exerciseScreen) replace(change func(*workshop.Folder, *exercises.Exercise) (string, error)) tea.Cmd {
	e := s.exercise.Exercise
	return s.ui.background(func(context.Context) applyMsg {
		err := s.workshop.Session.Replace(e, func(f *workshop.Folder) (string, error) { return change(f, e) })
		if err != nil {
			return s.ui.notify(draw.OneLine(err.Error()))
		}
		return nil
	})
}

// showCheck goes to the entry that the selected check is about, and shows what it did; without one it goes to the line.
func (s *exerciseScreen) showCheck() tea.Cmd {
	e := s.exercise.GoToCheck()
	s.showRecorded()
	if e == nil {
		s.turnTo(pane.Source)
		s.ui.notice = "The check refers to this line. Press e to edit it, or 2 for the verdict."
		return nil
	}
	s.turnTo(pane.OfEntry(e))
	s.ui.notice = "The check refers to this entry. Press ← or → to step, or 2 for the verdict."
	return nil
}

func (s *exerciseScreen) mainReason() string {
	switch {
	case !s.describe().HasMain:
		return "This file has no Main to run. The file is graded when you save it. To use the x key, add " +
			"a " + subject.MainSignature + "."
	case s.ui.set.runMain == nil:
		return "Main cannot be run from here. In a shell, run: ramaworkshop run " +
			s.ui.set.env.Tilde(s.exercise.Prompt().File)
	}
	return ""
}

func (s *exerciseScreen) runMain() tea.Cmd {
	return s.runProgram(s.ui.set.runMain, func(ran Ran, stopped bool) {
		s.storeMain(ran)
		s.showOutput(stopped)
	})
}
