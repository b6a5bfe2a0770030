package clojure

import (
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// expression translates a dataflow call to a Clojure list, without the call's output variables. outs is the tuple that
// the call emits.
func (t *translator) expression(c *dataflow.Call, outs *shape) *form {
	switch o := c.Op.(type) {
	case dataflow.Builtin:
		return t.builtin(o.Name, c.Args, outs)
	case dataflow.MakeOp:
		return flow(t.makeRecord(o, c.Args), t.recordShape(o.Type), outs.nth(0))
	case dataflow.SelectOp:
		name := "LocalSelect"
		if o.Hop {
			name = "Select"
		}
		end := &cursor{at: t.shapeOf(o.PState), selecting: true}
		f := t.call(name, t.path(o.Path, end), t.variable(o.PState))
		unify(outs.nth(0), t.result(end))
		if o.Yield {
			f.add(equivalent("Expr.AllowYield", nil))
		}
		return f
	case dataflow.TransformOp:
		if len(o.Leaves) > 0 {
			return t.aggregation(o.Leaves, o.PState)
		}
		return t.call("LocalTransform", t.path(o.Path, &cursor{at: t.shapeOf(o.PState)}), t.variable(o.PState))
	case dataflow.CompoundOp:
		return t.call("CompoundOf", t.template(o.Leaves, 0, outs.nth(0)))
	case dataflow.LimitOp:
		return t.limit(o, c.Args)
	case dataflow.SubBatchOp:
		return t.subBatch(o, outs)
	case dataflow.AggOp:
		return t.aggregator(o.Agg, t.aggregated(o.Agg, c.Args, outs.nth(0)), nil, outs.nth(0))
	}
	return t.apply(c.Op, t.arguments(c.Args, t.inputsOf(c, outs)))
}

// inputsOf returns the tuple that receives the arguments of c, and relates it to the tuple that c emits.
func (t *translator) inputsOf(c *dataflow.Call, outs *shape) *shape {
	callee := t.signature(c.Op)
	ins := callee.inputs()
	unify(outs, callee.outputs(""))
	switch o := c.Op.(type) {
	case dataflow.EmitOp:
		if o.Stream != "" {
			return t.self.outputs(o.Stream)
		}
		return t.emitter.outputs("")
	case dataflow.ContinueOp:
		return t.loop.inputs()
	case dataflow.MaterializeOp:
		return outs.nth(0).outputs("")
	case dataflow.AppendOp:
		unify(ins.nth(0), t.sharedShape(t.object(o.Depot)))
	case dataflow.AckReturnOp:
		unify(ins.nth(0), t.sharedShape(acksOf(t.object("").module)))
	case dataflow.OrOp:
		unify(outs.nth(0), ins.values())
	case dataflow.AndOp:
		unify(outs.nth(0), ins.nth(len(c.Args)-1))
	case dataflow.IfOp:
		unify(outs.nth(0), ins.nth(1))
		unify(outs.nth(0), ins.nth(2))
	}
	return ins
}

// signature returns the shape of a callee.
func (t *translator) signature(callee dataflow.Callee) *shape {
	switch o := callee.(type) {
	case *dataflow.Def:
		return t.sharedShape(o)
	case *dataflow.GoFunc: // all callers of its stub must use the same form of keys
		if src, ok := t.sourceOf(o.Func()); ok {
			return t.sharedShape(src)
		}
	case dataflow.Frag:
		return t.shapeOf(o.Var)
	case dataflow.Self:
		return t.self
	case dataflow.QueryOp:
		return t.sharedShape(t.object(o.Name))
	}
	return t.place()
}

// commitBefore makes a stream topology commit its writes before the append f, which Rama does only at a partitioner.
func (t *translator) commitBefore(f *form, depot string) *form {
	before := *t.hoisted
	switch {
	case t.topologyKind == "Topologies.Microbatch":
	case len(before) > 0 && strings.HasPrefix(before[len(before)-1].kids[0].text, "|"):
	// An operation may run in either kind of topology. For a mirror, the last partitioner selects the partition.
	case t.topologyKind == "" || t.object(depot).module != t.curModule.Name:
		f.withNote(noteAppend)
	default:
		*t.hoisted = append(before, t.call("DirectPartition", t.call("ops.CurrentTaskID")).with(explanation, noteCommit))
	}
	return f
}

// apply returns a call of callee with arguments that have already been translated.
func (t *translator) apply(callee dataflow.Callee, args []*form) *form {
	switch o := callee.(type) {
	case dataflow.Builtin:
		return t.operation(o.Name, args)
	case *dataflow.Def, *dataflow.GoFunc, *dataflow.GoOp, dataflow.Frag:
		return list(t.function(o)).add(args...)
	case dataflow.EmitOp:
		if o.Stream != "" {
			return list(streamName(o.Stream)).add(args...)
		}
		return t.call("Emit", args...)
	case dataflow.ThrowOp:
		return equivalent("Throw", map[string]*form{"message": args[0]})
	case dataflow.ClearOp:
		return t.call("LocalClear", t.variable(o.PState))
	case dataflow.AsyncOp:
		return t.call("Async", t.apply(o.Fn, args)).withDifference("Async")
	case dataflow.PartitionOp:
		return t.partitioner(o, args)
	case dataflow.AppendOp:
		level := map[dataflow.AckLevel]string{
			dataflow.FullAck: "FullAck", dataflow.AppendAck: "AppendAck", dataflow.NoAck: "NoAck",
		}[o.Level]
		return t.commitBefore(t.call("DepotAppend", t.variable(o.Depot), args[0], t.name(level)), o.Depot)
	case dataflow.QueryOp:
		return t.call("InvokeQuery", t.query(o.Name)).add(args...)
	}
	if name, ok := plainCalls[typeName(callee)]; ok {
		return t.call(name, args...)
	}
	return list(t.noEquivalent(typeName(callee))).add(args...)
}

// plainCalls lists the built-in callees that need no special translation. It maps each callee's Go type name to its
// name in the DSL.
var plainCalls = map[string]string{
	typeName(dataflow.Self{}): "Self", typeName(dataflow.ContinueOp{}): "Continue", typeName(dataflow.AndOp{}): "And",
	typeName(dataflow.OrOp{}): "Or", typeName(dataflow.IfOp{}): "IfExpr", typeName(dataflow.FilterOp{}): "Filter",
	typeName(dataflow.AssertOp{}): "Assert", typeName(dataflow.YieldOp{}): "YieldIfOvertime",
	typeName(dataflow.AckReturnOp{}): "AckReturn", typeName(dataflow.MaterializeOp{}): "Materialize",
}

func (t *translator) query(name string) *form {
	if t.curModule != nil {
		for _, m := range t.curModule.Mirrors {
			if m.Query && m.Name == name {
				return t.variable(queryVariable(name))
			}
		}
	}
	return str(name)
}

func (t *translator) partitioner(o dataflow.PartitionOp, args []*form) *form {
	f := t.call(o.Kind.String())
	if o.Of != "" {
		f = t.call(o.Kind.String()+"Of", t.variable(o.Of))
	}
	switch o.Kind {
	case dataflow.PartPath:
		f.add(t.variable(o.PState), t.path(o.Path, &cursor{at: t.shapeOf(o.PState)}))
	case dataflow.PartCustom:
		f.add(t.function(o.Fn))
	}
	return f.add(args...)
}

// generator tracks the bound and free variables of a SubBatch. In Clojure, the SubBatch becomes a top-level definition,
// so its free variables must become parameters.
type generator struct{ bound, free []string }

func (g *generator) bind(name string) {
	if g != nil {
		g.bound = append(g.bound, name)
	}
}

func (t *translator) variable(name string) *form {
	g := t.generator
	if g == nil || strings.HasPrefix(name, "*") || slices.Contains(g.bound, name) {
		return atom(symbol(name))
	}
	if !slices.Contains(g.free, name) {
		g.free = append(g.free, name)
	}
	return generatorParameter(name)
}

func generatorParameter(name string) *form {
	if base, ok := strings.CutPrefix(name, "$$"); ok {
		return atom(symbol(base + "-pstate"))
	}
	return atom(symbol(strings.TrimPrefix(name, "%") + "-source"))
}

func (t *translator) subBatch(o dataflow.SubBatchOp, emitted *shape) *form {
	g, vars := &generator{}, maps.Clone(t.vars)
	f := list(t.define(g, "subbatch", func(sym *form) {
		t.generator, t.vars = g, vars
		outs, params := vector(), vector()
		for _, v := range o.Vars {
			outs.add(atom(symbol(v)))
		}
		body := t.statements(o.Body)
		for i, v := range o.Vars {
			unify(emitted.nth(i), t.shapeOf(v))
		}
		for _, name := range g.free {
			params.add(generatorParameter(name))
		}
		template := equivalent("SubBatch", nil) // has the shape (defgenerator g [] (batch<- …))
		t.emit(block(forms(template.kids[0], sym, params), block(forms(template.kids[3].kids[0], outs), body...)))
	}))
	for _, name := range g.free {
		f.add(t.variable(name))
	}
	return f
}
