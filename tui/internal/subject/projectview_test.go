//go:build medium

package subject

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

func TestStatusCountsFailedRecords(t *testing.T) {
	r := Results{Ran: &stepper.Ran{}, Report: &review.Report{Records: 2, Failed: 2}}
	if got := r.Status(); !strings.Contains(got, "2 records failed") {
		t.Errorf("got %q", got)
	}
}

func TestStatusSaysNoFindingsOnlyIfThereIsNoWarning(t *testing.T) {
	one, two := make([]review.Gap, 1), make([]review.Gap, 2)
	printed := stepper.Ran{Warnings: make([]dataflow.Mistake, 1)}
	for _, c := range []struct {
		name   string
		ran    stepper.Ran
		report review.Report
		want   string
	}{
		{"clean", stepper.Ran{}, review.Report{}, "no findings"},
		{"in the review", stepper.Ran{}, review.Report{Warnings: two}, "• 2 warnings"},
		{"in the output", printed, review.Report{}, "• 1 warning"},
		{"in both", printed, review.Report{Warnings: one}, "• 1 warning"},
		{"incomplete", printed, review.Report{Warnings: one, Incomplete: true}, "• 1 warning"},
		{"failed read", stepper.Ran{}, review.Report{FailedReads: 1}, "• 1 read failed"},
		{"failed run", stepper.Ran{Wrong: "Main failed"}, review.Report{}, "• the run failed"},
	} {
		status := Results{Ran: &c.ran, Report: &c.report}.Status()
		if got := ansi.Strip(status); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
