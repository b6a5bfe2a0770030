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
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// explainFault reports the damage that a fault in c does. It returns false if the damage is not an error.
func (r faultCheck) explainFault(c *replay.Call, faults []sched.Fault) bool {
	ticks := slices.Concat(r.TicksAt(c.Millis, 0), r.TicksAt(c.Millis, 0))
	got, want, diffs := r.damage(c, faults, ticks)
	if len(diffs) == 0 || got.Err != nil || want.Err != nil {
		return false
	}
	r.covered.add(got)
	gotEntries, _ := got.Since(c)
	wantEntries, _ := want.Since(c)
	describe := func(s suspect) Finding { return r.faultFinding(c, s, got, want, ticks) }
	// Comments apply before findings are merged, so that an accepted write hides no other.
	all := r.suspects(diffs, gotEntries, wantEntries)
	accepted := lists.Filter(all, func(s suspect) bool {
		if r.excused[s.at] && s.surplus >= 0 {
			return true
		} else if !r.report.HasComments() || r.explained[s.at] {
			return false
		}
		f := describe(s)
		if !r.report.Accepts(f) {
			return false
		}
		r.excused[s.at] = f.Code == report.NotIdempotent || f.Code == report.Rerun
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
			if report.SameMacro(s.at, other.at) && !r.explained[other.at] {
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
func (r faultCheck) merge(f Finding, c *replay.Call, s suspect, details string) {
	f.Cause = f.Code + f.Level + c.Shape()
	i := slices.IndexFunc(r.report.Findings, func(o Finding) bool { return o.Cause == f.Cause })
	if i < 0 || report.SameMacro(r.report.Findings[i].Macro, s.at) {
		f.Text += details
		r.add(f)
	} else if first := &r.report.Findings[i]; first.At != f.At && !strings.Contains(first.Text, report.LineOf(s.at)+")") {
		first.Text += fmt.Sprintf(" Another such run affects %s (%s).", s.Name, report.LineOf(s.at))
	}
}

// faultFinding describes what a fault in c does to the write of a suspect.
func (r faultCheck) faultFinding(c *replay.Call, s suspect, got, want *replay.Replay, ticks []*replay.Call) Finding {
	fault := got.DescribeFault()
	f := Finding{
		Code: report.NotIdempotent, Level: Error, At: s.at, Remedy: idempotentRemedy, Lesson: "at-least-once",
		Text:   fmt.Sprintf("After %s while processing %s, %s.", fault, c, s.Difference),
		About:  placeOf(s.Example()),
		Replay: r.replayOf("after "+fault, got.Scenario, "without the fault", want.Scenario),
	}
	if r.InMicrobatch(s.Object) {
		f.Remedy = duplicateRemedy
	}
	// A difference that ticks remove without a trace, such as an outdated entry in an expiry index, is only advice.
	excuseIfGone := func(days int64) {
		later := r.TicksAt(c.Millis+days*replay.DayMillis, 1)
		if len(later) == 0 {
			return
		}
		if run, _, left := r.damage(c, got.Faults, slices.Concat(ticks, later, later)); run.Err == nil && len(left) == 0 {
			f.Level, f.Text = Advice, f.Text+" The difference lasts until a much later tick."
		}
	}
	const longestExpiry = 400 // days
	switch {
	case got.Faults[0].Kind == sched.Rerun:
		r.explainRerun(&f, c, s, got, ticks)
		if !r.explainNewID(&f, s, got.Of(c)) && r.explainClockKey(&f, s, got.Of(c)) {
			excuseIfGone(longestExpiry)
		}
	case s.surplus < 0:
		if keys := f.About.Keys; len(keys) > 0 && !brief.Contains(value.NewList(c.Args...), keys[0]) {
			f.About.Keys = nil // a search for this key would not find the record
		}
		r.explainLoss(&f, got.Of(c))
		excuseIfGone(1)
	case r.explainNewID(&f, s, got.Of(c)):
	case r.explainClockKey(&f, s, got.Of(c)):
		excuseIfGone(longestExpiry)
	case s.surplus > 0:
		f.Text += " The record is retried from its start, so this write is applied again."
	default:
		f.Text += " The record is retried from its start, and the retry writes another value here."
	}
	return f
}

// explainClockKey completes a finding about a second entry whose key is a time from the clock.
func (r faultCheck) explainClockKey(f *Finding, s suspect, o *replay.Outcome) bool {
	fromClock := func(k any) bool {
		n, isLong := k.(int64)
		// The key may be in seconds, and a rerun record may be older than o.
		return isLong && n >= r.Trace[0].Millis/1000 && !slices.Contains(fields.ScalarsOf(o.Record), k)
	}
	if s.surplus <= 0 || f.Code == report.Overtaken || !strings.Contains(s.Path, replay.Masked) ||
		!r.CallsBuiltin("NowMillis") ||
		!slices.ContainsFunc(fields.ScalarsOf(s.Example().Path...), fromClock) {
		return false
	}
	f.Text += " Each attempt reads another time from the clock, so it writes under another key."
	f.Remedy = "Put the time in the record, or remove the earlier attempt's entry. If the module ignores outdated " +
		"entries, accept this finding."
	return true
}

// explainNewID moves a finding to the statement that generates an ID, if the write differs because of that ID.
func (r faultCheck) explainNewID(f *Finding, s suspect, o *replay.Outcome) bool {
	l := s.Example()
	keys := l.Path
	if l.Element && value.KindOf(l.V) != value.KindMap && value.KindOf(l.V) != value.KindRecord {
		keys = append(slices.Clone(keys), l.V)
	}
	at := ""
	for _, k := range fields.ScalarsOf(keys...) {
		n, isLong := k.(int64)
		switch {
		case r.Inputs[k] || slices.Contains(fields.ScalarsOf(o.Record), k):
		case value.KindOf(k) == value.KindUUID:
			at = r.uuidBefore(s.at)
		case isLong && n >= minGeneratedID && strings.Contains(s.Path, replay.Masked):
			for _, a := range lists.Filter(o.Accesses, func(a task.Access) bool {
				return slices.Contains(r.Counters, replay.PStateOf(a))
			}) {
				at = cmp.Or(at, a.At)
			}
		}
	}
	if at == "" || f.Code == report.Overtaken {
		return false
	}
	f.At, f.AlsoAt = at, f.AtCaller().At
	f.Text += fmt.Sprintf(" Each attempt generates another ID here, so the write at %s adds a second entry.",
		report.LineOf(s.at))
	f.Remedy = "Let the client generate the ID, and put it in the record. Or store the generated ID under a key from " +
		"the record, in the same event, and reuse it in a retry."
	return true
}

// uuidBefore returns the position of the last NewUUID that precedes a statement in its source, or "".
func (r faultCheck) uuidBefore(at string) (found string) {
	at, _ = report.SplitCaller(at)
	for _, key := range slices.Sorted(maps.Keys(r.Sources)) {
		last := ""
		for _, call := range replay.CodeOf(r.Sources[key].Body).Calls {
			if b, ok := call.Op.(dataflow.Builtin); ok && b.Name == "NewUUID" {
				last = string(call.At)
			} else if string(call.At) == at {
				found = cmp.Or(found, last)
			}
		}
	}
	return found
}

// repeatedAppend names a DepotAppend that ran more often because of the fault.
func (r faultCheck) repeatedAppend(got, want []*journal.Entry) string {
	for _, call := range r.Calls {
		here := func(e *journal.Entry) bool { return e.At == string(call.At) && e.Kind == journal.Hop }
		if op, ok := call.Op.(dataflow.AppendOp); ok && len(lists.Filter(got, here)) > len(lists.Filter(want, here)) {
			return fmt.Sprintf(" The DepotAppend at %s runs again, so %s gets a duplicate, which even a microbatch "+
				"processes as a new record.", report.LineOf(string(call.At)), op.Depot)
		}
	}
	return ""
}

func (r faultCheck) explainLoss(f *Finding, o *replay.Outcome) {
	f.Code, f.Lesson = report.LostWork, "ask-first"
	f.Remedy = "Let a retry reach every later step. Skip only the writes that are already done, not the hops after " +
		"them, and keep the data that those hops need until they have finished."
	for _, e := range o.Entries {
		if s, ok := r.Sources[e.At]; ok && s.Retry == task.NoRetry {
			f.Text += fmt.Sprintf(" The source at %s uses NoRetry, so this write never happens.", report.LineOf(e.At))
			f.Remedy, f.Lesson = "Let the source retry, and make its writes idempotent; or use a microbatch topology.",
				"at-least-once"
			return
		}
	}
	if o.IsTick() {
		f.Text += " A stream topology does not retry a tick, and the next ticks do not make this write."
		f.Remedy, f.Lesson = "Remove an item only after the work for it is done, so that the next tick finds it again; "+
			"or process the ticks in a microbatch topology.", "ticks"
		return
	}
	f.Text += " The record is retried, but the retry does not make this write."
	for i, a := range o.Accesses {
		for _, w := range o.Accesses[:i] {
			if !a.Write && w.Write && w.Event != a.Event && replay.SameData(a, w) {
				f.Text += fmt.Sprintf(" At %s, it reads what the first attempt wrote to %s at %s.", report.LineOf(a.At), a.PState,
					report.LineOf(w.At))
				return
			}
		}
	}
}

func (r faultCheck) explainRerun(f *Finding, c *replay.Call, s suspect, got *replay.Replay, ticks []*replay.Call) {
	again := r.rerunCalls(got)
	var names []string
	for _, c := range again {
		if c.IsTick() {
			names = append(names, "the record appended by "+c.String())
		} else {
			names = append(names, c.String())
		}
	}
	f.Code, f.Text = report.Rerun, fmt.Sprintf("If task %d processes %s again", got.Faults[0].Task,
		strings.Join(names, " and "))
	if !slices.Contains(again, c) {
		f.Text += fmt.Sprintf(" after %s", c)
	}
	f.Text += fmt.Sprintf(", %s. Rama can rerun finished records after a failover; this engine never does.", s.Difference)

	// If the result is that of processing each record once, in another order, the module may well tolerate it.
	history := append(r.Before(c), c)
	for subset := 1; subset < 1<<min(len(again), 3); subset++ {
		order := history
		for i, moved := range again {
			if subset>>i&1 == 1 {
				order = append(lists.Filter(order, func(o *replay.Call) bool { return o != moved }), moved.AtTime(c.Millis))
			}
		}
		if p := r.Run(replay.Serial(order[:1], order[1:], ticks)); p.Err == nil && len(r.compare(got.Final, p.Final)) == 0 {
			f.Level, f.Text = Advice, f.Text+" The result is as if an old record had arrived last."
			break
		}
	}
	// A sequence of different records that the review has made up may be one that no client sends. A record that is
	// rerun after a tick has handled it schedules its work again, which at-least-once designs allow.
	mixed := slices.ContainsFunc(again, func(o *replay.Call) bool { return o.Shape() != c.Shape() })
	since := history[max(0, slices.IndexFunc(history, func(o *replay.Call) bool { return slices.Contains(again, o) })):]
	handled := since[0].IsAppend() && slices.ContainsFunc(since, func(o *replay.Call) bool {
		return o.IsTick() && slices.ContainsFunc(r.Base.Of(o).Entries, replay.Changes)
	})
	if f.Level == Advice || c.Copy > 0 && mixed || handled {
		f.Code, f.Level, f.Lesson = report.Overtaken, Advice, "the-last-owner"
		f.Remedy = "If the order matters, store each record's ID and outcome, or a version, and ignore a record that is " +
			"known or older."
	}
}

// rerunCalls returns the calls whose records a traced replay started twice, in the order of the second start.
func (r faultCheck) rerunCalls(p *replay.Replay) (out []*replay.Call) {
	first := map[string]*replay.Call{}
	for _, o := range p.Outcomes {
		for _, e := range o.Entries {
			if _, ok := r.Sources[e.At]; !ok || e.Kind != journal.Event || p.Entry(e.Cause).Kind == journal.Hop {
				continue
			}
			record := fmt.Sprint(e.Module, e.At, e.Partition, e.Offset)
			if c := first[record]; c == nil || e.Cause != 0 {
				first[record] = o.Call
			} else if !slices.Contains(out, c) && o.Has(journal.Fault) {
				out = append(out, c)
			}
		}
	}
	return out
}

// reportFailingRetry reports a statement that fails only when a record is processed again.
func (r faultCheck) reportFailingRetry(got *replay.Replay, o *replay.Outcome) {
	if r.explained[o.Failure.At] {
		return
	}
	r.explained[o.Failure.At] = true
	fault := r.Run(got.WithTrace()).DescribeFault()
	f := Finding{
		Code: report.NotIdempotent, Level: Error, At: o.Failure.At, Lesson: "at-least-once",
		Text: fmt.Sprintf("After %s while processing %s, this statement fails on every retry: %s.", fault, o.Call,
			strings.TrimSuffix(o.Failure.Text, ".")),
		Remedy: "A retry sees the writes of the first attempt. Treat them as work that is done, not as an error.",
		Replay: r.replayOf("after "+fault, got.Scenario, "without the fault", r.faulted(o.Call, nil)),
	}
	if got.Faults[0].Kind == sched.Rerun {
		f.Code, f.Text = report.Rerun, f.Text+" Rama can rerun finished records after a failover; this engine never does."
	}
	r.add(f)
}
