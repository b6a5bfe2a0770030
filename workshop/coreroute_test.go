package workshop

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

func coreRoute() *lessons.Route { return lessons.FindRoute(lessons.CoreRoute) }

// routeLessons returns the lessons of a route in order, as it shows them, after those of the route that it follows.
func routeLessons(r *lessons.Route) (taken []*lessons.Lesson) {
	if r.Follows != "" {
		taken = routeLessons(lessons.FindRoute(r.Follows))
	}
	for _, c := range lessons.StudyOrder(lessons.All()) {
		for _, l := range r.LessonsOf(c) {
			taken = append(taken, l.On(r))
		}
	}
	return taken
}

// ordinaryWords removes words that are used in their everyday sense, and not as terms.
var ordinaryWords = strings.NewReplacer("took turns", "", "Your turn", "", "History", "", "history", "")

// TestCoreAndDesignDefineTheirTerms looks for terms that a text can rely on in the whole course, but not on these
// routes. A text defines such a term by putting it in italics.
func TestCoreAndDesignDefineTheirTerms(t *testing.T) {
	course, read := (*lessons.Route)(nil).Order(lessons.All()), map[string]bool{}
	for _, l := range routeLessons(lessons.FindRoute(lessons.DesignRoute)) {
		read[l.ID] = true
		text := l.Text
		for _, id := range l.Exercises {
			e := exercises.All().Find(id)
			text += "\n" + e.Task + "\n" + strings.Join(e.Hints, "\n")
		}
		earlier := course[:slices.Index(course, lessons.Find(lessons.All(), l.ID))]
		for _, term := range lessons.TermsIn(ordinaryWords.Replace(text)) {
			italic := "*" + term.Word + "*"
			read[italic] = read[italic] || strings.Contains(text, italic)
			if slices.Contains(earlier, term.Lesson) && !read[term.Lesson.ID] && !read[italic] {
				t.Errorf("%s or its exercises use %q from the lesson %s", l.ID, term.Word, term.Lesson.ID)
			}
		}
	}
}

func TestStudyOrderHasEveryExercise(t *testing.T) {
	all := exercises.All()
	for _, r := range append(slices.Clone(lessons.Routes()), nil) {
		order := &exercises.Catalog{Exercises: StudyOrder(all, r)}
		if !slices.Equal(slices.Sorted(slices.Values(order.IDs())), slices.Sorted(slices.Values(all.IDs()))) {
			t.Errorf("%v: got %q", r, order.IDs())
		}
		byDirectory := func(a, b *exercises.Exercise) int {
			if a.Chapter != b.Chapter {
				return 0
			}
			return strings.Compare(a.Dir, b.Dir)
		}
		postpones := r == coreRoute() || r == lessons.FindRoute(lessons.DesignRoute)
		if !postpones && !slices.IsSortedFunc(order.Exercises, byDirectory) {
			t.Errorf("%v reorders a chapter: %q", r, order.IDs())
		}
	}
}

func TestNextAfterAnExerciseOffTheRoute(t *testing.T) {
	all := exercises.All()
	for after, want := range map[string]string{
		"connections": "find-the-partition", "predict-the-branches": "create-user", "groups": "create-user",
		"invoices": "build-the-value", "library": "analytics", "fib": "create-user",
	} {
		if got := new(Progress).nextAfter(all, coreRoute(), all.Find(after)); got.ID != want {
			t.Errorf("%s follows %s, want %s", got.ID, after, want)
		}
	}
}
