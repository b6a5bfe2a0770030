package program_test

import (
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// TestElectionOpensAtFault checks that the findings about an election lead to the fault before it. The panes open at a
// finding's entry, and a later entry would show the answers.
func TestElectionOpensAtFault(t *testing.T) {
	t.Parallel()
	g, e := grader(t), exercise(t, "election")
	codes := []string{"unanswered", "other-term", "other-count", "other-entries", "other-fault", "other-moment"}
	for _, wrong := range e.Wrong() {
		if !slices.Contains(codes, wrong.Finding) {
			continue
		}
		v, err := g.Grade(t.Context(), e, wrong.Text, patient)
		if err != nil {
			t.Fatal(err)
		}
		failed := slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Code == wrong.Finding })
		fault := slices.IndexFunc(v.Journal, func(e *journal.Entry) bool { return e.Kind == journal.Fault })
		if failed < 0 || fault < 0 {
			t.Fatalf("%s: the finding or the fault is missing: %v", wrong.Finding, v.Checks)
		}
		if got, want := v.Checks[failed].Event, v.Journal[fault].ID; got != want {
			t.Errorf("%s leads to entry %d, want the fault at entry %d", wrong.Finding, got, want)
		}
	}
}
