package review

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// trial is a replay of an input.
type trial struct {
	*replay
	trialOptions
	now int64
	// sent is the input as it was replayed: without refused records, and up to the failure.
	sent    input
	refused []refusal
	// last is the index of the first outcome of the latest step.
	last int
	// groups are the ranges of overlapping records in the history.
	groups []group
	// fired counts the ticks of each depot. calls counts the calls other than reads.
	fired map[object]int64
	calls int
	// read has the PStates that the invariants have read.
	read map[object]bool
	// routes has the route of each record that was sent alone, by index in sent.
	routes map[int]*outcome

	violation *violation
}

// refusal is a record that an assumption has refused.
type refusal struct {
	step
	by *assumption
}

type group struct {
	from, to int
	// ordered reports whether b must take effect after a, which was sent earlier.
	ordered func(a, b *outcome) bool
}

type trialOptions struct {
	// invariants are the ones to check.
	invariants []*invariant
	// repairs replaces a record that an assumption refuses by a similar one. unfiltered sends it anyway.
	repairs, unfiltered bool
	// allTicks does not leave out most ticks of a long wait.
	allTicks, traces bool
	// long raises the budget of the replay.
	long bool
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
func (g *generator) try(in input, o trialOptions) *trial {
	for {
		// The replay is repeated if it turns out that State.Before needs another PState.
		remembered := len(g.remembered)
		if t := g.tryOnce(in, o); len(g.remembered) == remembered {
			return t
		}
	}
}

func (g *generator) tryOnce(in input, o trialOptions) *trial {
	var t *trial
	s := scenario{watched: true, stopsOnPoison: true, traced: o.traces, oneThread: true}
	s.maxWork = g.budget(maxWorkPerInput)
	if o.allTicks || o.unfiltered || o.long {
		s.maxWork = g.budget(3 * maxWorkPerRun)
	}
	for _, step := range in {
		if step.faults != nil {
			s.faults = step.faults
		}
		s.schedule = cmp.Or(step.schedule, s.schedule)
		s.oneThread = s.oneThread && step.faults == nil && step.join != concurrently
	}
	s.play = func(p *replay) {
		t = &trial{
			replay: p, trialOptions: o, now: g.trace[0].millis, fired: map[object]int64{}, read: map[object]bool{},
			routes: map[int]*outcome{},
		}
		for rest := in; len(rest) > 0 && p.err == nil && t.violation == nil; {
			n := 1
			for rest[0].isRecord() && n < len(rest) && rest[n].isRecord() && rest[n].join != serially &&
				rest[n].join == rest[1].join {
				n++
			}
			switch first := rest[0]; {
			case first.isWait():
				t.advance(g, first)
			case first.isAppend():
				t.send(g, rest[:n])
			default:
				t.sent = append(t.sent, first)
				p.do(t.next(first.call))
				t.world(t.now).remember()
				if first.kind == updateCall { // a migration can break an invariant
					t.last = len(t.outcomes) - 1
					t.check()
				}
			}
			rest = rest[n:]
		}
		if o.end != nil && p.err == nil {
			o.end(t)
		}
	}
	if p := g.run(s); t == nil {
		return &trial{replay: p}
	}
	return t
}

// next returns the call to replay at this point.
func (t *trial) next(c *call) *call {
	c = c.atTime(t.now)
	if !c.isRead() {
		t.calls++
	}
	c.position = t.calls
	return c
}

// faulty runs f with the faults of a step.
func (t *trial) faulty(s step, f func()) {
	if s.faults == nil {
		t.withoutFaults(f)
		return
	}
	t.sim.Plan = t.plan
	f()
}

// send replays one record, or a group of batched or concurrent ones.
func (t *trial) send(g *generator, steps input) {
	how, from := steps[len(steps)-1].join, len(t.history)
	if len(steps) == 1 {
		how = serially
	} else if how == batched {
		t.pause(true)
	}
	var started []*outcome
	for _, s := range steps {
		if !t.r.heldClock && (how != concurrently || len(started) == 0) {
			t.now += 2
		}
		s, ok := t.admitted(g, s, len(started))
		if !ok && !t.unfiltered || t.err != nil {
			continue
		}
		s.join = how
		if len(started) == 0 {
			s.join, t.last = serially, len(t.outcomes)
		}
		t.sent = append(t.sent, s)
		t.faulty(s, func() {
			o := t.start(t.next(s.call))
			started = append(started, o)
			if how != concurrently {
				t.finish(o)
			}
			if how == serially {
				t.routes[len(t.sent)-1] = o
			}
		})
	}
	t.withoutFaults(func() {
		if how == batched {
			t.pause(false)
			t.settle()
			t.groups = append(t.groups, group{from, len(t.history), g.ordered})
		} else if how == concurrently {
			t.race(started...)
			t.groups = append(t.groups, group{from, len(t.history), func(_, _ *outcome) bool { return false }})
		}
	})
	if len(started) > 0 {
		t.check()
	}
}

// admitted returns s, or else a similar record, if a client could send it now.
func (t *trial) admitted(g *generator, s step, pending int) (step, bool) {
	if !t.possible(s) {
		return s, false
	}
	by := t.refuser(s, pending)
	if by == nil {
		return s, true
	}
	if t.repairs && s.made {
		for _, other := range g.repairsOf(s, t) {
			if t.possible(other) && t.refuser(other, pending) == nil {
				return other, true
			}
		}
	}
	if s.original != nil {
		by.refused++
	}
	t.refused = append(t.refused, refusal{s, by})
	return s, false
}

// possible reports whether the client has received the generated IDs in a record, and whether Main sends such records
// to the current version of the modules.
func (t *trial) possible(s step) bool {
	known := true
	if len(t.r.generated) > 0 {
		s.scalars(func(_ string, v any) {
			known = known && (!t.r.generated[v] || t.ids[generatedValue{s.copy, v}] != nil || t.ids[generatedValue{0, v}] != nil)
		})
	}
	fits := s.version == t.version || s.version == anyVersion
	return known && (fits || slices.ContainsFunc(t.r.trace, func(c *call) bool {
		return c.version == t.version && c.isAppend() && c.shape() == s.shape() && sameKeys(c, cmp.Or(s.original, s.call))
	}))
}

// sameKeys reports whether two records of one shape have the same keys. An update can change the keys of a map.
func sameKeys(a, b *call) bool {
	x, _ := a.args[0].(*value.Map)
	y, _ := b.args[0].(*value.Map)
	for k := range cmp.Or(x, value.EmptyMap).All() {
		if _, ok := y.Get(k); !ok {
			return false
		}
	}
	return x.Len() == y.Len()
}

// refuser returns the first assumption that refuses a record, or nil. An assumption that panics refuses.
func (t *trial) refuser(s step, pending int) *assumption {
	if len(t.r.assumptions) == 0 {
		return nil
	}
	w, record := t.world(t.now), t.bound(s.call).args[0]
	w.offered, w.pending = &s, pending
	for _, a := range t.r.assumptions {
		v, applies := recordAs(record, a.t)
		if !applies {
			continue
		}
		holds := false
		w.call(Gap{a.at, "This assumption"}, func() { holds = a.holds(v, w) })
		if w.mistake != nil {
			t.r.misused(a.at, "This assumption cannot be evaluated: %v.", w.mistake)
		} else if w.panicked != nil && !slices.ContainsFunc(t.r.report.NotChecked, func(g Gap) bool { return g.At == a.at }) {
			t.r.gap(a.at, "This assumption fails on %s: %v. Such records were not sent.", show(record), w.panicked)
		}
		if !holds {
			return a
		} else if s.original != nil {
			a.allowed++
		}
	}
	return nil
}

// maxExactTicks is how many ticks of one depot a wait can have, if all are replayed.
const maxExactTicks = 4000

// advance lets time pass. Of many ticks it replays those at growing distances from the start, and the last two.
func (t *trial) advance(g *generator, s step) {
	origin, from, to := t.r.trace[0].millis, t.now, t.now+s.wait
	var instants []int64
	unchecked := map[int64]bool{} // the module may not have caught up with the ticks that were left out
	ticks := filter(t.r.ticksAt(0, 0), func(c *call) bool {
		return slices.ContainsFunc(t.launched, func(l *call) bool { return l.module == c.module })
	})
	period := func(c *call) int64 { return max(1, t.r.depots[c.object].Every.Milliseconds()) }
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
			case k*period(c) < g.horizon:
				k = min(2*k+1, n-tail)
			default:
				k = n - tail
			}
		}
	}
	for d := int64(1000); len(ticks) == 0 && d < min(s.wait, g.horizon) && len(t.invariants) > 0; d *= 2 {
		instants = append(instants, from+d)
	}
	slices.Sort(instants)
	instants = slices.Compact(instants)
	t.sent, t.last = append(t.sent, s), len(t.outcomes)
	for i, at := range instants {
		t.now, t.sent[len(t.sent)-1].wait = at, at-from
		for _, c := range ticks {
			if k := (at - origin) / period(c); k > t.fired[c.object] {
				t.fired[c.object] = k
				now := s
				if i < len(instants)-1 {
					now.faults = nil
				} else if s.faults != nil {
					t.checkFrom = max(t.checkFrom, at+2*period(c)) // the tick may be lost
				}
				t.faulty(now, func() { t.do(t.next(c)) })
			}
		}
		if !unchecked[at] {
			t.check()
		}
		if t.err != nil || t.violation != nil {
			return
		}
	}
	t.sent[len(t.sent)-1].wait = s.wait
	if t.now < to {
		t.now = to
		t.check()
	}
}
