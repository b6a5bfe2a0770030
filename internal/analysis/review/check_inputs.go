package review

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/inputs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// inputSearch looks for inputs that break an invariant or make a topology fail forever.
type inputSearch struct {
	*reviewer
	gen *inputs.Generator
	// unconfirmed counts the failures that did not occur again with all ticks.
	unconfirmed int
	// failing has the statements that are known to fail, and malformed the topologies that fail on unusual values.
	failing   map[string]bool
	malformed map[replay.Object]bool
	// advised has the failing statements that have only advice so far.
	advised map[string]bool
	poisons int
	// spent is the work of the search so far. tooLong counts the inputs that exceeded the budget of one replay.
	spent, tooLong int
	// tried has the identities of the inputs so far, and behaviours their trails and pairs of trails.
	tried      map[uint64]bool
	behaviours map[string]bool
	// passed has the identities of the prefixes of inputs after which the invariants held.
	passed map[uint64]bool
	// newTrails has the inputs whose last record ran new statements.
	newTrails []inputs.Input
}

func newInputSearch(r *reviewer) *inputSearch {
	g := &inputSearch{
		reviewer: r, gen: inputs.NewGenerator(&r.Runner, r.stated()), failing: map[string]bool{},
		malformed: map[replay.Object]bool{},
		tried:     map[uint64]bool{}, behaviours: map[string]bool{}, passed: map[uint64]bool{}, advised: map[string]bool{},
	}
	g.gen.Interrupts = len(r.invariants) > 0 && r.program.scope.includes(withFaults)
	g.gen.AddLimits(r.program.Sources)
	for _, o := range r.Base.Outcomes {
		g.behaviours[o.Trail()] = true
		if o.Failure != nil {
			g.failing[o.Failure.At] = true
		}
	}
	return g
}

// search tries generated inputs, until its budget is spent.
func (g *inputSearch) search() {
	if len(g.gen.Records) == 0 {
		return
	}
	ordinary, unusual := g.gen.Singles()
	// Inputs with ordinary values come first, because they make the more convincing findings. Each phase ends when the
	// search has spent that percentage of its budget.
	ordinary = g.trySingles(ordinary, 40)
	if g.stated() {
		for g.canSpend(62) {
			g.tryNew(g.gen.Combination(false))
		}
		unusual = g.trySingles(unusual, 87)
		for g.canSpend(100) {
			g.tryNew(g.gen.Combination(true))
		}
	}
	g.tryCandidates(g.candidates)
	if len(g.open()) == 0 {
		return
	}
	if left := slices.Concat(ordinary, unusual); len(left) > 0 {
		var records []*replay.Call
		for _, m := range left {
			records = append(records, m.Record)
		}
		g.ranOut("The budget ran out before %s with a single change. They change %s.",
			plural.Count(len(left), "generated input"), listOf(records))
	}
	if names := g.gen.Unvaried(); len(names) > 0 {
		g.ranOut("These fields were never varied: %s. Send records with other values in Main.",
			value.Cut(strings.Join(names, ", "), maxErrorLength))
	}
	if g.tooLong > 0 {
		g.ranOut("The budget for one replay ran out in %s.", plural.Count(g.tooLong, "generated input"))
	}
}

// canSpend reports whether the search has spent less than a percentage of its budget.
func (g *inputSearch) canSpend(percent int) bool {
	if s := g.program.scope; s != nil && g.report.Inputs >= s.Inputs*percent/100 {
		return false
	}
	budget := workWithInvariants
	if len(g.open()) == 0 { // only failing topologies are left to find
		budget = workWithoutInvariants
	}
	return g.spent < g.Budget(budget)*percent/100 && !g.over()
}

// trySingles returns the mutants that did not fit in the budget.
func (g *inputSearch) trySingles(mutants []inputs.Mutant, percent int) []inputs.Mutant {
	for len(mutants) > 0 && g.canSpend(percent) {
		g.tryNew(mutants[0].Input())
		mutants = mutants[1:]
	}
	return mutants
}

