package rama

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// newAgg returns the expression for an aggregator. The expression cannot be evaluated on its own. Into and Compound
// turn it into a PState transform.
func newAgg(a *agg.Agg, vs []any) *Expr {
	reason := fmt.Sprintf("%s is an aggregator and has no value for a single record. To aggregate into a PState, use "+
		`%[1]s(...).Into("$$p") or Compound("$$p", M{"*key": %[1]s(...)}). To bind the result to a variable instead, use `+
		"the aggregator in a Batch", a.Name)
	if a.AtEnd {
		reason = fmt.Sprintf("%s needs all rows to compute its result, so it can be used only in a Batch", a.Name)
	}
	e := newExpr(dataflow.AggOp{Agg: a, Reason: reason}, vs...)
	if err := a.CheckArity(len(vs)); err != nil {
		e.call.Op = dataflow.InvalidOp{Reason: err.Error(), Code: errcode.Of(err).Code}
	}
	e.agg = a
	return e
}

// aggregator returns the expression for the built-in aggregator with the given name.
func aggregator(name string, vs []any) *Expr {
	switch name {
	case "aggs.TopMonotonic":
		return topMonotonic(vs[0], vs[1], vs[2], vs[3], vs[4] == true)
	case "aggs.Limit":
		return limit(vs[0], vs[1].([]any), vs[2], vs[3] == true, vs[4].(string))
	}
	a := agg.Get(name)
	if a == nil {
		panic(fmt.Sprintf("rama: unknown aggregator %q", name))
	}
	return newAgg(a, vs)
}

// topMonotonic returns an aggregator that keeps the top n values of v. idFn and sortFn extract a value's ID and its
// sort key. Either may be nil.
func topMonotonic(n, v, idFn, sortFn any, ascending bool) *Expr {
	r := agg.Ranking{N: keepCount(n), Ascending: ascending}
	if r.N == 0 {
		return newExpr(dataflow.InvalidOp{Reason: "the first argument of aggs.TopMonotonic must be a positive integer: the " +
			"number of elements to keep"})
	}
	origin := dataflow.TopOrigin{N: r.N, Ascending: ascending}
	for _, opt := range []struct {
		fn     any
		part   *agg.Part
		origin *dataflow.Callee
	}{{idFn, &r.ID, &origin.ID}, {sortFn, &r.Sort, &origin.Sort}} {
		if opt.fn == nil {
			continue
		}
		f, err := pathFunc(opt.fn)
		if err != nil {
			return newExpr(dataflow.InvalidOp{Reason: "aggs.TopMonotonic: " + err.Error()})
		}
		*opt.part = func(e *path.Env, elem any) (any, error) { return f.Call(e, []any{elem}) }
		*opt.origin = f.Origin.(dataflow.Callee)
	}
	a := agg.Top(r)
	a.Origin = origin
	return newAgg(a, []any{v})
}

// keepCount converts n to the number of rows to keep. It returns 0 unless n is an integer from 1 to
// 2^20.
func keepCount(n any) int {
	c, err := value.From(n)
	if count, ok := c.(int64); err == nil && ok && count > 0 && count <= 1<<20 {
		return int(count)
	}
	return 0
}

// limit returns a statement that keeps the first n rows of a Batch.
func limit(n any, vars []any, sortKey any, reverse bool, index string) *Expr {
	bad := func(reason string) *Expr { return newExpr(dataflow.InvalidOp{Reason: reason}) }
	count := keepCount(n)
	if count == 0 {
		return bad("the first argument of aggs.Limit must be a positive integer: the number of rows to keep")
	}
	o := dataflow.LimitOp{Agg: agg.Limit(count, sortKey != nil, reverse), Sorted: sortKey != nil, Index: index}
	o.Agg.Origin = dataflow.LimitOrigin{N: count, Reverse: reverse}
	var args []any
	if sortKey != nil {
		args = append(args, sortKey)
	}
	for _, v := range vars {
		name, ok := v.(string)
		if !ok || !dataflow.IsVar(name) {
			return bad(`aggs.Limit takes the names of the variables to keep, as in aggs.Limit(10, Vars("*player", "*score"))`)
		}
		o.Vars = append(o.Vars, name)
		args = append(args, v)
	}
	if len(vars) == 0 {
		return bad(`aggs.Limit needs at least one variable to keep, as in aggs.Limit(10, Vars("*player"))`)
	}
	return newExpr(o, args...)
}

func pathFunc(fn any) (*path.Func, error) {
	c, err := callee(fn)
	if err != nil {
		return nil, err
	}
	return dataflow.PathFunc(c)
}

