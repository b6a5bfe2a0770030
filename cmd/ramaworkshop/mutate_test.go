package main

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestCourseMutants makes small changes to the built-in solutions, and checks that the graders reject each changed copy
// (a mutant). Mutants that are known to behave like the solution are exempt.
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
