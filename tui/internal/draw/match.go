package draw

import "strings"

// Match is an occurrence of a word in a line, with the text before and after it.
type Match struct{ Before, Word, After string }

// Find returns the first occurrence of a word in a line, ignoring case.
func Find(line, word string) (Match, bool) {
	if word == "" {
		return Match{}, false
	}
	before, _, ok := strings.Cut(strings.ToLower(line), strings.ToLower(word))
	if !ok {
		return Match{}, false
	}
	// Count runes, because lowercasing can change a character's length in bytes.
	runes, start := []rune(line), len([]rune(before))
	end := start + len([]rune(word))
	return Match{string(runes[:start]), string(runes[start:end]), string(runes[end:])}, true
}

// Excerpt draws the match and the text around it in at most w cells.
func (h Match) Excerpt(w int) string {
	side := max(0, (w-Width(h.Word))/2)
	before, after := h.Before, h.After
	if n := Width(before); n > side {
		before = "…" + DropLeft(before, n-side+1)
	}
	return Truncate(Muted.Render(before)+Selected.Render(h.Word)+Muted.Render(after), w)
}
