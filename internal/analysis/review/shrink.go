package review

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

const maxShrinkRounds = 30

// shrink returns a smaller input that still fails.
func (g *generator) shrink(in input, fails func(in input) *trial) input {
	limit := g.work + g.budget(workPerShrink)
	improves := func(candidate input) bool {
		if g.work > limit || g.ctx.Err() != nil {
			return false
		}
		t := fails(candidate)
		if t != nil {
			in = t.sent
		}
		return t != nil
	}
	for before, round := uint64(0), 0; before != in.identity() && round < maxShrinkRounds; round++ {
		before = in.identity()
		for size := max(1, len(in)/2); size > 0; size /= 2 {
			for i := len(in) - size; i >= 0; i = min(i, len(in)) - size {
				if i+size <= len(in) && in[i:i+size].has(step.movable) {
					improves(slices.Concat(in[:i], filter(in[i:i+size], func(s step) bool { return !s.movable() }), in[i+size:]))
				}
			}
		}
		for _, s := range filter(in, func(s step) bool { return s.isRecord() && s.original != nil }) {
			for _, f := range fieldsOf(s.original.args[0]) {
				if same := g.reverted(in, s, f); same.identity() != in.identity() {
					improves(same)
				}
			}
		}
		for i := 0; i < len(in); i++ {
			s := in[i]
			plain := s
			plain.join, plain.schedule, plain.faults = serially, 0, nil
			switch {
			case (s.join != serially || s.faults != nil) && improves(in.with(i, plain)):
			case s.isWait() && i > 0 && in[i-1].isWait() && in[i-1].faults == nil &&
				improves(in.with(i, step{wait: s.wait + in[i-1].wait, faults: s.faults}).without(i-1)):
			case s.isWait() && s.wait > 2000:
				plain.wait, plain.faults = s.wait/2000*1000, s.faults
				improves(in.with(i, plain))
			case s.isRecord() && s.original != nil:
				g.revert(s, func(s step) bool { return improves(in.with(i, s)) })
			}
		}
	}
	// Simple values come last, because the steps above would replace them with those of Main. One value may have to
	// shrink before another can.
	for before := uint64(0); before != in.identity() && g.stated(); {
		before = in.identity()
		for i := 0; i < len(in); i++ {
			for j := 0; i < len(in) && in[i].isRecord() && j < len(fieldsOf(in[i].args[0])); j++ {
				f := fieldsOf(in[i].args[0])[j]
				for _, v := range g.simpler(in, in[i], f) {
					if improves(in.substituted(f, v)) {
						break
					}
				}
			}
		}
	}
	return in
}

// simpler returns values that are simpler than that of a field, simplest first. Main's keys and times stay as they
// are, because the reader knows them.
func (g *generator) simpler(in input, s step, f field) (out []any) {
	unused := func(v any) bool {
		return !in.has(func(s step) bool { return s.isRecord() && has(scalarsOf(s.args[0]), v) })
	}
	isNew := !has(g.seen[f.name], f.v)
	switch v := f.v.(type) {
	case int64:
		if g.generated[v] || v > sched.SimStart/10_000 || g.keys[f.name] && !isNew {
			break
		}
		for _, n := range []int64{1, 2, 3, 10, 100, 1000} {
			if v < 0 {
				n = -n
			}
			if max(n, -n) < max(v, -v) && (!g.keys[f.name] || unused(n)) {
				out = append(out, n)
			}
		}
	case string:
		if !isNew || s.original == nil || s.unusual {
			break
		}
		for _, o := range filter(fieldsOf(s.original.args[0]), func(o field) bool { return o.name == f.name }) {
			for n := 1; n <= len(in) && g.fresh(o, n) != f.v; n++ {
				if name, ok := g.fresh(o, n).(string); ok && unused(name) {
					return []any{name}
				}
			}
		}
	}
	return out
}

// substituted replaces the value of a field with v, in all records that have that value in that field.
func (in input) substituted(f field, v any) input {
	out := slices.Clone(in)
	for i, s := range in {
		if !s.isRecord() {
			continue
		}
		for _, o := range fieldsOf(s.args[0]) {
			if o.name == f.name && value.Equal(o.v, f.v) {
				out[i] = out[i].with(o, v)
			}
		}
	}
	return out
}

// reverted replaces the new value of a field of s with Main's value f, in all changed records that have it.
func (g *generator) reverted(in input, s step, f field) input {
	now := filter(fieldsOf(s.args[0]), func(o field) bool { return o.name == f.name })
	out := slices.Clone(in)
	for i, other := range out {
		if len(now) == 1 && other.isRecord() && other.original != nil && !has(g.seen[f.name], now[0].v) {
			for _, o := range fieldsOf(other.args[0]) {
				if value.Equal(o.v, now[0].v) && value.KindOf(o.v) == value.KindOf(f.v) {
					out[i] = out[i].with(o, f.v)
				}
			}
		}
	}
	return out
}

// revert tries Main's record instead of a changed one, and then Main's value in each changed field.
func (g *generator) revert(s step, improves func(s step) bool) {
	plain := s
	plain.call, plain.original, plain.unusual = s.original, nil, false
	if improves(plain) {
		return
	}
	for _, f := range fieldsOf(s.original.args[0]) {
		if one := s.with(f, f.v); !value.Equal(one.args[0], s.args[0]) && !value.Equal(one.args[0], s.original.args[0]) {
			if improves(one) {
				return
			}
		}
	}
}
