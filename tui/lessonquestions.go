package tui

import (
	"slices"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// questionLabel draws the line above a question.
func (v *lessonView) questionLabel(q *subject.Asked, w int) []string {
	label := draw.Sanitize(v.reading.QuestionLabel(q))
	if q == v.question {
		return draw.WrapStyled(draw.Current.Render(draw.HereGlyph+" "+label), w)
	}
	return draw.WrapStyled(draw.Muted.Render(label), w)
}

// choices draws the choices of a question. Once it is answered, the right one and the learner's have their reasons.
func (v *lessonView) choices(q *subject.Asked, w int) (lines []string) {
	for i, c := range q.Choices {
		lines = append(lines, v.choice(q, i, w)...)
		if q.Chosen != subject.Unanswered && (i == q.Chosen || i == q.Right) {
			lines = append(lines, draw.Indent(v.md.Fragment(c.Reason, w-choiceIndent), draw.Spaces(choiceIndent))...)
		}
	}
	return lines
}

// choiceIndent is the width of a choice's mark and letter.
const choiceIndent = len("x a. ")

func (v *lessonView) choice(q *subject.Asked, i, w int) []string {
	mark, remark, style := " ", "", draw.Muted
	switch {
	case q == v.question:
		style = draw.Key
	case q.Chosen == subject.Unanswered:
	case i == q.Right && i == q.Chosen:
		mark, remark, style = "✓", "your choice is right", draw.Success
	case i == q.Right:
		mark, remark, style = "✓", "the right choice", draw.Success
	case i == q.Chosen:
		mark, remark, style = "✗", "your choice", draw.Warning
	}
	lines := slices.Clone(v.md.Fragment(q.Choices[i].Text, w-choiceIndent))
	last, blocks := len(lines)-1, q.Choices[i].Text.Blocks
	switch remark = style.Render("  " + remark); {
	case draw.IsBlank(remark):
	case last >= 0 && lessons.IsParagraph(blocks[len(blocks)-1]) && choiceIndent+draw.Width(lines[last]+remark) <= w:
		lines[last] += remark
	default:
		lines = append(lines, remark)
	}
	return draw.Indent(lines, style.Render(mark+" "+lessons.Letter(i)+".")+" ")
}

// questionBelowSample draws what is asked about a running sample, and the right choice.
func (v *lessonView) questionBelowSample(q *subject.Asked, w int) (lines []string) {
	if q.Chosen == subject.Unanswered {
		return nil
	}
	if last := q.Parts[len(q.Parts)-2]; last.Kind != lessons.SamplePart {
		lines = v.md.Fragment(last.Fragment, w)
	}
	return slices.Concat(lines, v.choice(q, q.Right, w))
}

// visibleQuestion returns the unanswered question that the keys apply to, or nil, and the place of its choices. It is
// the first whose choices start on the screen, preferably not a skipped one, or else one that is partly visible.
func (v *lessonView) visibleQuestion(c composition) (found *subject.Asked, choices span) {
	best := 0
	for i, part := range v.reading.Parts[:v.reading.Shown] {
		q := v.reading.Asked(part.Question)
		if part.Kind != lessons.ChoicesPart || q.Chosen != subject.Unanswered {
			continue
		}
		at := span{from: c.starts[i], to: c.end(i)}
		if start := c.starts[i-len(q.Parts)+1]; start >= v.Top+v.h || at.to <= v.Top || start == v.withheld(c) {
			continue
		}
		rank := 1
		if at.from >= v.Top && at.from < v.Top+v.h {
			if !q.Skipped {
				return q, at
			}
			rank = 2
		}
		if rank > best {
			found, choices, best = q, at, rank
		}
	}
	return found, choices
}

// questionLines returns the place of a question with its choices.
func (v *lessonView) questionLines(c composition, q *subject.Asked) span {
	list := slices.Index(v.reading.Parts, q.List())
	return span{from: c.starts[list-len(q.Parts)+1], to: c.end(list)}
}

// withheld returns the first line of the awaited question if it is left to the next page, because this one would cut
// off its choices. Otherwise, it returns -1. Nothing is withheld while the learner scrolls by lines or searches.
func (v *lessonView) withheld(c composition) int {
	q := v.reading.Awaited()
	if q == nil || v.alone || v.Top > 0 && !v.paged || v.words.Word != "" {
		return -1
	}
	if at := v.questionLines(c, q); at.from > v.Top && at.to > v.Top+v.h && at.to-at.from <= v.h {
		return at.from
	}
	return -1
}

// showResumed scrolls to the question to which the learner returns, or which they saw before a resize.
func (s *lessonScreen) showResumed(r rect) {
	if q := s.reading.Resumed; q != nil {
		if at := s.questionLines(s.compose(r.w, !s.notesOpen), q); at.to > r.h {
			s.Top, s.paged = at.from, true
		}
		s.reading.Resumed = nil
	}
}

// resultLines draws the result of a review, once the learner has reached its end.
func (v *lessonView) resultLines(w int) []string {
	text := v.reading.Result()
	if text == "" || v.reading.Awaited() != nil {
		return nil
	}
	return append([]string{""}, draw.WrapStyled(draw.Notice.Render(text), w)...)
}

// showsChoices reports whether the question on the screen has choices in view, and its last choice has been seen.
func (s *lessonScreen) showsChoices() bool {
	return s.question != nil && s.question == s.seenWhole && s.choiceLines.from < s.Top+s.h
}

// choose answers the question on the screen, and scrolls to its reasons.
func (s *lessonScreen) choose(choice int) {
	q := s.question
	if !s.showsChoices() {
		s.ui.notice = "There are choices below. Press enter to see them."
		return
	}
	s.ui.notice, s.question = draw.ErrorNotice(s.reading.Choose(q, choice)), nil
	s.ui.ignored = lessons.Letter(choice)
	c, at := s.compose(s.body().w, !s.notesOpen), slices.Index(s.reading.Parts, q.List())
	s.Top = max(s.Top, min(c.end(at)-s.h, c.starts[at]))
	if c.end(at)-c.starts[at] > s.h && s.ui.notice == "" { // the marks may be out of sight
		s.ui.notice = q.Outcome()
	}
	for i, sample := range s.samples.All {
		if sample.Question == q.Original {
			s.samples.Selected, s.samples.chosen = i, true
			if _, edited := s.samples.Edit(i); edited && s.ui.notice == "" {
				s.ui.notice = "The sample now has your earlier edit. Press R for the question's code."
				return
			}
		}
	}
}

// chooseAction returns the action of the letters that answer a question.
func (s *lessonScreen) chooseAction() *action {
	return &action{
		id: "question.choose", keys: strings.Split(lessons.ChoiceLetters, ""), in: scope.Question, short: "choose", rank: 1,
		long:   "answer the question on the screen",
		offer:  s.showsChoices,
		footer: func() (key, word string) { return "a-" + lessons.Letter(len(s.question.Choices)-1), "choose" },
		do: func() tea.Cmd {
			s.ui.notice = "Press the letter of your choice."
			return nil
		},
		press: func(key string) tea.Cmd {
			if choice := strings.Index(lessons.ChoiceLetters, key); choice < len(s.question.Choices) {
				s.choose(choice)
			} else if usual := s.ui.keys.find(key, scope.Lesson); usual != nil {
				return s.ui.do(usual)
			}
			return nil
		},
	}
}

// awaitedReason says why enter does not continue, or returns "".
func (s *lessonScreen) awaitedReason() string {
	isWhole := s.question.IsAwaited() && s.choiceLines.to <= s.Top+s.h
	switch {
	case s.alone:
	case isWhole:
		return "Answer this question first: press " + s.question.Letters() + ". To skip it, press S."
	case !s.more() && s.reading.Awaited() != nil:
		return "A question is waiting for your answer. Press esc to clear the search."
	}
	return ""
}

// skipQuestionAction returns the action that lets enter continue without an answer. It does not move to the next
// question, which a doubled key would then skip unseen.
func (s *lessonScreen) skipQuestionAction() *action {
	return &action{
		id: "question.skip", keys: []string{"S"}, in: scope.Question, short: "skip question", rank: 2,
		long:  "skip the question on the screen",
		offer: func() bool { return s.question.IsAwaited() },
		do:    func() tea.Cmd { s.question.Skipped = true; return nil },
	}
}

// retakeAction returns the action that asks the questions of a review again.
func (s *lessonScreen) retakeAction() *action {
	return &action{
		id: "lesson.retake", keys: []string{"r"}, in: scope.Lesson, short: "take again", rank: 3,
		long: "take a review again", why: s.reading.RetakeReason,
		do: func() tea.Cmd {
			if err := s.reading.Retake(); err != nil {
				s.ui.notice = draw.ErrorNotice(err)
				return nil
			}
			again := newLessonScreen(s.workshop, s.item)
			again.from = s.from
			return s.workshop.openLesson(again)
		},
	}
}

// questionStrip says how to answer the question on the screen.
func (s *lessonScreen) questionStrip() string {
	enter := draw.Key.Render("enter")
	if s.choiceLines.to > s.Top+s.h && !s.question.Skipped {
		return "The question continues. Press " + enter + " to see its choices."
	}
	letters, number := draw.Key.Render(s.question.Letters()), strconv.Itoa(s.question.Position)
	if s.question.Skipped {
		return "Skipped question " + number + ". Press " + enter + " to continue, or " + letters + " to answer."
	}
	return "Press " + letters + " to answer question " + number + ", or " + draw.Key.Render("S") + " to skip it."
}
