package sched

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// Search tests a program by running it once for every possible combination of faults, starting with the fewest faults.
// Depth is the maximum number of faults in one run.
//
// A site is a hop or a write at which a fault can be injected. A placement is a set of faults at distinct sites.
//
// Each run records the sites that it passes after its last fault. For each of these sites, the search queues a new run
// that adds a fault there. Faults are thus also injected into retries, and no placement runs twice.
type Search struct {
	// Seed is the random seed for the fault Plan of every run.
	Seed uint64
	// Faults holds two kinds of entries. The search tries a fault without a site, such as "lose", at every site. A
	// fault with a site, such as "lose hop 2", is injected into every run, and does not count towards Depth.
	Faults []Fault
	Depth  int
	// MaxRuns limits the number of runs; 0 means DefaultMaxRuns.
	MaxRuns int
}

// DefaultMaxRuns is the default of Search.MaxRuns. The limit also bounds the memory used by the queue of pending runs.
const DefaultMaxRuns = 1_000_000

// spareTurns and turnFactor limit the length of a run with faults. If the fault-free run takes n turns, the limit is
// spareTurns + turnFactor*n turns.
const spareTurns, turnFactor = 50_000, 20

// Trial is one run of a Search.
type Trial struct {
	// Faults lists the faults to inject into the run.
	Faults []Fault
	// Repeat is set when a failed run is repeated. The caller can use the repetition to record a journal or show the
	// output.
	Repeat bool
	// Covered is the progress of the search before this run.
	Covered Coverage

	search   *Search
	maxTurns int64
	plan     *Plan
}

// NewPlan returns the plan that all simulations of the run must share. Calling it again discards the previous plan, so
// that the caller can restart the run.
func (t *Trial) NewPlan() *Plan {
	t.plan = NewPlan(t.search.Seed, t.Faults)
	t.plan.RecordSites(t.search.Faults)
	t.plan.maxTurns = t.maxTurns
	return t.plan
}

// Coverage describes the progress of a search. Element n of each slice counts runs with n faults.
type Coverage struct {
	// Placements[k] is the number of possible runs with k faults. Passed[k] is how many of those runs have passed. The
	// last index is the number of faults per run that the search is currently trying.
	Passed, Placements []int
}

// Runs returns the number of runs that passed.
func (c Coverage) Runs() (n int) {
	for _, passed := range c.Passed {
		n += passed
	}
	return n
}

// String returns, for example, "1 run with no fault, 14 runs with 1 fault, 30 of 212 runs with 2 faults".
func (c Coverage) String() string {
	var parts []string
	for depth := range c.Placements {
		parts = append(parts, c.level(depth))
	}
	return strings.Join(parts, ", ")
}

// Current describes the progress at the search's current depth, for example "30 of 212 runs with 2 faults". It omits
// the runs with fewer faults.
func (c Coverage) Current() string { return c.level(len(c.Placements) - 1) }

func (c Coverage) level(depth int) string {
	runs := plural.Count(c.Placements[depth], "run")
	if c.Passed[depth] < c.Placements[depth] {
		runs = fmt.Sprintf("%d of %s", c.Passed[depth], runs)
	}
	if depth == 0 {
		return runs + " with no fault"
	}
	return runs + " with " + plural.Count(depth, "fault")
}

// Verdict is how a search ended.
type Verdict int

// The verdicts. The zero value is Incomplete, so that an unset verdict is not mistaken for success.
const (
	// Incomplete: the search reached a limit, or a requested fault cannot occur.
	Incomplete Verdict = iota
	// Covered: the program passed with every combination of faults.
	Covered
	// Counterexample: the program failed with some combination of faults. The combination is minimal, because all runs
	// with fewer faults passed.
	Counterexample
	// NotDeterministic: two runs differed although their faults were the same, so the coverage is meaningless.
	NotDeterministic
)

// SearchResult is the result of a Search.
type SearchResult struct {
	Verdict Verdict
	Coverage
	// Faults lists the faults that reproduce the last run. It is nil if the verdict is Covered.
	Faults []Fault
	// Err is the program's error if the verdict is Counterexample, and nil if the verdict is Covered. For any other
	// verdict, Err gives the reason.
	Err error
}

// Tested reports whether at least one run with an added fault has passed. The first run adds no fault, so it does not
// count.
func (r SearchResult) Tested() bool { return r.Runs() > 1 }

// Errors in a SearchResult.
var (
	ErrRunLimit  = errors.New("the limit on the number of runs was reached")
	ErrAbandoned = errors.New("the run did not finish")
	errDiverged  = errors.New("two runs had different hops or writes before their faults differed")
)

// Validate returns an error if the search cannot place any fault.
func (s Search) Validate() error {
	switch {
	case s.Depth < 0:
		return fmt.Errorf("cannot place %d faults: the number must not be negative", s.Depth)
	case s.Depth > 0 && !slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.N == 0 }):
		return fmt.Errorf("nothing to search for: every fault in %q already has a position; add a kind of fault "+
			`without one, such as "stop" or "lose"`, FaultSummary(s.Faults))
	}
	return nil
}

