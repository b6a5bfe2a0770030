package review

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

const idempotentRemedy = "Make the write idempotent. Set a value, or add to a set, under a key from the record; or " +
	"store the record's ID in the same event, and skip the write if the ID is known. For exact counts, use a microbatch " +
	"topology."

// checkRetries places each single crash and lost message in the processing of each write.
func (r *reviewer) checkRetries() {
	// The engine makes microbatches exactly-once, so one record for each route through them is enough.
	samples := firstOfEach(r.trace, 1, r.route)
	writes := filter(r.trace, func(c *call) bool { return c.isWrite() && (r.streams(c) || slices.Contains(samples, c)) })
	r.checkFaults("Crashes and lost messages", writes, sched.Stop, sched.Lose)
}

// checkReruns makes each task process its last records again, after each write.
func (r *reviewer) checkReruns() { r.checkFaults("Reruns", filter(r.trace, r.streams), sched.Rerun) }

func (r *reviewer) checkFaults(what string, writes []*call, kinds ...sched.FaultKind) {
	seen := map[string]bool{}
	copies := firstOfEach(filter(writes, func(c *call) bool { return c.copy > 0 }), 3, r.route)
	writes = filter(writes, func(c *call) bool { return c.copy == 0 || slices.Contains(copies, c) })
	for i, c := range inTurns(writes, r.route) {
		want := r.base.of(c)
		if want.failure != nil {
			continue
		}
		complete := r.search(r.faulted(c, nil), kinds, func(got *replay) {
			diffs, f := r.compare(got.final, want.state), got.faults[0]
			symptom := fmt.Sprint(r.route(c), objectsOf(diffs), f.Kind, f.Records)
			if o := got.of(c); o.failures >= maxAttempts {
				r.reportFailingRetry(got, o)
			} else if got.err != nil {
				r.gap(c.at, "After a fault, a replay stopped at %s: %v.", c, got.err)
			} else if len(diffs) > 0 && !seen[symptom] {
				seen[symptom] = r.explainFault(c, got.faults)
			}
		})
		if !complete {
			r.gap("", "%s were tried for %d of %d records and ticks (including copies), and then the budget ran out.",
				what, i, len(writes))
			return
		}
	}
}

// search passes each run of s with one fault to visit. It returns false if the budget ran out.
func (r *reviewer) search(s scenario, kinds []sched.FaultKind, visit func(got *replay)) bool {
	search := sched.Search{Seed: 1, Depth: 1, MaxRuns: maxFaultsPerCall + 1}
	for _, k := range kinds {
		search.Faults = append(search.Faults, sched.Fault{Kind: k, Task: sched.AnyTask})
	}
	s.reruns = slices.Contains(kinds, sched.Rerun)
	ctx, stop := context.WithCancel(r.ctx)
	defer stop()
	result := search.Run(ctx, func(t *sched.Trial) error {
		if s.trial, s.faults = t, t.Faults; r.exhausted() {
			stop()
		} else if got := r.run(s); got.sim.InjectedFault() {
			visit(got)
		}
		return nil
	})
	if result.Verdict == sched.NotDeterministic {
		r.gap("", "Some faults were not tried, because the module is not deterministic: %v.", result.Err)
	} else if result.Err == sched.ErrRunLimit {
		r.gap("", "Some records have more hops and writes than the budget of %d faults per record.", maxFaultsPerCall)
	}
	return ctx.Err() == nil
}

const maxFaultsPerCall = 60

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

