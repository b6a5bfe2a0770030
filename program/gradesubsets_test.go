package program_test

import (
	"regexp"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// A shortened run is only trustworthy if a correct answer would pass it. Every tenth seed checks that.
func TestShortenedScenariosAcceptSolutions(t *testing.T) {
	suite.OnlyLong(t)
	p := exercises.Proof{Solutions: true, Options: patient, Report: func(r exercises.ProofResult) {
		if r.Problem != "" {
			t.Errorf("%s, %s: %s %s", r.Exercise, r.File, r.Problem, r.Verdict.Reason)
		}
	}}
	p.Options.Seeds = []uint64{10, 20}
	shortens := regexp.MustCompile(`\.Omits|offer\(|\.sweep\(`)
	for _, e := range interpreted() {
		if shortens.Match(e.Grader) {
			p.IDs = append(p.IDs, e.ID)
		}
	}
	if _, err := p.Check(t.Context(), grader(t), exercises.All()); err != nil {
		t.Fatal(err)
	}
}
