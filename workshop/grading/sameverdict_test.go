package grading

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func TestSameVerdictIgnoresExplanations(t *testing.T) {
	result := func(c grade.Check) Result {
		return Result{Verdict: &exercises.Verdict{Result: grade.Result{Checks: []grade.Check{c}}}}
	}
	explained := result(grade.Check{Got: "1", Trace: new(grade.Trace), Suspects: new([]grade.Suspect), History: "h"})
	for c, want := range map[grade.Check]bool{
		{Got: "1"}:                          true,
		{Got: "1", Trace: new(grade.Trace)}: true,
		{Got: "2"}:                          false,
		{Got: "1", Finding: "other"}:        false,
	} {
		if got := explained.sameVerdict(result(c)); got != want {
			t.Errorf("%+v: same is %t, want %t", c, got, want)
		}
	}
}
