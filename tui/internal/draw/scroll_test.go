package draw

import (
	"testing"

	"github.com/charmbracelet/x/ansi"
)

// TestTextStaysInPlace checks that horizontal scrolling moves only blocks that are too wide for the pane, such as
// diagrams. Paragraphs that fit must not move.
func TestTextStaysInPlace(t *testing.T) {
	s := Scroll{Left: 4}
	got := s.VisibleText([]string{"some text", "", "a picture ", "that is too wide for it", "", "more text"}, 10, 6)
	want := []string{"some text", "", "cture ", " is too w›", "", "more text"}
	for i := range want {
		if ansi.Strip(got[i]) != want[i] {
			t.Errorf("line %d: %q, want %q", i, ansi.Strip(got[i]), want[i])
		}
	}
	if s.Overflow != 9 {
		t.Errorf("%d cells are behind the edge, want 9", s.Overflow)
	}
	s.Top = 3
	if got := s.VisibleText([]string{"some text", "", "a picture ", "that is too wide for it", "", "more text"}, 10, 2); len(got) != 2 ||
		ansi.Strip(got[0]) != " is too w›" && ansi.Strip(got[1]) != "" {
		t.Errorf("scrolled down: %q", got)
	}
}

func TestVisibleAllocatesOnlyForItsLines(t *testing.T) {
	lines := []string{"a", "b"}
	for _, out := range [][]string{new(Scroll).Visible(lines, 10, 1000), new(Scroll).VisibleText(lines, 10, 1000)} {
		if len(out) != 2 || cap(out) != 2 {
			t.Errorf("got %q with capacity %d", out, cap(out))
		}
	}
}
