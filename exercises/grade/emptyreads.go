package grade

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// emptyReads repeats a failed run up to its first failed check, and returns the reasons why a read found nothing.
// Only the repetition is observed, so a correct answer pays nothing.
func emptyReads(ctx context.Context, grader func(t *T), o Options, graded *outcome) (reasons []dataflow.Mistake) {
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
	missing, misplaced := reads.Stop(true)
	if ctx.Err() != nil || again.failure().Name != failed.Name {
		return nil
	}
	graded.evidence = cmp.Or(graded.evidence, again.evidence) // the graded run may not have recorded decisions
	for i, m := range slices.Concat(missing, misplaced) {
		// A client's path has no position, but may be the learner's. Graders explain their own misrouted selects.
		if own(m.At) || m.At == "" && i < len(missing) {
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
