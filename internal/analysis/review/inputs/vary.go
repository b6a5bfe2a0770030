package inputs

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// This file derives inputs from that of Main.

// Mutant is a generated input, and the kind of change that made it.
type Mutant struct {
	kind string
	// Record is the record of Main that a single change applies to.
	Record *replay.Call
	// Input is a function because most single changes are never tried.
	Input func() Input
}

// Inputs stay short, because short ones are cheap and find the same bugs. A record gets more company if that precedes
// it, and so may be needed for it to succeed.
const maxRelated, maxRelatedEarlier, maxSteps = 10, 16, 40

// around returns Main's input without the records that are unrelated to a record, and the record's index in it.
func (g *Generator) around(target Step) (Input, int) {
	kept := map[int]bool{target.ID: true}
	related := func(a, b Step) bool {
		return g.Conflict(g.Base.Of(a.Call), g.Base.Of(b.Call)) || a.ID > b.ID &&
			slices.ContainsFunc(g.KeysOf(a.Call), func(v any) bool { return g.IntroducedBy[v] == b.Call })
	}
	for queue, n := (Input{target}), 1; len(queue) > 0; queue = queue[1:] {
		for _, s := range g.Records {
			if !kept[s.ID] && (n < maxRelated || s.ID < queue[0].ID && n < maxRelatedEarlier) && related(queue[0], s) {
				kept[s.ID], queue, n = true, append(queue, s), n+1
			}
		}
	}
	in := lists.Filter(g.Main, func(s Step) bool { return !s.IsRecord() || kept[s.ID] })
	return in, slices.IndexFunc(in, func(s Step) bool { return s.Call == target.Call })
}

// matters reports whether a record touches data that the invariants read.
func (g *Generator) matters(s Step) bool {
	return len(g.Read) == 0 || len(g.Ending) > 0 || slices.ContainsFunc(g.Base.Outcomes, func(o *replay.Outcome) bool {
		return o.Object == s.Object &&
			slices.ContainsFunc(o.Accesses, func(a task.Access) bool { return g.Read[replay.PStateOf(a)] })
	})
}

// joins returns the ways in which a record can overlap with the one before it.
func (g *Generator) joins(s Step) (out []Join) {
	if slices.ContainsFunc(g.Modules, func(m *engine.Module) bool { return len(m.Microbatches) > 0 }) {
		out = append(out, Batched)
	}
	for _, c := range g.Trace {
		if c.ID == s.ID && g.Streams(c) {
			return append(out, Concurrently)
		}
	}
	return out
}

