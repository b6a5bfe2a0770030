package program_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestUntestedClaimIsNotShownAsPassed(t *testing.T) {
	t.Parallel()
	const hashByID = `HashBy("id")`
	cases := []struct {
		id, claim string
		replace   []string
	}{
		{"find-the-counts", "a different number of tasks", []string{"out[task] = v", "out[task+1] = v"}},
		{"hash-and-global", "records are spread", []string{hashByID, hashByID + ", Global"}},
		{"hash-and-global", "the hash of the ID", []string{hashByID, "PartitionBy(func(any, int) int { return 0 })"}},
		{"schema-errors", "invalid data is still rejected", []string{"Long,", "Double,", "int64(age)", "age"}},
		{"mend-the-counts", "every count is on the task", []string{`HashPartition("*k1")`, "Filter(false)"}},
		{"subindex", "each write touches", []string{"SubSource(", "Filter(false), SubSource("}},
	}
	for _, c := range cases[:suite.Few(t, 1, len(cases))] {
		t.Run(c.id+"/"+c.claim, func(t *testing.T) {
			t.Parallel()
			isClaimed := func(check grade.Check) bool {
				return check.Status == grade.Passed && strings.Contains(check.Name, c.claim)
			}
			e := exercise(t, c.id)
			v, err := grader(t).Grade(t.Context(), e, e.Solution, patient)
			if err != nil || !slices.ContainsFunc(v.Checks, isClaimed) {
				t.Fatalf("the solution has no such check (error: %v)", err)
			}
			answer := strings.NewReplacer(c.replace...).Replace(string(e.Solution))
			v, err = grader(t).Grade(t.Context(), e, []byte(answer), patient)
			if err != nil {
				t.Fatal(err)
			}
			if v.Status != grade.NotYet || len(v.Checks) < 2 {
				t.Fatalf("the answer must run and then fail a check, but got %+v", v.Result)
			}
			if slices.ContainsFunc(v.Checks, isClaimed) {
				t.Error("the check is shown as passed")
			}
		})
	}
}
