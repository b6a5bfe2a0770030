package draw

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestWrap checks that paths are not broken at their hyphens.
func TestWrap(t *testing.T) {
	if got := tuitest.PlainLines(Wrap("run ~/a-b/c-d.go -v \x1b[1m--x\x1b[0m", 14)); got != "run\n~/a-b/c-d.go\n-v --x" {
		t.Errorf("got\n%s", got)
	}
}

func TestClean(t *testing.T) {
	if got := Sanitize("a\tb\x1b[2Jc\r\n\u202ed"); got != "a    b[2Jc\nd" {
		t.Errorf("got %q", got)
	}
}

// TestAtMost checks that TruncateLines keeps at most n lines, and ends truncated text with an ellipsis.
func TestAtMost(t *testing.T) {
	lines := []string{"one two", "three", "four"}
	for n, want := range map[int]string{0: "", 1: "one two…", 2: "one two|three …", 3: "one two|three|four"} {
		if got := strings.Join(TruncateLines(lines, n, 8), "|"); got != want {
			t.Errorf("%d lines: %q, want %q", n, got, want)
		}
	}
}

// Without Unicode mode, a terminal gives each spacing code point its own cells.
func TestWidthsFollowTheTerminal(t *testing.T) {
	for text, want := range map[string]int{"किताब": 5, "น้ำ": 2, "👩\u200d💻": 4, "日本": 4} {
		if Width(text) != want || Left(text+"ab", want) != text || DropLeft(text+"ab", want) != "ab" {
			t.Errorf("%q is not measured and cut as %d cells", text, want)
		}
	}
}

func TestWrapKeepsSpacesInStrings(t *testing.T) {
	for w := 10; w < 30; w++ {
		got := strings.Join(Wrap(`it is "ab  cd \" ef   gh"`, w), "\n")
		if !strings.Contains(got, "ab  cd") || !strings.Contains(got, "ef   gh") {
			t.Errorf("got\n%s", got)
		}
	}
}
