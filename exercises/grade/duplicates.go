package grade

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

const (
	// maxWindow is the largest deduplication window that LateDuplicates tests for. A module with a window of n
	// remembers only the last n IDs.
	maxWindow = 20_000
	// A module may remember IDs in a bounded set, which keeps only its latest elements. LateDuplicates shrinks such
	// sets to reducedSetLimit elements, so that they start to forget after a few records.
	reducedSetLimit = 20
	windowMargin    = 5
	// appendTimeLimit limits how long LateDuplicates appends records. Otherwise, a correct but slow module could exceed
	// the grader's time limit.
	appendTimeLimit = 3 * time.Second
)

// Duplicates configures LateDuplicates. It describes a depot whose records must take effect only once, even if a
// duplicate arrives much later.
type Duplicates struct {
	Module *rama.ModuleDef
	Depot  string
	// Prepare, if not nil, sets up any data that must exist before the test records are appended.
	Prepare func(c *rama.Cluster) error
	// Record returns the ith record. Records should differ only in their IDs.
	Record func(i int) any
	// Read reads a value from the module. Choose a value that changes if a record takes effect twice, such as a count.
	Read func(c *rama.Cluster) (any, error)
}

// LateDuplicates checks that a module still recognizes a duplicate after many other records. A module that remembers
// only the latest n IDs fails with the finding code "old-duplicate".
//
// The check treats each integer constant up to 20,000 in the learner's source as a possible n. It appends more than n
// records, and then repeats an early one. It also shrinks the module's bounded sets so that they overflow. If there are
// no such constants or sets, the check passes without running the module.
//
// Call LateDuplicates after checking that the module ignores an immediate duplicate. It returns true if the check
// passes. Otherwise, it stops the grader and does not return.
func (t *T) LateDuplicates(check string, d Duplicates) bool {
	if statusOf(t.checks) != Passed {
		t.stop("")
	}
	if t.memory.isBrief() {
		return true
	}
	report := func(limit number, cause string) {
		t.checks = slices.DeleteFunc(t.checks, func(c Check) bool { return c.Name == check })
		t.checks = append(t.checks, Check{
			Name: check, Status: NotYet, Code: "old-duplicate", At: limit.at,
			Finding: cause + " A duplicate can arrive at any time, so no limit is large enough. Keep every ID, in a " +
				"subindexed set or map.",
		})
		t.stop("")
	}
	if limit := answer.setLimit; limit.n > 0 {
		if _, forgot := t.findDedupLimit(d, []number{{n: reducedSetLimit}}, true); forgot {
			report(limit, fmt.Sprintf("A bounded set keeps only its last %d elements, so your module forgets older "+
				"records. The grader ran it with a limit of %d and repeated an older record in %s, which took effect twice.",
				limit.n, min(limit.n, reducedSetLimit), d.Depot))
		}
	}
	limits := slices.SortedStableFunc(slices.Values(answer.numbers), func(a, b number) int { return a.n - b.n })
	if limits = slices.CompactFunc(limits, func(a, b number) bool { return a.n == b.n }); len(limits) > 0 {
		if limit, forgot := t.findDedupLimit(d, limits, false); forgot {
			report(limit, fmt.Sprintf("A record in %s was repeated after more than %d other records, and it took effect "+
				"twice: your module had forgotten it.", d.Depot, limit.n))
		}
	}
	return true
}

// findDedupLimit tests whether the module forgets old record IDs, and so fails to recognize a late duplicate. limits
// holds guesses of how many IDs the module remembers, in ascending order. For each limit n, the test appends more than
// n records and then resends an early record.
//
// findDedupLimit returns the first limit at which the duplicate changes the module's result. forgot is false if no
// duplicate changes the result. Errors are ignored, because the grader's other checks report them.
func (t *T) findDedupLimit(d Duplicates, limits []number, capSets bool) (limit number, forgot bool) {
	run := &T{ctx: t.ctx, seed: t.seed}
	env := runenv.Get()
	env.Journal, env.Scheduler, env.Fail, env.Stdout = nil, run.simulate, nil, io.Discard
	defer runenv.Set(runenv.Set(env))
	c := rama.NewCluster()
	defer c.Close()
	answer.capSets = capSets
	err := c.Launch(t.ctx, d.Module, rama.Launch{Tasks: 1})
	answer.capSets = false
	if err != nil || d.Prepare != nil && d.Prepare(c) != nil {
		return limit, false
	}
	depot := c.Depot(d.Module.Name, d.Depot)
	appending, cancel := timelimit.WithTimeout(t.ctx, appendTimeLimit)
	defer cancel()
	resultAfter := func(from, to int) (result any, ok bool) {
		for i := from; i < to; i++ {
			if _, err := depot.Append(t.ctx, d.Record(i)); err != nil || appending.Err() != nil {
				return nil, false
			}
		}
		settled := run.Settle()
		result, err := d.Read(c)
		return result, settled && err == nil
	}
	sent := 0
	// For each limit, resend a record after more than limit.n newer records. If the result changes, the module has
	// forgotten the record's ID.
	//
	// Use a different record each time, because resending may make an ID count as recent again.
	for i, limit := range limits {
		total := i + limit.n + windowMargin
		before, ok := resultAfter(sent, total)
		if sent = total; !ok {
			break
		}
		if after, ok := resultAfter(i, i+1); ok && !matches(before, after) {
			return limit, true
		}
	}
	return limit, false
}
