package stepper

import (
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// TestRates checks that the rate charts and the progress bar mark the stepper's current position in the journal.
func TestRates(t *testing.T) {
	t.Parallel()
	var es []journal.Entry
	for i := range 2000 {
		k := journal.Write
		if i < 1000 {
			k = journal.Append
		}
		es = append(es, journal.Entry{Kind: k, Object: "$$p", Path: []any{"a"}, New: int64(i), Offset: int64(i)})
	}
	tr := NewTravel(tuitest.Journal(1, es...))
	tr.GoTo(500)
	r := newRates(tr, 20)
	for i, want := range []string{"▇▇▇▇┃▇▇▇▇▇▁▁▁▁▁▁▁▁▁▁", "▁▁▁▁┃▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁", "▁▁▁▁┃▁▁▁▁▁▇▇▇▇▇▇▇▇▇▇"} {
		if got := ansi.Strip(r.all[i].chart(tr.cell(20))); got != want {
			t.Errorf("%s: got %s, want %s", ratedKinds[i].name, got, want)
		}
	}
	for _, w := range []int{1, 2, 80, 5000} {
		for _, n := range []int{0, 1, 500, len(tr.All)} {
			tr.GoTo(n)
			if got := draw.Width(tr.ProgressBar(w)); got != w {
				t.Errorf("the line is %d wide, not %d", got, w)
			}
		}
		if a, z := tr.PositionAt(0, w), tr.PositionAt(w-1, w); w > 1 && (a != 0 || z != len(tr.All)) {
			t.Errorf("on %d cells the ends stand for %d and %d", w, a, z)
		}
	}
}
