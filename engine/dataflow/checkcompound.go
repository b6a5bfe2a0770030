package dataflow

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// This file plans Into, Compound and CompoundOf inside a Batch.

// planInto returns the batch statements that aggregate rows into a PState.
//
// A combiner is an aggregator whose partial results can be merged, such as Sum. If all the aggregators are combiners,
// the rows are aggregated first, and each location in the PState is written once. Otherwise, the rows are written one
// at a time. Combiners that write under the same keys share one statement.
func (r *rowsOf) planInto(s *Call, o TransformOp) []*batch.Stmt {
	name := "Into " + o.PState
	if len(o.Leaves[0].Way) > 0 {
		name = "Compound " + o.PState
	}
	// If the target is a temporary PState from outside the Batch, capture its variable so that the write can use it.
	r.captureOuter(o.PState)
	inOrder := slices.ContainsFunc(o.Leaves, func(l Leaf) bool { return l.Agg.Kind != agg.Combiner })
	if inOrder && !slices.ContainsFunc(o.Leaves, hasNewVal) && !needsFinish(o.Leaves) {
		return []*batch.Stmt{r.planRowByRow(s.At, name, o)}
	}
	operands := &operands{r: r, at: s.At}
	leaves := operands.bindKeys(o.Leaves)
	combined := leaves
	var out []*batch.Stmt
	if inOrder {
		finish := needsFinish(leaves)
		combined = nil
		var paths [][]path.Nav
		for _, l := range leaves {
			if finish && l.Agg.NeedsFinish() {
				combined = append(combined, l)
				continue
			}
			if p, _, _, _ := r.checkIsolated(&Call{At: s.At, Op: putOp{}, Args: l.Args}); p.async {
				// Evaluate asynchronous arguments in an earlier statement, so that the write never suspends. Otherwise,
				// NewVal could read the PState before the write is done.
				l.Args = operands.bind(l.Args)
			}
			paths = append(paths, slices.Concat(l.Way, l.Agg.Path(l.Args)))
		}
		out = append(out, r.planRowByRow(s.At, name, TransformOp{PState: o.PState, Path: Ways(paths)}))
	}
	byKeys := map[string]*batch.Stmt{}
	stmtFor := func(keys []string) *batch.Stmt {
		id := strings.Join(keys, " ")
		if byKeys[id] == nil {
			b := &batch.Stmt{Kind: batch.Agg, Text: name, Keys: keys, Combines: true}
			r.parts[b] = &rowPart{target: &pstateAggregation{at: s.At, op: o}}
			byKeys[id], out = b, append(out, b)
		}
		return byKeys[id]
	}
	for _, l := range combined {
		b := stmtFor(r.keysOf(l))
		needs, local := r.analyzeArgs(s.At, l.Args)
		b.Needs, b.Local = union(b.Needs, needs), b.Local || local
		part := r.parts[b]
		part.calls = append(part.calls, rowCall{agg: l.Agg, args: l.Args})
		part.target.leaves = append(part.target.leaves, l)
	}
	for _, l := range leaves {
		if hasNewVal(l) {
			b := stmtFor(r.deepestKeys(l, leaves))
			b.Rows, b.Binds = true, union(union(b.Binds, b.Keys), []string{l.NewVal})
			r.parts[b].target.newVals = append(r.parts[b].target.newVals, l)
		}
	}
	return append(operands.stmts, out...)
}

func hasNewVal(l Leaf) bool { return l.NewVal != "" }

// needsFinish reports whether a Compound should call Agg.Finish once, after aggregating all rows.
//
// A Remover rules this out. It can delete another aggregator's data between rows, so each row must be fully applied
// before the next.
func needsFinish(leaves []Leaf) bool {
	return slices.ContainsFunc(leaves, func(l Leaf) bool { return l.Agg.NeedsFinish() }) &&
		!slices.ContainsFunc(leaves, func(l Leaf) bool { return l.Agg.Kind == agg.Remover })
}

// keysOf returns the key variables that lead to one aggregator of a Compound template. For M{"*a": M{"*b":
// aggs.Count()}}, they are *a and *b. Variables from outside the Batch are left out. Call bindKeys first, to turn key
// expressions into variables.
func (r *rowsOf) keysOf(l Leaf) []string {
	var keys []string
	for _, nav := range l.Way {
		for _, a := range nav.Args {
			if v, ok := a.(Var); ok && !r.captureOuter(string(v)) {
				keys = union(keys, []string{string(v)})
			}
		}
	}
	return keys
}

// deepestKeys returns the key variables to emit with l.NewVal. These are normally l's own keys. If a leaf nested under
// those keys also has a NewVal, that leaf's longer key list is used instead.
func (r *rowsOf) deepestKeys(l Leaf, leaves []Leaf) []string {
	keys := r.keysOf(l)
	for _, other := range leaves {
		otherKeys := r.keysOf(other)
		if hasNewVal(other) && len(otherKeys) > len(keys) && slices.Equal(otherKeys[:len(keys)], keys) {
			keys = otherKeys
		}
	}
	return keys
}

// planRowByRow returns a statement that buffers the rows and then runs a transform for each of them.
func (r *rowsOf) planRowByRow(at Pos, name string, o TransformOp) *batch.Stmt {
	b := &batch.Stmt{Kind: batch.Agg, Text: name}
	p, live, _, _ := r.checkIsolated(&Call{At: at, Op: TransformOp{PState: o.PState, Path: o.Path}})
	b.Needs = r.freeVars(p, live)
	to := &pstateAggregation{at: at, op: o}
	for _, v := range b.Needs {
		if !r.captureOuter(v) {
			to.bufferedVars = append(to.bufferedVars, Var(v))
		}
	}
	r.parts[b] = &rowPart{calls: []rowCall{{agg: allRows, args: to.bufferedVars}}, target: to}
	return b
}

