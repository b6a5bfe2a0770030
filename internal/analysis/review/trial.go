package review

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/inputs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// trial is a replay of an input.
type trial struct {
	*observer
	trialOptions
	now   int64
	given inputs.Input
	// sent is the input as it was replayed: without refused records, and up to the failure.
	sent    inputs.Input
	refused []refusal
	// last is the index of the first outcome of the latest step.
	last int
	// groups are the ranges of overlapping records in the history.
	groups []group
	// fired counts the ticks of each depot. calls counts the calls other than reads.
	fired map[replay.Object]int64
	calls int
	// read has the PStates that the invariants have read.
	read map[replay.Object]bool
	// trails has the trail of each record that was sent alone, by index in sent.
	trails map[int]*replay.Outcome

	violation *violation
}

// refusal is a record that an assumption has refused.
type refusal struct {
	inputs.Step
	by *assumption
}

type group struct {
	from, to int
	// ordered reports whether b must take effect after a, which was sent earlier.
	ordered func(a, b *replay.Outcome) bool
}

type trialOptions struct {
	// invariants are the ones to check.
	invariants []*invariant
	// repairs replaces a record that an assumption refuses by a similar one. unfiltered sends it anyway.
	repairs, unfiltered bool
	// allTicks does not leave out most ticks of a long wait.
	allTicks, traces bool
	// explains records what an explanation needs.
	explains bool
	// long raises the budget of the replay.
	long bool
	// skipsPoison skips a record that keeps failing, instead of ending the replay.
	skipsPoison bool
	// passed, if not nil, has the inputs so far that need no check, because an earlier trial began with them.
	passed map[uint64]bool
	// checkFrom is the time before which no invariant is checked.
	checkFrom int64
	// end, if set, is called at the end.
	end func(t *trial)
}

type violation struct {
	*invariant
	err error
	*reading
}

// try replays an input, and checks the invariants after each step.
func (g *inputSearch) try(in inputs.Input, o trialOptions) *trial {
	for {
		// The replay is repeated if it turns out that State.Before needs another PState.
		remembered := len(g.remembered)
		if t := g.tryOnce(in, o); len(g.remembered) == remembered {
			return t
		}
	}
}

func (g *inputSearch) tryOnce(in inputs.Input, o trialOptions) *trial {
	var t *trial
	s := replay.Scenario{
		Watched: true, StopsOnPoison: !o.skipsPoison, Traced: o.traces, PathSteps: o.explains, OneThread: true,
	}
	s.MaxWork = g.Budget(maxWorkPerInput)
	if o.allTicks || o.unfiltered || o.long || len(in) > 2*maxRecords {
		s.MaxWork = g.Budget(3 * replay.MaxWorkPerRun)
	}
	for _, step := range in {
		if step.Faults != nil {
			s.Faults = step.Faults
		}
		s.Schedule = cmp.Or(step.Schedule, s.Schedule)
		s.OneThread = s.OneThread && step.Faults == nil && step.Join != inputs.Concurrently && step.Schedule == 0
	}
	s.Play = func(p *replay.Replay) {
		t = &trial{
			observer: &observer{Replay: p, r: g.reviewer}, trialOptions: o, given: in, now: g.Trace[0].Millis,
			fired:  map[replay.Object]int64{},
			read:   map[replay.Object]bool{},
			trails: map[int]*replay.Outcome{},
		}
		for rest := in; len(rest) > 0 && p.Err == nil && t.violation == nil; {
			n := 1
			for rest[0].IsRecord() && n < len(rest) && rest[n].IsRecord() && rest[n].Join != inputs.Serially &&
				rest[n].Join == rest[1].Join {
				n++
			}
			switch first := rest[0]; {
			case first.IsWait():
				t.advance(g, first)
			case first.IsAppend():
				t.send(g, rest[:n])
			default:
				t.sent = append(t.sent, first)
				p.Do(t.next(first.Call))
				t.world(t.now).remember()
				if first.Kind == replay.UpdateCall { // a migration can break an invariant
					t.last = len(t.Outcomes) - 1
					t.check()
				}
			}
			rest = rest[n:]
		}
		if o.end != nil && p.Err == nil {
			o.end(t)
		}
	}
	if p := g.Run(s); t == nil {
		return &trial{observer: &observer{Replay: p, r: g.reviewer}}
	}
	return t
}