// NewAggregator returns a custom aggregator. Both aggs.Combiner and aggs.Accumulator are built on this function.
//
// The start argument is the initial state, or a function that returns it. The grows argument must be true if the state
// gets larger with the number of rows.
//
// If combiner is true, fn merges two values. Each is either a record's value or a partial result. If combiner is false,
// the aggregator is an accumulator: fn takes the current state and a record's values.
func NewAggregator(start, fn any, combiner, grows bool) func(vs ...any) *Expr {
	bad := func(reason string) func(vs ...any) *Expr {
		return func(...any) *Expr { return newExpr(dataflow.InvalidOp{Reason: reason}) }
	}
	f, err := pathFunc(fn)
	if err != nil {
		return bad("custom aggregator: " + err.Error())
	}
	initial, err := initialState(start)
	if err != nil {
		return bad("initial value of a custom aggregator: " + err.Error())
	}
	kind, n := agg.Accumulator, -1
	if combiner {
		kind, n = agg.Combiner, 1
	}
	origin := &dataflow.CustomOrigin{Start: arg(Lit(start)), Fn: f.Origin.(dataflow.Callee)}
	if c, err := callee(start); err == nil {
		origin.Start = dataflow.Const{V: c}
	}
	return func(vs ...any) *Expr {
		var e *Expr
		// Look up e's source position lazily, because it is set only after e is returned.
		at := func() dataflow.Pos {
			if e.into != nil {
				return e.into.call.At
			}
			return e.call.At
		}
		start := dataflow.Used(&path.Func{Call: func(env *path.Env, _ []any) (any, error) { return initial(env) }}, at)
		a := agg.Own(kind, n, grows, func(env *path.Env) (any, error) { return start.Call(env, nil) }, dataflow.Used(f, at))
		a.Origin = origin
		e = newAgg(a, vs)
		return e
	}
}

// initialState returns a function that produces an aggregator's initial state. If v is a function, the state is the
// result of calling v. Otherwise the state is v itself.
func initialState(v any) (func(e *path.Env) (any, error), error) {
	if f, err := pathFunc(v); err == nil {
		return func(e *path.Env) (any, error) { return f.Call(e, nil) }, nil
	}
	c, err := value.From(v)
	return func(*path.Env) (any, error) { return c, nil }, err
}

// Into aggregates into the top-level value of a PState on the current task.
//
//	aggs.Sum("*cents").Into("$$total")
func (e *Expr) Into(pstate string) *Expr {
	if e.isInvalidExpr() {
		return e
	}
	if e.agg == nil {
		return newExpr(dataflow.InvalidOp{Reason: fmt.Sprintf(`Into applies only to aggregators, such as aggs.Sum("*v"): `+
			"to write a value, use LocalTransform(%q, TermVal(...))", pstate)})
	}
	navs, leaves, err := e.compileLeaf(nil)
	if err != nil {
		return newExpr(dataflow.InvalidOp{Reason: err.Error(), Code: errcode.Of(err).Code})
	}
	e.into = newExpr(dataflow.TransformOp{PState: pstate, Path: navs, Leaves: leaves})
	return e.into
}

// isInvalidExpr reports whether e is an invalid expression that already carries its own error message.
func (e *Expr) isInvalidExpr() bool {
	_, bad := e.call.Op.(dataflow.InvalidOp)
	return bad && e.agg == nil
}

// NewVal binds the variable v to an aggregator's updated value. Use it on any aggregator in a Compound template
// inside a Batch. The statements that follow run once for each updated location, with its keys bound. In this
// example, they run once per distinct word, with *word and *count bound:
//
//	Compound("$$counts", M{"*word": aggs.Count().NewVal("*count")})
//
// If a template has several NewVal calls, the keys of the deepest call must include the keys of all the others.
// For example, one call may be keyed by *user, and another by *user and then *day.
func (e *Expr) NewVal(v string) *Expr {
	if e.agg == nil && !e.isInvalidExpr() {
		return newExpr(dataflow.InvalidOp{Reason: fmt.Sprintf("NewVal applies only to aggregators in a Compound template: "+
			"bind the result of any other call with Out(%q)", v)})
	}
	e.newVal = v
	return e
}

// compileLeaf compiles one aggregator of a Compound template into two forms: a path that aggregates one record at a
// time, and a Leaf for use in a Batch. prefix is the path to the aggregator in the template.
func (e *Expr) compileLeaf(prefix []path.Nav) ([]path.Nav, []dataflow.Leaf, error) {
	args := e.call.Args
	if err := e.agg.CheckArity(len(args)); err != nil {
		return nil, nil, err
	}
	if e.agg.AtEnd {
		return nil, nil, fmt.Errorf("%s needs all rows to compute its result and cannot update a PState incrementally: use "+
			`this aggregator in a Batch and bind the result with Out("*v")`, e.agg.Name)
	}
	return e.agg.Path(args), []dataflow.Leaf{{Way: prefix, Agg: e.agg, Args: args, NewVal: e.newVal}}, nil
}

