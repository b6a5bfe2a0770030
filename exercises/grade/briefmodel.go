package grade

import (
	"reflect"
	"slices"
)

// A possibility is one sequence of calls that explains all results so far. There are several after calls have
// overlapped, or after a call whose outcome nobody has learned.
type possibility struct {
	applied []Invocation
	model   any
	// pending is a call with an unknown outcome that has not taken effect yet, but still may. It can be nil.
	pending *Invocation
}

// possibilities is the model of a brief for one run of a scenario. It is never empty.
type possibilities struct {
	brief *Brief
	all   []*possibility
	// confirmed is a model that has had only the calls that have returned their results.
	confirmed any
}

func newPossibilities(b *Brief) *possibilities {
	return &possibilities{b, []*possibility{{model: b.Model()}}, b.Model()}
}

func (p *possibility) apply(in Invocation) any {
	p.applied = append(p.applied, in)
	return in.onModel(p.model)
}

// fork returns a copy of p. Repeating its calls spares authors a function that copies their model.
func (ps *possibilities) fork(p *possibility) *possibility {
	other := &possibility{model: ps.brief.Model(), pending: p.pending}
	for _, in := range p.applied {
		other.apply(in)
	}
	return other
}

// allow reports whether the task lets a caller make the call, whichever possibility is true.
func (ps *possibilities) allow(in Invocation) bool {
	forbids := func(p *possibility) bool { return !in.isAllowed(p.model) }
	return in.isAllowed(ps.confirmed) && !slices.ContainsFunc(ps.all, forbids)
}

// leaveOpen records a call that may take effect at any time until close, or never.
func (ps *possibilities) leaveOpen(in Invocation) {
	for _, p := range ps.all {
		p.pending = &in
	}
}

// advance adds the possibilities in which the pending call takes effect now.
func (ps *possibilities) advance() {
	for _, p := range ps.all {
		if p.pending != nil {
			other := ps.fork(p)
			other.pending = nil
			other.apply(*p.pending)
			ps.all = append(ps.all, other)
		}
	}
}

// close records that a pending call has taken effect by now, or never will.
func (ps *possibilities) close() {
	ps.advance()
	for _, p := range ps.all {
		p.pending = nil
	}
}

// expected returns the result of a read in each possibility.
func (ps *possibilities) expected(read Invocation) (results []any) {
	for _, p := range ps.all {
		results = append(results, read.onModel(p.model))
	}
	return results
}

// observe applies one call, or two overlapping calls in either order, and keeps the possibilities that have their
// results. If none has, it returns the first call that cannot be explained, and its correct result. Otherwise, it
// reports whether the results have ruled out a possibility.
func (ps *possibilities) observe(calls ...*call) (wrong *call, want any, narrowed bool) {
	ps.advance()
	type trial struct {
		*possibility
		results map[*call]any
	}
	var trials []trial
	for _, p := range ps.all {
		if len(calls) == 2 {
			other := ps.fork(p)
			second := other.apply(calls[1].Invocation)
			trials = append(trials, trial{other, map[*call]any{calls[1]: second, calls[0]: other.apply(calls[0].Invocation)}})
		}
		results := map[*call]any{}
		for _, c := range calls {
			results[c] = p.apply(c.Invocation)
		}
		trials = append(trials, trial{p, results})
	}
	before := len(trials)
	for _, c := range calls {
		c.onModel(ps.confirmed)
		want = trials[0].results[c]
		trials = slices.DeleteFunc(trials, func(t trial) bool { return !sameResult(c.result, t.results[c]) })
		if len(trials) == 0 {
			return c, want, false
		}
	}
	ps.all = ps.all[:0]
	for _, t := range trials {
		ps.all = append(ps.all, t.possibility)
	}
	return nil, nil, len(trials) < before
}

// sameResult compares two results of a function. A nil slice or map equals an empty one.
func sameResult(a, b any) bool { return matches(orEmpty(a), orEmpty(b)) }

func orEmpty(result any) any {
	switch v := reflect.ValueOf(result); {
	case v.Kind() == reflect.Slice && v.IsNil():
		return reflect.MakeSlice(v.Type(), 0, 0).Interface()
	case v.Kind() == reflect.Map && v.IsNil():
		return reflect.MakeMap(v.Type()).Interface()
	}
	return result
}
