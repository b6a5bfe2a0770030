package exercises

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// workloadFile is the file that defines an exercise's Workload function. The cost report measures the operations that
// Workload performs.
const workloadFile = "workload.go"

// briefFile makes an exercise a brief. It has the declarations that the grader and the workload share.
const briefFile = "brief.go"

// reportCost is the body of the grader that measures an answer.
const reportCost = "t.ReportCost(Workload)"

// withWorkload returns the chapter's shared grader files, followed by the exercise's workload file, if any.
func (e *Exercise) withWorkload(chapter []File) []File {
	if e.Workload == nil {
		return chapter
	}
	return append(slices.Clip(chapter), File{unused(workloadFile, chapter), e.Workload})
}

// withGraderBody returns a copy of e whose Grade function consists of the given Go statement. This lets a cost
// measurement run as a grading job, with the same sandbox, limits and compiler.
func (e *Exercise) withGraderBody(statement string) *Exercise {
	m := &Exercise{ID: e.ID, Chapter: e.Chapter, Dir: e.Dir, ThirdParty: e.ThirdParty, Grader: fmt.Appendf(nil,
		`package main

import "github.com/ramaworkshop/ramaworkshop/exercises/grade"

func Grade(t *grade.T) { %s }
`, statement)}
	m.IsBrief = e.IsBrief
	m.helpers = func() []File { return needed(m.Grader, e.withWorkload(e.shared)) }
	return m
}

// referenceCost caches the cost report of an exercise's solution, or of a named design.
type referenceCost struct {
	sync.Mutex
	report *cost.Report
}

// Cost measures the cost of a learner's file that has passed the exercise, and compares it with the cost of the
// reference solution. A brief has no reference: see Compare. Cost returns nil if the exercise has no workload, or if
// the workload fails with this file. A non-nil error indicates a problem with the machine, never with the file.
func (e *Exercise) Cost(ctx context.Context, g Grader, file []byte, o Options) (*cost.Report, error) {
	if e.Workload == nil {
		return nil, nil
	}
	v, err := e.measure(ctx, g, file, o)
	if err != nil {
		return nil, err
	}
	return v.Cost, nil
}

// hasBudget reports whether the exercise's grader limits the cost of a solution by calling Budget.
func (e *Exercise) hasBudget() bool { return bytes.Contains(e.Grader, []byte(".Budget(")) }

// measure runs the exercise's workload on the program in file, and measures the cost. The returned verdict holds the
// cost report in its Cost field. If Cost is nil, the verdict's checks explain why.
func (e *Exercise) measure(ctx context.Context, g Grader, file []byte, o Options) (*Verdict, error) {
	m := e.withGraderBody(reportCost)
	var reference *cost.Report
	var referenceErr error
	var measuring sync.WaitGroup
	if !e.IsBrief {
		measuring.Go(func() { reference, referenceErr = e.cachedCost(ctx, g, e.Solution, e.reference, o.Timeout) })
	}
	v, err := g.Grade(ctx, m, file, Options{Beside: o.Beside, Native: o.Native, Timeout: o.Timeout})
	measuring.Wait()
	switch {
	case err != nil:
		return nil, err
	case referenceErr != nil:
		return nil, referenceErr
	case v.Cost == nil:
		v.Cost = limitExceededReport(v)
	case v.Cost.Scale != nil && reference != nil && reference.Scale != nil:
		if v.Cost.Compare(reference); e.hasBudget() {
			v.Cost.DropBudgetedNotes()
		}
	}
	return v, nil
}

// cachedCost returns the cost report of one of the exercise's own programs, which it measures at most once.
func (e *Exercise) cachedCost(
	ctx context.Context, g Grader, source []byte, r *referenceCost, timeout time.Duration,
) (*cost.Report, error) {
	if r == nil { // e has no cache, because it was not loaded by a Catalog
		r = &referenceCost{}
	}
	r.Lock()
	defer r.Unlock()
	if r.report == nil {
		r.report = e.storedCost(source)
	}
	if r.report == nil {
		v, err := g.Grade(ctx, e.withGraderBody(reportCost), source, Options{Timeout: timeout})
		if err != nil {
			return nil, err
		}
		r.report = v.Cost
	}
	return r.report, nil
}

// limitExceededReport returns the cost report for a measurement that ran out of time or memory. It returns nil if the
// measurement ended for another reason.
func limitExceededReport(v *Verdict) *cost.Report {
	for _, c := range v.Checks {
		if c.Code == string(sandbox.Deadline) || c.Code == string(sandbox.Memory) {
			n := cost.Note{Code: cost.TooExpensive, At: c.At, Text: "This design is too expensive to measure: " + c.Finding}
			r := cost.Summarize()
			r.Notes = append(r.Notes, n)
			return r
		}
	}
	return nil
}

// CostEvent finds the expensive event that the cost note n describes. To do so, it runs the workload again and records
// a journal. It returns the journal's entries and the event's ID. The ID is 0 if the journal ends before the event.
func (e *Exercise) CostEvent(
	ctx context.Context, g Grader, file []byte, o Options, n cost.Note,
) (entries []*journal.Entry, event int64, err error) {
	v, err := g.Grade(ctx, e.withGraderBody(fmt.Sprintf("t.RecordCost(Workload, %q)", n.Run)), file,
		Options{Beside: o.Beside})
	if err != nil || v.Cost == nil {
		return nil, 0, err
	}
	return v.Journal, n.Event(v.Cost), nil
}
