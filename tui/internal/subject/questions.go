package subject

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Asked is a question as it is put to the learner.
type Asked struct {
	// Question has the choices in the order in which they are shown. Original is the one that parts and samples refer to.
	*lessons.Question
	Original *lessons.Question
	// Lesson contains the question.
	Lesson *lessons.Lesson
	// Chosen is the index of the learner's choice, or Unanswered.
	Chosen int
	// Skipped is set once the learner has chosen to continue without an answer.
	Skipped bool
	// Position is the question's number in the reading, counting from 1.
	Position int

	order []int // has the author's index of each choice
}

// Unanswered is the choice of a question that is still open.
const Unanswered = -1

// maxRepeats limits the missed questions of other lessons that one review asks.
const maxRepeats = 3

// IsAwaited reports whether the question is neither answered nor skipped. q may be nil.
func (q *Asked) IsAwaited() bool { return q != nil && q.Chosen == Unanswered && !q.Skipped }

func (q *Asked) ref() workshop.QuestionRef {
	return workshop.QuestionRef{Lesson: q.Lesson.ID, Question: q.ID}
}

// Letters returns the range of a question's choices, such as "a to d".
func (q *Asked) Letters() string {
	if len(q.Choices) == 2 {
		return "a or b"
	}
	return "a to " + lessons.Letter(len(q.Choices)-1)
}

// Outcome says whether the learner's choice is right.
func (q *Asked) Outcome() string {
	if q.Chosen == q.Right {
		return "You chose " + lessons.Letter(q.Chosen) + ", which is right."
	}
	return "You chose " + lessons.Letter(q.Chosen) + ", which is wrong."
}

// ask adds a question to the reading. It has the learner's latest choice, unless it is to be answered again.
func (r *Reading) ask(l *lessons.Lesson, q *lessons.Question, again bool) {
	asked := &Asked{Original: q, Lesson: l, Chosen: Unanswered, Position: len(r.Questions) + 1}
	switch c, answered := r.workshop.Progress.Lessons[l.ID].Choice(q); {
	case !answered:
		asked.Question, asked.order = q.Shuffled(0)
	case again:
		asked.Question, asked.order = q.Shuffled(len(c.Earlier) + 1)
	default:
		asked.Question, asked.order = q.Shuffled(len(c.Earlier))
		asked.Chosen = slices.Index(asked.order, c.Index)
	}
	r.Questions, r.asked[q] = append(r.Questions, asked), asked
}

// askRepeats adds the questions of other lessons: those that the learner has answered in this review, and then missed
// ones. A review that they have finished gets no new ones.
func (r *Reading) askRepeats() {
	records, c := r.workshop.Progress.Lessons, r.workshop.Course
	repeated, room := records[r.Lesson.ID].Repeated, maxRepeats
	switch {
	case r.Lesson == lessons.MissedQuestions():
		room = len(records.Missed(c.Chapters, c.Route))
	case r.isRead && !slices.ContainsFunc(r.Questions, (*Asked).IsAwaited):
		room = 0
	}
	for _, ref := range repeated {
		l := lessons.Find(c.Chapters, ref.Lesson)
		if l == nil {
			continue
		}
		for _, q := range l.On(c.Route).Page().Questions {
			if _, answered := records[l.ID].Choice(q); q.ID == ref.Question && answered {
				r.ask(l, q, false)
				room--
			}
		}
	}
	for _, m := range records.Missed(c.Chapters, c.Route) {
		if room > 0 && r.asked[m.Question] == nil {
			r.ask(m.Lesson, m.Question, true)
			room--
		}
	}
}

// insertRepeats inserts the parts of other lessons' questions after the lesson's own questions.
func (r *Reading) insertRepeats() {
	at := len(r.Parts)
	var parts []*lessons.Part
	for _, q := range r.Questions {
		if r.isOwn(q) {
			at = slices.Index(r.Parts, q.List()) + 1
		} else {
			parts = append(parts, q.Parts...)
		}
	}
	r.Parts, r.All = slices.Concat(r.Parts[:at], parts, r.Parts[at:]), nil
	for _, part := range r.Parts {
		if part.Kind != lessons.SamplePart {
			continue
		}
		s := part.Sample
		if q := r.Asked(part.Question); q != nil && !r.isOwn(q) {
			s = new(*s)
			s.Name = q.Lesson.ID + " " + s.Name // no sample of this lesson has a space in its name
		}
		r.All = append(r.All, s)
	}
}

func (r *Reading) isOwn(q *Asked) bool { return q.Lesson.ID == r.Lesson.ID }

// Choose answers a question. The choice counts even if it cannot be stored.
func (r *Reading) Choose(q *Asked, choice int) error {
	q.Chosen = choice
	err := r.workshop.record(q.Lesson.ID, func(record *workshop.LessonRecord) {
		c := workshop.Choice{Digest: q.Digest, Index: q.order[choice]}
		if old, answered := record.Choice(q.Original); answered {
			c.Earlier = append(slices.Clip(old.Earlier), old.Index)
		}
		record.Choices[q.ID] = c
	})
	if r.isOwn(q) || r.Lesson == lessons.MissedQuestions() {
		return err
	}
	return cmp.Or(err, r.workshop.record(r.Lesson.ID, func(record *workshop.LessonRecord) {
		if !slices.Contains(record.Repeated, q.ref()) {
			record.Repeated = append(record.Repeated, q.ref())
		}
	}))
}

// RetakeReason says why the lesson's questions cannot be taken again, or returns "".
func (r *Reading) RetakeReason() string {
	switch {
	case !slices.ContainsFunc(r.Questions, r.isOwn):
		return "This lesson is not a review."
	case r.Pause() != nil || r.Awaited() != nil:
		return "You can take this review again once you have reached its end."
	}
	return ""
}

// Retake makes the lesson's own questions unanswered for the next reading. The first choices remain its result.
func (r *Reading) Retake() error {
	first := r.Questions[0].ref()
	return r.workshop.record(r.Lesson.ID, func(record *workshop.LessonRecord) {
		record.Reached = first
		for id, c := range record.Choices {
			c.Reopened = true
			record.Choices[id] = c
		}
	})
}

// Result describes the learner's answers in a sentence. It returns "" unless the reading has questions.
func (r *Reading) Result() string {
	w := r.workshop
	switch {
	case len(r.Questions) == 0:
		return ""
	case r.Lesson == lessons.MissedQuestions():
		return fmt.Sprintf("Missed questions left: %d.", len(w.Progress.Lessons.Missed(w.Course.Chapters, w.Course.Route)))
	}
	return "Result of this review: " + w.Progress.Lessons.Result(r.Lesson, w.Course.Route) + "."
}

// QuestionLabel names a question, such as "question 5 of 5, which you missed in “Review: depots”".
func (r *Reading) QuestionLabel(q *Asked) string {
	label := fmt.Sprintf("question %d of %d", q.Position, len(r.Questions))
	if !r.isOwn(q) {
		label += ", which you missed in “" + q.Lesson.Title + "”"
	}
	return label
}
