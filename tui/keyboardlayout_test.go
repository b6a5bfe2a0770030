package tui

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

func TestNonLatinLayout(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).press("т").sees(draw.LayoutHint)
	d.open(countsID).misses(draw.LayoutHint).press("ν").sees(draw.LayoutHint)
	d.press("?").misses(draw.LayoutHint).press("й").sees(draw.LayoutHint)
	d.press("esc").misses(draw.LayoutHint).press(":", "т", "ν").sees("тν").misses(draw.LayoutHint)
}
