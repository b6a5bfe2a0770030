package exercises

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Verdict is what grading a file of an exercise came to.
type Verdict struct {
	ID      string `json:"id"`
	Chapter string `json:"chapter"`
	grade.Result
	// Output is what the program printed.
	Output     string `json:"output"`
	DurationMS int64  `json:"duration_ms"`
	// Omitted explains why files of the answer were not graded.
	Omitted []string `json:"omitted,omitempty"`
	// Failing describes the records that are failing on the learner's cluster. It does not affect the Status, and a
	// Grader does not set it.
	Failing []Failing `json:"failing,omitempty"`
	// SolutionChecks is the number of checks that the reference solution passes, or 0 if that is not recorded. A wrong
	// answer can get fewer checks, because a grader may stop at a failure.
	SolutionChecks int `json:"solution_checks,omitempty"`
	// Comparison is for the result of Exercise.Compare. A Grader does not set it.
	Comparison *Comparison `json:"comparison,omitempty"`

	// Journal is what happened in the run that the checks are of.
	Journal []*journal.Entry `json:"-"`
	// Labels is moved here from the Result: like the journal that it describes, it is not printed.
	Labels grade.Labels `json:"-"`
}

// Failing describes the failing records of one module. Its fields can contain users' text, which is not escaped.
type Failing struct {
	Text string `json:"text"`
	// Advice introduces Command, which is quoted for a shell.
	Advice  string `json:"advice"`
	Command string `json:"command"`
}

// LinkLessons gives each finding a lesson: the one about its cause if the course teaches that before the exercise, and
// otherwise the exercise's own. Go's compile errors get none.
func (v *Verdict) LinkLessons(chapters []*lessons.Chapter) {
	own, taught := "", map[string]bool{}
	for _, chapter := range chapters {
		for _, l := range chapter.Lessons {
			taught[l.ID] = own == ""
			if slices.Contains(l.Exercises, v.ID) {
				own = l.ID
			}
		}
	}
	for i := range v.Checks {
		c := &v.Checks[i]
		if c.Calls == nil { // the lesson of a brief explains its clients
			c.Lesson = cmp.Or(generalLessons[c.Code], c.Lesson)
		}
		if c.Status == grade.NotYet && c.Code != "compile" && !taught[c.Lesson] {
			c.Lesson = own
		}
	}
}

// generalLessons has the lessons for finding codes that any exercise can report.
var generalLessons = map[string]string{
	"state-in-memory":           "further",
	"unbalanced":                "hot-keys",
	"over-budget-balance":       "hot-keys",
	"over-budget-bytes-written": "subindexing",
	"over-budget-rows-read":     "no-scans",
}

// NotRun is the result of a file that did not get as far as the checks of its exercise: one check,
// failed by each of the mistakes.
func NotRun(check, code string, ms ...dataflow.Mistake) grade.Result {
	r := grade.Result{Status: grade.NotYet}
	for _, m := range ms {
		r.Checks = append(r.Checks, grade.Check{
			Name: check, Status: grade.NotYet, Code: code, Finding: m.Text, At: m.At,
		})
	}
	return r
}

// NewVerdict returns an empty verdict on an exercise.
func NewVerdict(e *Exercise) *Verdict {
	return &Verdict{
		ID: e.ID, Chapter: e.Chapter, Result: grade.Result{Checks: []grade.Check{}}, SolutionChecks: e.solutionChecks(),
	}
}
