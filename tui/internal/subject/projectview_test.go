//go:build medium

package subject

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

func TestStatusCountsFailedRecords(t *testing.T) {
	r := Results{Ran: &stepper.Ran{}, Report: &review.Report{Records: 2, Failed: 2}}
	if got := r.Status(); !strings.Contains(got, "2 records failed") {
		t.Errorf("got %q", got)
	}
}
