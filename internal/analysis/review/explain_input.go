package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/inputs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// explain shrinks a failing input and reports it. It returns false if the failure cannot be confirmed, or is known.
func (g *inputSearch) explain(first *trial, byMain bool) bool {
	if v := first.violation; v != nil && v.advised && first.hasRerun() { // it would be the same advice
		return false
	}
	sampled := trialOptions{long: first.long}
	if first.violation != nil {
		sampled.invariants = []*invariant{first.violation.invariant}
	}
	// A traced replay builds the modules again, so a finding never depends on the cache.
	exact := sampled
	exact.allTicks, exact.traces = true, true
	if g.fails(first, first.sent, exact) == nil {
		g.reportUnconfirmed(first)
		return false
	}
	for _, sampled.allTicks = range []bool{false, true} {
		in := g.gen.Shrink(first.sent, func(in inputs.Input) inputs.Input {
			if t := g.fails(first, in, sampled); t != nil {
				return t.sent
			}
			return nil
		})
		if t := g.fails(first, in, exact); t != nil {
			return g.reportFailure(t, byMain)
		}
	}
	g.reportUnconfirmed(first)
	return false
}

func (t *trial) hasRerun() bool { return t.Sim.InjectedFault() && t.Faults[0].Kind == sched.Rerun }

// reportUnconfirmed handles a failure that an exact replay did not confirm. That is expected if the first replay left
// out ticks, or if the assumptions exclude the input. Otherwise, one input has given two results.
func (g *inputSearch) reportUnconfirmed(first *trial) {
	v, waits := first.violation, first.sent.Has(inputs.Step.IsWait)
	if v != nil && !v.unstable {
		o := first.trialOptions
		o.passed, o.traces = nil, !waits
		if again := g.try(first.given, o); again.violation == nil {
			v.unstable, g.report.Incomplete = true, true
			g.gap(v.at, "%s failed once (%s), but not when its input was repeated: %s. Its result, or the module's, depends "+
				"on something besides the input.", v.title, value.Cut(v.err.Error(), maxErrorLength),
				value.Cut(first.sent.String(), maxErrorLength))
		}
	}
	if waits {
		g.unconfirmed++
	}
}

// fails returns the trial of an input if it fails like the first one, and otherwise nil.
func (g *inputSearch) fails(first *trial, in inputs.Input, o trialOptions) *trial {
	t := g.try(in, o)
	if t.violation == nil && (first.Poison == nil || t.Poison == nil || t.Poison.Why.At != first.Poison.Why.At ||
		g.poisonLevel(t) == "" || g.poisonLevel(t) == Advice && g.poisonLevel(first) == Error) {
		return nil
	}
	// A client that sends overlapping records must also be allowed to send them one after another.
	if len(g.assumptions) > 0 && t.sent.Has(func(s inputs.Step) bool { return s.Join != inputs.Serially }) {
		apart := slices.Clone(t.sent)
		for i := range apart {
			apart[i].Join = inputs.Serially
		}
		if len(g.try(apart, trialOptions{}).refused) > 0 {
			return nil
		}
	}
	return t
}

// reportFailure reports the violation or the poison record of a traced trial, and returns whether the search should
// look at its input again.
func (g *inputSearch) reportFailure(t *trial, byMain bool) bool {
	g.covered.add(t.Replay)
	sent := t.asSent()
	f := Finding{
		Level: Error, Lesson: "invariants", Input: sent.PrintedLines(), ShownInput: sent.Lines(),
		Replay: g.replayOf("with the generated input", t.Scenario, "", replay.Scenario{}),
	}
	g.reruns[f.Replay] = func() (*replay.Replay, []*journal.Entry, *history.Question) {
		o := t.trialOptions
		o.explains = true
		again := g.try(t.given, o)
		return again.Replay, t.Entries, again.question()
	}
	v := t.violation
	if v == nil {
		f.Test, f.TestImports = g.testOf("poison record", sent)
		f.Lesson = "refusals"
		g.explainPoison(&f, t)
		if byMain {
			f.Text += " Main itself sends this input."
			f.Remedy = "Correct the module, so that it processes the record or filters it out."
		}
		g.add(f)
		return true
	}
	f.Test, f.TestImports = g.testOf(v.name, sent)
	g.explainViolation(&f, t, byMain)
	if !g.add(f) {
		// Advice leaves the invariant open, because another input may break it without a fault.
		v.done, v.advised = f.Level == Error, true
		return v.done
	}
	// The invariant can also fail for reasons that the comment does not accept.
	v.accepted++
	if v.accepted == g.Budget(maxAcceptedFailures) {
		v.done = true
		g.ranOut("%s was no longer checked after %d accepted failures. Exclude their inputs with Assume.", v.title,
			v.accepted)
	}
	return v.done
}

