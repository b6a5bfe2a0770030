package review

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// This file derives inputs from that of Main.

// mutant is a generated input, and the kind of change that made it.
type mutant struct {
	kind string
	// record is the record of Main that a single change applies to.
	record *call
	// input is a function because most single changes are never tried.
	input func() input
}

// Inputs stay short, because short ones are cheap and find the same bugs. A record gets more company if that precedes
// it, and so may be needed for it to succeed.
const maxRelated, maxRelatedEarlier, maxSteps = 10, 16, 40

// around returns Main's input without the records that are unrelated to a record, and the record's index in it.
func (g *generator) around(target step) (input, int) {
	kept := map[int]bool{target.id: true}
	related := func(a, b step) bool {
		return g.conflict(g.base.of(a.call), g.base.of(b.call)) || a.id > b.id &&
			slices.ContainsFunc(g.keysOf(a.call), func(v any) bool { return g.introducedBy[v] == b.call })
	}
	for queue, n := (input{target}), 1; len(queue) > 0; queue = queue[1:] {
		for _, s := range g.records {
			if !kept[s.id] && (n < maxRelated || s.id < queue[0].id && n < maxRelatedEarlier) && related(queue[0], s) {
				kept[s.id], queue, n = true, append(queue, s), n+1
			}
		}
	}
	in := filter(g.main, func(s step) bool { return !s.isRecord() || kept[s.id] })
	return in, slices.IndexFunc(in, func(s step) bool { return s.call == target.call })
}

// matters reports whether a record touches data that the invariants read.
func (g *generator) matters(s step) bool {
	return len(g.read) == 0 || len(g.ending) > 0 || slices.ContainsFunc(g.base.outcomes, func(o *outcome) bool {
		return o.object == s.object &&
			slices.ContainsFunc(o.accesses, func(a task.Access) bool { return g.read[pstateOf(a)] })
	})
}

// joins returns the ways in which a record can overlap with the one before it.
func (g *generator) joins(s step) (out []join) {
	if slices.ContainsFunc(g.modules, func(m *engine.Module) bool { return len(m.Microbatches) > 0 }) {
		out = append(out, batched)
	}
	for _, c := range g.trace {
		if c.id == s.id && g.streams(c) {
			return append(out, concurrently)
		}
	}
	return out
}

