package grade

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// observeReads repeats a failed run up to its first failed check, and returns its reads, or nil.
// Only the repetition is observed, so a correct answer pays nothing.
func observeReads(ctx context.Context, grader func(t *T), o Options, graded *outcome) *observedReads {
	failed := graded.failure()
	if o.FailFast || graded.memory.requests == 0 || failed.Faults != "" || failed.History != "" {
		return nil
	}
	if runenv.RealDataOpens() > answer.realDataOpens { // a repetition could change that data again
		return nil
	}
	// The verdict must arrive in time even if the repetition does not finish.
	ctx, cancel := withEarlierDeadline(ctx)
	defer cancel()
	env := runenv.Get()
	env.Stdout = io.Discard
	defer runenv.Set(runenv.Set(env))
	o.FailFast, o.Progress = true, nil
	o.Seeds, o.Journal = []uint64{graded.Seed}, func([]*journal.Entry) {} // record the steps of paths
	reads := runenv.ObserveReads()
	again := runSeed(ctx, grader, graded.Seed, o, &memory{brief: true})
	missing := reads.Stop(true)
	if ctx.Err() != nil || again.failure().Name != failed.Name {
		return nil
	}
	graded.evidence = cmp.Or(graded.evidence, again.evidence) // the graded run may not have recorded decisions
	return &observedReads{reads, missing}
}

type observedReads struct {
	*runenv.Reads
	missing []dataflow.Mistake
}

// reasons explains why reads found nothing. Of a statement that led to the wrong value, it describes that execution.
func (r *observedReads) reasons(why history.Explanation) (reasons []dataflow.Mistake) {
	if r == nil {
		return nil
	}
	accesses := map[string]*journal.Entry{}
	misplaced := r.Misplaced(func(at string, key any, task int) bool {
		if _, known := accesses[at]; !known {
			accesses[at] = why.AccessAt(at)
		}
		if e := accesses[at]; e != nil {
			return e.Task == task && value.Equal(e.Path[0], key)
		}
		return true
	})
	for i, m := range slices.Concat(r.missing, misplaced) {
		// A client's path has no position, but may be the learner's. Graders explain their own misrouted selects.
		if own(m.At) || m.At == "" && i < len(r.missing) {
			if !strings.HasSuffix(m.Text, "?") {
				m.Text += "."
			}
			reasons = append(reasons, m)
		}
	}
	return reasons
}

// withFinding replaces the finding of the first failed check, and of the checks that repeat it.
func (o outcome) withFinding(at, text string) outcome {
	first := o.failure()
	for i, c := range o.Checks {
		if c.Status == NotYet && c.Finding == first.Finding && (c.Code != "" || c.Name == first.Name) {
			o.Checks[i].At, o.Checks[i].Finding = at, text
		}
	}
	return o
}
