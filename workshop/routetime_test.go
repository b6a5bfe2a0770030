package workshop

import (
	"math"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// estimate applies the method that docs/teaching.md states, and checks the minutes of each block. It returns the time of
// the route, and the time at which each exercise starts.
func estimate(t *testing.T, route *lessons.Route) (total float64, starts map[string]float64) {
	const wordsPerMinute, perExercise, perLine, perQuestion, tour = 150, 5, 0.5, 1, 5
	reading := func(text string) float64 { return float64(len(strings.Fields(text))) / wordsPerMinute }
	starts = map[string]float64{}
	if route.Tour {
		total = tour
	}
	before := 0.0
	for _, b := range route.Blocks {
		for _, id := range b.Lessons {
			l := lessons.Find(lessons.All(), id).On(route)
			total += reading(l.Text)
			for _, q := range l.Page().Questions {
				total += perQuestion
				for _, part := range q.Parts {
					total -= reading(part.Markdown)
				}
			}
			for _, id := range l.Exercises {
				e := exercises.All().Find(id)
				starts[id] = total
				total += reading(e.Task) + perExercise
				for _, edit := range linediff.Diff(strings.Split(string(e.Start), "\n"), strings.Split(string(e.Solution), "\n")) {
					if edit.Op == '+' {
						total += perLine
					}
				}
			}
		}
		t.Logf("%s: %.1f minutes", b.Chapter, total-before)
		if math.Abs(total-before-float64(b.Minutes)) > 5 {
			t.Errorf("the route allows %d minutes for %s", b.Minutes, b.Chapter)
		}
		before = total
	}
	return total, starts
}

func TestCoreReachesTheAppInThreeHours(t *testing.T) {
	total, starts := estimate(t, coreRoute())
	first := starts["create-user"]
	t.Logf("the first handler starts after %.0f of %.0f minutes", first, total)
	if first == 0 || first > 180 {
		t.Error("the first handler does not come within three hours")
	}
	if total > 390 || coreRoute().Minutes() > 390 {
		t.Error("the route leaves too little of a day for breaks and experiments")
	}
}

func TestDesignTakesAboutFourHours(t *testing.T) {
	if total, _ := estimate(t, lessons.FindRoute(lessons.DesignRoute)); math.Abs(total-240) > 20 {
		t.Errorf("the route takes %.0f minutes", total)
	}
}

func TestHalfDayFitsFourHours(t *testing.T) {
	const breaks = 30
	route := lessons.Routes()[1]
	if total, _ := estimate(t, route); total+breaks > 240 || route.Minutes()+breaks > 240 {
		t.Errorf("the route takes %.0f minutes, and does not fit four hours", total)
	}
	if !route.Tour || !route.HasLesson("next-steps", "moving-to-rama") {
		t.Error("the route must include the tour and the closing lesson")
	}
}
