package tui

import (
	"os"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestOutdatedReadIsIgnored delivers two versions of the learner's file out of order. The UI must ignore the older
// version, which arrives last: it neither grades that version nor clears the notice on the screen.
func TestOutdatedReadIsIgnored(t *testing.T) {
	const old, current, notice = "package old\n", "package current\n", "Restored your file."
	h := newHarness(t, 80, 24).open(countsID)
	e := h.bench.exercise
	noMoreSaves := make(chan workshop.Saved)
	close(noMoreSaves)
	h.set.saved = noMoreSaves
	before := time.Now().Add(-time.Second)
	if err := os.WriteFile(h.shop.f.File(e), []byte(current), 0o644); err != nil {
		t.Fatal(err)
	}
	h.run(h.readFile(e, ""))
	for _, late := range []tea.Msg{
		savedMsg{Exercise: e, Text: []byte(old), At: before},
		fileMsg{exercise: e, text: []byte(old), at: before},
	} {
		h.notice = notice
		h.send(late)
		if graded := string(h.attempt(e).text); graded != current || h.notice != notice {
			t.Errorf("after %T: graded %q, notice %q", late, graded, h.notice)
		}
	}
	h.send(savedMsg{Exercise: e, Text: []byte(old), At: time.Now()})
	if graded := string(h.attempt(e).text); graded != old {
		t.Errorf("a new save is ignored: graded %q", graded)
	}
}
