package inputs

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// The budgets for shrinking one input.
const maxShrinkRounds, workPerShrink = 30, 400_000

// Shrink returns a smaller input that still fails. fails returns an input up to its failure, or nil if it passes.
func (g *Generator) Shrink(in Input, fails func(in Input) Input) Input {
	limit := g.Work + g.Budget(workPerShrink)
	improves := func(candidate Input) bool {
		if g.Work > limit || g.Ctx.Err() != nil {
			return false
		}
		sent := fails(candidate)
		if sent != nil {
			in = sent
		}
		return sent != nil
	}
	for before, round := uint64(0), 0; before != in.Identity() && round < maxShrinkRounds; round++ {
		before = in.Identity()
		for size := max(1, len(in)/2); size > 0; size /= 2 {
			for i := len(in) - size; i >= 0; i = min(i, len(in)) - size {
				if i+size <= len(in) && in[i:i+size].Has(Step.Movable) {
					improves(slices.Concat(in[:i], lists.Filter(in[i:i+size], func(s Step) bool { return !s.Movable() }), in[i+size:]))
				}
			}
		}
		for _, s := range lists.Filter(in, func(s Step) bool { return s.IsRecord() && s.Original != nil }) {
			for _, f := range fields.Of(s.Original.Args[0]) {
				if same := g.reverted(in, s, f); same.Identity() != in.Identity() {
					improves(same)
				}
			}
		}
		for i := 0; i < len(in); i++ {
			g.simplifyStep(in, i, improves)
		}
	}
	// Simple values come last, because the steps above would replace them with those of Main. One value may have to
	// shrink before another can.
	for before := uint64(0); before != in.Identity() && g.invents; {
		before = in.Identity()
		for i := 0; i < len(in); i++ {
			for j := 0; i < len(in) && in[i].IsRecord() && j < len(fields.Of(in[i].Args[0])); j++ {
				f := fields.Of(in[i].Args[0])[j]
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

// simplifyStep offers variants of step i, up to the first that improves the input.
func (g *Generator) simplifyStep(in Input, i int, improves func(Input) bool) {
	s := in[i]
	plain := s
	plain.Join, plain.Schedule, plain.Faults = Serially, 0, nil
	whole := s
	whole.FailedEvent = 0
	switch {
	case s.FailedEvent > 0 && improves(in.with(i, whole)):
	case (s.Join != Serially || s.Faults != nil) && improves(in.with(i, plain)):
	case s.IsWait() && i > 0 && in[i-1].IsWait() && in[i-1].Faults == nil &&
		improves(in.with(i, Step{Wait: s.Wait + in[i-1].Wait, Faults: s.Faults}).without(i-1)):
	case s.IsWait() && s.Wait > 2000:
		plain.Wait, plain.Faults = s.Wait/2000*1000, s.Faults
		improves(in.with(i, plain))
	case s.IsRecord() && s.Original != nil:
		g.revert(s, func(s Step) bool { return improves(in.with(i, s)) })
	}
}

// simpler returns values that are simpler than that of a field, simplest first. Main's keys and times stay as they
// are, because the reader knows them.
func (g *Generator) simpler(in Input, s Step, f fields.Field) (out []any) {
	unused := func(v any) bool {
		return !in.Has(func(s Step) bool { return s.IsRecord() && fields.Has(fields.ScalarsOf(s.Args[0]), v) })
	}
	isNew := !fields.Has(g.Seen[f.Name], f.V)
	switch v := f.V.(type) {
	case int64:
		if g.Generated[v] || v > sched.SimStart/10_000 || g.Keys[f.Name] && !isNew {
			break
		}
		for _, n := range []int64{1, 2, 3, 10, 100, 1000} {
			if v < 0 {
				n = -n
			}
			if max(n, -n) < max(v, -v) && (!g.Keys[f.Name] || unused(n)) {
				out = append(out, n)
			}
		}
	case string:
		if !isNew || s.Original == nil || s.Unusual {
			break
		}
		for _, o := range lists.Filter(fields.Of(s.Original.Args[0]), func(o fields.Field) bool { return o.Name == f.Name }) {
			for n := 1; n <= len(in) && g.fresh(o, n) != f.V; n++ {
				if name, ok := g.fresh(o, n).(string); ok && unused(name) {
					return []any{name}
				}
			}
		}
	}
	return out
}

// substituted replaces the value of a field with v, in all records that have that value in that field.
func (in Input) substituted(f fields.Field, v any) Input {
	out := slices.Clone(in)
	for i, s := range in {
		if !s.IsRecord() {
			continue
		}
		for _, o := range fields.Of(s.Args[0]) {
			if o.Name == f.Name && value.Equal(o.V, f.V) {
				out[i] = out[i].with(o, v)
			}
		}
	}
	return out
}

// reverted replaces the new value of a field of s with Main's value f, in all changed records that have it.
func (g *Generator) reverted(in Input, s Step, f fields.Field) Input {
	now := lists.Filter(fields.Of(s.Args[0]), func(o fields.Field) bool { return o.Name == f.Name })
	out := slices.Clone(in)
	for i, other := range out {
		if len(now) == 1 && other.IsRecord() && other.Original != nil && !fields.Has(g.Seen[f.Name], now[0].V) {
			for _, o := range fields.Of(other.Args[0]) {
				if value.Equal(o.V, now[0].V) && value.KindOf(o.V) == value.KindOf(f.V) {
					out[i] = out[i].with(o, f.V)
				}
			}
		}
	}
	return out
}

// revert tries Main's record instead of a changed one, and then Main's value in each changed field.
func (g *Generator) revert(s Step, improves func(s Step) bool) {
	plain := s
	plain.Call, plain.Original, plain.Unusual = s.Original, nil, false
	if improves(plain) {
		return
	}
	for _, f := range fields.Of(s.Original.Args[0]) {
		if one := s.with(f, f.V); !value.Equal(one.Args[0], s.Args[0]) && !value.Equal(one.Args[0], s.Original.Args[0]) {
			if improves(one) {
				return
			}
		}
	}
}
