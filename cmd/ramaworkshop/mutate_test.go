package main

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestCourseMutants checks that the built-in graders reject every mutant, that is, every automatically altered copy of
// a solution. Mutants that are known to be equivalent to the solution are exempt.
func TestCourseMutants(t *testing.T) {
	suite.OnlyLong(t)
	var out strings.Builder
	cmd := newAuthorCheck()
	cmd.SetArgs([]string{"--mutate", builtInCourse})
	cmd.SetOut(&out)
	cmd.SilenceUsage = true
	if err := cmd.ExecuteContext(t.Context()); err != nil || !strings.Contains(out.String(), " killed") {
		t.Errorf("%v\n%s", err, &out)
	}
}