// Singles returns the inputs that differ from a part of Main's input by one change, with a wide variety first.
func (g *Generator) Singles() (ordinary, unusual []Mutant) {
	type entry struct {
		Mutant
		group string
	}
	var entries [2][]entry
	counts := map[string]int{}
	examples := lists.FirstOfEach(g.Records, 1, func(s Step) string { return s.Shape() })
	for _, s := range lists.InTurns(g.Records, func(s Step) string { return g.Trail(s.Call) }) {
		in, i := g.around(s)
		// A record that cannot affect an invariant gets only one change of each kind.
		detail, irrelevant := "", !g.matters(s)
		later := func(kind string, unusual bool, in func() Input) {
			e := entry{Mutant{kind, s.Call, in}, s.Shape() + kind + detail}
			counts[e.group]++
			if irrelevant && counts[e.group] > 1 {
				return
			} else if unusual {
				entries[1] = append(entries[1], e)
			} else {
				entries[0] = append(entries[0], e)
			}
		}
		add := func(kind string, in Input) {
			later(kind, in.Has(func(s Step) bool { return s.Unusual }), func() Input { return in })
		}
		// also sends one more record after s, or after all records, or after all waits.
		also := func(kind string, extra Step) {
			for _, at := range slices.Compact([]int{i + 1, in.afterRecords(), len(in)}) {
				add(kind, in.inserted(at, extra))
			}
		}
		twin := g.twin(s.again(), 1)
		also("repeat", s.again())
		also("new ID", twin)
		add("drop", in.without(i))
		add("delay", in.without(i).inserted(in.afterRecords()-1, s))
		add("delay", append(in.without(i), s))
		if next := i + 1 + slices.IndexFunc(in[i+1:], Step.IsRecord); next > i {
			add("swap", in.with(i, in[next]).with(next, s))
		}
		for _, how := range g.joins(s) {
			kind := []string{Batched: "batch", Concurrently: "concurrent"}[how]
			add(kind, in.inserted(i+1, s.again().joined(how)))
			add(kind, in.inserted(i+1, twin.joined(how)))
			for j := i + 1; j < len(in); j++ {
				if in[j].IsRecord() {
					add(kind, in.without(j).inserted(i+1, in[j].joined(how)))
					add(kind, in.inserted(j+1, twin.joined(how)))
					add(kind, in.inserted(j+1, s.again().joined(how)))
				}
			}
			if all := slices.Clone(in); how == Batched {
				for j := i + 1; j < len(all); j++ {
					all[j].Join = Batched
				}
				add(kind, all)
			}
		}
		for _, other := range g.rescheduled(in, i) {
			add("schedule", other)
		}
		for _, other := range g.interrupted(in, i) {
			add("failed event", other)
		}
		isExample := slices.ContainsFunc(examples, func(e Step) bool { return e.Call == s.Call })
		series := func(record func(n int) Step) {
			g.series(s, isExample && !irrelevant, record, func(kind string, steps func() Input) {
				later(kind, false, func() Input { return in.inserted(i+1, steps()...) })
			})
		}
		if g.invents {
			series(func(int) Step { return s.again() })
			if isExample && !irrelevant && slices.Contains(g.limits, wordBits) { // the field taken for an ID may be the key
				later("doubling", false, func() Input { return in.inserted(i+1, slices.Repeat(Input{s.again()}, wordBits+1)...) })
			}
		}
		for _, wait := range g.waits {
			add("wait", in.inserted(i+1, Step{Wait: wait}))
			add("wait", in.inserted(i+1, Step{Wait: wait}, twin))
			add("wait and repeat", in.inserted(i+1, Step{Wait: wait}, s.again()))
			add("wait", in.inserted(i, Step{Wait: wait}))
		}
		for _, e := range examples {
			if other, ok := g.aimed(e.again(), s); ok {
				detail = e.Shape()
				also("same keys", other)
				add("same keys", in.inserted(i, other))
			}
		}
		for _, pair := range g.collisions(s) {
			add("joined key", in.inserted(i+1, pair[0].again(), g.twin(pair[1].again(), 1)))
			add("joined key", in.inserted(i+1, pair[0].again(), pair[1].again()))
		}
		for _, f := range fields.Of(s.Args[0]) {
			detail = f.Name
			for _, c := range g.changesOf(s, f) {
				extra := func() Step { return s.changed(f, c).again() }
				later(c.kind, c.unusual, func() Input { return in.inserted(i+1, extra()) })
				later(c.kind, c.unusual, func() Input { return in.with(i, s.changed(f, c)) })
				later(c.kind, c.unusual, func() Input { return in.inserted(in.afterRecords(), g.twin(extra(), 1)) })
				if g.IDs[s.Shape()] != "" {
					later(c.kind, c.unusual, func() Input { return in.inserted(i+1, g.twin(extra(), 1)) })
				}
			}
			if g.fresh(f, 1) != nil && !fields.NamesSelector(f.Name) {
				series(func(n int) Step { return s.again().changed(f, change{v: g.fresh(f, n)}) })
			}
		}
	}
	var out [2][]Mutant
	for tier, list := range entries {
		g.random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		// Changes that leave the records alone get three turns each.
		frequent := []string{"repeat", "drop", "delay", "swap", "batch", "new ID", "schedule", "failed event"}
		turn := map[string]int{}
		for _, e := range lists.InTurns(list, func(e entry) string {
			turn[e.group]++
			if slices.Contains(frequent, e.kind) {
				return fmt.Sprint(e.group, turn[e.group]%3)
			}
			return e.group
		}) {
			out[tier] = append(out[tier], e.Mutant)
		}
	}
	return out[0], out[1]
}

func pick[T any](g *Generator, list []T) T { return list[g.random.IntN(len(list))] }

