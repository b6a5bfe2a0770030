package valueview

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

func TestUnabridgedKeepsWordsApart(t *testing.T) {
	text := strings.Repeat("one two three ", 20) + "end"
	for width := 20; width <= 80; width++ {
		lines := Unabridged("#7 ", text, width)
		if got := strings.Join(strings.Fields(strings.Join(lines, " ")), " "); got != `#7 "`+text+`"` {
			t.Fatalf("width %d: got %s", width, got)
		}
		for _, l := range lines {
			if draw.Width(l) > width {
				t.Fatalf("%q is wider than %d cells", l, width)
			}
		}
	}
}
