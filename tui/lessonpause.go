package tui

import (
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

// pauseNote ends the text while it pauses after an experiment.
const pauseNote = "⋯ Predict first. The explanation follows."

// untilPause returns the lines and the samples of c that precede the pause.
func (v *lessonView) untilPause(c composition, w int) composition {
	pause := v.reading.Pause()
	if pause == nil || v.alone {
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
	s.words = markdown.Search{Word: s.words.Word}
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

// finishSearch shows the text beyond the pause, as far as it has matches of the search phrase. It is not called while
// the phrase is being typed, because its first letters would match everywhere.
func (v *lessonView) finishSearch(r rect) {
	if v.reading.Pause() == nil || v.words.Word == "" {
		return
	}
	whole, all := v.compose(r.w, false), markdown.Search{Word: v.words.Word}
	all.Find(whole.lines, r.w)
	all.Move(-1)
	if all.Line() < whole.starts[v.reading.Shown] {
		return
	}
	after, _ := slices.BinarySearch(whole.starts, all.Line()+1)
	v.reading.ShowThrough(after - 1)
	v.words = markdown.Search{}
	v.look(all.Word, r)
}

// countMatches returns the number of matches of the search phrase, including those beyond the pause.
func (v *lessonView) countMatches(w int) int {
	all := markdown.Search{Word: v.words.Word}
	all.Find(v.compose(w, false).lines, w)
	return len(all.Matches)
}

// progress describes the position in the lesson. Text beyond a pause counts as unread.
func (v *lessonView) progress() string {
	if v.reading.Pause() == nil {
		return v.Progress(v.total, v.h)
	}
	return strconv.Itoa(min(99, min(v.Top+v.h, v.total)*100/max(1, v.wholeTotal))) + "%"
}