// tryNew tries an input, unless it has been tried.
func (g *inputSearch) tryNew(in inputs.Input) {
	g.spent += workPerDuplicate
	id := in.Identity()
	if g.tried[id] {
		return
	}
	g.tried[id], g.Work = true, 0
	t, found := g.attempt(in, false)
	g.report.Inputs++
	g.report.Refused += len(t.refused)
	if t.Err == replay.ErrBudget {
		g.tooLong++
	}
	if !found {
		g.spent += g.Work
	} else if t.violation != nil && len(g.open()) == 0 {
		g.spent = 0 // the smaller budget starts here
	}
}

func (g *inputSearch) tryCandidates(candidates []candidate) {
	for _, c := range candidates {
		for found := true; found && len(g.open()) > 0; {
			g.Work = 0
			_, found = g.attempt(c.Input, false)
		}
	}
}

// attempt tries an input, and reports whether it gave a new finding.
func (g *inputSearch) attempt(in inputs.Input, byMain bool) (t *trial, found bool) {
	o := trialOptions{invariants: g.open(), repairs: true, passed: g.passed}
	for {
		t = g.try(slices.Concat(in, g.gen.Ending), o)
		if t.violation == nil {
			break
		} else if g.explain(t, byMain) {
			return t, true
		}
		// An accepted or unconfirmed failure must not hide one of another invariant.
		o.invariants = lists.Filter(o.invariants, func(inv *invariant) bool { return inv != t.violation.invariant })
		o.passed = nil
	}
	if t.Err == nil {
		g.learnTrails(t)
	}
	return t, g.isNewPoison(t) && g.explain(t, byMain)
}

// learnTrails keeps an input that ran new statements, or a new pair of trails on one key.
func (g *inputSearch) learnTrails(t *trial) {
	interesting, previous := false, map[string]string{}
	for i := range t.sent {
		o := t.trails[i]
		if o == nil || len(o.Accesses) == 0 {
			continue
		}
		trail, key := o.Trail(), replay.RowOf(o.Accesses[0]).Key
		if !g.behaviours[trail] && len(g.newTrails) < g.Budget(maxNewTrails) && o.Failure == nil &&
			!t.sent[:i+1].Has(func(s inputs.Step) bool { return s.Unusual || s.Join != inputs.Serially || s.HasFault() }) {
			g.newTrails, g.behaviours[trail] = append(g.newTrails, slices.Clone(t.sent[:i+1])), true
		}
		pair := previous[key] + " then " + trail
		interesting = interesting || !g.behaviours[pair]
		g.behaviours[pair], previous[key] = true, trail
	}
	// Long inputs and faults would use up the budget of the combinations.
	plain := len(t.sent) <= 2*maxRecords && !t.sent.Has(func(s inputs.Step) bool { return s.FailedEvent > 0 })
	if interesting && plain && len(t.sent) >= len(g.gen.Ending) {
		g.gen.Corpus = append(g.gen.Corpus, t.sent[:len(t.sent)-len(g.gen.Ending)])
	}
}

// checkNewTrails places faults in the generated records that ran statements in a way that no record of Main did.
func (g *inputSearch) checkNewTrails() {
	if !g.stated() {
		return
	}
	for i, in := range g.newTrails {
		if g.exhausted(maxWorkPerCheck) {
			g.ranOut("The budget ran out before crashes were tried in %s, such as: %v.",
				plural.Count(len(g.newTrails)-i, "generated input"), in)
			return
		}
		t := g.try(in, trialOptions{})
		if t.Err != nil || len(t.sent) != len(in) {
			continue
		}
		sub := *g.reviewer // it shares the report and the statements
		sub.SetBase(nil, nil)
		g.candidates = nil
		for _, o := range t.Outcomes {
			sub.Trace = append(sub.Trace, o.Call)
		}
		c := sub.Trace[len(sub.Trace)-1]
		c.Story = in.String()
		sub.Base = sub.Run(replay.Whole(sub.Trace, 0).WithTrace())
		if sub.Base.Err == nil && sub.Streams(c) {
			faultCheck{&sub}.checkFaults("crashes and lost messages", []*replay.Call{c}, sched.Stop, sched.Lose)
		}
		g.tryCandidates(g.candidates)
		g.Work = sub.Work
	}
}
