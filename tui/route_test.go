package tui

import (
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestRouteDecidesWhatComesNext selects a route through the course, and presses "n" (next) until the end. That must
// visit exactly the route's lessons and exercises, in order.
func TestRouteDecidesWhatComesNext(t *testing.T) {
	h := newHarness(t, 80, 24)
	for _, id := range []string{"half-day", "two-day"} {
		h.press("r").has("ramaworkshop · " + id)
		c, p := h.course, h.progress
		var got, want []int
		for n := range c.items {
			if c.onRoute(n) {
				want = append(want, n)
			}
		}
		for n := c.next(p); n >= 0 && len(got) <= len(want); n = c.after(n, p) {
			if got = append(got, n); c.items[n].exercise != nil {
				p.status[c.items[n].exercise.ID] = workshop.Passed
			}
		}
		if !slices.Equal(got, want) || len(want) == len(c.items) {
			t.Errorf("%s: visited %v, want %v", id, got, want)
		}
		if strings.Contains(h.text(), "On your own") {
			t.Errorf("%s lists a chapter that is not on the route", id)
		}
	}
	h.press("r").has("On your own", "Route full")
}

func TestHeldSolution(t *testing.T) {
	h := newHarness(t, 120, 36)
	hold := func(on bool) {
		if err := h.shop.f.HoldSolutions([]*exercises.Exercise{h.shop.f.Catalog.Find(countsID)}, on); err != nil {
			t.Fatal(err)
		}
	}
	hold(true)
	h.open(countsID).press("s").has("is held back")
	if h.press("s"); h.over != nil || strings.Contains(h.text(), "s solution") {
		t.Errorf("the solution is shown or offered:\n%s", h.text())
	}
	var out strings.Builder
	p := &plain{shop: h.shop, course: h.course, progress: h.progress, item: h.bench.item, out: &out, hinted: true}
	if _ = p.solution(nil); !strings.Contains(out.String(), "is held back") || strings.Contains(out.String(), "Diff") {
		t.Errorf("plain mode printed %q", out.String())
	}
	hold(false) // release the solution, as a command in another terminal would
	h.press("s").has("Solution: ")
}

func TestPreviewCutsNoDiagram(t *testing.T) {
	h := newHarness(t, 120, 36)
	h.press("down", "down").has("│ query topol. │")
	for n := range h.course.items {
		h.home.turnTo(h.course, n)
		for _, l := range h.home.preview(62, 200, h.course, h.taskText) {
			if strings.HasSuffix(strings.TrimSpace(ansi.Strip(l)), "›") {
				t.Errorf("%s: %q is cut", h.course.items[n].id(), l)
			}
		}
	}
}