// allRows is an aggregator that collects all its input rows into a List. Each row is itself a List of values.
var allRows = agg.Own(agg.Accumulator, -1, true, func(*path.Env) (any, error) { return value.EmptyList, nil },
	&path.Func{Name: "rows", Call: func(_ *path.Env, as []any) (any, error) {
		return as[0].(*value.List).Append(value.NewList(slices.Clone(as[1:])...)), nil
	}})

// The operands type ensures that each expression in a Compound template is evaluated only once per row. It saves the
// expression's value in a generated variable, which then replaces the expression.
type operands struct {
	r     *rowsOf
	at    Pos
	vars  map[any]Var
	stmts []*batch.Stmt
}

// bind returns a copy of args with a variable in place of each expression, such as ops.Inc("*n"). The statements that
// compute these variables are added to o.stmts.
func (o *operands) bind(args []any) []any {
	args = slices.Clone(args)
	for i, a := range args {
		switch a.(type) {
		case *Call, *Template:
			if o.vars[a] == "" {
				o.let(a)
			}
			args[i] = o.vars[a]
		}
	}
	return args
}

func (o *operands) let(expr any) {
	r, name := o.r, o.r.uniqueName("*key")
	b := r.planStep(&Call{At: o.at, Op: Builtin{op.Get("Identity")}, Args: []any{expr}, Outs: []Bind{{Var: name}}})[0]
	r.parts[b].hoisted = true
	r.known = append(slices.Clip(r.known), name)
	if o.vars == nil {
		o.vars = map[any]Var{}
	}
	o.vars[expr], o.stmts = Var(name), append(o.stmts, b)
}

// bindKeys returns a copy of leaves in which each key expression is replaced by a variable that holds the key.
func (o *operands) bindKeys(leaves []Leaf) []Leaf {
	leaves = slices.Clone(leaves)
	for i, l := range leaves {
		navs := slices.Clone(l.Way)
		for j := range navs {
			navs[j].Args = o.bind(navs[j].Args)
		}
		leaves[i].Way = navs
	}
	return leaves
}

// planCompoundOf plans a CompoundOf statement. All aggregators in the statement's template are merged into one
// aggregator in the plan.
func (r *rowsOf) planCompoundOf(s *Call, o CompoundOp) []*batch.Stmt {
	if needsFinish(o.Leaves) {
		return r.planCompoundOfWithFinish(s, o)
	}
	p, args := r.c.compilePath(s.At, o.Path)
	if p == nil {
		return nil
	}
	f := &path.Func{Name: "CompoundOf", Call: func(e *path.Env, as []any) (any, error) {
		return transformWith(e, p, as[1:], as[0])
	}}
	call := *s
	call.Args = args
	start := func(*path.Env) (any, error) { return nil, nil }
	return r.planAggregator(&call, agg.Own(agg.Accumulator, len(args), true, start, f))
}

func transformWith(e *path.Env, p *path.Compiled, args []any, v any) (any, error) {
	return p.Transform(&path.Env{Host: e.Host, At: e.At, Args: args}, v)
}

// planCompoundOfWithFinish plans a CompoundOf in which some aggregators need a Finish call after the last row.
//
// Finish must run for each updated key, so the state tracks those keys. The state is a List: the value so far, then one
// Set of keys per aggregator to finish.
func (r *rowsOf) planCompoundOfWithFinish(s *Call, o CompoundOp) []*batch.Stmt {
	operands := &operands{r: r, at: s.At}
	leaves := operands.bindKeys(o.Leaves)
	var paths [][]path.Nav
	for _, l := range leaves {
		paths = append(paths, slices.Concat(l.Way, l.Agg.Path(l.Args)))
	}
	update, args := r.c.compilePath(s.At, Ways(paths))
	if update == nil {
		return nil
	}
	call := *s
	call.Args = slices.Clone(args)
	var finishers []*path.Compiled
	empty := []any{nil}
	for _, l := range leaves {
		if !l.Agg.NeedsFinish() {
			continue
		}
		f := &path.Func{Name: l.Agg.Name, Call: func(e *path.Env, as []any) (any, error) { return l.Agg.Finish(e, as[0]) }}
		p, keys := r.c.compilePath(s.At, slices.Concat(l.Way, []path.Nav{{Name: "Term", Fn: f}}))
		if p == nil {
			return nil
		}
		finishers, empty = append(finishers, p), append(empty, value.EmptySet)
		call.Args = append(call.Args, &Template{Kind: value.KindList, Items: keys})
	}
	start := func(*path.Env) (any, error) { return value.NewList(empty...), nil }
	step := &path.Func{Name: "CompoundOf", Call: func(e *path.Env, as []any) (_ any, err error) {
		state, row := slices.Clone(value.ElemsOf(as[0].(*value.List))), as[1:]
		if state[0], err = transformWith(e, update, row[:len(args)], state[0]); err != nil {
			return nil, err
		}
		for i, keys := range row[len(args):] {
			updated := state[i+1].(*value.Set)
			state[i+1] = updated.Add(value.Match(updated, keys))
		}
		return value.NewList(state...), nil
	}}
	finish := func(e *path.Env, acc any) (v any, err error) {
		state := acc.(*value.List)
		v = state.At(0)
		for i, p := range finishers {
			for keys := range state.At(i + 1).(*value.Set).All() {
				if v, err = transformWith(e, p, value.ElemsOf(keys.(*value.List)), v); err != nil {
					return nil, err
				}
			}
		}
		return v, nil
	}
	a := agg.Own(agg.Accumulator, len(call.Args), true, start, step).WithFinish(finish)
	return append(operands.stmts, r.planAggregator(&call, a)...)
}
