package exercises

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
)

// storedCosts has the cost reports of the built-in solutions, so that a check does not measure them again. Each line is
// a result of MeasureReference. To regenerate the file, run "go generate ./...".
//
//go:embed referencecosts.txt
var storedCosts string

// costKey identifies the source of a measurement, so that a changed exercise is measured again.
func (e *Exercise) costKey() string {
	h := sha256.New()
	h.Write(e.Solution)
	for _, f := range e.withWorkload(e.shared) {
		h.Write(f.Text)
	}
	return fmt.Sprintf("%s %x ", e.ID, h.Sum(nil)[:8])
}

// storedCost returns the cost report of the solution, or nil if it must be measured.
func (e *Exercise) storedCost() (report *cost.Report) {
	_, rest, _ := strings.Cut(storedCosts, e.costKey())
	line, _, _ := strings.Cut(rest, "\n")
	if json.Unmarshal([]byte(line), &report) != nil {
		return nil
	}
	return report
}

// MeasureReference measures the solution of an exercise with a workload, and returns its line in referencecosts.txt.
func (e *Exercise) MeasureReference(ctx context.Context, g Grader, o Options) (string, error) {
	v, err := g.Grade(ctx, e.withGraderBody(reportCost), e.Solution, o)
	if err != nil {
		return "", err
	} else if v.Cost == nil {
		return "", fmt.Errorf("measure the solution of %s: %s %v", e.ID, v.Reason, v.Checks)
	}
	for i := range v.Cost.Operations { // a comparison never shows the solution's statements
		op := &v.Cost.Operations[i]
		op.Lines = nil
		if op.Growth != nil {
			op.Growth.Base.Lines, op.Growth.MoreTasks.Lines = nil, nil
		}
	}
	text, err := json.Marshal(v.Cost)
	return e.costKey() + string(text) + "\n", err
}