// singles returns the inputs that differ from a part of Main's input by one change, with a wide variety first.
func (g *generator) singles() (ordinary, unusual []mutant) {
	type entry struct {
		mutant
		group string
	}
	var entries [2][]entry
	counts := map[string]int{}
	examples := firstOfEach(g.records, 1, func(s step) string { return s.shape() })
	for _, s := range inTurns(g.records, func(s step) string { return g.route(s.call) }) {
		in, i := g.around(s)
		// A record that cannot affect an invariant gets only one change of each kind.
		detail, irrelevant := "", !g.matters(s)
		later := func(kind string, unusual bool, in func() input) {
			e := entry{mutant{kind, s.call, in}, s.shape() + kind + detail}
			counts[e.group]++
			if irrelevant && counts[e.group] > 1 {
				return
			} else if unusual {
				entries[1] = append(entries[1], e)
			} else {
				entries[0] = append(entries[0], e)
			}
		}
		add := func(kind string, in input) {
			later(kind, in.has(func(s step) bool { return s.unusual }), func() input { return in })
		}
		// also sends one more record after s, or after all records, or after all waits.
		also := func(kind string, extra step) {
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
		if next := i + 1 + slices.IndexFunc(in[i+1:], step.isRecord); next > i {
			add("swap", in.with(i, in[next]).with(next, s))
		}
		for _, how := range g.joins(s) {
			kind := []string{batched: "batch", concurrently: "concurrent"}[how]
			add(kind, in.inserted(i+1, s.again().joined(how)))
			add(kind, in.inserted(i+1, twin.joined(how)))
			for j := i + 1; j < len(in); j++ {
				if in[j].isRecord() {
					add(kind, in.without(j).inserted(i+1, in[j].joined(how)))
					add(kind, in.inserted(j+1, twin.joined(how)))
					add(kind, in.inserted(j+1, s.again().joined(how)))
				}
			}
			if all := slices.Clone(in); how == batched {
				for j := i + 1; j < len(all); j++ {
					all[j].join = batched
				}
				add(kind, all)
			}
		}
		for _, wait := range g.waits {
			add("wait", in.inserted(i+1, step{wait: wait}))
			add("wait", in.inserted(i+1, step{wait: wait}, twin))
			add("wait and repeat", in.inserted(i+1, step{wait: wait}, s.again()))
			add("wait", in.inserted(i, step{wait: wait}))
		}
		for _, e := range examples {
			if other, ok := g.aimed(e.again(), s); ok {
				detail = e.shape()
				also("same keys", other)
				add("same keys", in.inserted(i, other))
			}
		}
		for _, pair := range g.collisions(s) {
			add("joined key", in.inserted(i+1, pair[0].again(), g.twin(pair[1].again(), 1)))
			add("joined key", in.inserted(i+1, pair[0].again(), pair[1].again()))
		}
		for _, f := range fieldsOf(s.args[0]) {
			detail = f.name
			for _, c := range g.changesOf(s, f) {
				extra := func() step { return s.changed(f, c).again() }
				later(c.kind, c.unusual, func() input { return in.inserted(i+1, extra()) })
				later(c.kind, c.unusual, func() input { return in.with(i, s.changed(f, c)) })
				later(c.kind, c.unusual, func() input { return in.inserted(in.afterRecords(), g.twin(extra(), 1)) })
				if g.ids[s.shape()] != "" {
					later(c.kind, c.unusual, func() input { return in.inserted(i+1, g.twin(extra(), 1)) })
				}
			}
			for _, how := range []join{serially, batched} {
				if g.fresh(f, 1) == nil || selectorField.MatchString(f.name) ||
					how == batched && !slices.Contains(g.joins(s), how) {
					continue
				}
				for _, count := range append([]int64{10}, filter(g.numbers, func(n int64) bool { return n > 10 && n <= 50 })...) {
					later("many", false, func() input {
						var many input
						for n := 1; n <= int(count)+2; n++ {
							many = append(many, g.twin(s.again().changed(f, change{v: g.fresh(f, n)}), n).joined(how))
						}
						return in.inserted(i+1, many...)
					})
				}
			}
		}
	}
	var out [2][]mutant
	for tier, list := range entries {
		g.random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		// Changes that leave the records alone get three turns each.
		turn := map[string]int{}
		for _, e := range inTurns(list, func(e entry) string {
			turn[e.group]++
			if slices.Contains([]string{"repeat", "drop", "delay", "swap", "batch", "new ID"}, e.kind) {
				return fmt.Sprint(e.group, turn[e.group]%3)
			}
			return e.group
		}) {
			out[tier] = append(out[tier], e.mutant)
		}
	}
	return out[0], out[1]
}

func pick[T any](g *generator, list []T) T { return list[g.random.IntN(len(list))] }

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

// combination applies several random changes to a part of Main's input, or to an input that did something new.
func (g *generator) combination(unusual bool) input {
	target := pick(g, g.records)
	for i := 0; i < 4 && !g.matters(target); i++ {
		target = pick(g, g.records)
	}
	in, _ := g.around(target)
	if n := g.random.IntN(10); n == 0 && len(g.main) < maxSteps {
		in = g.main
	} else if n < 4 && len(g.corpus) > 0 {
		in = pick(g, g.corpus)
	}
	// Each input uses only some kinds of change, so that a kind can occur often.
	chosen := []int{pick(g, moves), pick(g, moves), pick(g, moves), pick(g, moves)}
	for range 2 + g.random.IntN(9) {
		if in.has(step.isRecord) && len(in) < maxSteps {
			in = g.varied(in, chosen, unusual)
		}
	}
	return in
}

// varied applies one of some changes to a random record of an input.
func (g *generator) varied(in input, chosen []int, unusual bool) input {
	var records []int
	first := 0 // the earliest place for a record
	for i, s := range in {
		if s.isRecord() {
			records = append(records, i)
		} else if !s.isWait() && s.isSetup() && len(records) == 0 {
			first = i + 1
		}
	}
	i := pick(g, records)
	s, later := in[i], i+1+g.random.IntN(len(in)-i)
	if g.random.IntN(2) == 0 {
		later = max(i+1, in.afterRecords())
	}
	add := func(s step) input {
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
		return in.inserted(later, step{wait: pick(g, g.waits)})
	case move == insertWait || move == aimRecord:
		other, _ := g.aimed(pick(g, g.records), s)
		return add(other)
	case len(fieldsOf(s.args[0])) == 0:
		return in
	}
	f := pick(g, fieldsOf(s.args[0]))
	changes := filter(g.changesOf(s, f), func(c change) bool { return unusual || !c.unusual })
	if seen := filter(changes, func(c change) bool { return c.kind == "seen" }); len(seen) > 0 && move == addSeenValue {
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
func (g *generator) overlapped(in input, i, end int) input {
	joins := g.joins(in[i])
	if len(joins) == 0 {
		return in
	}
	how := pick(g, joins)
	if how == concurrently && in.has(func(s step) bool { return s.join == concurrently }) {
		return in // a replay has only one schedule
	}
	in = in.with(i, in[i].joined(how))
	in[i].schedule = 0
	if how == concurrently {
		in[i].schedule = uint64(g.random.IntN(1000))
	}
	for j := i + 1; how == batched && j < end; j++ {
		in[j].join = batched
	}
	return in
}
