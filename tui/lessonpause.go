package tui

import (
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// pauseNote ends the text while it pauses after an experiment.
const pauseNote = "⋯ Predict first. The explanation follows."

// untilPause returns the lines and the samples of c that precede the pause, or all of them with a review's result. The
// lines of a withheld question are empty.
func (v *lessonView) untilPause(c composition, w int) composition {
	if v.alone {
		return c
	}
	if from := v.withheld(c); from >= 0 {
		c.lines = append(slices.Clip(c.lines[:from]), make([]string, len(c.lines)-from)...)
	}
	pause := v.reading.Pause()
	if pause == nil {
		c.lines = slices.Concat(c.lines, v.resultLines(w))
		return c
	}
	c.lines = slices.Clip(c.lines[:c.end(v.reading.Shown-1)])
	c.samples = slices.DeleteFunc(c.samples, func(s span) bool { return s.from >= len(c.lines) })
	if pause.Kind == lessons.ExperimentPart {
		c.lines = append(append(c.lines, ""), draw.Indent(draw.WrapStyled(draw.Muted.Render(pauseNote), w-2), "  ")...)
	}
	return c
}

// atPause reports whether the pause is on the screen, so that enter shows what follows it.
func (v *lessonView) atPause() bool { return v.reading.Pause() != nil && !v.alone && !v.more() }

// afterPause names what follows the pause.
func (v *lessonView) afterPause() string {
	switch {
	case v.reading.Pause().Kind == lessons.ExperimentPart:
		return "the explanation"
	case v.reading.Parts[v.reading.Shown].Question != nil:
		return "the next question"
	}
	return "the rest"
}

// resume shows the text up to the next pause. The text after a question starts at the top of the screen, whereas an
// explanation appears with its experiment, and with its sample if there is room.
func (s *lessonScreen) resume() {
	pause, next := s.reading.Pause(), s.reading.Shown
	if pause.Kind == lessons.ChoicesPart {
		s.closeSample()
	}
	s.reading.ShowThrough(next)
	c := s.compose(s.body().w, !s.notesOpen)
	switch {
	case pause.Kind == lessons.ChoicesPart:
		s.Top, s.paged = c.starts[next], true
	case c.end(next) <= s.Top+s.h:
	case c.end(next)-c.starts[next-2] <= s.h:
		s.Top, s.paged = c.starts[next-2], true
	default:
		s.Top, s.paged = c.starts[next-1], true
	}
}

// continueToMatch shows the text through the current match of the search. It is not called while the phrase is being
// typed, because the first letters would match everywhere.
func (v *lessonView) continueToMatch(r rect) {
	moved := v.matchMoved
	v.matchMoved = false
	if at := v.words.Line(); moved && !v.alone && v.reading.Pause() != nil && at >= 0 {
		if i := v.compose(r.w, !v.notesOpen).partAt(at); i >= v.reading.Shown {
			v.reading.ShowThrough(i)
			v.showWord(r)
		}
	}
}

// pageStart moves the start of the next page up, so that a question or the experiment at the pause is not cut.
func (v *lessonView) pageStart(c composition, next int) int {
	if pause := v.reading.Pause(); pause != nil && pause.Kind == lessons.ExperimentPart {
		next = min(next, max(c.starts[v.reading.Shown-2], len(c.lines)-v.h))
	}
	if i := c.partAt(next); i >= 0 && v.reading.Parts[i].Question != nil {
		at := v.questionLines(c, v.reading.Asked(v.reading.Parts[i].Question))
		if at.from > v.Top {
			return at.from
		}
		if v.reading.Asked(v.reading.Parts[i].Question).IsAwaited() { // keep as much of a long question as fits
			return max(v.Top+1, min(next, at.to-v.h))
		}
	}
	return next
}

// progress describes the position in the lesson. Text beyond a pause counts as unread.
func (v *lessonView) progress() string {
	if v.reading.Pause() == nil {
		return v.Progress(v.total, v.h)
	}
	return strconv.Itoa(min(99, min(v.Top+v.h, v.total)*100/max(1, v.wholeTotal))) + "%"
}
