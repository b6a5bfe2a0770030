package program_test

import (
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// The child process enforces its own limit, so the limit must be in force before any of the learner's code runs.
func TestEndlessInitialization(t *testing.T) {
	e := exercise(t, "mend-the-counts")
	endless := []byte(string(e.Solution) + "\nvar _ = func() int { for {} }()\n")
	check := func(t *testing.T, g exercises.Grader, native bool) {
		v, err := g.Grade(t.Context(), e, endless, exercises.Options{Timeout: 300 * time.Millisecond, Native: native})
		if err != nil || v.Status != grade.NotYet || v.Checks[0].Code != "deadline" {
			t.Errorf("got %+v, %v", v, err)
		}
	}
	t.Run("bulk", func(t *testing.T) {
		g := program.NewBulkGrader()
		defer g.Close()
		check(t, g, false)
	})
	t.Run("compiled", func(t *testing.T) {
		suite.OnlyLong(t)
		suite.ShareBuildCache(t)
		check(t, grader(t), true)
	})
}
