package course

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

func courseOn(route string) *Course {
	c := New(lessons.All(), exercises.All())
	c.SetRoute(lessons.FindRoute(route))
	return c
}

func TestDesignStartsAtItsBeginning(t *testing.T) {
	core, design := courseOn(lessons.CoreRoute), courseOn(lessons.DesignRoute)
	p := stoppedAt(core, core.Find("lesson:conclusion"))
	for _, n := range core.Order {
		if !core.OnRoute(n) {
			if e := core.Items[n].Exercise; e != nil {
				delete(p.Status, e.ID)
			}
		}
	}
	for _, place := range []string{"lesson:conclusion", "exercise:first-update", "exercise:fishing-contest"} {
		p.Place = place
		if got := design.Items[design.Next(p)].ID(); got != "lesson:range-queries" {
			t.Errorf("from %s, design starts at %s", place, got)
		}
	}
}

func TestSummaryOffersDesignFirst(t *testing.T) {
	for _, r := range lessons.Routes() {
		c := courseOn(r.ID)
		summary := c.Summary(stoppedAt(c, c.Find("lesson:conclusion")), Recap{}, Offers{})
		_, first, _ := strings.Cut(summary, "\n1. ")
		first, _, _ = strings.Cut(first, "\n")
		if strings.Contains(first, "`ramaworkshop route design`") != (r.ID == lessons.CoreRoute) {
			t.Errorf("on %s, the first step is %q", r.ID, first)
		}
	}
}

// TestEarlierGraduateOfCore has passed every exercise that core had in v0.12.0, and has seen the finale.
func TestEarlierGraduateOfCore(t *testing.T) {
	c := courseOn(lessons.CoreRoute)
	const want = "lesson:from-an-empty-file lesson:what-records-carry lesson:briefs exercise:fishing-contest " +
		"lesson:your-own-review lesson:conclusion"
	for _, place := range []string{"lesson:deploy-review", "exercise:first-update"} {
		p := stoppedAt(c, c.Find("lesson:conclusion"))
		p.Place = place
		delete(p.Status, "fishing-contest")
		delete(p.Lessons, "your-own-review")
		if got := strings.Join(walk(t, c, p), " "); got != want {
			t.Errorf("from %s, the course continues with %s", place, got)
		}
		summary := c.Summary(p, Recap{Saw: "nothing was lost"}, Offers{})
		if !strings.Contains(summary, "In the failover, nothing was lost") || strings.Contains(summary, "not finished") {
			t.Errorf("the summary has forgotten the finale:\n%s", summary)
		}
	}
}

// TestPlacesThatLeftCore stops at the items that followed the to-do app on core in v0.12.0.
func TestPlacesThatLeftCore(t *testing.T) {
	c := courseOn(lessons.CoreRoute)
	const want = "lesson:at-least-once"
	for _, place := range []string{
		"lesson:once-and-last", "lesson:recursion", "exercise:fib", "lesson:taking-apart", "lesson:loops",
		"exercise:explode-map",
	} {
		p := stoppedAt(c, c.Find(want))
		p.Place = place
		if got := c.Items[c.Next(p)].ID(); got != want {
			t.Errorf("from %s, core resumes at %s", place, got)
		}
	}
}

func TestResumingInTheClosingLessons(t *testing.T) {
	c := courseOn(lessons.FullRoute)
	for _, place := range []string{"lesson:your-repository", "lesson:moving-to-rama", "lesson:conclusion"} {
		p := stoppedAt(c, c.Find(place))
		delete(p.Status, "first-module")
		if got := c.Items[c.Next(p)].ID(); got != place {
			t.Errorf("with an earlier exercise open, %s resumes at %s", place, got)
		}
	}
}
