package review

import (
	"context"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
)

const idempotentRemedy = "Make the write idempotent. Set a value, or add to a set, under a key from the record; or " +
	"store the record's ID in the same event, and skip the write if the ID is known. For exact counts, use a microbatch " +
	"topology."

const duplicateRemedy = "A microbatch processes each record of its depot once, but the depot has this record twice. " +
	"Give the record an ID that a retry repeats, and skip a record whose ID is known."

// checkRetries places each single crash and lost message in the processing of each write.
func (r *reviewer) checkRetries() {
	// The engine makes microbatches exactly-once, so one record for each route through them is enough.
	samples := firstOfEach(r.trace, 1, r.route)
	writes := filter(r.trace, func(c *call) bool { return c.isWrite() && (r.streams(c) || slices.Contains(samples, c)) })
	r.checkFaults("crashes and lost messages", writes, sched.Stop, sched.Lose)
}

// checkReruns makes each task process its last records again, after each write.
func (r *reviewer) checkReruns() { r.checkFaults("reruns", filter(r.trace, r.streams), sched.Rerun) }

func (r *reviewer) checkFaults(what string, writes []*call, kinds ...sched.FaultKind) {
	seen := map[string]bool{}
	copies := firstOfEach(filter(writes, func(c *call) bool { return c.copy > 0 }), 3, r.route)
	writes = filter(writes, func(c *call) bool { return c.copy == 0 || slices.Contains(copies, c) })
	writes = inTurns(writes, r.route)
	for i, c := range writes {
		want := r.base.of(c)
		if want.failure != nil {
			continue
		}
		s, state := r.faulted(c, nil), want.state
		if r.batching() {
			state = r.run(s).final
		}
		s.checked = true
		complete := r.search(c, s, kinds, func(got *replay) {
			r.nominate(got, r.before(c), c)
			diffs, f := r.compare(got.final, state), got.faults[0]
			symptom := fmt.Sprint(r.route(c), objectsOf(diffs), f.Kind, f.Records)
			if o := got.of(c); o.failures >= maxAttempts {
				r.reportFailingRetry(got, o)
			} else if got.err != nil {
				r.stopped(got, "After a fault, a replay stopped at %s", c)
			} else if len(diffs) > 0 && !seen[symptom] {
				seen[symptom] = r.explainFault(c, got.faults)
			}
		})
		if !complete {
			r.ranOut("The budget for %s ran out before %s.", what, listOf(writes[i:]))
			return
		}
	}
}

// search passes each run of s with one fault in c to visit. It returns false if the budget ran out.
func (r *reviewer) search(c *call, s scenario, kinds []sched.FaultKind, visit func(got *replay)) bool {
	search := sched.Search{Seed: 1, Depth: 1, MaxRuns: r.budget(maxFaultsPerCall) + 1}
	for _, k := range kinds {
		search.Faults = append(search.Faults, sched.Fault{Kind: k, Task: sched.AnyTask})
	}
	s.reruns = slices.Contains(kinds, sched.Rerun)
	ctx, stop := context.WithCancel(r.ctx)
	defer stop()
	result := search.Run(ctx, func(t *sched.Trial) error {
		s.trial, s.faults = t, t.Faults
		if r.exhausted(maxWorkPerFaultCheck) {
			stop()
		} else if got := r.run(s); got.sim.InjectedFault() {
			visit(got)
		}
		return nil
	})
	if result.Verdict == sched.NotDeterministic {
		r.gap("", "Some faults were not tried, because the module is not deterministic: %v.", result.Err)
	} else if result.Err == sched.ErrRunLimit {
		r.ranOut("Only the first %d faults were tried for %s.", r.budget(maxFaultsPerCall), c)
	}
	return ctx.Err() == nil
}

// faulted returns the scenario that ends with c and the given ticks. A search places faults only in c.
func (r *reviewer) faulted(c *call, faults []sched.Fault, ticks ...*call) scenario {
	before, typical := r.before(c), slices.Contains(firstOfEach(r.trace, 1, r.route), c)
	return scenario{faults: faults, play: func(p *replay) {
		p.reach(before)
		o := p.start(c)
		if p.sim.Settle(); typical {
			p.finish(o)
		} else { // see checkRetries
			p.withoutFaults(func() { p.finish(o) })
		}
		p.do(ticks...)
		p.saveState()
	}}
}

// damage replays a fault in c, followed by ticks. It returns the differences that no run without a fault explains.
func (r *reviewer) damage(c *call, faults []sched.Fault, ticks []*call) (got, want *replay, diffs []difference) {
	var late []*call // the fault delays the ticks
	for _, t := range ticks {
		late = append(late, t.atTime(t.millis+1))
	}
	got = r.run(r.faulted(c, faults, ticks...).withTrace())
	want = r.run(r.faulted(c, nil, late...).withTrace())
	alternatives := [][]*call{{c.atTime(c.millis + 1)}}
	if c.isTick() { // a tick may be lost, on all tasks or on some
		alternatives = append(alternatives, nil)
	}
	diffs = r.compare(got.final, want.final)
	for _, calls := range alternatives {
		others := r.compare(got.final, r.run(serial(r.before(c), calls, late)).final)
		diffs = filter(diffs, func(d difference) bool {
			return slices.ContainsFunc(others, func(o difference) bool { return o.cell == d.cell })
		})
	}
	return got, want, diffs
}
