package tui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tour"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestRouteDecidesWhatComesNext selects a route through the course, and presses "n" (next) until the end. That must
// visit exactly the route's lessons and exercises, in order.
func TestRouteDecidesWhatComesNext(t *testing.T) {
	h := newHarness(t, 80, 24)
	for _, id := range []string{"half-day", "two-day", "core", "design"} {
		h.press("r").has("ramaworkshop · " + id)
		c, p := h.workshop.Course, h.workshop.Progress
		var got, want []int
		var listed []int
		for n, chapter := range c.Chapters {
			h.workshop.home.open[n] = true
			for _, l := range c.Route.LessonsOf(chapter) {
				want = append(want, c.Find("lesson:"+l.ID))
				for _, e := range l.On(c.Route).Exercises {
					want = append(want, c.Find("exercise:"+e))
				}
			}
			if chapter.ID == c.Route.FinaleChapter {
				want = append(want, c.Finale())
			}
		}
		for _, row := range h.workshop.home.rows(c) {
			if row.item >= 0 {
				listed = append(listed, row.item)
			}
		}
		if clear(h.workshop.home.open); !slices.Equal(listed, want) {
			t.Errorf("%s: listed %v, want %v", id, listed, want)
		}
		for n := c.Next(p); n >= 0 && len(got) <= len(want); n = c.After(n, p) {
			if got = append(got, n); c.Items[n].Exercise != nil {
				p.Status[c.Items[n].Exercise.ID] = workshop.Passed
			} else if c.Items[n].IsFinale() {
				p.Lessons["finale"] = workshop.LessonRecord{Status: workshop.Done}
			}
		}
		if !slices.Equal(got, want) || len(want) == len(c.Items) {
			t.Errorf("%s: visited %v, want %v", id, got, want)
		}
		if strings.Contains(h.text(), "Production") && id != "two-day" {
			t.Errorf("%s lists a chapter that is not on the route", id)
		}
	}
	h.press("r").has("On your own", "Route full")
}

func TestTourOffersCore(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).press("T")
	toEnd := slices.Repeat([]string{"enter"}, len(tour.Steps)-1)
	h.press(toEnd...).has("r for core, the recommended route").press("r").has("ramaworkshop · core")
	h.press("T").press(toEnd...).has("Press enter to finish.")
}

// TestPlainFollowsCore changes the route while an exercise is open.
func TestPlainFollowsCore(t *testing.T) {
	suite.OnlyMedium(t)
	h := newHarness(t, 80, 24)
	out := transcript(t, h.workshop.Folder, h.set.env, "tour", "q", "open remove-list", "route core", "skip", "next", "list")
	want := `(?s)type "route core".*Write the last handler.*Review: the to-do app.*Chapter 6.*subindexing.*remove-list.*Chapter 7`
	if !regexp.MustCompile(want).MatchString(out) {
		t.Errorf("plain mode printed:\n%s", out)
	}
}

func TestHeldSolution(t *testing.T) {
	h := newHarness(t, 120, 36)
	hold := func(on bool) {
		if err := h.workshop.Folder.HoldSolutions([]*exercises.Exercise{h.workshop.Folder.Catalog.Find(countsID)}, on); err != nil {
			t.Fatal(err)
		}
	}
	hold(true)
	h.open(countsID).press("s").has("is held back")
	if h.press("s"); h.over != nil || strings.Contains(h.text(), "s solution") {
		t.Errorf("the solution is shown or offered:\n%s", h.text())
	}
	out := transcript(t, h.workshop.Folder, h.set.env, "open "+countsID, "solution", "solution")
	if !strings.Contains(out, "is held back") || strings.Contains(out, "Diff") {
		t.Errorf("plain mode printed %q", out)
	}
	hold(false) // release the solution, as a command in another terminal would
	h.press("s").has("Solution: ")
}

func TestPreviewCutsNoDiagram(t *testing.T) {
	h := newHarness(t, 120, 36)
	h.press("/").typed("suppose that ada moves").has("append ─▶ depot").press("esc")
	for n := range h.workshop.Course.Items {
		h.workshop.home.turnTo(h.workshop.Course, n)
		for _, l := range h.workshop.home.preview(62, 200, h.workshop.Course, h.workshop.TaskText) {
			if strings.HasSuffix(strings.TrimSpace(ansi.Strip(l)), "›") {
				t.Errorf("%s: %q is cut", h.workshop.Course.Items[n].ID(), l)
			}
		}
	}
}
