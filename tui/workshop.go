package tui

import (
	"cmp"
	"context"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// workshopUI leads the learner from screen to screen of a course, and passes on what grading reports.
type workshopUI struct {
	*subject.Workshop
	ui   *window
	home *homeScreen
	tour *tourScreen
	// exercise is the screen of the open exercise, or nil.
	exercise *exerciseScreen
	// guide outlives the screen of the finale, so that leaving it keeps the prediction.
	guide ending.Guide

	cluster    clusterview.Cluster // of the folder
	hasCluster bool                // the last exercise had the Cluster pane because that cluster exists
	recap      course.Recap        // of the last summary
}

// newWorkshopUI opens the chapters.
func newWorkshopUI(u *window, ws *subject.Workshop, cluster clusterview.Cluster) *workshopUI {
	w := &workshopUI{Workshop: ws, ui: u, cluster: cluster}
	w.home = &homeScreen{basicScreen: basicScreen{u}, homeView: newHomeView(), workshop: w}
	w.tour = newTourScreen(u, func(err error) tea.Cmd {
		w.goHome(w.Course.Next(w.Progress), "")
		w.welcome()
		if err != nil {
			u.notice = "The tour stopped: " + err.Error()
		}
		return nil
	})
	w.tour.workshop = w
	u.linkTo = func(l *lessons.Lesson) func() tea.Cmd {
		if i := w.Course.Find(course.Item{Lesson: l}.ID()); i >= 0 {
			return func() tea.Cmd {
				s := newLessonScreen(w, i)
				s.reading.Shown, s.reading.Resumed = len(s.reading.Parts), nil // the term may be defined after a pause
				return w.openLesson(s)
			}
		}
		return nil
	}
	u.open(w.home)
	w.welcome()
	return w
}

// welcome selects what comes next, and greets a newcomer.
func (w *workshopUI) welcome() {
	w.home.turnTo(w.Course, w.Course.Next(w.Progress))
	if w.Folder.Created {
		w.ui.notice = "Welcome! Your files are in " + w.Env.Tilde(w.Folder.Dir) + ". Press enter to start."
	} else if course.IsNewcomer(w.Folder, w.Progress) && w.tour.tour.Index == 0 {
		w.ui.notice = "Welcome! Press T for the five-minute tour, or enter to start the course."
	}
}

// firstFrame is how long the first frame takes to reach the terminal; what needs the processor
// waits for it.
const firstFrame = 25 * time.Millisecond

// start returns the work that waits for the first frame.
func (w *workshopUI) start() tea.Cmd {
	return tea.Batch(w.nextEvents(), w.ui.after(firstFrame, func() tea.Cmd {
		w.report(w.Progress)
		warm := w.ui.background(func(context.Context) applyMsg {
			_ = w.Session.Grader.Warm() // when it cannot, grading says why
			return nil
		})
		return tea.Batch(warm, w.watchSharing(), w.ui.background(func(context.Context) applyMsg {
			if _, err := w.Session.Watch(); err != nil {
				return w.ui.notify("Cannot watch for file changes (" + err.Error() + "). Press c after each save.")
			}
			return nil
		}))
	}))
}

// nextEvents passes on the events of grading until the program ends.
func (w *workshopUI) nextEvents() tea.Cmd {
	return w.ui.background(func(ctx context.Context) applyMsg {
		select {
		case <-w.Session.Ready():
		case <-ctx.Done():
			return nil
		}
		return func() tea.Cmd {
			cmds := []tea.Cmd{w.nextEvents()}
			for _, ev := range w.Session.Take() {
				cmds = append(cmds, w.handle(ev))
			}
			return tea.Batch(cmds...)
		}
	})
}

// handle records an event. The screen of its exercise shows it, and any other screen mentions a verdict.
func (w *workshopUI) handle(ev grading.Event) (cmd tea.Cmd) {
	u, a := w.ui, w.Attempt(ev.Exercise)
	a.Update(ev)
	w.update(ev.Progress)
	isOpen := w.exercise != nil && w.exercise.exercise.Exercise == ev.Exercise
	showsPass := isOpen && a.Status() == workshop.Passed && w.exercise.sees(pane.Verdict)
	switch {
	case ev.Kind == grading.Saved && !ev.Same:
		u.notice = ""
	case ev.Kind == grading.Incomplete && showsPass: // the pane has the note
	case ev.Kind == grading.Replaced, ev.Note != "":
		u.notice, _, _ = strings.Cut(ev.Note, "\n")
	case ev.Kind == grading.Started:
		cmd = w.countSeconds(a)
	case ev.Redundant():
		return nil
	}
	if isOpen {
		cmd = tea.Batch(cmd, w.exercise.handle(ev))
	} else if ev.Kind == grading.Verdict {
		u.notice = ev.Exercise.Title + ": " + statusWords(a)
	}
	if ev.Kind == grading.Verdict && ev.Result.Unsaved != nil {
		u.notice = "The verdict could not be stored: " + draw.OneLine(ev.Result.Unsaved.Error())
	}
	return cmd
}

func statusWords(a *verdictview.Attempt) string {
	sign := verdictview.StatusSign(a.Status())
	return sign.Glyph + " " + sign.Word
}

// countSeconds tells that grading takes its time.
func (w *workshopUI) countSeconds(a *verdictview.Attempt) tea.Cmd {
	if w.ui.set.noMotion {
		return nil
	}
	seq := a.Seq
	return w.ui.after(time.Second, func() tea.Cmd {
		if !a.Grading || a.Seq != seq {
			return nil
		}
		a.Seconds++
		return w.countSeconds(a)
	})
}

// update takes a reading of the progress, which may be nil.
func (w *workshopUI) update(p *grading.Progress) {
	route := w.Course.Route
	if w.Update(p) && w.Course.Route != route {
		w.home.turnTo(w.Course, w.Course.Next(p))
	}
	if p != nil {
		w.report(p)
	}
}

// report shows what a reading of the progress has found out. A warning about sharing does not take the focus.
func (w *workshopUI) report(p *grading.Progress) {
	w.ui.notice = cmp.Or(p.ShareWarning, w.ui.notice)
	if len(p.Notes) > 0 {
		w.ui.lay(notesOverlay(p.Notes))
	}
}

// change does something to the folder, and then to the screen.
func (w *workshopUI) change(f func(f *workshop.Folder) error, then applyMsg) tea.Cmd {
	return w.ui.background(func(context.Context) applyMsg {
		p, err := w.Session.Do(f)
		if err != nil {
			return w.ui.notify(draw.OneLine(err.Error()))
		}
		return func() tea.Cmd {
			w.update(p)
			return then()
		}
	})
}

// openItem shows a lesson or an exercise.
func (w *workshopUI) openItem(i int) tea.Cmd {
	switch {
	case i < 0 || i >= len(w.Course.Items):
		return nil
	case w.Course.Items[i].IsFinale():
		return w.tryFinale()
	case w.Course.Items[i].Exercise == nil:
		return w.openLesson(newLessonScreen(w, i))
	}
	return tea.Batch(w.keepPlace(i), w.openExercise(i))
}

// openAfter shows what follows an item.
func (w *workshopUI) openAfter(item int) tea.Cmd {
	if n := w.Course.After(item, w.Progress); n >= 0 {
		return w.openItem(n)
	}
	return w.openSummary()
}

func (w *workshopUI) openLesson(s *lessonScreen) tea.Cmd {
	w.ui.open(s)
	// What follows the lesson depends on passes that another process may have recorded.
	reread := w.ui.background(func(context.Context) applyMsg {
		p, _ := w.Session.Progress() // grading reports the error
		return func() tea.Cmd { w.update(p); return nil }
	})
	return tea.Batch(w.keepPlace(s.item), reread)
}

// goHome shows the chapters with an item selected. If search is not "", it shows what that finds.
func (w *workshopUI) goHome(at int, search string) {
	w.ui.open(w.home)
	w.home.turnTo(w.Course, at)
	if search != "" {
		w.home.findAgain(search, at)
	} else {
		w.home.begun = nil
	}
	if w.Course.Finished(w.Progress) {
		w.ui.notice = "Course complete: you have passed or skipped every exercise. Press n for a summary."
	}
}

// keepPlace remembers where the learner is when they open an item on their way.
func (w *workshopUI) keepPlace(i int) tea.Cmd {
	if !w.Course.OnWay(i, w.Progress) {
		return nil
	}
	return w.moveTo(i)
}

// moveTo makes an item the learner's place. That it cannot be stored is no reason to disturb them.
func (w *workshopUI) moveTo(i int) tea.Cmd {
	id := w.Course.Items[i].ID()
	if w.Progress.Place == id {
		return nil
	}
	w.Progress.Place = id
	return w.ui.background(func(context.Context) applyMsg {
		_ = w.Session.SetPlace(id)
		return nil
	})
}

// previousAction returns the key binding that opens the item before one.
func (w *workshopUI) previousAction(id string, in scope.Set, item int) *action {
	return &action{
		id: id, keys: []string{"p"}, in: in, long: "go to the previous lesson or exercise",
		why: func() string {
			if item == 0 {
				return "Already at the start of the course."
			}
			return ""
		},
		do: func() tea.Cmd { return w.openItem(w.Course.Neighbour(item, -1)) },
	}
}

// chapterPrefix returns the start of an item's header.
func (w *workshopUI) chapterPrefix(item int) string {
	return draw.Muted.Render(w.Course.Chapters[w.Course.Items[item].Chapter].Title + " · ")
}