// pendingPlacements is a group of queued runs, one for each element of sites. base lists the faults of an earlier run
// that passed. Each queued run injects those faults again, plus one more fault at its site.
type pendingPlacements struct {
	base  []Fault
	sites []site
}

// Run performs the search. It stops early if it finds a counterexample or ctx is done. The callback must run the
// program once with the plan from Trial.NewPlan, and return the program's error.
func (s Search) Run(ctx context.Context, run func(t *Trial) error) SearchResult {
	r := searcher{Search: s, ctx: ctx, run: run, runsLeft: cmp.Or(s.MaxRuns, DefaultMaxRuns) - 1}
	r.Passed, r.Placements = []int{0}, []int{1}
	if r.Err = s.Validate(); r.Err != nil {
		return r.SearchResult
	}
	fixed := slices.DeleteFunc(slices.Clone(s.Faults), func(f Fault) bool { return f.N == 0 })
	root := r.try(fixed, nil)
	if root == nil {
		return r.SearchResult
	}
	if r.Err = root.Missed(s.Faults); r.Err != nil {
		return r.SearchResult
	}
	r.maxTurns = spareTurns + turnFactor*root.turns.Load()
	for depth := 1; depth <= s.Depth && r.nextTotal > 0; depth++ {
		families := r.next
		r.Passed, r.Placements = append(r.Passed, 0), append(r.Placements, r.nextTotal)
		r.next, r.nextTotal = nil, 0
		for _, f := range families {
			for _, at := range f.sites {
				if r.try(append(slices.Clip(f.base), at.Fault), &at) == nil {
					return r.SearchResult
				}
			}
		}
		if r.Passed[depth] < r.Placements[depth] {
			r.Err = ErrRunLimit
			return r.SearchResult
		}
	}
	return SearchResult{Verdict: Covered, Coverage: r.Coverage}
}

// searcher is the state of a running Search.
type searcher struct {
	Search
	SearchResult
	ctx      context.Context
	run      func(t *Trial) error
	maxTurns int64
	// The field "next" queues the runs for the following search depth. Each of these runs repeats a run that has
	// passed, with one more fault. MaxRuns limits the number of queued runs.
	next []pendingPlacements
	// nextTotal is the number of possible runs at the next search depth. It includes the runs that did not fit in the
	// queue.
	nextTotal int
	runsLeft  int // the number of runs that can still be queued
}

// try runs the program with the given faults. lastSite is the site of the last fault, or nil in the search's first run.
//
// If the run fails, try sets the search's result and returns nil. If the run passes, try returns the run's plan. It
// also queues follow-up runs, each of which adds one fault at a later site.
func (r *searcher) try(faults []Fault, lastSite *site) *Plan {
	r.SearchResult.Faults = faults
	plan, err := r.runOnce(faults, false)
	if r.ctx.Err() != nil {
		r.Err = context.Cause(r.ctx)
		return nil
	}
	later, same := plan.sitesAfter(lastSite)
	switch {
	case !same:
		r.Verdict, r.Err = NotDeterministic, errDiverged
		return nil
	case err != nil:
		r.confirm(faults, err)
		return nil
	}
	depth := len(r.Passed) - 1
	r.Passed[depth]++
	if depth < r.Depth {
		r.nextTotal += len(later)
		if later = later[:min(len(later), r.runsLeft)]; len(later) > 0 {
			r.next = append(r.next, pendingPlacements{faults, slices.Clone(later)})
			r.runsLeft -= len(later)
		}
	}
	return plan
}

// confirm checks that a failure is reproducible, and sets the search's verdict. It repeats the failed run with the same
// faults. err is the error of the original run.
func (r *searcher) confirm(faults []Fault, err error) {
	switch _, repeatErr := r.runOnce(faults, true); {
	case r.ctx.Err() != nil:
		r.Verdict, r.Err = Counterexample, err
	case repeatErr == nil:
		r.Verdict, r.Err = NotDeterministic, fmt.Errorf("a run passed when it was repeated, after failing with: %w", err)
	default:
		r.Verdict, r.Err = Counterexample, repeatErr
	}
}

func (r *searcher) runOnce(faults []Fault, repeat bool) (*Plan, error) {
	t := &Trial{Faults: faults, Repeat: repeat, Covered: r.Coverage, search: &r.Search, maxTurns: r.maxTurns}
	if r.ctx.Err() != nil {
		return nil, nil
	}
	err := r.run(t)
	if t.plan == nil {
		t.NewPlan()
	}
	if t.plan.Abandoned() {
		err = fmt.Errorf("%w: it was still busy after more than %d times the work of the run without faults", ErrAbandoned,
			turnFactor)
	}
	return t.plan, err
}
