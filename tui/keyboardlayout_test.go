package tui

import "testing"

func TestNonLatinLayout(t *testing.T) {
	t.Parallel()
	d := start(t, 80, 24, nil).press("т").sees(layoutHint)
	d.open(countsID).misses(layoutHint).press("ν").sees(layoutHint)
	d.press("?").misses(layoutHint).press("й").sees(layoutHint)
	d.press("esc").misses(layoutHint).press(":", "т", "ν").sees("тν").misses(layoutHint)
}
