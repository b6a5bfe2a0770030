package subject

import (
	"cmp"
	"errors"
	"io/fs"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// Workshop is a learner's folder with its course, its progress and the latest grading of each exercise.
type Workshop struct {
	Session  *grading.Session
	Folder   *workshop.Folder
	Course   *course.Course
	Progress *grading.Progress
	Env      environ.Env

	attempts map[*exercises.Exercise]*verdictview.Attempt
}

// NewWorkshop reads the progress of a session's folder.
func NewWorkshop(s *grading.Session, env environ.Env) (*Workshop, error) {
	p, err := s.Progress()
	if err != nil {
		return nil, err
	}
	c := course.New(s.Folder.Chapters, s.Folder.Catalog)
	if len(c.Items) == 0 {
		return nil, errors.New("there are no lessons")
	}
	c.SetRoute(p.Route)
	p.Lessons, _ = s.Folder.LessonRecords() // opening a lesson reports the error
	return &Workshop{s, s.Folder, c, p, env, map[*exercises.Exercise]*verdictview.Attempt{}}, nil
}

// Attempt returns the grading of an exercise.
func (w *Workshop) Attempt(e *exercises.Exercise) *verdictview.Attempt {
	if w.attempts[e] == nil {
		w.attempts[e] = &verdictview.Attempt{}
	}
	return w.attempts[e]
}

// Update takes a reading of the progress, and reports whether it was the latest one. p may be nil.
func (w *Workshop) Update(p *grading.Progress) bool {
	if p == nil || p.Seq < w.Progress.Seq {
		return false
	}
	p.Place, p.Lessons, w.Progress = w.Progress.Place, w.Progress.Lessons, p
	w.Course.SetRoute(p.Route)
	return true
}

// record changes what the learner has done in a lesson. The change counts even if it cannot be stored.
func (w *Workshop) record(lesson string, change func(r *workshop.LessonRecord)) error {
	w.Progress.Lessons.Update(lesson, change)
	return w.Folder.UpdateLessonRecord(lesson, change)
}

// SetFinale changes the status of the finale, unless it is done.
func (w *Workshop) SetFinale(status grade.Status) error {
	if old := w.Progress.Lessons.Finale(); old == workshop.Done || old == status {
		return nil
	}
	return w.record(lessons.Finale().ID, func(r *workshop.LessonRecord) {
		if r.Status != workshop.Done { // another process may have finished it
			r.Status = status
		}
	})
}

// OpenFinale records that the learner has opened the finale. One that they have skipped stays skipped.
func (w *Workshop) OpenFinale() error {
	return w.record(lessons.Finale().ID, func(r *workshop.LessonRecord) { r.Status = cmp.Or(r.Status, workshop.Started) })
}

// LacksRoute reports whether the learner is on the whole course, although it has shorter routes.
func (w *Workshop) LacksRoute() bool { return w.Course.Route == nil && len(w.Folder.Routes()) > 0 }

// TaskText returns the task of an exercise, with the learner's folder in its commands, as one types it in a shell.
func (w *Workshop) TaskText(e *exercises.Exercise) string {
	short := w.Env.Tilde(w.Folder.Dir)
	if rest := strings.TrimPrefix(short, "~"); rest == "" || cliargs.Quote(rest) != rest {
		short = cliargs.Quote(w.Folder.Dir)
	}
	return workshop.WithNotice(e.TaskIn(short), w.Progress.Notice[e.ID])
}

// ResetSays is what to say about a reset that is to be done; undo is how it is taken back.
func ResetSays(f *workshop.Folder, e *exercises.Exercise, undo string) string {
	_, err := f.Read(e)
	if err == nil && !f.Changed(e) {
		return "Nothing to reset: the file is already the start file."
	}
	say := "Restored the start file."
	if !errors.Is(err, fs.ErrNotExist) {
		say += " " + undo + " to get your version back."
	} else if f.HasGradedAnswer(e) {
		say += " " + undo + " to get your last graded version back."
	}
	if e.Commands != "" {
		say += " The cluster is unchanged."
	}
	return say
}

// Commands returns the commands that solve a cluster exercise, indented.
func Commands(e *exercises.Exercise) string {
	return "  " + strings.ReplaceAll(e.Commands, "\n", "\n  ")
}
