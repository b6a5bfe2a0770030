package valueview

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// TestWrapLongText checks that long strings are wrapped at spaces where possible, and fit the width even if they
// contain wide characters.
func TestWrapLongText(t *testing.T) {
	text := strings.Repeat("0123456789 漢字 and so on\n", 200)
	for _, l := range wrapLongText(text[:4000]+strings.Repeat("漢", 500)+strings.Repeat("x", 500), 33) {
		if draw.Width(l) > 33 {
			t.Fatalf("%q has %d cells", l, draw.Width(l))
		}
	}
	if got := strings.Join(wrapLongText("one two three\n\nfour", 8), "|"); got != "one two |three||four" {
		t.Errorf("got %s", got)
	}
}
