package program_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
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
		{"first-module", "visits are counted", []string{`HashPartition("*name")`, "Filter(false)"}},
		{"exactly-once", "plays are counted", []string{"LocalTransform(", "Filter(false), LocalTransform("}},
	}
	for _, c := range cases {
		t.Run(c.id+"/"+c.claim, func(t *testing.T) {
			t.Parallel()
			e := exercise(t, c.id)
			answer := strings.NewReplacer(c.replace...).Replace(string(e.Solution))
			v, err := grader(t).Grade(t.Context(), e, []byte(answer), patient)
			if err != nil {
				t.Fatal(err)
			}
			if v.Status != grade.NotYet || len(v.Checks) < 2 {
				t.Fatalf("the answer must run and then fail a check, but got %+v", v.Result)
			}
			for _, check := range v.Checks {
				if check.Status == grade.Passed && strings.Contains(check.Name, c.claim) {
					t.Errorf("%q is shown as passed", check.Name)
				}
			}
		})
	}
}
