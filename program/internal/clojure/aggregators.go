package clojure

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// optionsKeyword introduces the options of an aggregator.
const optionsKeyword = ":+options"

// aggregation translates an Into or Compound statement to Clojure. The leaves are the statement's aggregators, and name
// is the PState that they update.
func (t *translator) aggregation(leaves []dataflow.Leaf, name string) *form {
	if l := leaves[0]; len(l.Way) == 0 {
		s := t.shapeOf(name)
		f := t.aggregator(l.Agg, append(forms(t.variable(name)), t.aggregated(l.Agg, l.Args, s)...), nil, s)
		if !t.initialize(name, l.Agg) {
			f.withNote(noteInitial)
		}
		return f
	}
	f := t.call("Compound", t.variable(name), t.template(leaves, 0, t.shapeOf(name)))
	f.layout, f.head = stacked, 2
	return f
}

// initialize gives the named PState the initial value of a, which Rama applies only inside a template. It returns
// false if the PState may still lack an initial value that it needs.
func (t *translator) initialize(name string, a *agg.Agg) bool {
	var start any
	switch origin := a.Origin.(type) {
	case *dataflow.CustomOrigin:
		c, _ := origin.Start.(dataflow.Const)
		start = c.V
	case nil:
		start, _ = a.Start(nil) // a built-in aggregator starts with a constant
	}
	for _, p := range pstatesOf(t.curModule) {
		switch {
		case p.Name != name || start == nil:
		case p.Initial != nil || p.Schema.Kind == pstate.MapSchema:
			return true
		case p.Schema.Kind == pstate.ClassSchema && !isCallee(start):
			if n, ok := start.(int64); ok && p.Schema.Class == value.KindDouble {
				start = float64(n)
			}
			t.initial[t.object(name)] = start
			return true
		}
	}
	return start == nil
}

// aggregated translates the arguments of an aggregator whose result has the shape s.
func (t *translator) aggregated(a *agg.Agg, args []any, s *shape) []*form {
	ins := t.place()
	switch in := ins.nth(0); a.Name {
	case "aggs.Count", "aggs.Sum", "aggs.Avg":
		s.mark(isNumber)
	case "aggs.SetAgg", "aggs.SetRemove":
		unify(in, s.mark(isSet).items())
	case "aggs.VecAgg", "aggs.TopMonotonic":
		unify(in, s.mark(isList).items())
	case "aggs.MapAgg", "aggs.MultiSet":
		unify(in, s.mark(isMap).keys())
		unify(ins.nth(1), s.values())
	default:
		custom, ok := a.Origin.(*dataflow.CustomOrigin)
		if !ok || a.Kind == agg.Combiner {
			unify(in, s)
		}
		if ok {
			step := t.signature(custom.Fn)
			for _, state := range []*shape{t.sharedShape(custom), step.inputs().nth(0), step.outputs("").nth(0)} {
				unify(s, state)
			}
			for i := range args {
				unify(ins.nth(i), step.inputs().nth(i+1))
			}
		}
	}
	return t.arguments(args, ins)
}

// template translates one level of a Compound statement's nested template.
//
// Each leaf is an aggregator, and its Way is its path in the template. All leaves must share the prefix Way[:depth].
func (t *translator) template(leaves []dataflow.Leaf, depth int, s *shape) *form {
	first := leaves[0]
	if depth == len(first.Way) {
		var newVal []*form
		if first.NewVal != "" {
			t.bind(first.NewVal, s)
			newVal = forms(group(t.name("Expr.NewVal"), t.variable(first.NewVal)))
		}
		return t.aggregator(first.Agg, t.aggregated(first.Agg, first.Args, s), newVal, s)
	}
	// Skip NilToVal, which the user did not write. The DSL adds it to create the list for an L{...} template.
	if first.Way[depth].Name == "NilToVal" {
		return t.template(leaves, depth+1, s)
	}
	var kids []*form
	for len(leaves) > 0 {
		step := leaves[0].Way[depth]
		n := slices.IndexFunc(leaves, func(l dataflow.Leaf) bool { return !sameStep(l.Way[depth], step) })
		if n < 0 {
			n = len(leaves)
		}
		kid := t.template(leaves[:n], depth+1, s.at(step.Args[0]))
		if step.Name == "Key" {
			kid = group(t.key(step.Args[0], s.mark(isMap)), kid)
		}
		kids, leaves = append(kids, kid), leaves[n:]
	}
	if first.Way[depth].Name == "Key" {
		return hashMap(kids...)
	}
	s.mark(isList)
	return vector(kids...)
}