// asSent returns the input with the generated IDs of this replay in place of those of Main.
func (t *trial) asSent() inputs.Input {
	out, appends := slices.Clone(t.sent), lists.Filter(t.Outcomes, (*replay.Outcome).IsAppend)
	for i, s := range out {
		if s.IsRecord() && len(appends) > 0 {
			c := *s.Call
			c.Args, appends = []any{appends[0].Record}, appends[1:]
			out[i].Call = &c
		}
	}
	return out
}

func (g *inputSearch) explainViolation(f *Finding, t *trial, byMain bool) {
	v := t.violation
	f.Code, f.At, f.Subject, f.AlsoAt = report.Invariant, t.blame(), v.at+v.name, v.at
	f.Text = v.title
	if v.at != "" {
		f.Text += " (" + report.LineOf(v.at) + ")"
	}
	fails := fmt.Sprintf(" fails: %s.", strings.TrimSuffix(value.Cut(v.err.Error(), maxErrorLength), "."))
	f.Text, f.Brief = f.Text+fails, v.title+fails
	f.Remedy = "Correct the module. If no client can send this input, state that in Main with Cluster.Assume."
	if byMain {
		f.Text += " It also fails with Main's own input."
		f.Remedy = "Correct the module or the invariant."
	}
	f.Text += t.describeLastWrites()
	if i := slices.IndexFunc(t.sent, func(s inputs.Step) bool { return s.FailedEvent > 0 }); i >= 0 {
		fault := fmt.Sprintf(" The failure needs a fault: event %d of a record fails in a stream topology, and other work "+
			"proceeds before the retry.", t.sent[i].FailedEvent)
		f.Text, f.Brief, f.Remedy = f.Text+fault, f.Brief+fault, faultRemedy
	}
	if !t.Sim.InjectedFault() {
		return
	}
	fault := " The failure needs a fault: " + t.DescribeFault() + "."
	f.Text, f.Brief, f.Remedy = f.Text+fault, f.Brief+fault, faultRemedy
	if t.hasRerun() {
		f.Level, f.Text = Advice, f.Text+" Rama can rerun finished records after a failover; this engine never does."
	}
	if ticks := g.TicksAt(0, 2); len(ticks) > 0 {
		f.Text += " A fault can delay the work of a tick, so an invariant must allow for late ticks."
		if t.sent[len(t.sent)-1].IsWait() && g.recovers(t, ticks[len(ticks)-1].Millis) {
			f.Level, f.Text = Advice, f.Text+" This one holds again two ticks later."
		}
	}
}

const maxErrorLength = 400

// recovers reports whether the invariant that a trial violates holds after more time has passed.
func (g *inputSearch) recovers(t *trial, millis int64) bool {
	o := t.trialOptions
	o.traces, o.checkFrom = false, t.now+millis
	later := g.try(append(slices.Clone(t.sent), inputs.Step{Wait: millis}), o)
	return later.Err == nil && later.violation == nil
}