// next returns the call to replay at this point.
func (t *trial) next(c *replay.Call) *replay.Call {
	c = c.AtTime(t.now)
	if !c.IsRead() {
		t.calls++
	}
	c.Position = t.calls
	return c
}

// faulty runs f with the faults of a step.
func (t *trial) faulty(s inputs.Step, f func()) {
	if s.Faults == nil {
		t.WithoutFaults(f)
		return
	}
	t.Sim.Plan = t.Plan
	f()
}

// send replays one record, or a group of batched or concurrent ones.
func (t *trial) send(g *inputSearch, steps inputs.Input) {
	how, from := steps[len(steps)-1].Join, len(t.History)
	if len(steps) == 1 {
		how = inputs.Serially
	} else if how == inputs.Batched {
		t.Pause(true)
	}
	var started []*replay.Outcome
	for _, s := range steps {
		if !t.r.HeldClock && (how != inputs.Concurrently || len(started) == 0) {
			t.now += 2
		}
		s, ok := t.admitted(g, s, len(started))
		if !ok && !t.unfiltered || t.Err != nil {
			continue
		}
		s.Join = how
		if len(started) == 0 {
			s.Join, t.last = inputs.Serially, len(t.Outcomes)
		}
		t.sent = append(t.sent, s)
		t.faulty(s, func() {
			var o *replay.Outcome
			if s.FailedEvent > 0 {
				o = t.Interrupt(t.next(s.Call), s.FailedEvent)
			} else {
				o = t.Start(t.next(s.Call))
			}
			started = append(started, o)
			if how != inputs.Concurrently {
				t.Finish(o)
			}
			if how == inputs.Serially {
				t.trails[len(t.sent)-1] = o
			}
		})
	}
	t.WithoutFaults(func() {
		if how == inputs.Batched {
			t.Sim.Ordered = t.Schedule == 0
			t.Pause(false)
			t.Settle()
			t.Sim.Ordered = true
			t.groups = append(t.groups, group{from, len(t.History), g.gen.Ordered})
		} else if how == inputs.Concurrently {
			t.Race(started...)
			t.groups = append(t.groups, group{from, len(t.History), func(_, _ *replay.Outcome) bool { return false }})
		}
	})
	if len(started) > 0 {
		t.check()
	}
}

// admitted returns s, or else a similar record, if a client could send it now.
func (t *trial) admitted(g *inputSearch, s inputs.Step, pending int) (inputs.Step, bool) {
	if !t.possible(s) {
		return s, false
	}
	by := t.refuser(s, pending)
	if by == nil {
		return s, true
	}
	if t.repairs && s.Made {
		for _, other := range g.gen.RepairsOf(s, t.Replay, t.now) {
			if t.possible(other) && t.refuser(other, pending) == nil {
				return other, true
			}
		}
	}
	if s.Original != nil {
		by.refused++
	}
	t.refused = append(t.refused, refusal{s, by})
	return s, false
}

// possible reports whether the client has received the generated IDs in a record, and whether Main sends such records
// to the current version of the modules.
func (t *trial) possible(s inputs.Step) bool {
	known := true
	if len(t.r.Generated) > 0 {
		s.Scalars(func(_ string, v any) {
			known = known && (!t.r.Generated[v] || t.IDs[replay.GeneratedValue{Copy: s.Copy, V: v}] != nil ||
				t.IDs[replay.GeneratedValue{Copy: 0, V: v}] != nil)
		})
	}
	fits := s.Version == t.Version || s.Version == replay.AnyVersion
	return known && (fits || slices.ContainsFunc(t.r.Trace, func(c *replay.Call) bool {
		return c.Version == t.Version && c.IsAppend() && c.Shape() == s.Shape() && sameKeys(c, cmp.Or(s.Original, s.Call))
	}))
}

