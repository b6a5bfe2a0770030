package review

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// search tries generated inputs, until its budget is spent.
func (g *generator) search() {
	if len(g.records) == 0 {
		return
	}
	ordinary, unusual := g.singles()
	// Inputs with ordinary values come first, because they make the more convincing findings. Each phase ends when the
	// search has spent that percentage of its budget.
	ordinary = g.trySingles(ordinary, 40)
	if g.stated() {
		for g.canSpend(62) {
			g.tryNew(g.combination(false))
		}
		unusual = g.trySingles(unusual, 87)
		for g.canSpend(100) {
			g.tryNew(g.combination(true))
		}
	}
	g.tryCandidates(g.candidates)
	if len(g.open()) == 0 {
		return
	}
	if left := slices.Concat(ordinary, unusual); len(left) > 0 {
		var records []*call
		for _, m := range left {
			records = append(records, m.record)
		}
		g.ranOut("The budget ran out before %s with a single change. They change %s.",
			plural.Count(len(left), "generated input"), listOf(records))
	}
	if g.tooLong > 0 {
		g.ranOut("The budget for one replay ran out in %s.", plural.Count(g.tooLong, "generated input"))
	}
}

// canSpend reports whether the search has spent less than a percentage of its budget.
func (g *generator) canSpend(percent int) bool {
	if s := g.program.scope; s != nil && g.report.Inputs >= s.Inputs*percent/100 {
		return false
	}
	budget := workWithInvariants
	if len(g.open()) == 0 { // only failing topologies are left to find
		budget = workWithoutInvariants
	}
	return g.spent < g.budget(budget)*percent/100 && !g.over()
}

// trySingles returns the mutants that did not fit in the budget.
func (g *generator) trySingles(mutants []mutant, percent int) []mutant {
	for len(mutants) > 0 && g.canSpend(percent) {
		g.tryNew(mutants[0].input())
		mutants = mutants[1:]
	}
	return mutants
}

// tryNew tries an input, unless it has been tried.
func (g *generator) tryNew(in input) {
	g.spent += workPerDuplicate
	id := in.identity()
	if g.tried[id] {
		return
	}
	g.tried[id], g.work = true, 0
	t, found := g.attempt(in, false)
	g.report.Inputs++
	g.report.Refused += len(t.refused)
	if t.err == errBudget {
		g.tooLong++
	}
	if !found {
		g.spent += g.work
	} else if t.violation != nil && len(g.open()) == 0 {
		g.spent = 0 // the smaller budget starts here
	}
}

func (g *generator) tryCandidates(candidates []candidate) {
	for _, c := range candidates {
		for found := true; found && len(g.open()) > 0; {
			g.work = 0
			_, found = g.attempt(c.input, false)
		}
	}
}

// attempt tries an input, and reports whether it gave a new finding.
func (g *generator) attempt(in input, byMain bool) (t *trial, found bool) {
	o := trialOptions{invariants: g.open(), repairs: true, passed: g.passed}
	for {
		t = g.try(slices.Concat(in, g.ending), o)
		if t.violation == nil {
			break
		} else if g.explain(t, byMain) {
			return t, true
		}
		// An accepted or unconfirmed failure must not hide one of another invariant.
		o.invariants = filter(o.invariants, func(inv *invariant) bool { return inv != t.violation.invariant })
		o.passed = nil
	}
	if t.err == nil {
		g.learnRoutes(t)
	}
	return t, g.isNewPoison(t) && g.explain(t, byMain)
}

// learnRoutes keeps an input that ran new statements, or a new pair of routes on one key.
func (g *generator) learnRoutes(t *trial) {
	interesting, previous := false, map[string]string{}
	for i := range t.sent {
		o := t.routes[i]
		if o == nil || len(o.accesses) == 0 {
			continue
		}
		route, key := o.route(), rowOf(o.accesses[0]).key
		if !g.behaviours[route] && len(g.newRoutes) < g.budget(maxNewRoutes) && o.failure == nil &&
			!t.sent[:i+1].has(func(s step) bool { return s.unusual || s.join != serially || s.faults != nil }) {
			g.newRoutes, g.behaviours[route] = append(g.newRoutes, slices.Clone(t.sent[:i+1])), true
		}
		pair := previous[key] + " then " + route
		interesting = interesting || !g.behaviours[pair]
		g.behaviours[pair], previous[key] = true, route
	}
	if interesting && len(t.sent) >= len(g.ending) {
		g.corpus = append(g.corpus, t.sent[:len(t.sent)-len(g.ending)])
	}
}

// checkNewRoutes places faults in the generated records that ran statements in a way that no record of Main did.
func (g *generator) checkNewRoutes() {
	if !g.stated() {
		return
	}
	for i, in := range g.newRoutes {
		if g.exhausted(maxWorkPerCheck) {
			g.ranOut("The budget ran out before crashes were tried in %s, such as: %v.",
				plural.Count(len(g.newRoutes)-i, "generated input"), in)
			return
		}
		t := g.try(in, trialOptions{})
		if t.err != nil || len(t.sent) != len(in) {
			continue
		}
		sub := *g.reviewer // it shares the report and the statements
		sub.trace, sub.routes, sub.checkpoints, g.candidates = nil, nil, nil, nil
		for _, o := range t.outcomes {
			sub.trace = append(sub.trace, o.call)
		}
		c := sub.trace[len(sub.trace)-1]
		c.story = in.String()
		sub.base = sub.run(whole(sub.trace, 0).withTrace())
		if sub.base.err == nil && sub.streams(c) {
			sub.checkFaults("crashes and lost messages", []*call{c}, sched.Stop, sched.Lose)
		}
		g.tryCandidates(g.candidates)
		g.work = sub.work
	}
}
