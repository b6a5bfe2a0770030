package plain

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// sayLesson writes a lesson with the learner's versions of its samples. Unless the input is scripted, it stops at the
// first pause. Repeating the open lesson keeps the position in it.
func (p *workshopMode) sayLesson(l *lessons.Lesson) {
	if p.reading != nil && p.reading.Lesson == l.On(p.Course.Route) {
		p.reading.Resumed = nil
	} else {
		read := p.Read
		if p.Scripted {
			read = p.WholeLesson
		}
		var err error
		if p.reading, err = read(l); err != nil {
			p.say("%s", draw.ErrorNotice(err))
		}
	}
	p.fragments(p.reading.Lesson.Page().Title)
	from := 0
	if q := p.reading.Resumed; q != nil && q.Position > 1 {
		p.say("Continuing at question %d. Type \"lesson\" to read from the start.\n", q.Position)
		from = slices.Index(p.reading.Parts, q.Parts[0])
	}
	p.sayParts(from)
}

// sayParts writes the shown parts that start at an index, and then says how to continue from a pause.
func (p *workshopMode) sayParts(from int) {
	r, sample := p.reading, -1
	for i, part := range r.Parts[:r.Shown] {
		if part.Kind == lessons.SamplePart {
			sample++
		}
		if i < from {
			continue
		}
		q := r.Asked(part.Question)
		if q != nil && part == q.Parts[0] {
			p.say("%s.\n", draw.Capitalize(r.QuestionLabel(q)))
		} else if q == nil {
			p.fragments(part.Heading())
		}
		switch {
		case part.Kind == lessons.SamplePart:
			p.saySample(sample)
		case part.Kind != lessons.ChoicesPart:
			p.fragments(part.Fragment)
		case q == nil:
			p.fragments(lessons.WithAnswers(part)...)
		default:
			p.sayChoices(q)
		}
	}
	switch pause := r.Pause(); {
	case r.Awaited() != nil:
		r.Reach(r.Awaited())
	case pause == nil:
		r.Finish()
	case pause.Kind == lessons.ExperimentPart:
		p.say(`Predict first. Type "sample %d edit" to try it, or "continue" for the explanation.`, sample+1)
	case r.Asked(pause.Question).Chosen != subject.Unanswered:
		p.say(`Type "continue" to read on.`)
	}
}

func (p *workshopMode) saySample(i int) {
	label := draw.Capitalize(p.reading.Label(i, brief.Words))
	if p.reading.IsLocked(i) {
		p.say("%s. You can run it after you have answered.", label)
	} else {
		p.say(`%s. Type "sample %d" to run it, or "sample %[2]d edit".`, label, i+1)
	}
	p.block(p.reading.Sample(i).Code, "go")
}

func (p *workshopMode) sayChoices(q *subject.Asked) {
	p.fragments(q.Options()...)
	switch {
	case q.Chosen != subject.Unanswered:
		p.sayVerdict(q)
	case q == p.reading.Awaited():
		p.sayAwaited()
	default:
		p.say("To answer, type \"answer %d\" and a letter, %s.\n", q.Position, q.Letters())
	}
}

// sayVerdict writes the reasons for the learner's choice and for the right one.
func (p *workshopMode) sayVerdict(q *subject.Asked) {
	p.say("%s\n", q.Outcome())
	if q.Chosen != q.Right {
		p.fragments(q.Verdict(q.Chosen)...)
	}
	p.fragments(q.Verdict(q.Right)...)
}

// awaited returns the question that the learner must answer or skip to read on, or nil.
func (p *workshopMode) awaited() *subject.Asked {
	if p.reading == nil {
		return nil
	}
	return p.reading.Awaited()
}

func (p *workshopMode) sayAwaited() {
	p.say(`Type a letter, %s, to answer, or "skip" to skip the question.`, p.awaited().Letters())
}

// skipQuestion continues without an answer to the awaited question.
func (p *workshopMode) skipQuestion() error {
	p.awaited().Skipped = true
	if p.reading.Pause() != nil {
		return p.resume(nil)
	}
	p.sayLessonEnd()
	return nil
}

// again asks the questions of the open review again.
func (p *workshopMode) again([]string) error {
	if p.reading == nil {
		p.say(`No review is open. Type "open" followed by its ID.`)
	} else if why := p.reading.RetakeReason(); why != "" {
		p.say("%s", why)
	} else if err := p.reading.Retake(); err != nil {
		p.say("%s", draw.ErrorNotice(err))
	} else {
		l := p.reading.Lesson
		p.reading = nil
		p.sayLesson(l)
	}
	return nil
}

