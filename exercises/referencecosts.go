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

// storedCosts has the cost reports of the built-in solutions and designs, so that a check does not measure them again.
// It consists of the results of MeasureReference. To regenerate the file, run "go generate ./...".
//
//go:embed referencecosts.txt
var storedCosts string

// costKey identifies the source of a measurement, so that a changed exercise is measured again.
func (e *Exercise) costKey(source []byte) string {
	h := sha256.New()
	h.Write(source)
	for _, f := range e.withWorkload(e.shared) {
		h.Write(f.Text)
	}
	return fmt.Sprintf("%s %x ", e.ID, h.Sum(nil)[:8])
}

// storedCost returns the cost report of one of the references, or nil if it must be measured.
func (e *Exercise) storedCost(source []byte) (report *cost.Report) {
	_, rest, _ := strings.Cut(storedCosts, e.costKey(source))
	line, _, _ := strings.Cut(rest, "\n")
	if json.Unmarshal([]byte(line), &report) != nil {
		return nil
	}
	return report
}

// references returns the programs with which an answer is compared.
func (e *Exercise) references() (sources [][]byte) {
	if !e.IsBrief {
		return [][]byte{e.Solution}
	}
	for _, d := range e.Designs() {
		sources = append(sources, d.Source)
	}
	return sources
}

// MeasureReference measures the solution of an exercise with a workload, or the designs of a brief. It returns the
// exercise's lines in referencecosts.txt.
func (e *Exercise) MeasureReference(ctx context.Context, g Grader, o Options) (lines string, err error) {
	for _, source := range e.references() {
		line, err := e.costLine(ctx, g, source, o)
		if err != nil {
			return "", err
		}
		lines += line
	}
	return lines, nil
}

func (e *Exercise) costLine(ctx context.Context, g Grader, source []byte, o Options) (string, error) {
	v, err := g.Grade(ctx, e.withGraderBody(reportCost), source, o)
	if err != nil {
		return "", err
	} else if v.Cost == nil {
		return "", fmt.Errorf("measure a reference of %s: %s %v", e.ID, v.Reason, v.Checks)
	}
	for i := range v.Cost.Operations { // a comparison never shows the solution's statements
		op := &v.Cost.Operations[i]
		op.Lines = nil
		if op.Growth != nil {
			op.Growth.Base.Lines, op.Growth.MoreTasks.Lines = nil, nil
		}
	}
	text, err := json.Marshal(v.Cost)
	return e.costKey(source) + string(text) + "\n", err
}
