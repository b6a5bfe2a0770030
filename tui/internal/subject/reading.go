package subject

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Reading is a learner's way through a lesson: how much of it is shown, and which questions are answered. The screen
// and plain mode share it.
type Reading struct {
	*Samples
	// Parts are those of the lesson's page, with the missed questions of other lessons after its own.
	Parts []*lessons.Part
	// Shown is the number of parts before the pause, or of all parts if there is none.
	Shown int
	// Questions are in the order of Parts.
	Questions []*Asked
	// Resumed is the question to which the learner returns, or nil if the reading starts at the top.
	Resumed *Asked

	workshop *Workshop
	isRead   bool // the learner has seen the end before
	finished bool // they have seen it in this reading
}

// WholeLesson returns a reading without pauses, in which no question is put to the learner. It can be used even if
// there is an error.
func (w *Workshop) WholeLesson(l *lessons.Lesson) (*Reading, error) {
	samples, err := loadSamples(w.Folder, l.On(w.Course.Route))
	parts := samples.Lesson.Page().Parts
	return &Reading{Samples: samples, Parts: parts, Shown: len(parts), workshop: w, finished: true}, err
}

// Read opens a lesson with the learner's earlier choices. The reading can be used even if there is an error.
func (w *Workshop) Read(l *lessons.Lesson) (*Reading, error) {
	r, err := w.WholeLesson(l)
	records, recordsErr := w.Folder.LessonRecords() // another process may have changed them
	w.Progress.Lessons = records
	record := records[l.ID]
	r.isRead, r.finished = record.Read, false
	for _, q := range r.Lesson.Page().Questions {
		r.ask(l, q, record.Choices[q.ID].Reopened)
	}
	if len(r.Questions) > 0 || l == lessons.MissedQuestions() {
		r.askRepeats()
		r.insertRepeats()
	}
	r.Shown = 0
	r.resume(record.Reached)
	return r, cmp.Or(err, recordsErr)
}

// resume shows the lesson through the question that the learner reached last, or else up to the first pause after
// their answers.
func (r *Reading) resume(reached workshop.QuestionRef) {
	from := 0
	for _, q := range r.Questions {
		through := slices.Index(r.Parts, q.List()) + 1
		if q.ref() == reached {
			r.Shown, r.Resumed = through, q
			return
		}
		if q.Chosen != Unanswered && !r.isRead {
			from = through
		}
	}
	r.ShowThrough(from)
	if from > 0 || r.isRead {
		r.Resumed = r.Awaited()
	}
}

// Pause returns the experiment or the choices after which the rest of the lesson is hidden, or nil.
func (r *Reading) Pause() *lessons.Part {
	if r.Shown == len(r.Parts) {
		return nil
	}
	return r.Parts[r.Shown-1]
}

// LastQuestion returns the question with which the shown parts end, or nil.
func (r *Reading) LastQuestion() *Asked {
	if r.Shown == 0 {
		return nil
	}
	return r.Asked(r.Parts[r.Shown-1].Question)
}

// Awaited returns the question that the learner must answer or skip to read on, or nil.
func (r *Reading) Awaited() *Asked {
	if q := r.LastQuestion(); q.IsAwaited() {
		return q
	}
	return nil
}

// ShowThrough shows the ith part, and those after it up to the next pause. A lesson pauses at each unanswered question,
// and at each experiment until it has been read.
func (r *Reading) ShowThrough(i int) {
	n := lessons.NextPause(r.Parts, i)
	for n < len(r.Parts) && !r.pausesAfter(r.Parts[n-1]) {
		n = lessons.NextPause(r.Parts, n)
	}
	r.Shown = max(r.Shown, n)
}

func (r *Reading) pausesAfter(part *lessons.Part) bool {
	if part.Kind == lessons.ExperimentPart {
		return !r.isRead
	}
	return r.Asked(part.Question).IsAwaited()
}

// Reach records that a question is in view, so that the lesson opens there.
func (r *Reading) Reach(q *Asked) {
	if r.workshop.Progress.Lessons[r.Lesson.ID].Reached != q.ref() && r.Lesson != lessons.MissedQuestions() {
		// Ignore the error, because answering the question reports it.
		_ = r.workshop.record(r.Lesson.ID, func(record *workshop.LessonRecord) { record.Reached = q.ref() })
	}
}

// Finish records that the learner has seen the end, unless the lesson pauses or awaits an answer there.
func (r *Reading) Finish() {
	if r.finished || r.Pause() != nil || r.Awaited() != nil {
		return
	}
	r.finished = true
	if old := r.workshop.Progress.Lessons[r.Lesson.ID]; !old.Read || old.Reached != (workshop.QuestionRef{}) {
		// Ignore the error, because the only effect is that the lesson counts as unread.
		_ = r.workshop.record(r.Lesson.ID, func(record *workshop.LessonRecord) {
			record.Read, record.Reached = true, workshop.QuestionRef{}
		})
	}
}

// SampleReason says why the ith sample cannot be run or edited yet, or returns "".
func (r *Reading) SampleReason(i int) string {
	switch {
	case i >= r.ShownSamples():
		return "That sample comes later in the lesson. Continue to it first."
	case r.IsLocked(i):
		return LockedReason
	}
	return ""
}

// ShownSamples returns the number of samples before the pause.
func (r *Reading) ShownSamples() (n int) {
	for _, part := range r.Parts[:r.Shown] {
		if part.Kind == lessons.SamplePart {
			n++
		}
	}
	return n
}
