package review

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/inputs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// maxOrders limits the orders of overlapping records that are tried for one failure. If there are more, the failure
// does not count.
const maxOrders = 120

// check evaluates the invariants after a step.
func (t *trial) check() {
	if t.Err != nil || len(t.invariants) == 0 {
		return
	}
	w := t.world(t.now)
	defer w.remember()
	id := t.sent.Identity()
	if t.now < t.checkFrom || t.OneThread && t.passed[id] {
		return
	}
	remembered := len(t.r.remembered)
	for _, inv := range t.invariants {
		err := t.evaluate(w, inv, t.sent)
		first := w.reading
		// Overlapping records have no single order, so the invariant must fail for each of them.
		orders := 0
		if err != nil && first.usesSent && permute(t.History, t.groups, func(order []*replay.Outcome) bool {
			w.history = order
			orders++
			return orders > maxOrders || orders > 1 && t.evaluate(w, inv, t.sent) == nil
		}) {
			err = nil
		}
		w.history = t.History
		for _, o := range first.objects() {
			t.read[o] = true
		}
		if err != nil && t.Err == nil {
			t.violation = &violation{inv, err, first}
			return
		}
	}
	// The identity does not cover a fault's place, the ticks within a wait, or a schedule that a later step sets.
	exact := t.OneThread && !t.sent.Has(inputs.Step.IsWait)
	if t.passed != nil && exact && t.Err == nil && len(t.r.remembered) == remembered {
		t.passed[id] = true
	}
}

// objects returns the PStates that a function has read, directly or through queries.
func (r *reading) objects() []replay.Object {
	out := slices.Clone(r.read)
	for _, a := range r.queries {
		out = append(out, replay.PStateOf(a))
	}
	return out
}

