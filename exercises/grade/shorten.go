package grade

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
)

// Omits reports whether a scenario of Separately must leave out a record. That is false in the graded run. After a
// failure, Separately omits as many records as it can, and reports the shortest run that fails the same check.
//
// The scenario must offer the same records in each run, and its expectations must hold for any subset of them. Every
// tenth seed tests that with random subsets.
func (t *T) Omits(record any) bool {
	if t.trial == nil {
		return false
	}
	_, kept := slices.BinarySearch(t.trial.kept, len(t.trial.offered))
	t.trial.offered = append(t.trial.offered, record)
	return t.trial.kept != nil && !kept
}

const (
	// Shortening may send shorteningFactor times as many records as the scenario has. Launching a cluster counts as
	// recordsPerLaunch records.
	shorteningFactor, recordsPerLaunch = 12, 3
	minShorteningBudget                = 300
	// listedRecords is the most that a finding lists.
	listedRecords = 8
)

// shorten replaces the failed run with one that has fewer records, if it finds one.
func (x *exploration) shorten() {
	if left, ok := timelimit.Remaining(x.ctx); ok { // a slow answer must still get its verdict
		ctx, cancel := timelimit.WithTimeout(x.ctx, left/4)
		defer cancel()
		x.ctx = ctx
	}
	want, offered := firstFailure(x.failed.checks), x.failed.trial.offered
	run := func(kept []int, record bool) *T {
		tr := *x.last
		x.kept, tr.Repeat = kept, record
		t := x.runOnce(&tr, record)
		got := firstFailure(t.checks)
		completed := x.ctx.Err() == nil && t.trial.abortReason == "" && !t.trial.plan.Abandoned()
		if !completed || got.Name != want.Name || got.Code != want.Code {
			return nil
		}
		return t
	}
	var kept []int
	for i := range offered {
		kept = append(kept, i)
	}
	budget := max(minShorteningBudget, shorteningFactor*len(offered))
	kept = sched.Shorten(kept, func(with []int) bool {
		budget -= len(with) + recordsPerLaunch
		return len(with) > 0 && budget >= 0 && x.ctx.Err() == nil && run(with, false) != nil
	})
	if len(kept) == len(offered) {
		return
	}
	t := run(kept, true)
	if t == nil {
		return
	}
	copy(offered, t.trial.offered) // generated IDs may differ between runs
	note := fmt.Sprintf("\nThe run shown has only %d of the %d generated records", len(kept), len(offered))
	if len(kept) > listedRecords {
		note += "."
	} else {
		note += ":"
		for n, i := range kept {
			record, _ := value.From(offered[i]) // the grader has appended it
			note += fmt.Sprintf("\n  %d. %s", n+1, brief.Printer{}.Record(record, maxRecordText))
		}
	}
	t.checks[slices.Index(t.checks, firstFailure(t.checks))].Finding += note
	x.failed = t
}

// trySubsets stops the grader if a scenario that has passed fails with a random subset of its records.
func (x *exploration) trySubsets() {
	random := rand.New(rand.NewPCG(x.parent.seed, 0))
	for size := x.offered / 2; size > 0; size /= 2 {
		x.kept = slices.Sorted(slices.Values(random.Perm(x.offered)[:size]))
		t := x.runOnce(x.last, x.alwaysRecord)
		if c := firstFailure(t.checks); c.Status == NotYet || t.trial.abortReason != "" {
			x.parent.stop("a scenario fails only when Omits leaves out records: " + c.Finding + t.trial.abortReason)
		}
	}
}

// maxRecordText keeps a listed record on two rows of 60 columns.
const maxRecordText = 100
