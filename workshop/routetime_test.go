package workshop

import (
	"math"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// TestHalfDayFitsFourHours applies the method that docs/teaching.md states.
func TestHalfDayFitsFourHours(t *testing.T) {
	const wordsPerMinute, perExercise, perLine, tour, breaks = 150, 5, 0.5, 5, 20
	route := lessons.Routes()[1]
	total, allWords := 0.0, 0
	for i, b := range route.Blocks {
		minutes, words := 0.0, 0
		if i == 0 {
			minutes = tour
		}
		for _, id := range b.Lessons {
			words += len(strings.Fields(lessons.Find(lessons.All(), id).On(route).Text))
		}
		for _, id := range b.Exercises {
			e := exercises.All().Find(id)
			words += len(strings.Fields(e.Task))
			minutes += perExercise
			for _, edit := range linediff.Diff(strings.Split(string(e.Start), "\n"), strings.Split(string(e.Solution), "\n")) {
				if edit.Op == '+' {
					minutes += perLine
				}
			}
		}
		minutes += float64(words) / wordsPerMinute
		t.Logf("%s: %d words, %.1f minutes", b.Chapter, words, minutes)
		if math.Abs(minutes-float64(b.Minutes)) > 5 {
			t.Errorf("the route allows %d minutes for %s", b.Minutes, b.Chapter)
		}
		total, allWords = total+minutes, allWords+words
	}
	if t.Logf("total: %d words, %.0f minutes", allWords, total); total+breaks > 240 || route.Minutes()+breaks > 240 {
		t.Error("the route does not fit four hours")
	}
	if !route.Tour || !route.HasLesson("next-steps", "moving-to-rama") {
		t.Error("the route must include the tour and the closing lesson")
	}
}
