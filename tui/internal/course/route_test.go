package course

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// stoppedAt returns the progress of a learner who has taken every exercise and review before an item, in the order of c.
func stoppedAt(c *Course, item int) *grading.Progress {
	p := &grading.Progress{Place: c.Items[item].ID(), Status: map[string]grade.Status{}, Lessons: workshop.LessonRecords{}}
	for _, n := range c.Order[:c.Rank(item)] {
		if it := c.Items[n]; it.Lesson == nil || it.Lesson.MayAsk() || it.IsFinale() {
			take(it, p)
		}
	}
	return p
}

// take passes an exercise, finishes the finale, or reads a lesson to its end.
func take(it Item, p *grading.Progress) {
	switch {
	case it.Exercise != nil:
		p.Status[it.Exercise.ID] = workshop.Passed
	case it.IsFinale():
		p.Lessons[it.Lesson.ID] = workshop.LessonRecord{Status: workshop.Done}
	default:
		p.Lessons[it.Lesson.ID] = workshop.LessonRecord{Read: true}
	}
}

func TestResumingAtAPostponedLesson(t *testing.T) {
	full, core := New(lessons.All(), exercises.All()), New(lessons.All(), exercises.All())
	for _, r := range lessons.Routes() {
		if r.ID == lessons.CoreRoute {
			core.SetRoute(r)
		}
	}
	for place, want := range map[string]string{
		"lesson:running-a-module": "lesson:overview-review",
		"exercise:connections":    "lesson:overview-review",
		"lesson:the-goal":         "lesson:overview-review",
		"lesson:subindexing":      "lesson:pstates-review",
		"lesson:taking-apart":     "lesson:branches",
		"lesson:who-goes-on":      "lesson:dataflow-review",
		"lesson:loops":            "lesson:dataflow-review",
		"lesson:recursion":        "lesson:dataflow-review",
	} {
		if got := core.Items[core.Next(stoppedAt(full, full.Find(place)))].ID(); got != want {
			t.Errorf("after reaching %s in the order of the course, core resumes at %s, want %s", place, got, want)
		}
	}
	for _, n := range core.Order {
		if got := core.Next(stoppedAt(core, n)); core.OnRoute(n) && got != n {
			t.Errorf("after reaching %s on core, it resumes at %s", core.Items[n].ID(), core.Items[got].ID())
		}
	}
}

// TestResumingPassesOverNoExercise stops at every item of one route, and resumes on each route. That includes the places
// of earlier releases, whose lessons have kept their IDs and their order.
func TestResumingPassesOverNoExercise(t *testing.T) {
	var courses []*Course
	for _, r := range lessons.Routes() {
		c := New(lessons.All(), exercises.All())
		c.SetRoute(r)
		courses = append(courses, c)
	}
	full := courses[0]
	for _, c := range courses {
		for _, from := range []*Course{full, c} {
			for _, n := range from.Order {
				if !from.OnRoute(n) {
					continue
				}
				p := stoppedAt(from, n)
				next := c.Next(p)
				for _, before := range c.Order[:c.Rank(next)] {
					if c.open(before, p) && (from == c || c.Items[next].Exercise == nil) {
						t.Errorf("from %s on %s, %s resumes at %s, after %s",
							p.Place, from.Route.ID, c.Route.ID, c.Items[next].ID(), c.Items[before].ID())
						break
					}
				}
			}
		}
	}
}

// TestReviewsFollowTheirChapters continues from each exercise, as the key n does.
func TestReviewsFollowTheirChapters(t *testing.T) {
	for _, r := range lessons.Routes() {
		c := New(lessons.All(), exercises.All())
		c.SetRoute(r)
		for at := c.Neighbour(-1, 1); c.Neighbour(at, 1) >= 0; at = c.Neighbour(at, 1) {
			want := c.Neighbour(at, 1)
			if got := c.After(at, stoppedAt(c, want)); got != want {
				t.Errorf("on %s, item %d follows %s, want %s", r.ID, got, c.Items[at].ID(), c.Items[want].ID())
			}
		}
	}
}

func TestReviewsAmongSettledExercises(t *testing.T) {
	for _, tc := range []struct{ route, passedUpTo, from, want string }{
		{"core", "exercise:three-nodes", "exercise:four-edits", "lesson:pstates-review"},
		{"core", "exercise:three-nodes", "lesson:pstates-review", "lesson:nodes"},
		{"core", "exercise:analytics", "exercise:remove-list", "lesson:todo-app-review"},
		{"core", "lesson:deploy-review", "lesson:overview-review", "lesson:deploy-review"},
		{"full", "exercise:my-lists", "exercise:analytics", "lesson:microbatches-review"},
		{"full", "lesson:moving-to-rama", "exercise:diagnose", "lesson:your-repository"},
		{"full", "lesson:moving-to-rama", "lesson:design-review", "lesson:moving-to-rama"},
	} {
		c := New(lessons.All(), exercises.All())
		for _, r := range lessons.Routes() {
			if r.ID == tc.route {
				c.SetRoute(r)
			}
		}
		if got := c.After(c.Find(tc.from), stoppedAt(c, c.Find(tc.passedUpTo))); got != c.Find(tc.want) {
			t.Errorf("%+v: got item %d, want %d", tc, got, c.Find(tc.want))
		}
	}
}