// sameKeys reports whether two records of one shape have the same keys. An update can change the keys of a map.
func sameKeys(a, b *replay.Call) bool {
	x, _ := a.Args[0].(*value.Map)
	y, _ := b.Args[0].(*value.Map)
	for k := range cmp.Or(x, value.EmptyMap).All() {
		if _, ok := y.Get(k); !ok {
			return false
		}
	}
	return x.Len() == y.Len()
}

// refuser returns the first assumption that refuses a record, or nil. An assumption that panics refuses.
func (t *trial) refuser(s inputs.Step, pending int) *assumption {
	if len(t.r.assumptions) == 0 {
		return nil
	}
	w, record := t.world(t.now), t.Bound(s.Call).Args[0]
	w.offered, w.pending = &s, pending
	for _, a := range t.r.assumptions {
		v, applies := govalue.RecordAs(record, a.t)
		if !applies {
			continue
		}
		holds := false
		w.call(Gap{At: a.at, Text: "This assumption"}, func() { holds = a.holds(v, w) })
		if w.mistake != nil {
			t.r.misused(a.at, "This assumption cannot be evaluated: %v.", w.mistake)
		} else if w.panicked != nil && !slices.ContainsFunc(t.r.report.NotChecked, func(g Gap) bool { return g.At == a.at }) {
			t.r.gap(a.at, "This assumption fails on %s: %v. Such records were not sent.", fields.Show(record), w.panicked)
		}
		if !holds {
			return a
		} else if s.Original != nil {
			a.allowed++
		}
	}
	return nil
}

// maxExactTicks is how many ticks of one depot a wait can have, if all are replayed.
const maxExactTicks = 4000

// advance lets time pass. Of many ticks it replays those at growing distances from the start, and the last two.
func (t *trial) advance(g *inputSearch, s inputs.Step) {
	origin, from, to := t.r.Trace[0].Millis, t.now, t.now+s.Wait
	var instants []int64
	unchecked := map[int64]bool{} // the module may not have caught up with the ticks that were left out
	ticks := lists.Filter(t.r.TicksAt(0, 0), func(c *replay.Call) bool {
		return slices.ContainsFunc(t.Launched, func(l *replay.Call) bool { return l.Module == c.Module })
	})
	period := func(c *replay.Call) int64 { return max(1, t.r.Depots[c.Object].Every.Milliseconds()) }
	for _, c := range ticks {
		first, n := (from-origin)/period(c)+1, (to-origin)/period(c)-(from-origin)/period(c)
		tail, doubt := int64(2), g.unconfirmed > 2
		if t.allTicks {
			tail, doubt = maxExactTicks/8, true
		}
		for k, previous := int64(0), int64(-1); k < n; {
			at := origin + (first+k)*period(c)
			instants, unchecked[at] = append(instants, at), doubt && k < n-tail/2 && (k > previous+1 || unchecked[at-period(c)])
			previous = k
			switch {
			case k >= n-tail || t.allTicks && k < maxExactTicks-tail:
				k++
			case k*period(c) < g.gen.Horizon:
				k = min(2*k+1, n-tail)
			default:
				k = n - tail
			}
		}
	}
	for d := int64(1000); len(ticks) == 0 && d < min(s.Wait, g.gen.Horizon) && len(t.invariants) > 0; d *= 2 {
		instants = append(instants, from+d)
	}
	slices.Sort(instants)
	instants = slices.Compact(instants)
	t.sent, t.last = append(t.sent, s), len(t.Outcomes)
	for i, at := range instants {
		t.now, t.sent[len(t.sent)-1].Wait = at, at-from
		for _, c := range ticks {
			if k := (at - origin) / period(c); k > t.fired[c.Object] {
				t.fired[c.Object] = k
				now := s
				if i < len(instants)-1 {
					now.Faults = nil
				} else if s.Faults != nil {
					t.checkFrom = max(t.checkFrom, at+2*period(c)) // the tick may be lost
				}
				t.faulty(now, func() { t.Do(t.next(c)) })
			}
		}
		if !unchecked[at] {
			t.check()
		}
		if t.Err != nil || t.violation != nil {
			return
		}
	}
	t.sent[len(t.sent)-1].Wait = s.Wait
	if t.now < to {
		t.now = to
		t.check()
	}
}