// The changes of a combination. Some appear twice in moves, which makes them more frequent.
const (
	repeatRecord = iota
	dropRecord
	moveRecord
	overlapRecords
	insertWait
	aimRecord
	addSeenValue
	addChanged
	changeInPlace
)

var moves = []int{
	repeatRecord, repeatRecord, dropRecord, moveRecord, overlapRecords, overlapRecords, insertWait, aimRecord,
	addSeenValue, addChanged, addChanged, changeInPlace,
}

// Combination applies several random changes to a part of Main's input, or to an input that did something new.
func (g *Generator) Combination(unusual bool) Input {
	target := pick(g, g.Records)
	for i := 0; i < 4 && !g.matters(target); i++ {
		target = pick(g, g.Records)
	}
	if g.parts[target.Call] == nil {
		g.parts[target.Call], _ = g.around(target)
	}
	in := g.parts[target.Call]
	if n := g.random.IntN(10); n == 0 && len(g.Main) < maxSteps {
		in = g.Main
	} else if n < 4 && len(g.Corpus) > 0 {
		in = pick(g, g.Corpus)
	}
	// Each input uses only some kinds of change, so that a kind can occur often.
	chosen := []int{pick(g, moves), pick(g, moves), pick(g, moves), pick(g, moves)}
	for range 2 + g.random.IntN(9) {
		if in.Has(Step.IsRecord) && len(in) < maxSteps {
			in = g.varied(in, chosen, unusual)
		}
	}
	return in
}

// varied applies one of some changes to a random record of an input.
func (g *Generator) varied(in Input, chosen []int, unusual bool) Input {
	var records []int
	first := 0 // the earliest place for a record
	for i, s := range in {
		if s.IsRecord() {
			records = append(records, i)
		} else if !s.IsWait() && s.IsSetup() && len(records) == 0 {
			first = i + 1
		}
	}
	i := pick(g, records)
	s, later := in[i], i+1+g.random.IntN(len(in)-i)
	if g.random.IntN(2) == 0 {
		later = max(i+1, in.afterRecords())
	}
	add := func(s Step) Input {
		s = s.again()
		if g.random.IntN(3) > 0 {
			s = g.twin(s, len(in))
		}
		return in.inserted(later, s)
	}
	move := pick(g, chosen)
	switch {
	case move == repeatRecord:
		return add(s)
	case move == dropRecord:
		return in.without(i)
	case move == moveRecord:
		return in.without(i).inserted(first+g.random.IntN(len(in)-first), s)
	case move == overlapRecords:
		return g.overlapped(in, i, later)
	case move == insertWait && len(g.waits) > 0:
		return in.inserted(later, Step{Wait: pick(g, g.waits)})
	case move == insertWait || move == aimRecord:
		other, _ := g.aimed(pick(g, g.Records), s)
		return add(other)
	case len(fields.Of(s.Args[0])) == 0:
		return in
	}
	f := pick(g, fields.Of(s.Args[0]))
	changes := lists.Filter(g.changesOf(s, f), func(c change) bool { return unusual || !c.unusual })
	if seen := lists.Filter(changes, func(c change) bool {
		return c.kind == "seen"
	}); len(seen) > 0 && move == addSeenValue {
		changes = seen
	}
	switch {
	case len(changes) == 0:
		return in
	case move == changeInPlace:
		return in.with(i, s.changed(f, pick(g, changes)))
	}
	return add(s.changed(f, pick(g, changes)))
}

// overlapped makes record i concurrent with the previous one, or puts the records from i to end in its microbatch.
func (g *Generator) overlapped(in Input, i, end int) Input {
	joins := g.joins(in[i])
	if len(joins) == 0 {
		return in
	}
	how := pick(g, joins)
	if how == Concurrently && in.Has(func(s Step) bool { return s.Join == Concurrently }) {
		return in // a replay has only one schedule
	}
	in = in.with(i, in[i].joined(how))
	in[i].Schedule = 0
	if how == Concurrently || g.random.IntN(schedules) == 0 {
		in[i].Schedule = uint64(g.random.IntN(1000))
	}
	for j := i + 1; how == Batched && j < end; j++ {
		in[j].Join = Batched
	}
	return in
}
