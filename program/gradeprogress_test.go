package program_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestGraderReportsProgressOnlyOfSearches checks that a grader reports "Searching for failures" if and only if it
// injects faults. Even a very short search must be reported.
func TestGraderReportsProgressOnlyOfSearches(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	g := grader(t)
	for id, searches := range map[string]bool{"create-user": true, "library": true, "arithmetic": false} {
		e, first := exercise(t, id), ""
		_, err := g.Grade(t.Context(), e, e.Solution, exercises.Options{Progress: func(text string) {
			if first == "" {
				first = text
			}
		}})
		if err != nil || strings.HasPrefix(first, "Searching for failures") != searches {
			t.Errorf("%s: first progress report %q, error %v", id, first, err)
		}
	}
}
