package tui

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

// foldedNote draws the first sentence of a note, and names the key that expands it. It draws the whole note if that
// takes no more lines.
func (v *lessonView) foldedNote(note *lessons.Part, w int) []string {
	more := " …"
	if v.samples.hasKeys {
		more = draw.Muted.Render(" (d expands)")
	}
	whole, short := v.md.Fragment(note.Fragment, w), slices.Clone(v.md.Fragment(note.Summary, w))
	if last := short[len(short)-1]; draw.Width(last+more) > min(w, draw.ProseWidth) {
		short = append(short, draw.Left(last, 1)) // the border of the quotation
	}
	if len(short) >= len(whole) {
		return whole
	}
	short[len(short)-1] += more
	return short
}

// toggleNotes expands or folds all notes of the lesson. The first visible line stays in place.
func (v *lessonView) toggleNotes(w int) {
	before, after := v.compose(w, !v.notesOpen), v.compose(w, v.notesOpen)
	if i := before.partAt(v.Top); i >= 0 {
		v.Top += after.starts[i] - before.starts[i]
		if i+1 < len(after.starts) {
			v.Top = min(v.Top, after.end(i))
		}
	}
	v.notesOpen, v.paged, v.words = !v.notesOpen, true, markdown.Search{Word: v.words.Word}
}

// hasNotes reports whether the lesson has a note that can be folded.
func (v *lessonView) hasNotes(w int) bool {
	return len(v.untilPause(v.compose(w, true), w).lines) < len(v.untilPause(v.compose(w, false), w).lines)
}

// revealWord expands the notes if they hide a match of a word.
func (v *lessonView) revealWord(word string, w int) {
	visible, all := markdown.Search{Word: word}, markdown.Search{Word: word}
	visible.Find(v.compose(w, !v.notesOpen).lines, w)
	all.Find(v.compose(w, false).lines, w)
	if len(all.Matches) > len(visible.Matches) {
		v.toggleNotes(w)
	}
}
