package tui

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

// A note about a difference from Rama is rendered as a block quote that begins with noteLabel.
const (
	quotePrefix = "│"
	noteLabel   = quotePrefix + " Difference from Rama."
)

// foldNotes reduces each note to its first line, which then names the key that expands it if hasKeys is set. source has
// the index in lines of each line of the result.
func foldNotes(lines []string, w int, hasKeys bool) (folded []string, source []int) {
	more := ""
	if hasKeys {
		more = draw.Muted.Render(" (d expands)")
	}
	for i := 0; i < len(lines); i++ {
		line, first := lines[i], i
		if strings.HasPrefix(ansi.Strip(line), noteLabel) {
			for i+1 < len(lines) && strings.HasPrefix(ansi.Strip(lines[i+1]), quotePrefix) {
				i++
			}
		}
		if i > first {
			line = wholeWords(line, min(w, draw.ProseWidth)-draw.Width(" …"+more)) + " …" + more
		}
		folded, source = append(folded, line), append(source, first)
	}
	return folded, source
}

// toggleNotes expands or folds all notes of the lesson. The first visible line stays in place.
func (v *lessonView) toggleNotes(w int) {
	_, source := foldNotes(v.unfolded(w), w, true)
	if v.notesOpen {
		next, _ := slices.BinarySearch(source, v.Top+1)
		v.Top = max(0, next-1)
	} else if v.Top < len(source) {
		v.Top = source[v.Top]
	}
	v.notesOpen, v.paged, v.words = !v.notesOpen, true, markdown.Search{Word: v.words.Word}
}

// hasNotes reports whether the lesson has a note that can be folded.
func (v *lessonView) hasNotes(w int) bool {
	folded, _ := foldNotes(v.unfolded(w), w, true)
	return len(folded) < len(v.unfolded(w))
}

// revealWord expands the notes if they hide a match of a word.
func (v *lessonView) revealWord(word string, w int) {
	visible, all := markdown.Search{Word: word}, markdown.Search{Word: word}
	visible.Find(v.lines(w), w)
	all.Find(v.unfolded(w), w)
	if len(all.Matches) > len(visible.Matches) {
		v.toggleNotes(w)
	}
}

// wholeWords drops words from the end of a styled line until it fits in w cells.
func wholeWords(line string, w int) string {
	plain := ansi.Strip(line)
	for draw.Width(plain) > max(0, w) {
		plain = plain[:max(0, strings.LastIndexByte(plain, ' '))]
	}
	return draw.Left(line, draw.Width(plain))
}
