package markdown

import (
	"fmt"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

// TestSearch checks that a phrase is found across styles and line breaks, and highlighting does not change the text.
func TestSearch(t *testing.T) {
	text := []string{"  \x1b[1mone\x1b[m two", "", "    Three four", "one  ONE"}
	for word, want := range map[string]string{
		"two  three": "[[{0 6 9} {2 4 9}]]", "one": "[[{0 2 5}] [{3 0 3}] [{3 5 8}]]", "ee four": "[[{2 7 14}]]",
	} {
		m := Search{Word: word}
		if m.Find(text, 80); fmt.Sprint(m.Matches) != want {
			t.Errorf("%s is at %v, want %s", word, m.Matches, want)
		}
		for i, l := range m.Highlight(text, 0, len(text)) {
			if ansi.Strip(l) != ansi.Strip(text[i]) {
				t.Errorf("marked, %q is %q", text[i], l)
			}
		}
	}
}