// explainFault reports the damage that a fault in c does. It returns false if the damage is not an error.
func (r *reviewer) explainFault(c *call, faults []sched.Fault) bool {
	ticks := slices.Concat(r.ticksAt(c.millis, 0), r.ticksAt(c.millis, 0))
	got, want, diffs := r.damage(c, faults, ticks)
	if len(diffs) == 0 || got.err != nil || want.err != nil {
		return false
	}
	r.covered.add(got)
	gotEntries, _ := got.since(c)
	wantEntries, _ := want.since(c)
	all := r.suspects(diffs, gotEntries, wantEntries)
	s, fault := all[0], got.describeFault()
	f := Finding{
		Code: NotIdempotent, Level: Error, At: s.at, Remedy: idempotentRemedy, Lesson: "at-least-once",
		Text:   fmt.Sprintf("After %s while processing %s, %s.", fault, c, s.difference),
		Replay: r.replayOf("after "+fault, got.scenario, "without the fault", want.scenario),
	}
	switch {
	case r.explained[s.at]:
	case faults[0].Kind == sched.Rerun:
		r.explainRerun(&f, c, s, got, ticks)
	case s.surplus < 0:
		r.explainLoss(&f, got.of(c))
		if later := r.ticksAt(c.millis+dayMillis, 1); len(later) > 0 {
			if _, _, left := r.damage(c, faults, slices.Concat(ticks, later, later)); len(left) == 0 {
				f.Level, f.Text = Advice, f.Text+" The difference lasts until a much later tick."
			}
		}
	case s.surplus > 0:
		f.Text += " The record is retried from its start, so this write is applied again."
	default:
		f.Text += " The record is retried from its start, and the retry writes another value here."
	}
	// A second symptom of the same kind, for the same sort of record, nearly always has the same cause.
	f.cause = f.Code + f.Level + c.shape()
	switch i := slices.IndexFunc(r.report.Findings, func(o Finding) bool { return o.cause == f.cause }); {
	case r.explained[s.at]:
	case i >= 0:
		if first := &r.report.Findings[i]; first.At != s.at && !strings.Contains(first.Text, lineOf(s.at)+")") {
			first.Text += fmt.Sprintf(" Another such run affects %s (%s).", s.name, lineOf(s.at))
		}
	default:
		f.Text += r.repeatedAppend(gotEntries, wantEntries) + alsoAffected(all) + origin(c)
		r.add(f)
	}
	for _, s := range all {
		r.explained[s.at] = r.explained[s.at] || f.Level == Error
	}
	return f.Level == Error
}

// describeFault returns a noun phrase for the fault of a traced replay.
func (p *replay) describeFault() string {
	f := p.faults[0]
	switch f.Kind {
	case sched.Stop:
		return fmt.Sprint("a crash on task ", f.Task)
	case sched.Rerun:
		return fmt.Sprint("a rerun on task ", f.Task)
	}
	for _, e := range p.entries {
		if at := p.entry(e.Cause).At; e.Kind == journal.Fault && at != "" {
			return "the loss of the hop at " + lineOf(at)
		}
	}
	return "the loss of a hop"
}

// repeatedAppend names a DepotAppend that ran more often because of the fault.
func (r *reviewer) repeatedAppend(got, want []*journal.Entry) string {
	for _, call := range r.calls {
		here := func(e *journal.Entry) bool { return e.At == string(call.At) && e.Kind == journal.Hop }
		if op, ok := call.Op.(dataflow.AppendOp); ok && len(filter(got, here)) > len(filter(want, here)) {
			return fmt.Sprintf(" The DepotAppend at %s runs again, so %s gets a duplicate, which even a microbatch "+
				"processes as a new record.", lineOf(string(call.At)), op.Depot)
		}
	}
	return ""
}

func (r *reviewer) explainLoss(f *Finding, o *outcome) {
	f.Code, f.Lesson = LostWork, "ask-first"
	f.Remedy = "Let a retry reach every later step. Skip only the writes that are already done, not the hops after " +
		"them, and keep the data that those hops need until they have finished."
	for _, e := range o.entries {
		if s, ok := r.sources[e.At]; ok && s.Retry == task.NoRetry {
			f.Text += fmt.Sprintf(" The source at %s uses NoRetry, so this write never happens.", lineOf(e.At))
			f.Remedy, f.Lesson = "Let the source retry, and make its writes idempotent; or use a microbatch topology.",
				"at-least-once"
			return
		}
	}
	if o.isTick() {
		f.Text += " A stream topology does not retry a tick, and the next ticks do not make this write."
		f.Remedy, f.Lesson = "Remove an item only after the work for it is done, so that the next tick finds it again; "+
			"or process the ticks in a microbatch topology.", "ticks"
		return
	}
	f.Text += " The record is retried, but the retry does not make this write."
	for i, a := range o.accesses {
		for _, w := range o.accesses[:i] {
			if !a.Write && w.Write && w.Event != a.Event && sameData(a, w) {
				f.Text += fmt.Sprintf(" At %s, it reads what the first attempt wrote to %s at %s.", lineOf(a.At), a.PState,
					lineOf(w.At))
				return
			}
		}
	}
}

