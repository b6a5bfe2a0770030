package review

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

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
	describe := func(s suspect) Finding { return r.faultFinding(c, s, got, want, ticks) }
	// Comments apply before findings are merged, so that an accepted write hides no other.
	all := r.suspects(diffs, gotEntries, wantEntries)
	accepted := filter(all, func(s suspect) bool {
		if r.excused[s.at] && s.surplus >= 0 {
			return true
		} else if len(r.report.comments) == 0 || r.explained[s.at] {
			return false
		}
		f := describe(s)
		if !r.report.accepts(f) {
			return false
		}
		r.excused[s.at] = f.Code == NotIdempotent || f.Code == Rerun
		return r.add(f)
	})
	all = withoutSuspects(all, accepted)
	if len(all) == 0 {
		return true
	}
	s := all[0]
	level := Error
	if !r.explained[s.at] {
		f := describe(s)
		level = f.Level
		// A macro has a finding for each caller.
		for _, other := range all[1:] {
			if sameMacro(s.at, other.at) && !r.explained[other.at] {
				defer r.add(describe(other))
			}
		}
		r.merge(f, c, s, r.repeatedAppend(gotEntries, wantEntries)+alsoAffected(all)+origin(c))
	}
	for _, s := range all {
		r.explained[s.at] = r.explained[s.at] || level == Error
	}
	return level == Error
}

// merge adds a finding with the given details. A second symptom of the same kind, for the same sort of record, nearly
// always has the same cause, and is only mentioned in the first.
func (r *reviewer) merge(f Finding, c *call, s suspect, details string) {
	f.cause = f.Code + f.Level + c.shape()
	i := slices.IndexFunc(r.report.Findings, func(o Finding) bool { return o.cause == f.cause })
	if i < 0 || sameMacro(r.report.Findings[i].macro, s.at) {
		f.Text += details
		r.add(f)
	} else if first := &r.report.Findings[i]; first.At != f.At && !strings.Contains(first.Text, lineOf(s.at)+")") {
		first.Text += fmt.Sprintf(" Another such run affects %s (%s).", s.name, lineOf(s.at))
	}
}

// faultFinding describes what a fault in c does to the write of a suspect.
func (r *reviewer) faultFinding(c *call, s suspect, got, want *replay, ticks []*call) Finding {
	fault := got.describeFault()
	f := Finding{
		Code: NotIdempotent, Level: Error, At: s.at, Remedy: idempotentRemedy, Lesson: "at-least-once",
		Text:   fmt.Sprintf("After %s while processing %s, %s.", fault, c, s.difference),
		Replay: r.replayOf("after "+fault, got.scenario, "without the fault", want.scenario),
	}
	if r.inMicrobatch(s.object) {
		f.Remedy = duplicateRemedy
	}
	switch {
	case got.faults[0].Kind == sched.Rerun:
		r.explainRerun(&f, c, s, got, ticks)
		if !r.explainNewID(&f, s, got.of(c)) {
			r.explainClockKey(&f, s, got.of(c))
		}
	case s.surplus < 0:
		r.explainLoss(&f, got.of(c))
		if later := r.ticksAt(c.millis+dayMillis, 1); len(later) > 0 {
			if _, _, left := r.damage(c, got.faults, slices.Concat(ticks, later, later)); len(left) == 0 {
				f.Level, f.Text = Advice, f.Text+" The difference lasts until a much later tick."
			}
		}
	case r.explainNewID(&f, s, got.of(c)), r.explainClockKey(&f, s, got.of(c)):
	case s.surplus > 0:
		f.Text += " The record is retried from its start, so this write is applied again."
	default:
		f.Text += " The record is retried from its start, and the retry writes another value here."
	}
	return f
}

// explainClockKey completes a finding about a second entry whose key is a time from the clock.
func (r *reviewer) explainClockKey(f *Finding, s suspect, o *outcome) bool {
	fromClock := func(k any) bool {
		n, isLong := k.(int64)
		return isLong && n >= o.millis && !slices.Contains(scalarsOf(o.record), k)
	}
	if s.surplus <= 0 || f.Code == Overtaken || !strings.Contains(s.path, masked) || !r.callsBuiltin("NowMillis") ||
		!slices.ContainsFunc(scalarsOf(s.example().path...), fromClock) {
		return false
	}
	f.Text += " Each attempt reads another time from the clock, so it writes under another key."
	f.Remedy = "Put the time in the record, or remove the earlier attempt's entry. If the module ignores outdated " +
		"entries, accept this finding."
	return true
}

// explainNewID moves a finding to the statement that generates an ID, if the write differs because of that ID.
func (r *reviewer) explainNewID(f *Finding, s suspect, o *outcome) bool {
	l := s.example()
	keys := l.path
	if l.element && value.KindOf(l.v) != value.KindMap && value.KindOf(l.v) != value.KindRecord {
		keys = append(slices.Clone(keys), l.v)
	}
	at := ""
	for _, k := range scalarsOf(keys...) {
		n, isLong := k.(int64)
		switch {
		case r.inputs[k] || slices.Contains(scalarsOf(o.record), k):
		case value.KindOf(k) == value.KindUUID:
			at = r.uuidBefore(s.at)
		case isLong && n >= minGeneratedID && strings.Contains(s.path, masked):
			for _, a := range filter(o.accesses, func(a task.Access) bool { return slices.Contains(r.counters, pstateOf(a)) }) {
				at = cmp.Or(at, a.At)
			}
		}
	}
	if at == "" || f.Code == Overtaken {
		return false
	}
	f.At, f.alsoAt = at, f.atCaller().At
	f.Text += fmt.Sprintf(" Each attempt generates another ID here, so the write at %s adds a second entry.", lineOf(s.at))
	f.Remedy = "Let the client generate the ID, and put it in the record. Or store the generated ID under a key from " +
		"the record, in the same event, and reuse it in a retry."
	return true
}

// uuidBefore returns the position of the last NewUUID that precedes a statement in its source, or "".
func (r *reviewer) uuidBefore(at string) (found string) {
	at, _ = splitCaller(at)
	for _, key := range slices.Sorted(maps.Keys(r.sources)) {
		last := ""
		for _, call := range codeOf(r.sources[key].Body).calls {
			if b, ok := call.Op.(dataflow.Builtin); ok && b.Name == "NewUUID" {
				last = string(call.At)
			} else if string(call.At) == at {
				found = cmp.Or(found, last)
			}
		}
	}
	return found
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
