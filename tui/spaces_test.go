package tui

import "testing"

func TestUnicodeSpacesAreShown(t *testing.T) {
	m := markdown{marks: true}
	got := plainLines(m.Render("a\u00a0b&nbsp;c\u202fd&thinsp;e `f\u00a0g`\n\n```go\nh\u00a0i\n```", 40))
	if want := "a b c d e `f g`\n\n  h i"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
