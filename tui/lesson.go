package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/yuin/goldmark/ast"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// lessonView shows the text of a lesson.
type lessonView struct {
	draw.Scroll
	md      markdown.Renderer
	reading *subject.Reading
	// question is the unanswered question on the screen, or nil. choiceLines is the place of its choices.
	question    *subject.Asked
	choiceLines span
	words       markdown.Search
	// matchMoved is set from when the search selects a match until the text is shown through that match.
	matchMoved bool
	// notesOpen is set if the notes about differences from Rama are shown whole.
	notesOpen bool
	samples   sampleView
	// alone is set while the selected sample and its experiment replace the text, whose scroll position is then in
	// textTop. Only the code scrolls, and codeRows of it are visible.
	alone             bool
	textTop, codeRows int
	// steps replace the experiment while the prompt has the focus, unless they are nil.
	steps *lessons.PromptSteps

	// paged says that the last page may have empty lines at its end, so that what is new on it
	// begins at the top.
	paged      bool
	cursor     *tea.Cursor // of the sample editor, within the view; may be nil
	total, h   int         // lines of the text and of the screen, as of the last call of fit
	wholeTotal int         // total, with the lines beyond the pause
}

// lines are the text, for w cells. The title is at the head of the screen.
func (v *lessonView) lines(w int) []string { return v.visible(w).lines }

// visible draws the lesson up to its pause.
func (v *lessonView) visible(w int) composition { return v.untilPause(v.compose(w, !v.notesOpen), w) }

// composition is a lesson as it is drawn at one width.
type composition struct {
	lines []string
	// starts has the first line of each part of the page, and samples the place of each sample.
	starts  []int
	samples []span
}

// end returns the index after the last line of the ith part.
func (c composition) end(i int) int {
	if i+1 < len(c.starts) {
		return c.starts[i+1] - 1
	}
	return len(c.lines)
}

// partAt returns the index of the part that contains a line, or that the line follows. It is -1 if there are no parts.
func (c composition) partAt(line int) int {
	next, _ := slices.BinarySearch(c.starts, line+1)
	return next - 1
}

// span is a range of rendered lines. In a sample, focus is the cursor, or the start of the current line or of the line
// to change, within that range. It may be nil.
type span struct {
	from, to int
	focus    *tea.Cursor
}

// compose draws all parts of the page, also beyond the pause, or only the selected sample if it is alone.
func (v *lessonView) compose(w int, fold bool) composition {
	c := composition{samples: make([]span, 0, len(v.samples.All))}
	if v.alone {
		lines, focus := v.samples.block(v.samples.Selected, w)
		c.samples = c.samples[:len(v.samples.All)]
		c.samples[v.samples.Selected] = span{0, len(lines), focus}
		c.lines = append(lines, v.afterSample(v.samples.Selected, w)...)
		return c
	}
	for i, part := range v.reading.Parts {
		if i > 0 {
			c.lines = append(c.lines, "")
		}
		c.starts = append(c.starts, len(c.lines))
		q := v.reading.Asked(part.Question)
		if q != nil && part == q.Parts[0] {
			c.lines = append(c.lines, v.questionLabel(q, w)...)
		}
		switch start := len(c.lines); {
		case part.Kind == lessons.ChoicesPart:
			c.lines = append(c.lines, v.choices(q, w)...)
		case part.Kind == lessons.SamplePart:
			block, focus := v.samples.block(len(c.samples), w)
			c.lines, c.samples = append(c.lines, block...), append(c.samples, span{start, start + len(block), focus})
		case part.Kind == lessons.NotePart && fold:
			c.lines = append(c.lines, v.foldedNote(part, w)...)
		default:
			c.lines = append(c.lines, v.md.Fragment(part.Fragment, w)...)
		}
	}
	return c
}

// afterSample returns an empty line and the experiment or the question of the ith sample, or nil if it has none.
func (v *lessonView) afterSample(i, w int) []string {
	lines := v.md.Fragment(v.samples.All[i].Experiment.Fragment, w)
	if v.steps != nil {
		lines = v.promptSteps(v.steps, w)
	} else if q := v.reading.Asked(v.samples.All[i].Question); q != nil {
		lines = v.questionBelowSample(q, w)
	}
	if len(lines) == 0 {
		return nil
	}
	return append([]string{""}, lines...)
}

