package tui

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
)

func TestNotesFold(t *testing.T) {
	const end = "which tasks share a thread"
	for _, w := range []int{60, 80, 120} {
		h := newHarness(t, w, 24)
		h.workshop.openItem(h.workshop.Course.Find("lesson:tasks"))
		h.press("end").has("Difference from Rama.", "(d expands)")
		text := func() string {
			return strings.Join(strings.Fields(strings.ReplaceAll(h.text(), "│", " ")), " ")
		}
		top := func() string { return ansi.Strip(h.lesson().lines(h.pageBody().w)[h.lesson().Top]) }
		before := top()
		if strings.Contains(text(), end) {
			t.Errorf("the note is not folded:\n%s", h.text())
		}
		if h.press("d"); top() != before {
			t.Errorf("expanding scrolled from %q to %q", before, top())
		}
		if h.press("end"); !strings.Contains(text(), end) {
			t.Errorf("the note is not expanded:\n%s", h.text())
		}
		h.press("d", "home", "/").typed("promise").press("enter").has("promise")
	}
}
