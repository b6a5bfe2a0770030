package review

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// maxOrders limits the orders of overlapping records that are tried for one failure. If there are more, the failure
// does not count.
const maxOrders = 120

// check evaluates the invariants after a step.
func (t *trial) check() {
	if t.err != nil || len(t.invariants) == 0 {
		return
	}
	w := t.world(t.now)
	defer w.remember()
	id := t.sent.identity()
	if t.now < t.checkFrom || t.oneThread && t.passed[id] {
		return
	}
	remembered := len(t.r.remembered)
	for _, inv := range t.invariants {
		err := t.evaluate(w, inv, t.sent)
		first := w.reading
		// Overlapping records have no single order, so the invariant must fail for each of them.
		orders := 0
		if err != nil && first.usesSent && permute(t.history, t.groups, func(order []*outcome) bool {
			w.history = order
			orders++
			return orders > maxOrders || orders > 1 && t.evaluate(w, inv, t.sent) == nil
		}) {
			err = nil
		}
		w.history = t.history
		for _, o := range first.objects() {
			t.read[o] = true
		}
		if err != nil && t.err == nil {
			t.violation = &violation{inv, err, first}
			return
		}
	}
	// The identity does not cover a fault's place, the ticks within a wait, or a schedule that a later step sets.
	exact := t.oneThread && !t.sent.has(step.isWait)
	if t.passed != nil && exact && t.err == nil && len(t.r.remembered) == remembered {
		t.passed[id] = true
	}
}

// objects returns the PStates that a function has read, directly or through queries.
func (r *reading) objects() []object {
	out := slices.Clone(r.read)
	for _, a := range r.queries {
		out = append(out, pstateOf(a))
	}
	return out
}

// evaluate returns the error of an invariant, or nil if the invariant holds or cannot be evaluated. sent is the input
// so far, if it is known.
func (p *replay) evaluate(w *world, inv *invariant, sent input) (err error) {
	if p.version < inv.version || len(p.launched) < len(p.r.modules) {
		w.reading = &reading{}
		return nil
	}
	w.call(Gap{inv.at, inv.title}, func() { err = inv.check(w) })
	switch {
	case p.err != nil || w.forgotten:
		return nil
	case w.usesAcks && slices.ContainsFunc(w.history, func(o *outcome) bool { return o.err != nil }):
		return nil
	case w.mistake != nil && p.r.lastVersion() > 0:
		inv.misfit = w.mistake
		return nil
	case w.mistake != nil:
		p.r.misused(inv.at, "%s cannot be evaluated: %v.", inv.title, w.mistake)
		return nil
	case errors.Is(err, task.ErrClosed):
		p.r.misused(inv.at, "%s uses the cluster of Main, which is closed during the replays. Read only through the "+
			"*invariant.State, with invariant.PState and invariant.Query.", inv.title)
		return nil
	case w.panicked != nil && sent != nil:
		p.r.misused(inv.at, "%s cannot be evaluated: %v.\nThe input is: %v.", inv.title, w.panicked, sent)
		return nil
	}
	inv.evaluated = true
	return cmp.Or(w.queryError, err, w.panicked)
}

// permute passes each allowed order of the groups of a list to ok, until it returns true.
func permute(list []*outcome, groups []group, ok func(list []*outcome) bool) bool {
	if len(groups) == 0 {
		return ok(list)
	}
	g := groups[0]
	if g.to-g.from < 2 {
		return permute(list, groups[1:], ok)
	}
	for i := g.from; i < g.to; i++ {
		if slices.ContainsFunc(list[g.from:i], func(earlier *outcome) bool { return g.ordered(earlier, list[i]) }) {
			continue
		}
		moved := slices.Concat(list[:g.from], list[i:i+1], list[g.from:i], list[i+1:])
		if permute(moved, append([]group{{g.from + 1, g.to, g.ordered}}, groups[1:]...), ok) {
			return true
		}
	}
	return false
}

// ordered reports whether a client can expect two records of one microbatch to keep their order: they have the same
// partitioning key in one depot, or they are about the same thing.
func (g *generator) ordered(a, b *outcome) bool {
	if d := g.depots[a.object]; a.object == b.object && (d.Global || d.Partition != nil) {
		if d.Global {
			return true
		}
		i, x, _ := d.Partition(a.record, 1<<10)
		if j, y, _ := d.Partition(b.record, 1<<10); i == j && value.Equal(x, y) {
			return true
		}
	}
	shared := 0
	for _, x := range fieldsOf(a.record) {
		for _, y := range fieldsOf(b.record) {
			if x.name != y.name || !g.keys[x.name] && !g.generated[hashable(x.v)] {
				continue
			} else if value.Equal(x.v, y.v) {
				shared++
			} else if x.name != g.ids[a.shape()] || x.name != g.ids[b.shape()] {
				return false
			}
		}
	}
	return shared > 0
}

