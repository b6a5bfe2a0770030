package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
)

func TestSpacePagesATask(t *testing.T) {
	h := newHarness(t, 80, 24).open("sign-up")
	h.press("space").has("Already at the bottom.")
	h.open("find-the-counts").press("1")
	b := h.bench()
	task := b.scrollOf(pane.Task)
	if !task.Below || strings.Contains(h.text(), "File   ") {
		t.Fatalf("the task fits:\n%s", h.text())
	}
	for range 5 {
		h.press("space")
	}
	if h.has("File   ", "Already at the bottom."); b.Playing != 0 {
		t.Error("space plays the run from the task")
	}
	h.open(countsID).press("3", "space")
	if h.bench().Playing == 0 {
		t.Error("space does not play the run from its pane")
	}
}
