package review

import (
	"context"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

const idempotentRemedy = "Make the write idempotent. Set a value, or add to a set, under a key from the record; or " +
	"store the record's ID in the same event, and skip the write if the ID is known. For exact counts, use a microbatch " +
	"topology."

const duplicateRemedy = "A microbatch processes each record of its depot once, but the depot has this record twice. " +
	"Give the record an ID that a retry repeats, and skip a record whose ID is known."

// faultCheck compares replays with and without a fault.
type faultCheck struct{ *reviewer }

// checkRetries places each single crash and lost message in the processing of each write.
func (r faultCheck) checkRetries() {
	// The engine makes microbatches exactly-once, so one record for each trail through them is enough.
	samples := lists.FirstOfEach(r.Trace, 1, r.Trail)
	writes := lists.Filter(r.Trace, func(c *replay.Call) bool {
		return c.IsWrite() && (r.Streams(c) || slices.Contains(samples, c))
	})
	r.checkFaults("crashes and lost messages", writes, sched.Stop, sched.Lose)
}

// checkReruns makes each task process its last records again, after each write.
func (r faultCheck) checkReruns() {
	r.checkFaults("reruns", lists.Filter(r.Trace, r.Streams), sched.Rerun)
}

func (r faultCheck) checkFaults(what string, writes []*replay.Call, kinds ...sched.FaultKind) {
	seen := map[string]bool{}
	copies := lists.FirstOfEach(lists.Filter(writes, func(c *replay.Call) bool { return c.Copy > 0 }), 3, r.Trail)
	writes = lists.Filter(writes, func(c *replay.Call) bool { return c.Copy == 0 || slices.Contains(copies, c) })
	writes = lists.InTurns(writes, r.Trail)
	for i, c := range writes {
		want := r.Base.Of(c)
		if want.Failure != nil {
			continue
		}
		s, state := r.faulted(c, nil), want.State
		if r.Batching() {
			state = r.Run(s).Final
		}
		observed := r.observe(&s)
		complete := r.search(c, s, kinds, func(got *replay.Replay) {
			r.nominate(observed, r.Before(c), c)
			diffs, f := r.compare(got.Final, state), got.Faults[0]
			symptom := fmt.Sprint(r.Trail(c), replay.ObjectsOf(diffs), f.Kind, f.Records)
			if o := got.Of(c); o.Failures >= replay.MaxAttempts {
				r.reportFailingRetry(got, o)
			} else if got.Err != nil {
				r.stopped(got, "After a fault, a replay stopped at %s", c)
			} else if len(diffs) > 0 && !seen[symptom] {
				seen[symptom] = r.explainFault(c, got.Faults)
			}
		})
		if !complete {
			r.ranOut("The budget for %s ran out before %s.", what, listOf(writes[i:]))
			return
		}
	}
}

// search passes each run of s with one fault in c to visit. It returns false if the budget ran out.
func (r *reviewer) search(
	c *replay.Call, s replay.Scenario, kinds []sched.FaultKind, visit func(got *replay.Replay),
) bool {
	search := sched.Search{Seed: 1, Depth: 1, MaxRuns: r.Budget(maxFaultsPerCall) + 1}
	for _, k := range kinds {
		search.Faults = append(search.Faults, sched.Fault{Kind: k, Task: sched.AnyTask})
	}
	s.Reruns = slices.Contains(kinds, sched.Rerun)
	ctx, stop := context.WithCancel(r.Ctx)
	defer stop()
	result := search.Run(ctx, func(t *sched.Trial) error {
		s.Trial, s.Faults = t, t.Faults
		if r.exhausted(maxWorkPerFaultCheck) {
			stop()
		} else if got := r.Run(s); got.Sim.InjectedFault() {
			visit(got)
		}
		return nil
	})
	if result.Verdict == sched.NotDeterministic {
		r.gap("", "Some faults were not tried, because the module is not deterministic: %v.", result.Err)
	} else if result.Err == sched.ErrRunLimit {
		r.ranOut("Only the first %d faults were tried for %s.", r.Budget(maxFaultsPerCall), c)
	}
	return ctx.Err() == nil
}

// faulted returns the scenario that ends with c and the given ticks. A search places faults only in c.
func (r faultCheck) faulted(c *replay.Call, faults []sched.Fault, ticks ...*replay.Call) replay.Scenario {
	before, typical := r.Before(c), slices.Contains(lists.FirstOfEach(r.Trace, 1, r.Trail), c)
	return replay.Scenario{Faults: faults, Play: func(p *replay.Replay) {
		p.Reach(before)
		o := p.Start(c)
		p.Sim.Settle()
		if typical {
			p.Finish(o)
		} else { // see checkRetries
			p.WithoutFaults(func() { p.Finish(o) })
		}
		p.Do(ticks...)
		p.SaveState()
	}}
}

// damage replays a fault in c, followed by ticks. It returns the differences that no run without a fault explains.
func (r faultCheck) damage(
	c *replay.Call, faults []sched.Fault, ticks []*replay.Call,
) (got, want *replay.Replay, diffs []replay.Difference) {
	var late []*replay.Call // the fault delays the ticks
	for _, t := range ticks {
		late = append(late, t.AtTime(t.Millis+1))
	}
	got = r.Run(r.faulted(c, faults, ticks...).WithTrace())
	want = r.Run(r.faulted(c, nil, late...).WithTrace())
	alternatives := [][]*replay.Call{{c.AtTime(c.Millis + 1)}}
	if c.IsTick() { // a tick may be lost, on all tasks or on some
		alternatives = append(alternatives, nil)
	}
	diffs = r.compare(got.Final, want.Final)
	for _, calls := range alternatives {
		others := r.compare(got.Final, r.Run(replay.Serial(r.Before(c), calls, late)).Final)
		diffs = lists.Filter(diffs, func(d replay.Difference) bool {
			return slices.ContainsFunc(others, func(o replay.Difference) bool { return o.Cell == d.Cell })
		})
	}
	return got, want, diffs
}