// evaluate returns the error of an invariant, or nil if the invariant holds or cannot be evaluated. sent is the input
// so far, if it is known.
func (p *observer) evaluate(w *world, inv *invariant, sent inputs.Input) (err error) {
	if p.Version < inv.version || len(p.Launched) < len(p.r.Modules) {
		w.reading = &reading{}
		return nil
	}
	w.call(Gap{At: inv.at, Text: inv.title}, func() { err = inv.check(w) })
	switch {
	case p.Err != nil || w.forgotten:
		return nil
	case w.usesAcks && slices.ContainsFunc(w.history, func(o *replay.Outcome) bool { return o.Err != nil }):
		return nil
	case w.mistake != nil && p.r.LastVersion() > 0:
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
	inv.evaluated, inv.readsRecords = true, inv.readsRecords || w.usesSent
	return cmp.Or(w.queryError, err, w.panicked)
}

// permute passes each allowed order of the groups of a list to ok, until it returns true.
func permute(list []*replay.Outcome, groups []group, ok func(list []*replay.Outcome) bool) bool {
	if len(groups) == 0 {
		return ok(list)
	}
	g := groups[0]
	if g.to-g.from < 2 {
		return permute(list, groups[1:], ok)
	}
	for i := g.from; i < g.to; i++ {
		if slices.ContainsFunc(list[g.from:i], func(earlier *replay.Outcome) bool { return g.ordered(earlier, list[i]) }) {
			continue
		}
		moved := slices.Concat(list[:g.from], list[i:i+1], list[g.from:i], list[i+1:])
		if permute(moved, append([]group{{g.from + 1, g.to, g.ordered}}, groups[1:]...), ok) {
			return true
		}
	}
	return false
}

// observe makes the scenario of another check evaluate the invariants at its end. The result describes the scenario's
// latest replay.
func (r *reviewer) observe(s *replay.Scenario) *observer {
	o := &observer{}
	s.Reached = func(p *replay.Replay, millis int64) {
		*o = observer{Replay: p, r: r}
		o.world(millis).remember()
	}
	s.Ended = func(p *replay.Replay) {
		w := o.world(p.Current.Millis)
		for _, inv := range r.open() {
			if o.evaluate(w, inv, nil) != nil {
				o.broken = append(o.broken, inv)
			}
		}
	}
	return o
}

// candidate is an input to confirm. kind is equal for similar ones.
type candidate struct {
	inputs.Input
	kind string
}

// nominate keeps the input of a replay with a fault or a race, if that replay broke an invariant.
func (r *reviewer) nominate(got *observer, before []*replay.Call, last ...*replay.Call) {
	for _, inv := range got.broken {
		kind := fmt.Sprint(inv.at, inv.name, last[0].Shape(), len(last))
		in := inputs.FromCalls(&r.Runner, slices.Concat(before, last))
		switch end := &in[len(in)-1]; {
		case !end.Movable():
			continue
		case len(last) > 1:
			end.Join, end.Schedule = inputs.Concurrently, got.Schedule
		default:
			end.Faults = slices.Clone(got.Faults)
			kind += fmt.Sprint(got.Faults[0].Kind)
		}
		if len(lists.Filter(r.candidates, func(c candidate) bool { return c.kind == kind })) < r.Budget(maxCandidates) {
			r.candidates = append(r.candidates, candidate{in, kind})
		}
	}
}

// checkMain checks the assumptions and the invariants with Main's own input.
func (g *inputSearch) checkMain() {
	if !g.stated() {
		return
	}
	t := g.try(g.gen.Main, trialOptions{unfiltered: true, end: g.findReplicated})
	for _, a := range g.assumptions {
		refused := lists.Filter(t.refused, func(r refusal) bool { return r.by == a })
		switch {
		case !g.gen.Records.Has(func(s inputs.Step) bool { _, ok := govalue.RecordAs(s.Args[0], a.t); return ok }):
			g.gap(a.at, "This assumption has no effect, because Main sends no record of type %v.", a.t)
		case len(refused) > 0 && len(t.refused) == len(g.gen.Records):
			g.misused(a.at, "The assumptions refuse every record of Main. This one refuses %s.", refused[0].Call)
		case len(refused) > 0:
			g.gap(a.at, "This assumption refuses %s of Main, such as %s. Generated inputs leave such records out.",
				plural.Count(len(refused), "record"), refused[0].Call)
		}
	}
	// One input can break several invariants.
	for found := true; found; {
		clear(g.passed) // so that the trial sees all that the invariants read
		t, found = g.attempt(g.gen.Main, true)
	}
	g.gen.Read = t.read
	for _, inv := range g.invariants { // a search with an invariant that never returns would be wasted
		inv.done = inv.done || !inv.evaluated && g.isMisused(inv.at)
	}
	if t.Err == replay.ErrBudget {
		g.ranOut("The invariants were not checked on all of Main's input, because %v.", t.Err)
	}
}

// checkAllOfMain checks the invariants with the records that the sample lacks, which may break them only together.
func (g *inputSearch) checkAllOfMain() {
	for g.sampled && len(g.open()) > 0 && !g.over() {
		g.Work = 0
		t := g.try(inputs.FromCalls(&g.Runner, g.recorded), trialOptions{invariants: g.open(), long: true})
		if t.violation != nil && g.explain(t, true) {
			continue
		}
		if t.Err != nil || t.violation != nil {
			g.ranOut("The invariants were checked only up to record %d of Main.", len(t.History))
		}
		return
	}
}

// findReplicated finds the maps that have the same contents on every task.
func (g *inputSearch) findReplicated(t *trial) {
	for o := range g.PStates {
		g.replicated[o] = areCopies(t.Partitions(o))
	}
}

// reportStatements reports the invariants and assumptions that have made the search less useful than it looks.
func (g *inputSearch) reportStatements() {
	comparesOnlyState := func(inv *invariant) bool { return inv.evaluated && !inv.done && !inv.readsRecords }
	if n := len(g.invariants); n > 0 && len(lists.Filter(g.invariants, comparesOnlyState)) == n {
		g.gap(g.invariants[0].at, "No invariant reads the records, so a record that is lost or applied wrongly can go "+
			"unnoticed. Compare the state with invariant.Sent, or state a rule with invariant.After.")
	}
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