// sameStep reports whether two navigators come from the same entry of a Compound template. Such navigators share one
// Args slice, so comparing addresses is enough.
func sameStep(a, b path.Nav) bool { return &a.Args[0] == &b.Args[0] }

func (t *translator) aggregator(a *agg.Agg, args, newVal []*form, result *shape) *form {
	f := list(t.aggregatorName(a))
	top, ok := a.Origin.(dataflow.TopOrigin)
	if ok || t.exact {
		f.withDifference(a.Name)
	}
	if text := aggregatorDifferences[a.Name]; text != "" && t.exact {
		f.withNote(text)
	}
	if !ok {
		return f.add(args...).add(newVal...)
	}
	var options []*form
	if top.ID != nil {
		options = append(options, t.option("aggs.TopOptions.ID", t.functionOf(top.ID, t.place(), result.items())))
	}
	if top.Sort != nil {
		options = append(options, t.option("aggs.TopOptions.Sort", t.functionOf(top.Sort, t.place(), result.items())))
	}
	if top.Ascending {
		options = append(options, flag("aggs.TopOptions.Ascending"))
	}
	return withAggregatorOptions(f.add(vector(integer(top.N))).add(args...).add(newVal...), options)
}

func withAggregatorOptions(f *form, options []*form) *form {
	if len(options) == 0 {
		return f
	}
	return f.add(group(atom(optionsKeyword), hashMap(options...)))
}

// aggregatorName returns the symbol of an aggregator. For a custom aggregator, it also emits the definition.
func (t *translator) aggregatorName(a *agg.Agg) *form {
	custom, ok := a.Origin.(*dataflow.CustomOrigin)
	if !ok {
		return t.name(a.Name)
	}
	name := "+accumulator"
	if a.Kind == agg.Combiner {
		name = "+combiner"
	}
	return t.define(custom, name, func(sym *form) {
		var f *form
		if a.Kind == agg.Combiner {
			f = t.call("aggs.Combiner", t.function(custom.Fn))
		} else { // wrap the function in Term, because an accumulator in Rama returns a path
			step := list(atom("apply"), t.function(custom.Fn), atom("current"), atom("args"))
			term := t.call("Term", list(atom("fn"), vector(atom("current")), step))
			f = t.call("aggs.Accumulator", list(atom("fn"), vector(atom("&"), atom("args")), term))
		}
		start := t.argument(custom.Start, t.sharedShape(custom))
		if c, _ := custom.Start.(dataflow.Const); !isCallee(c.V) {
			start = list(atom("fn"), vector(), start)
		}
		if f.add(group(atom(":init-fn"), start)); a.Grows {
			f.add(group(t.name("aggs.FlushRequired"), atom("true")))
		}
		t.emit(block(forms(atom("def"), sym), f))
	})
}

func isCallee(v any) bool {
	_, ok := v.(dataflow.Callee)
	return ok
}

func (t *translator) limit(o dataflow.LimitOp, args []any) *form {
	origin := o.Agg.Origin.(dataflow.LimitOrigin)
	var options []*form
	if o.Sorted {
		options, args = forms(t.option("aggs.LimitOptions.Sort", t.argument(args[0], t.place()))), args[1:]
	}
	if origin.Reverse {
		options = append(options, flag("aggs.LimitOptions.Reverse"))
	}
	if o.Index != "" {
		options = append(options, t.option("aggs.LimitOptions.Index", t.variable(o.Index)))
	}
	f := t.call("aggs.Limit", vector(integer(origin.N))).add(t.arguments(args, t.place())...)
	if t.exact {
		f.withNote(noteTies)
	}
	return withAggregatorOptions(f, options)
}