// Compound aggregates into nested locations of a PState on the current task. The template mirrors
// the shape of the data: M navigates to keys, L navigates to positions in a List, and the leaves
// are aggregators. Missing locations are created.
//
//	Compound("$$sales", M{"*country": L{aggs.Count(), aggs.Sum("*cents")}})
func Compound(pstate string, template any) *Expr {
	navs, leaves, err := compileTemplate(template, nil)
	if err == nil && strings.HasPrefix(pstate, "*") {
		err = errcode.CompoundWithoutPState.Errorf(
			"Compound writes to a PState, and a PState's name must start with $$; to compute a value in a Batch, use "+
				"CompoundOf(M{...}).Out(%q)", pstate)
	}
	if err != nil {
		return newExpr(dataflow.InvalidOp{Reason: err.Error(), Code: errcode.Of(err).Code})
	}
	return newExpr(dataflow.TransformOp{PState: pstate, Path: navs, Leaves: leaves})
}

// CompoundOf is like Compound, but computes a value instead of updating a PState. It aggregates the rows of a Batch,
// and the result has the template's shape.
//
//	CompoundOf(M{"*country": aggs.Sum("*cents")}).Out("*sales")
func CompoundOf(template any) *Expr {
	navs, leaves, err := compileTemplate(template, nil)
	if err != nil {
		return newExpr(dataflow.InvalidOp{Reason: err.Error(), Code: errcode.Of(err).Code})
	}
	return newExpr(dataflow.CompoundOp{Path: navs, Leaves: leaves})
}

// compileTemplate turns a Compound template, such as M{"*country": aggs.Sum("*cents")}, into a path. It also returns a
// Leaf for each aggregator in the template. In recursive calls, prefix is the path from the top of the template to t.
func compileTemplate(t any, prefix []path.Nav) ([]path.Nav, []dataflow.Leaf, error) {
	if len(prefix) > value.MaxDepth {
		return nil, nil, fmt.Errorf("the Compound template is nested more than %d levels deep; check whether it contains "+
			"itself",
			value.MaxDepth)
	}
	var branches [][]path.Nav
	var leaves []dataflow.Leaf
	add := func(nav path.Nav, sub any) error {
		rest, in, err := compileTemplate(sub, append(prefix[:len(prefix):len(prefix)], nav))
		branches, leaves = append(branches, append([]path.Nav{nav}, rest...)), append(leaves, in...)
		return err
	}
	var first []path.Nav
	switch t := t.(type) {
	case *Expr:
		switch {
		case t == nil:
		case t.agg != nil:
			return t.compileLeaf(prefix)
		case t.isInvalidExpr():
			return nil, nil, errors.New(t.call.Op.(dataflow.InvalidOp).Reason)
		}
	case map[any]any:
		return compileTemplate(M(t), prefix)
	case []any:
		return compileTemplate(L(t), prefix)
	case M:
		items := sortedItems(t)
		for i := 0; i < len(items); i += 2 {
			if err := add(path.Nav{Name: "Key", Args: args(items[i : i+1])}, items[i+1]); err != nil {
				return nil, nil, err
			}
		}
	case L:
		initial := make([]any, len(t))
		for i, sub := range t {
			if leaf, ok := sub.(*Expr); ok && leaf != nil && leaf.agg != nil {
				initial[i], _ = leaf.agg.Start(&path.Env{})
			}
		}
		if len(t) > 0 {
			first = []path.Nav{{Name: "NilToVal", Args: []any{dataflow.Const{V: value.NewList(initial...)}}}}
			prefix = append(prefix[:len(prefix):len(prefix)], first...)
		}
		for i, sub := range t {
			if err := add(path.Nav{Name: "Nth", Args: args([]any{i})}, sub); err != nil {
				return nil, nil, err
			}
		}
	}
	switch len(branches) {
	case 0:
		return nil, nil, errcode.BadTemplate.Errorf(
			"a Compound template must be an M or L whose leaves are aggregators, such as aggs.Count(), but found %s",
			describeTemplateElement(t))
	case 1:
		return append(first, branches[0]...), leaves, nil
	}
	return append(first, path.Nav{Name: "MultiPath", Paths: branches}), leaves, nil
}

// describeTemplateElement names an invalid element of a Compound template, for example "an empty collection". The
// result goes into an error message.
func describeTemplateElement(t any) string {
	switch t := t.(type) {
	case *Expr, Stmt:
		return "an expression"
	case M, L:
		return "an empty collection"
	case *value.Map:
		return "an already constructed Map: write M{...}"
	case *value.List:
		return "an already constructed List: write L{...}"
	case string:
		return fmt.Sprintf("%q", t)
	}
	if reflect.ValueOf(t).Kind() == reflect.Func {
		return "a function: call it"
	}
	return strings.TrimSuffix(describe(t), ":")
}
