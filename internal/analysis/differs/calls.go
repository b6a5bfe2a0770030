package differs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func (c *checker) arguments(f flow, args []any, at dataflow.Pos) (flow, []fact) {
	values := make([]fact, len(args))
	for i, a := range args {
		f, values[i] = c.argument(f, a, at)
	}
	return f, values
}

func (c *checker) argument(f flow, arg any, at dataflow.Pos) (flow, fact) {
	switch a := arg.(type) {
	case dataflow.Var:
		return f, c.variable(f, string(a), at)
	case dataflow.Const:
		if d, ok := a.V.(*dataflow.Def); ok {
			c.invoke(d, nil, nil, flow{})
			return f, fact{def: d}
		}
		return f, fact{schema: schemaOf(a.V)}
	case *dataflow.Template:
		f, items := c.arguments(f, a.Items, at)
		return f, fact{schema: schemaOfTemplate(a, items)}
	case *dataflow.Call:
		return c.call(f, a, cmp.Or(a.At, at))
	}
	return f, fact{schema: schemaOf(arg)} // in a client's path
}

func (c *checker) variable(f flow, name string, at dataflow.Pos) fact {
	v, ok := f.vars[name]
	if !ok && strings.HasPrefix(name, "$$") {
		return fact{schema: c.pstates[name], stored: true}
	}
	if !ok && f.joined != nil {
		f.joined[name] = true
	}
	if v.stale {
		c.warn(parameterAfterHop, at, name)
	}
	return v
}

// call returns the flow after a call, and the first value that the call emits.
func (c *checker) call(f flow, call *dataflow.Call, at dataflow.Pos) (flow, fact) {
	f, args := c.arguments(f, call.Args, at)
	var results []fact
	var emitted exits
	switch o := call.Op.(type) {
	case dataflow.Builtin:
		results = builtinResults(o.Name, call.Args, args)
	case *dataflow.GoFunc:
		results = goResults(o)
	case dataflow.IfOp:
		results = []fact{nth(args, 1).or(nth(args, 2))}
	case dataflow.OrOp:
		results = []fact{nth(args, 0).or(nth(args, 1))}
	case *dataflow.Def:
		emitted = c.invoke(o, nil, args, f)
	case dataflow.Self:
		if n := len(c.active); n > 0 {
			emitted = c.invoke(c.active[n-1].def, nil, args, f)
		}
	case dataflow.Frag:
		if v := f.vars[o.Var]; v.def != nil {
			emitted = c.invoke(v.def, f.vars, args, f)
		} else {
			results = []fact{v} // a microbatch has the type of its records
		}
	case dataflow.EmitOp:
		if o.Stream == "" {
			c.emits.add("", f, args)
		} else {
			c.streams.add(o.Stream, f, args)
		}
	case dataflow.ContinueOp:
		c.iterations.add("", f, args)
		f.ended, f.continues = true, []pendingContinue{{call, c.conditions}}
	case dataflow.ThrowOp:
		f.ended = true
	case dataflow.PartitionOp:
		if o.Kind == dataflow.PartDirect && nth(args, 0).schema == currentTask {
			f = f.commit()
		} else {
			f = f.hop()
		}
	case dataflow.AggOp:
		if o.Agg != nil {
			c.aggregator(at, o.Name, nth(args, 0))
		}
	case dataflow.CompoundOp:
		c.template(access{flow: f, at: at}, fact{}, o.Leaves)
	case dataflow.SubBatchOp:
		results = c.batch(f, o.Body, o.Vars...)
	default:
		f, results = c.objectCall(f, o, at)
	}
	after := f.bind(call.Outs, results)
	if e := emitted[""]; e != nil {
		after, results = f.resume(e, call.Outs), e.values
	}
	for _, s := range call.Streams {
		if branch := f.resume(emitted[s.Label], s.Outs); s.Anchor != "" {
			c.anchors[s.Anchor] = branch
		} else {
			after = branch
		}
	}
	return after, nth(results, 0)
}

// objectCall handles the calls that access a PState or a depot.
func (c *checker) objectCall(f flow, op dataflow.Callee, at dataflow.Pos) (_ flow, results []fact) {
	switch o := op.(type) {
	case dataflow.SelectOp:
		if o.Hop && strings.HasPrefix(o.PState, "$$") {
			f = f.hop()
		}
		if o.Yield && c.mirrors[o.PState] { // a mirror cannot be passed as an argument
			c.warn(yieldOnMirror, at, o.PState)
		}
		if v := c.variable(f, o.PState, at); !isScheduler(v.schema) {
			results = []fact{c.navigate(access{flow: f, at: at}, v, o.Path)}
		}
	case dataflow.TransformOp:
		if a, v := (access{f, at, o.PState}), c.variable(f, o.PState, at); len(o.Leaves) > 0 {
			c.template(a, v, o.Leaves)
		} else {
			c.navigate(a, v, o.Path)
		}
		f.written = o.PState
	case dataflow.ClearOp:
		if s := c.variable(f, o.PState, at).schema; s != nil && s.Kind != pstate.ClassSchema {
			c.warn(clearedMap, at, o.PState)
		}
		f.written = o.PState
	case dataflow.AppendOp:
		f.appended = at
	}
	if c.inStream && f.written != "" && f.appended != "" {
		c.warn(AppendBeforeCommit, f.appended, f.written)
	}
	if o, ok := op.(dataflow.AppendOp); ok && o.Level != dataflow.NoAck {
		f.appended = ""
	}
	return f, results
}

func (c *checker) aggregator(at dataflow.Pos, name string, v fact) {
	kind := kindOf(v.schema)
	if (name == "aggs.Min" || name == "aggs.Max") && (kind == value.KindString || kind == value.KindList) {
		c.warn(nonNumericExtreme, at, name)
	}
}

// invocation identifies the calls of an operation that have the same result, so that each is checked once.
type invocation struct {
	def     *dataflow.Def
	context string
}

// activation is an operation that is being checked.
type activation struct {
	def       *dataflow.Def
	emits     exits
	recursive bool
}

// invoke checks the body of an operation for one call. captured holds the variables that a local operation can see.
func (c *checker) invoke(d *dataflow.Def, captured map[string]fact, args []fact, caller flow) exits {
	if i := slices.IndexFunc(c.active, func(a *activation) bool { return a.def == d }); i >= 0 {
		c.active[i].recursive = true
		return c.active[i].emits
	}
	key := invocation{d, fmt.Sprint(c.inStream, caller.effects)}
	params := make([]fact, len(d.In))
	for i, b := range d.In {
		p := nth(args, i)
		p.parameter, p.stale = strings.HasPrefix(b.Var, "$$"), false
		p.stored = p.stored || p.parameter
		if params[i] = p; p.stored || p.schema == integer {
			key.context += fmt.Sprintf("%p", p.schema)
		}
		key.context += fmt.Sprintf(" %d %p,", kindOf(p.schema), p.def)
	}
	if e, ok := c.summaries[key]; ok {
		return e
	}
	start := flow{vars: captured, effects: effects{written: caller.written, appended: caller.appended}}.bind(d.In, params)
	outer := c.scope
	c.scope = newScope()
	a := &activation{def: d, emits: c.emits}
	c.active = append(c.active, a)
	if c.block(start, d.Body); a.recursive {
		c.block(start, d.Body) // now the effects of the recursive calls are known
	}
	c.scope, c.active, c.summaries[key] = outer, c.active[:len(c.active)-1], a.emits
	return a.emits
}