// promptSteps draws instructions for the prompt. It joins their inputs, to leave room for the prompt itself.
func (v *lessonView) promptSteps(steps *lessons.PromptSteps, w int) []string {
	var inputs []string
	for line := range strings.Lines(steps.Inputs) {
		if line = strings.TrimSpace(line); line != "" {
			quote := strings.Repeat("`", strings.Count(line, "`")+1)
			inputs = append(inputs, quote+" "+line+" "+quote)
		}
	}
	lines := v.md.Fragment(steps.Paragraph.Fragment, w)
	if len(inputs) == 0 {
		return lines
	}
	return slices.Concat(lines, []string{""}, v.md.Render(strings.Join(inputs, " · "), w))
}

// sampleRows returns the number of lines of the selected sample with its label, and that of its experiment.
func (v *lessonView) sampleRows(w int) (sample, experiment int) {
	block, _ := v.samples.block(v.samples.Selected, w)
	return len(block), len(v.afterSample(v.samples.Selected, w))
}

// fit adapts the view to w by h cells. current is the running line of the selected sample, counting from 1, or 0.
func (v *lessonView) fit(w, h, current int) {
	s := &v.samples
	moved := current != s.current
	s.current = current
	whole := v.compose(w, !v.notesOpen)
	c := v.untilPause(whole, w)
	lines, places := c.lines, c.samples
	v.total, v.wholeTotal, v.h, v.cursor, v.question = len(lines), len(whole.lines), h, nil, nil
	if v.alone {
		v.fitCode(places[s.Selected], moved)
		return
	}
	if v.paged && v.Top < len(lines) {
		v.Top = max(0, v.Top)
	} else {
		v.Clamp(len(lines), h)
	}
	if s.editing {
		at := places[s.Selected]
		row := at.from + at.focus.Y
		v.Top = max(0, row-h+1, min(v.Top, row-1))
		v.cursor = tea.NewCursor(at.focus.X, row-v.Top)
		return
	}
	if len(places) > 0 {
		s.Selected = min(s.Selected, len(places)-1)
		v.selectVisible(places, w)
	}
	if v.words.Word == "" {
		v.question, v.choiceLines = v.visibleQuestion(whole)
	}
}

// fitCode scrolls the code of a sample that is shown alone. It follows the cursor. When the size changes or the running
// line has moved, it shows the running line, or else the line to change.
func (v *lessonView) fitCode(at span, moved bool) {
	const labelRows = 1
	code := at.to - labelRows
	rows := min(code, max(1, v.h-labelRows-(v.total-at.to)))
	if at.focus != nil {
		row := at.focus.Y - labelRows
		if v.samples.editing && rows == v.codeRows {
			v.Reveal(row, rows)
		} else if (moved || rows != v.codeRows) && (row < v.Top || row >= v.Top+rows-1) {
			v.Top = row - (rows-1)/2
		}
	}
	v.codeRows = rows
	v.Clamp(code, rows)
	if v.samples.editing {
		v.cursor = tea.NewCursor(at.focus.X, at.focus.Y-v.Top)
	}
}

// selectVisible selects the sample whose experiment is on the screen, or else the nearest one. A sample that the
// learner has chosen stays selected while it is visible.
func (v *lessonView) selectVisible(places []span, w int) {
	s := &v.samples
	distance := func(from, to int) int { return max(0, from-(v.Top+v.h-1), v.Top-(to-1)) }
	rank := func(i int) int {
		at, after := places[i], len(v.afterSample(i, w))
		switch {
		case after == 0 || distance(at.to+1, at.to+after) > 0:
			return distance(at.from, at.to)
		case at.from >= v.Top && at.to+after <= v.Top+v.h: // all of it is visible
			return -2
		}
		return -1
	}
	s.chosen = s.chosen && rank(s.Selected) <= 0
	for i := range places {
		if !s.chosen && rank(i) < rank(s.Selected) {
			s.Selected, s.current = i, 0
		}
	}
	s.offScreen = rank(s.Selected) > 0
}

