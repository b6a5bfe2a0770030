package course

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// walk takes the items to which the key n leads, from the chapter list until the summary, and returns their IDs.
func walk(t *testing.T, c *Course, p *grading.Progress) (visited []string) {
	t.Helper()
	for at := c.Next(p); at >= 0; at = c.After(at, p) {
		if visited = append(visited, c.Items[at].ID()); len(visited) > 3*len(c.Items) || !c.OnRoute(at) {
			t.Fatalf("on %s, the summary does not follow %q", c.Route.ID, visited)
		}
		if c.OnWay(at, p) {
			p.Place = c.Items[at].ID()
		}
		take(c.Items[at], p)
	}
	return visited
}

// randomProgress returns a learner who has taken some of the items, and has stopped anywhere.
func randomProgress(c *Course, rng *rand.Rand) *grading.Progress {
	p := &grading.Progress{Status: map[string]grade.Status{}, Lessons: workshop.LessonRecords{}}
	exercises, others := []float64{0.5, 0.95, 1}[rng.IntN(3)], rng.Float64()
	for _, it := range c.Items {
		switch {
		case it.Exercise != nil && rng.Float64() < exercises:
			p.Status[it.Exercise.ID] = []grade.Status{workshop.Passed, workshop.Skipped}[rng.IntN(2)]
		case it.Lesson != nil && rng.Float64() < others:
			take(it, p)
		}
	}
	if rng.IntN(4) > 0 {
		p.Place = c.Items[rng.IntN(len(c.Items))].ID()
	}
	return p
}

// Whatever the progress, n in the chapter list leads to everything that is left, and then to the summary.
func TestNextReachesAllThatIsLeft(t *testing.T) {
	for _, r := range lessons.Routes() {
		c := courseOn(r.ID)
		for seed := range suite.Few(t, 15, 300) {
			p := randomProgress(c, rand.New(rand.NewPCG(uint64(seed), 0)))
			for round := 0; !c.Finished(p); round++ {
				if round > 3 {
					t.Fatalf("on %s with seed %d, n keeps leading to %q", r.ID, seed, walk(t, c, p))
				}
				walk(t, c, p)
			}
			for n, it := range c.Items {
				isLeft := it.IsFinale() && p.Lessons.Finale() != workshop.Done ||
					it.Lesson != nil && c.isReview(n) && !p.Lessons[it.Lesson.ID].Read
				if c.OnRoute(n) && isLeft || c.open(n, p) {
					t.Errorf("on %s with seed %d, %s is left", r.ID, seed, it.ID())
				}
			}
		}
	}
}

func TestUnreadReviewsDoNotBlockTheSummary(t *testing.T) {
	for _, r := range lessons.Routes() {
		c := courseOn(r.ID)
		p := stoppedAt(c, c.Last())
		p.Lessons = workshop.LessonRecords{"finale": {Status: workshop.Skipped}}
		p.Place = ""
		var visited []int
		for at := c.Next(p); at >= 0; at = c.After(at, p) {
			if slices.Contains(visited, at) {
				t.Fatalf("on %s, n returns to %s", r.ID, c.Items[at].ID())
			}
			visited = append(visited, at)
		}
		for n, it := range c.Items {
			if it.Lesson != nil && c.OnRoute(n) && c.isReview(n) && !slices.Contains(visited, n) {
				t.Errorf("on %s, n passes over %s", r.ID, it.ID())
			}
		}
	}
}

func TestNextReturnsToTheFinale(t *testing.T) {
	c := courseOn(lessons.CoreRoute)
	finale, update, review := c.Finale(), c.Find("exercise:first-update"), c.Find("lesson:deploy-review")
	for status, isDue := range map[grade.Status]bool{
		"": true, workshop.Started: true, workshop.Done: false, workshop.Skipped: false,
	} {
		p := stoppedAt(c, finale)
		p.Lessons["finale"] = workshop.LessonRecord{Status: status}
		for _, got := range []int{c.Next(p), c.After(review, p), c.After(c.Last(), p)} {
			if (got == finale) != isDue {
				t.Errorf("with the status %q, n leads to item %d; the finale is %d", status, got, finale)
			}
		}
	}
	p := stoppedAt(c, update)
	if got := c.After(review, p); got == finale {
		t.Error("n leads to the finale before its exercise is passed or skipped")
	}
	p = stoppedAt(c, finale)
	p.Lessons["finale"], p.Place = workshop.LessonRecord{Status: workshop.Started}, "lesson:logs"
	delete(p.Status, "first-module")
	if c.Next(p) != finale || c.After(update, p) != finale {
		t.Error("n does not return to a finale that has begun")
	}
}

func TestLearnerWhoSkippedAllExercisesReadsAllLessons(t *testing.T) {
	c := courseOn(lessons.CoreRoute)
	p := &grading.Progress{Status: map[string]grade.Status{}, Lessons: workshop.LessonRecords{}}
	var want []string
	for _, n := range c.Order {
		if it := c.Items[n]; it.Exercise != nil {
			p.Status[it.Exercise.ID] = workshop.Skipped
		} else if c.OnRoute(n) && c.Rank(n) >= c.Rank(c.Find("lesson:overview-review")) {
			want = append(want, it.ID())
		}
	}
	if got := walk(t, c, p); !slices.Equal(got[max(0, len(got)-len(want)):], want) {
		t.Errorf("n leads to %q, want %q", got, want)
	}
}
