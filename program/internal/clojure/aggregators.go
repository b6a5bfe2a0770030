package clojure

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// optionsKeyword introduces the options of an aggregator.
const optionsKeyword = ":+options"

// aggregation translates an Into or Compound statement to Clojure. The leaves are the statement's aggregators, and name
// is the PState that they update.
func (t *translator) aggregation(leaves []dataflow.Leaf, name string) *form {
	if l := leaves[0]; len(l.Way) == 0 {
		return t.aggregator(l.Agg, append(forms(t.variable(name)), t.arguments(l.Args)...), nil)
	}
	f := t.call("Compound", t.variable(name), t.template(leaves, 0, t.schemaOf(name)))
	f.layout, f.head = stacked, 2
	return f
}

// template translates one level of a Compound statement's nested template.
//
// Each leaf is an aggregator, and its Way is its path in the template. All leaves must share the prefix Way[:depth].
func (t *translator) template(leaves []dataflow.Leaf, depth int, s *pstate.Schema) *form {
	first := leaves[0]
	if depth == len(first.Way) {
		var newVal []*form
		if first.NewVal != "" {
			newVal = forms(group(t.name("Expr.NewVal"), t.variable(first.NewVal)))
		}
		return t.aggregator(first.Agg, t.arguments(first.Args), newVal)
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
		kid := t.template(leaves[:n], depth+1, childSchema(s, step.Args[0]))
		if step.Name == "Key" {
			kid = group(t.key(step.Args[0], s), kid)
		}
		kids, leaves = append(kids, kid), leaves[n:]
	}
	if first.Way[depth].Name == "Key" {
		return hashMap(kids...)
	}
	return vector(kids...)
}

// sameStep reports whether two navigators come from the same entry of a Compound template. Such navigators share one
// Args slice, so comparing addresses is enough.
func sameStep(a, b path.Nav) bool { return &a.Args[0] == &b.Args[0] }

func (t *translator) aggregator(a *agg.Agg, args, newVal []*form) *form {
	f := list(t.aggregatorName(a))
	top, ok := a.Origin.(dataflow.TopOrigin)
	if !ok {
		return f.add(args...).add(newVal...)
	}
	var options []*form
	if top.ID != nil {
		options = append(options, t.option("aggs.TopOptions.ID", t.function(top.ID)))
	}
	if top.Sort != nil {
		options = append(options, t.option("aggs.TopOptions.Sort", t.function(top.Sort)))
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
		start := t.argument(custom.Start, nil)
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
		options, args = forms(t.option("aggs.LimitOptions.Sort", t.argument(args[0], nil))), args[1:]
	}
	if origin.Reverse {
		options = append(options, flag("aggs.LimitOptions.Reverse"))
	}
	if o.Index != "" {
		options = append(options, t.option("aggs.LimitOptions.Index", t.variable(o.Index)))
	}
	return withAggregatorOptions(t.call("aggs.Limit", vector(integer(origin.N))).add(t.arguments(args)...), options)
}