// missed asks all questions that the learner has yet to answer correctly.
func (p *workshopMode) missed([]string) error {
	switch {
	case len(p.Progress.Lessons.Missed(p.Course.Chapters, p.Course.Route)) == 0:
		p.say("No missed question is left.")
	case p.Scripted:
		p.say("Questions are asked only if the input is a terminal.")
	default:
		p.offered, p.reading = "", nil
		p.sayLesson(lessons.MissedQuestions())
	}
	return nil
}

// resume writes the lesson up to its next pause.
func (p *workshopMode) resume([]string) error {
	if p.awaited() != nil {
		p.sayAwaited()
		return nil
	}
	if p.reading == nil || p.reading.Pause() == nil {
		p.say(`No lesson is paused. Type "next" for the next lesson or exercise.`)
		return nil
	}
	from := p.reading.Shown
	p.reading.ShowThrough(from)
	p.sayParts(from)
	p.sayLessonEnd()
	return nil
}

// sayLessonEnd gives the result of the open lesson and says what follows it, if it has been written to its end.
func (p *workshopMode) sayLessonEnd() {
	r := p.reading
	if r.Pause() != nil || r.Awaited() != nil {
		return
	}
	r.Finish()
	if r.RetakeReason() == "" {
		p.say(`%s Type "again" to take it again.`, r.Result())
	} else if r.Result() != "" {
		p.say("%s", r.Result())
	}
	switch n := p.following(); {
	case p.opened != nil:
	case n < 0:
		p.say(`End of the lesson. Type "next" for the course summary.`)
	case p.Course.Items[n].IsFinale():
		p.say(`End of the lesson. Type "next" for the finale, in which your app survives the loss of a node.`)
	default:
		p.say(`End of the lesson. Type "next" to open %s%s`, p.named(n), draw.FullStop(p.named(n)))
	}
}

// questionFor returns the written question with a number, or for 0 the one that was written last. The result is nil if
// there is no such question.
func (p *workshopMode) questionFor(n int) *subject.Asked {
	if p.reading == nil {
		return nil
	}
	if n == 0 {
		return p.reading.LastQuestion()
	}
	for _, part := range p.reading.Parts[:p.reading.Shown] {
		if q := p.reading.Asked(part.Question); q != nil && q.Position == n {
			return q
		}
	}
	return nil
}

// answer takes a letter, which may follow the number of a question.
func (p *workshopMode) answer(args []string) error {
	if p.answerEnding(args) {
		return nil
	}
	q, choice := p.questionFor(number(args, 0)), -1
	if len(args) > 0 {
		choice = choiceIndex(args[len(args)-1])
	}
	switch {
	case len(args) > 0 && choice < 0:
		p.say(`Name your choice by its letter, as in "answer b" or "answer 2 b".`)
	case q == nil && (p.reading == nil || len(p.reading.Questions) == 0):
		p.say("There is no question to answer here.")
	case q == nil:
		p.say(`Give the number of a question that you have reached, as in "answer 1 b".`)
	case q.Chosen != subject.Unanswered:
		p.say("You have already answered question %d.", q.Position)
	case choice < 0 || choice >= len(q.Choices):
		p.say("Question %d has the choices %s.", q.Position, q.Letters())
	default:
		if err := p.reading.Choose(q, choice); err != nil {
			p.say("%s", draw.ErrorNotice(err))
		}
		p.sayVerdict(q)
		p.sayAfterAnswer(q)
	}
	return nil
}

func (p *workshopMode) sayAfterAnswer(q *subject.Asked) {
	for i, s := range p.reading.All {
		switch _, edited := p.reading.Edit(i); {
		case s.Question != q.Original:
		case edited:
			p.say(`Sample %d has your earlier edit. Type "sample %[1]d restore" to run the question's code.`, i+1)
		default:
			p.say(`Type "sample %d" to watch it happen.`, i+1)
		}
	}
	if p.awaited() != nil {
		p.sayAwaited()
	} else if p.reading.Pause() != nil {
		p.say(`Type "continue" to read on.`)
	}
	p.sayLessonEnd()
}

// choiceIndex returns the index of the choice that a letter names, or -1.
func choiceIndex(word string) int {
	return slices.Index(strings.Split(lessons.ChoiceLetters, ""), strings.ToLower(strings.TrimSuffix(word, ".")))
}
