package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

// lessonView shows the text of a lesson.
type lessonView struct {
	draw.Scroll
	md     markdown.Renderer
	lesson *lessons.Lesson
	words  markdown.Search
	// notesOpen is set if the notes about differences from Rama are shown whole.
	notesOpen bool
	samples   sampleView
	// alone is set while the running sample replaces the text, whose scroll position is then in textTop.
	alone   bool
	textTop int

	// paged says that the last page may have empty lines at its end, so that what is new on it
	// begins at the top.
	paged    bool
	cursor   *tea.Cursor // of the sample editor, within the view; may be nil
	total, h int         // lines of the text and of the screen, as of the last call of fit
}

// lines are the text, for w cells. The title is at the head of the screen.
func (v *lessonView) lines(w int) []string {
	lines, _ := v.compose(w, !v.notesOpen)
	return lines
}

func (v *lessonView) unfolded(w int) []string {
	lines, _ := v.compose(w, false)
	return lines
}

// span is the range of rendered lines of a sample. focus is the cursor, or the start of the current line, within that
// range. It may be nil.
type span struct {
	from, to int
	focus    *tea.Cursor
}

// compose returns the lines of the prose and the samples, and the place of each sample.
func (v *lessonView) compose(w int, fold bool) (lines []string, places []span) {
	places = make([]span, len(v.lesson.Samples))
	if v.alone {
		lines, focus := v.samples.block(v.samples.Selected, w)
		places[v.samples.Selected] = span{0, len(lines), focus}
		return append(lines, v.afterSample(w)...), places
	}
	source, next := strings.Split(v.lesson.Text, "\n"), 0
	addProse := func(to int) {
		text := strings.Join(source[next:to], "\n")
		if next == 0 {
			text = markdown.StripTitle(text)
		}
		prose := v.md.Render(text, w)
		if fold {
			prose, _ = foldNotes(prose, w)
		}
		if len(prose) > 0 {
			lines = append(append(lines, prose...), "")
		}
	}
	for i, s := range v.lesson.Samples {
		addProse(s.From)
		block, focus := v.samples.block(i, w)
		places[i], next = span{len(lines), len(lines) + len(block), focus}, s.To
		lines = append(append(lines, block...), "")
	}
	addProse(len(source))
	return lines[:max(0, len(lines)-1)], places
}

// afterSample returns an empty line and the paragraph after the selected sample if that starts in bold, as an
// experiment does. It is kept in view with the sample.
func (v *lessonView) afterSample(w int) []string {
	rest := strings.Split(v.lesson.Text, "\n")[v.lesson.Samples[v.samples.Selected].To:]
	paragraph, _, _ := strings.Cut(strings.TrimSpace(strings.Join(rest, "\n")), "\n\n")
	if !strings.HasPrefix(paragraph, "**") {
		return nil
	}
	return append([]string{""}, v.md.Render(paragraph, w)...)
}

// fit adapts the view to w by h cells. It follows the cursor and the running line, and selects the nearest sample if
// the selected one is out of sight. current is the running line of the selected sample, counting from 1, or 0.
func (v *lessonView) fit(w, h, current int) {
	s := &v.samples
	moved := current != s.current
	s.current = current
	lines, places := v.compose(w, !v.notesOpen)
	v.total, v.h, v.cursor = len(lines), h, nil
	if !v.paged {
		v.Clamp(len(lines), h)
	}
	if len(places) > 0 {
		if at := places[s.Selected]; at.focus != nil && (s.editing || v.alone && moved) {
			row := at.from + at.focus.Y
			v.Top = max(0, row-h+1, min(v.Top, row-1))
			if s.editing {
				v.cursor = tea.NewCursor(at.focus.X, row-v.Top)
			}
		}
	}
	distance := func(at span) int { return max(0, at.from-(v.Top+h-1), v.Top-(at.to-1)) }
	for i, at := range places {
		if !v.alone && distance(at) < distance(places[s.Selected]) {
			s.Selected, s.current = i, 0
		}
	}
}

func (v *lessonView) setAlone(alone bool) {
	if alone && !v.alone {
		v.textTop, v.Top, v.paged = v.Top, 0, false
	} else if !alone && v.alone {
		v.Top, v.paged = v.textTop, true
	}
	v.alone = alone
}

// Render draws the text.
func (v *lessonView) Render(w, h int) []string {
	lines := v.lines(w)
	if v.words.Find(lines, w); len(v.words.Matches) > 0 {
		v.Clamp(max(v.total, v.Top+h), h)
		lines = v.words.Highlight(lines, v.Top, v.Top+h)
	}
	if v.paged && v.Top < len(lines) {
		lines = append(lines[:len(lines):len(lines)], make([]string, max(0, v.Top+h-len(lines)))...)
	}
	return v.VisibleText(lines, w, h)
}

// look marks a word, and goes to where it is next.
func (v *lessonView) look(word string, r rect) {
	word = strings.TrimSpace(word)
	if word == v.words.Word {
		return
	}
	v.revealWord(word, r.w)
	v.words = markdown.Search{Word: word}
	v.words.Find(v.lines(r.w), r.w)
	v.words.SelectFrom(v.Top)
	v.showWord(r)
}

// nextWord goes d places on.
func (v *lessonView) nextWord(d int, r rect) {
	v.words.Move(d)
	v.showWord(r)
}

// showWord scrolls to the place that one is at, when the page does not show it.
func (v *lessonView) showWord(r rect) {
	if at := v.words.Line(); at >= 0 && (at < v.Top || at >= v.Top+r.h) {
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
	if v.more() {
		v.Top, v.paged = nextPage(v.lines(w), v.Top, v.h), true
	}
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
	// A heading goes with what it is of.
	last := end - 1
	for last > top && draw.IsBlank(lines[last]) {
		last--
	}
	if last > top+h/2 && heading(lines[last]) {
		return last
	}
	return end
}

// heading reports whether a rendered line is a heading inside of a text: those are bold from the beginning.
func heading(l string) bool {
	return strings.HasPrefix(strings.TrimLeft(l, " "), markdown.HeadingPrefix)
}

// widest is how far the text can be scrolled sideways.
func (v *lessonView) widest(w int) int {
	most := 0
	for _, l := range v.lines(w) {
		most = max(most, draw.Width(l)-w)
	}
	return most
}
