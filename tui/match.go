package tui

import "strings"

// hit is a place in a text.
type hit struct{ before, word, after string }

// findIn finds a word in a line of text.
func findIn(flat, word string) (hit, bool) {
	if word == "" {
		return hit{}, false
	}
	i := strings.Index(strings.ToLower(flat), strings.ToLower(word))
	if i < 0 || i+len(word) > len(flat) {
		return hit{}, false
	}
	return hit{flat[:i], flat[i : i+len(word)], flat[i+len(word):]}, true
}

// around shows the word with what stands around it, in w cells.
func (h hit) around(w int) string {
	side := max(0, (w-width(h.word))/2)
	before, after := h.before, h.after
	if n := width(before); n > side {
		before = "…" + cutLeft(before, n-side+1)
	}
	return cut(Muted.Render(before)+Selected.Render(h.word)+Muted.Render(after), w)
}