func (v *lessonView) setAlone(alone bool) {
	if alone && !v.alone {
		v.textTop, v.Top, v.codeRows, v.paged = v.Top, 0, 0, false
	} else if !alone && v.alone {
		v.Top, v.paged = v.textTop, true
	}
	v.alone = alone
}

// Render draws the text.
func (v *lessonView) Render(w, h int) []string {
	whole := v.compose(w, !v.notesOpen)
	lines := v.untilPause(whole, w).lines
	if v.alone {
		sample, _ := v.sampleRows(w)
		scroll := v.Scroll // the indicators belong to the code, and not to the pane
		code := scroll.AddIndicators(draw.Box(scroll.Visible(lines[1:sample], w, v.codeRows), w, v.codeRows))
		v.Above, v.Below = false, false
		return slices.Concat(lines[:1], code, lines[sample:])
	}
	v.words.Find(whole.lines, w)
	if len(v.words.Matches) > 0 {
		v.Clamp(max(v.total, v.Top+h), h)
		lines = v.words.Highlight(lines, v.Top, min(v.Top+h, whole.end(v.reading.Shown-1)))
	}
	if v.paged && v.Top < len(lines) {
		lines = append(lines[:len(lines):len(lines)], make([]string, max(0, v.Top+h-len(lines)))...)
	}
	return v.VisibleText(lines, w, h)
}

// look marks a word, and goes to where it is next.
func (v *lessonView) look(word string, r rect) {
	word = searchPhrase(word)
	if word == v.words.Word {
		return
	}
	v.revealWord(word, r.w)
	v.words = markdown.Search{Word: word}
	v.words.Find(v.compose(r.w, !v.notesOpen).lines, r.w)
	v.words.SelectFrom(v.Top)
	v.matchMoved = true
	v.showWord(r)
}

// nextWord goes d places on.
func (v *lessonView) nextWord(d int, r rect) {
	v.words.Move(d)
	v.matchMoved = true
	v.showWord(r)
}

// showWord scrolls to the place that one is at, when the page does not show it.
func (v *lessonView) showWord(r rect) {
	shown := v.compose(r.w, !v.notesOpen).end(v.reading.Shown - 1)
	if at := v.words.Line(); at >= 0 && at < shown && (at < v.Top || at >= v.Top+r.h) {
		v.Top, v.paged = max(0, at-2), true
	}
}

// by scrolls d lines.
func (v *lessonView) by(d int) {
	if d > 0 && v.paged && !v.more() {
		return
	}
	v.paged = v.paged && d < 0
	v.Scroll.By(d)
}

// more reports whether there is more of the text below.
func (v *lessonView) more() bool { return v.Top+v.h < v.total }

// turn turns the page: what was not seen as a whole comes to the top.
func (v *lessonView) turn(w int) {
	switch {
	case v.alone: // only the code scrolls, and fitCode limits that
		v.Top += v.codeRows
	case v.more():
		c := v.visible(w)
		v.Top, v.paged = v.pageStart(c, v.withHeading(c, nextPage(c.lines, v.Top, v.h))), true
	}
}

// withHeading moves the start of the next page up to a heading that would otherwise end the current page.
func (v *lessonView) withHeading(c composition, next int) int {
	i := c.partAt(next - 1)
	if i >= 0 && v.reading.Parts[i].Blocks[0].Kind() == ast.KindHeading && c.starts[i] > v.Top+v.h/2 {
		return c.starts[i]
	}
	return next
}

// nextPage is where the page after the one at top begins: at the first line that was not seen, or
// at the beginning of the paragraph or picture that it is in, when that leaves half a page.
func nextPage(lines []string, top, h int) int {
	end := top + h
	whole := end >= len(lines) || draw.IsBlank(lines[end])
	for at := end; !whole && at > top+h/2; at-- {
		if draw.IsBlank(lines[at-1]) {
			end = at
			break
		}
	}
	for end < len(lines)-1 && draw.IsBlank(lines[end]) {
		end++
	}
	return end
}

// widest is how far the text can be scrolled sideways.
func (v *lessonView) widest(w int) int {
	most := 0
	for _, l := range v.lines(w) {
		most = max(most, draw.Width(l)-w)
	}
	return most
}