// blame returns the statement that is most likely to have broken the invariant. That is the last step's first write
// to the data that the invariant read, or else the last step's last access to that data, or else an earlier write.
func (t *trial) blame() string {
	v := t.violation
	read := v.objects()
	// A query that disagrees with the PStates from which it reads is itself the suspect.
	if len(v.queries) > 0 && !slices.ContainsFunc(read, func(o replay.Object) bool {
		return !slices.Contains(v.read, o) || !slices.Contains(read[len(v.read):], o)
	}) {
		return v.queries[0].At
	}
	at := ""
	for i, o := range t.Outcomes {
		for _, e := range o.Entries {
			if replay.Changes(e) && slices.Contains(read, replay.Object{Module: e.Module, Name: e.Object}) && e.At != "" {
				at = e.At
				if i >= t.last {
					return at
				}
			}
		}
	}
	for _, o := range t.Outcomes[t.last:] {
		for _, a := range o.Accesses {
			if at == "" || len(v.queries) == 0 && slices.Contains(read, replay.PStateOf(a)) {
				at = a.At
			}
		}
	}
	return cmp.Or(at, v.at)
}

// describeLastWrites returns a sentence that names the PStates which the last record wrote, or "".
func (t *trial) describeLastWrites() string {
	var names []string
	for _, o := range t.History[max(0, len(t.History)-1):] {
		for _, a := range o.Accesses {
			if a.Write && !slices.Contains(names, a.PState) {
				names = append(names, a.PState)
			}
		}
	}
	if len(names) == 0 {
		return ""
	}
	return " The last record wrote " + strings.Join(names, ", ") + "."
}

// faultRemedy replaces the advice to add an assumption, which cannot exclude a fault.
const faultRemedy = "Correct the module, so that the invariant also holds after this fault."

var typeTests = []string{"IsString", "IsLong", "IsDouble", "IsNumber", "IsMap", "IsList", "IsSet", "IsBool"}

// poisonLevel returns the level of the finding for a trial in which a topology keeps failing, or "" if it gets none.
func (g *inputSearch) poisonLevel(t *trial) string {
	// A stream topology keeps processing other records. Most modules trust that a map has the keys of its type of
	// record, but one that tests types does not.
	tolerable := t.sent.Has(inputs.Step.IsUnusual)
	if t.Poison.Microbatch > 0 {
		tolerable = t.sent.Has(inputs.Step.LacksKey) && !slices.ContainsFunc(typeTests, g.CallsBuiltin)
	}
	switch {
	case g.stated() && !tolerable:
		return Error
	case len(g.assumptions) == 0 && t.sent.Has(g.gen.IsForeign): // nothing says that a client can send such values
		return ""
	}
	return Advice
}

// isNewPoison reports whether a topology keeps failing for a reason that no finding has. Each topology gets only one
// finding for unusual values.
func (g *inputSearch) isNewPoison(t *trial) bool {
	if t.Poison == nil {
		return false
	}
	at, level := t.Poison.Why.At, g.poisonLevel(t)
	if g.explained[at] || g.failing[at] || level == "" {
		return false
	}
	topology := replay.Object{Module: t.Poison.Module, Name: t.Poison.Topology}
	repeats := g.advised[at] || t.sent.Has(inputs.Step.IsUnusual) && g.malformed[topology]
	firstError := level == Error && g.report.Errors() == 0 // advice must not hide it
	if repeats && !firstError {
		return false
	}
	if g.poisons >= g.Budget(maxPoisons) && !firstError {
		g.ranOut("More statements fail on generated inputs than the %d that were reported.", g.poisons)
		return false
	}
	return true
}

func (g *inputSearch) explainPoison(f *Finding, t *trial) {
	why := t.Poison.Why
	f.Code, f.At, f.Level = report.PoisonRecord, why.At, g.poisonLevel(t)
	f.Text = fmt.Sprintf("This statement fails on every retry: %s.", strings.TrimSuffix(why.Text, "."))
	if t.Poison.Microbatch > 0 {
		f.Text += fmt.Sprintf(" The topology %s then processes no more records.", t.Poison.Topology)
	}
	f.Remedy = "Filter out the record, or handle its case, before the statement. If no client can send this input, " +
		"state that in Main with Cluster.Assume."
	g.failing[why.At], g.advised[why.At] = f.Level == Error, f.Level == Advice
	if !g.report.Accepts(*f) {
		g.poisons++
		topology := replay.Object{Module: t.Poison.Module, Name: t.Poison.Topology}
		g.malformed[topology] = g.malformed[topology] || t.sent.Has(inputs.Step.IsUnusual)
	}
}