// checkInvariants sets p.broken, at the end of a replay of another check.
func (p *replay) checkInvariants() {
	w := p.world(p.current.millis)
	for _, inv := range p.r.open() {
		if p.evaluate(w, inv, nil) != nil {
			p.broken = append(p.broken, inv)
		}
	}
}

// candidate is an input to confirm. kind is equal for similar ones.
type candidate struct {
	input
	kind string
}

// nominate keeps the input of a replay with a fault or a race, if that replay broke an invariant.
func (r *reviewer) nominate(got *replay, before []*call, last ...*call) {
	for _, inv := range got.broken {
		kind := fmt.Sprint(inv.at, inv.name, last[0].shape(), len(last))
		in := r.inputOf(slices.Concat(before, last))
		switch end := &in[len(in)-1]; {
		case !end.movable():
			continue
		case len(last) > 1:
			end.join, end.schedule = concurrently, got.schedule
		default:
			end.faults = slices.Clone(got.faults)
			kind += fmt.Sprint(got.faults[0].Kind)
		}
		if len(filter(r.candidates, func(c candidate) bool { return c.kind == kind })) < r.budget(maxCandidates) {
			r.candidates = append(r.candidates, candidate{in, kind})
		}
	}
}

// checkMain checks the assumptions and the invariants with Main's own input.
func (g *generator) checkMain() {
	if !g.stated() {
		return
	}
	t := g.try(g.main, trialOptions{unfiltered: true, end: g.findReplicated})
	for _, a := range g.assumptions {
		refused := filter(t.refused, func(r refusal) bool { return r.by == a })
		switch {
		case !g.records.has(func(s step) bool { _, ok := recordAs(s.args[0], a.t); return ok }):
			g.gap(a.at, "This assumption has no effect, because Main sends no record of type %v.", a.t)
		case len(refused) > 0 && len(t.refused) == len(g.records):
			g.misused(a.at, "The assumptions refuse every record of Main. This one refuses %s.", refused[0].call)
		case len(refused) > 0:
			g.gap(a.at, "This assumption refuses %s of Main, such as %s. Generated inputs leave such records out.",
				plural.Count(len(refused), "record"), refused[0].call)
		}
	}
	// One input can break several invariants.
	for found := true; found; {
		clear(g.passed) // so that the trial sees all that the invariants read
		t, found = g.attempt(g.main, true)
	}
	g.read = t.read
	for _, inv := range g.invariants { // a search with an invariant that never returns would be wasted
		inv.done = inv.done || !inv.evaluated && g.isMisused(inv.at)
	}
	if t.err == errBudget {
		g.ranOut("The invariants were not checked on all of Main's input, because %v.", t.err)
	}
}

// checkAllOfMain checks the invariants with the records that the sample lacks, which may break them only together.
func (g *generator) checkAllOfMain() {
	for g.sampled && len(g.open()) > 0 && !g.over() {
		g.work = 0
		t := g.try(g.inputOf(g.recorded), trialOptions{invariants: g.open(), long: true})
		if t.violation != nil && g.explain(t, true) {
			continue
		}
		if t.err != nil || t.violation != nil {
			g.ranOut("The invariants were checked only up to record %d of Main.", len(t.history))
		}
		return
	}
}

// findReplicated finds the maps that have the same contents on every task.
func (g *generator) findReplicated(t *trial) {
	for o := range g.pstates {
		parts := t.partitions(o)
		if len(parts) > 1 {
			m, _ := parts[0].(*value.Map)
			g.replicated[o] = m != nil && m.Len() > 0 &&
				!slices.ContainsFunc(parts, func(v any) bool { return !value.Equal(v, m) })
		}
	}
}

// reportStatements reports the invariants and assumptions that have made the search less useful than it looks.
func (g *generator) reportStatements() {
	for _, inv := range g.invariants {
		if inv.misfit != nil && inv.evaluated {
			g.gap(inv.at, "%s was not checked for every version of the modules: %v.", inv.title, inv.misfit)
		} else if inv.misfit != nil {
			g.misused(inv.at, "%s cannot be evaluated: %v.", inv.title, inv.misfit)
		}
	}
	for _, a := range g.assumptions {
		if a.refused > 9*a.allowed {
			g.report.Incomplete = true
			g.gap(a.at, "This assumption refused %d%% of the generated records of its type, so the search tried few "+
				"new ones. Assume only what clients guarantee.", 100*a.refused/(a.refused+a.allowed))
		}
	}
}
