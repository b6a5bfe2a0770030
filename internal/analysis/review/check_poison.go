package review

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/inputs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// checkFailedRecords reports the records of Main that fail at every retry, one for each failing statement.
func (g *inputSearch) checkFailedRecords() {
	suspects := lists.Filter(g.failedRecords, func(o *replay.Outcome) bool { return o.Failures >= replay.MaxAttempts })
	others := g.recorded
	if i := slices.Index(others, g.stoppedAt); i >= 0 {
		others = others[:i]
	}
	for _, o := range suspects {
		others = lists.Filter(others, func(c *replay.Call) bool { return c != o.Call })
	}
	suspects, others = g.withoutRecovered(suspects, others)
	reported := map[string]bool{}
	for _, o := range suspects {
		at := o.Failure.At
		if reported[at] || g.explained[at] || g.exhausted(maxWorkPerFaultCheck) {
			continue
		}
		// The record is sent last, because its retry can succeed after a later record or an update.
		in := append(inputs.FromCalls(&g.Runner, others), inputs.Step{Call: o.Call})
		if t := g.shortestPoison(in); t != nil {
			reported[t.Poison.Why.At] = true
			g.reportFailure(t, true)
		}
	}
}

// withoutRecovered moves the suspects that succeed after the other calls to their end, so that more can succeed. It
// returns no suspects if the budget ends first, because each may be waiting for another.
func (g *inputSearch) withoutRecovered(
	suspects []*replay.Outcome, others []*replay.Call,
) ([]*replay.Outcome, []*replay.Call) {
	for len(suspects) > 1 {
		in := inputs.FromCalls(&g.Runner, others)
		for _, o := range suspects {
			in = append(in, inputs.Step{Call: o.Call})
		}
		t := g.try(in, trialOptions{long: true, skipsPoison: true})
		if t.Err == replay.ErrBudget || g.exhausted(maxWorkPerFaultCheck) {
			g.ranOut("The budget ended before it was known which of %d failing records are poison records.", len(suspects))
			return nil, others
		}
		succeeded := map[*replay.Call]bool{}
		for i, o := range t.trails {
			stoppedReplay := t.Err != nil && o == t.Current
			succeeded[t.sent[i].Call] = o.Failures < replay.MaxAttempts && !stoppedReplay
		}
		var recovered []*replay.Call
		for _, o := range suspects {
			if succeeded[o.Call] {
				recovered = append(recovered, o.Call)
			}
		}
		recovered = g.confirmRecovered(others, recovered)
		if len(recovered) == 0 {
			break
		}
		others = append(others, recovered...)
		suspects = lists.Filter(suspects, func(o *replay.Outcome) bool { return !slices.Contains(recovered, o.Call) })
	}
	return suspects, others
}

// confirmRecovered returns the recovered calls that also succeed without the partial writes of skipped records.
func (g *inputSearch) confirmRecovered(others, recovered []*replay.Call) []*replay.Call {
	for len(recovered) > 0 {
		t := g.try(inputs.FromCalls(&g.Runner, slices.Concat(others, recovered)), trialOptions{long: true})
		if t.Poison == nil {
			break
		}
		i := slices.Index(recovered, t.sent[len(t.sent)-1].Call)
		if i < 0 {
			return nil
		}
		recovered = slices.Delete(recovered, i, i+1)
	}
	return recovered
}

// shortestPoison returns a traced trial with only the steps that a topology needs to keep failing, or nil if none keeps
// failing. The records keep Main's values.
func (g *inputSearch) shortestPoison(in inputs.Input) *trial {
	o := trialOptions{long: true}
	first := g.try(in, o)
	if first.Poison == nil {
		return nil
	}
	isChanged := func(s inputs.Step) bool { return s.IsRecord() && !slices.Contains(g.recorded, s.Call) }
	in = g.gen.Shrink(first.sent, func(in inputs.Input) inputs.Input {
		if in.Has(isChanged) {
			return nil
		}
		t := g.fails(first, in, o)
		if t == nil || t.Current.ID != first.Current.ID || t.Poison.Why.Text != first.Poison.Why.Text {
			return nil
		}
		return t.sent
	})
	o.allTicks, o.traces = true, true
	return g.fails(first, in, o)
}
