package lessons

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestCourseQuestionsAreValid(t *testing.T) {
	for _, r := range Routes() {
		questions, tested := 0, 0
		for _, c := range All() {
			for _, l := range r.LessonsOf(c) {
				page := l.On(r).Page()
				for _, err := range page.QuestionErrors {
					t.Errorf("route %s: %v", r.ID, err)
				}
				for _, q := range page.Questions {
					if err := q.CheckContext(); err != nil {
						t.Errorf("route %s: %v", r.ID, err)
					}
					if questions++; q.Sample != nil {
						tested++
					}
				}
			}
		}
		t.Logf("route %s: %d of %d questions have a sample", r.ID, tested, questions)
		if 2*tested < questions && r.ID != DesignRoute { // no run can test a choice between designs
			t.Errorf("on the route %s, fewer than half of the questions have a sample", r.ID)
		}
	}
}

// TestChaptersEndWithReviews ignores the lessons that a route postpones to a chapter, and the routes half-day and
// design, which have only one review each.
func TestChaptersEndWithReviews(t *testing.T) {
	point := regexp.MustCompile(`(?m)^- [^\[]`)
	onlyReview := map[string]string{"half-day": "streams", DesignRoute: "capstone"}
	for _, r := range Routes() {
		for _, c := range All()[:13] {
			own := slices.DeleteFunc(slices.Clone(r.LessonsOf(c)), func(l *Lesson) bool { return l.Chapter != c.ID })
			if only, ok := onlyReview[r.ID]; len(own) == 0 || ok && c.ID != only {
				continue
			}
			review := own[len(own)-1].On(r)
			points, questions := len(point.FindAllString(review.Text, -1)), len(review.Page().Questions)
			_, next, _ := strings.Cut(review.Text, "## What comes next")
			if points < 1 || points > 5 || questions < 3 || questions > 5 || strings.TrimSpace(next) == "" {
				t.Errorf("on the route %s, the chapter %s ends with %s, which has %d points, %d questions, and then %q",
					r.ID, c.ID, review.ID, points, questions, next)
			}
		}
	}
}

// TestExperimentsAskWhatHappens looks for questions that start with an auxiliary verb, whose answer is yes or no.
func TestExperimentsAskWhatHappens(t *testing.T) {
	whether := regexp.MustCompile(
		`(?i)(\*\*|[.:?,]|, so) (is|are|was|were|do|does|did|can|could|will|would|has|should) [^.?]*\?`)
	for _, c := range All() {
		for _, l := range c.Lessons {
			for _, s := range l.Page().Samples {
				if q := whether.FindString(strings.Join(strings.Fields(s.Experiment.Text), " ")); q != "" {
					t.Errorf("%s: ask what happens, instead of %q", s.At, q)
				}
			}
		}
	}
}

func TestEveryChapterHasAnExperiment(t *testing.T) {
	for _, r := range Routes() {
		for _, c := range All() {
			hasExperiment := func(l *Lesson) bool { return strings.Contains(l.On(r).Text, "**Try it.**") }
			taken := slices.DeleteFunc(slices.Clone(r.LessonsOf(c)), func(l *Lesson) bool { return l.ID == "conclusion" })
			if len(taken) > 0 && !slices.ContainsFunc(taken, hasExperiment) {
				t.Errorf("on the route %s, the chapter %s has nothing to predict", r.ID, c.ID)
			}
		}
	}
}