func sameData(a, b task.Access) bool {
	return pstateOf(a) == pstateOf(b) && a.Task == b.Task && overlap(a.Keys, b.Keys)
}

func (r *reviewer) explainRerun(f *Finding, c *call, s suspect, got *replay, ticks []*call) {
	again := r.rerunCalls(got)
	var names []string
	for _, c := range again {
		if c.isTick() {
			names = append(names, "the record appended by "+c.String())
		} else {
			names = append(names, c.String())
		}
	}
	f.Code, f.Text = Rerun, fmt.Sprintf("If task %d processes %s again", got.faults[0].Task, strings.Join(names, " and "))
	if !slices.Contains(again, c) {
		f.Text += fmt.Sprintf(" after %s", c)
	}
	f.Text += fmt.Sprintf(", %s. Rama can rerun finished records after a failover; this engine never does.", s.difference)

	// If the result is that of processing each record once, in another order, the module may well tolerate it.
	history := append(r.before(c), c)
	for subset := 1; subset < 1<<min(len(again), 3); subset++ {
		order := history
		for i, moved := range again {
			if subset>>i&1 == 1 {
				order = append(filter(order, func(o *call) bool { return o != moved }), moved.atTime(c.millis))
			}
		}
		if p := r.run(serial(order[:1], order[1:], ticks)); p.err == nil && len(r.compare(got.final, p.final)) == 0 {
			f.Level, f.Text = Advice, f.Text+" The result is as if an old record had arrived last."
			break
		}
	}
	// A sequence of different records that the review has made up may be one that no client sends. A record that is
	// rerun after a tick has handled it schedules its work again, which at-least-once designs allow.
	mixed := slices.ContainsFunc(again, func(o *call) bool { return o.shape() != c.shape() })
	since := history[max(0, slices.IndexFunc(history, func(o *call) bool { return slices.Contains(again, o) })):]
	handled := since[0].isAppend() && slices.ContainsFunc(since, func(o *call) bool {
		return o.isTick() && slices.ContainsFunc(r.base.of(o).entries, changes)
	})
	if f.Level == Advice || c.copy > 0 && mixed || handled {
		f.Code, f.Level, f.Lesson = Overtaken, Advice, "order"
		f.Remedy = "If the order matters, store each record's ID and outcome, or a version, and ignore a record that is " +
			"known or older."
	}
}

// rerunCalls returns the calls whose records a traced replay started twice, in the order of the second start.
func (r *reviewer) rerunCalls(p *replay) (out []*call) {
	first := map[string]*call{}
	for _, o := range p.outcomes {
		for _, e := range o.entries {
			if _, ok := r.sources[e.At]; !ok || e.Kind != journal.Event || p.entry(e.Cause).Kind == journal.Hop {
				continue
			}
			record := fmt.Sprint(e.Module, e.At, e.Partition, e.Offset)
			if c := first[record]; c == nil || e.Cause != 0 {
				first[record] = o.call
			} else if !slices.Contains(out, c) && o.has(journal.Fault) {
				out = append(out, c)
			}
		}
	}
	return out
}

// reportFailingRetry reports a statement that fails only when a record is processed again.
func (r *reviewer) reportFailingRetry(got *replay, o *outcome) {
	if r.explained[o.failure.At] {
		return
	}
	r.explained[o.failure.At] = true
	fault := r.run(got.withTrace()).describeFault()
	f := Finding{
		Code: NotIdempotent, Level: Error, At: o.failure.At, Lesson: "at-least-once",
		Text: fmt.Sprintf("After %s while processing %s, this statement fails on every retry: %s.", fault, o.call,
			strings.TrimSuffix(o.failure.Text, ".")),
		Remedy: "A retry sees the writes of the first attempt. Treat them as work that is done, not as an error.",
		Replay: r.replayOf("after "+fault, got.scenario, "without the fault", r.faulted(o.call, nil)),
	}
	if got.faults[0].Kind == sched.Rerun {
		f.Code, f.Text = Rerun, f.Text+" Rama can rerun finished records after a failover; this engine never does."
	}
	r.add(f)
}
