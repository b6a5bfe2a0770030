package dataflow

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// call checks a call that is a statement.
func (c *checker) call(a *Call) {
	if len(a.Outs) > 0 && isStatement(a.Op) {
		advice := "remove its Out"
		if _, ok := a.Op.(TransformOp); ok {
			advice += ", and read the new value with LocalSelect if you need it"
		}
		c.failf(a.At, "%s has no result to bind: %s", calleeName(a.Op), advice)
	}
	if len(a.Streams) > 0 && !hasStreams(a.Op) {
		c.failf(a.At, "%s has no named output streams: only a RamaFn, RamaOp or GoOp can have them", calleeName(a.Op))
	}
	switch o := a.Op.(type) {
	case YieldOp:
		c.yield(a)
		return
	case putOp:
		c.put(a, o)
		return
	case resultOp:
		c.result(a)
		return
	case EmitOp:
		c.emit(a)
		return
	case ContinueOp:
		c.continueLoop(a)
		return
	case ThrowOp:
		c.add(&nThrow{a.At, c.expr(a.At, a.Args[0])})
		c.out.ends = true
		return
	case AssertOp:
		xs := c.exprs(a.At, a.Args)
		c.add(&nAssert{a.At, xs[0], xs[1]})
		return
	case FilterOp:
		c.condition(a.At, a.Args[0])
		c.add(&nFilter{a.At, c.expr(a.At, a.Args[0])})
		return
	case ClearOp:
		if on, ok := c.written(a.At, o.PState); ok {
			c.add(&nClear{a.At, on})
		}
		return
	case TransformOp:
		on, ok := c.written(a.At, o.PState)
		p, args := c.path(a.At, o.Path)
		if p != nil {
			c.writes(a.At, p)
		}
		if ok && p != nil {
			c.add(&nTransform{a.At, on, p, args})
		}
		return
	case AckReturnOp:
		if !c.names.Acks() {
			c.reject(a.At, errcode.AckOutsideStream.Errorf(
				"AckReturn can be used only in the body of a stream topology: emit the value from this function or operation "+
					"instead, and call AckReturn in the topology"))
		}
		for around := c; around != nil; around = around.outer {
			around.prog.acks = true
		}
		c.add(&nAckReturn{a.At, c.expr(a.At, a.Args[0])})
		return
	}
	// Outputs are bound after the arguments are resolved, so that a variable can be rebound
	// from its old value.
	c.callInto(a, nil)
}

// hasStreams reports whether a call may emit on named streams.
func hasStreams(o Callee) bool {
	switch o.(type) {
	case *Def, *GoOp, Frag, Self:
		return true
	}
	return false
}

// noTasks says why nothing can leave the task here.
func (c *checker) noTasks() string {
	for o := c; o != nil; o = o.outer {
		if o.self != nil && o.self.fn {
			fn, op := o.self.def.kinds()
			return "a " + fn + " must emit in the event that called it: make it a " + op
		}
	}
	return "Run executes outside a module: move this code into a topology"
}

// yield checks a place where other events may run.
func (c *checker) yield(a *Call) {
	if !c.names.Tasks() {
		c.failf(a.At, "YieldIfOvertime may end the current event, which is not allowed here; %s", c.noTasks())
		return
	}
	c.prog.async = true
	c.add(&nYield{a.At, c.prog.newPoint(a.At, nil)})
}

// async checks the call of a Go function away from the task's thread.
func (c *checker) async(a *Call, o AsyncOp, into []binder) {
	if err := o.Fn.CheckArity(len(a.Args) + 1); err != nil {
		c.failf(a.At, "%v", arityError("not counting its context parameter, the function passed to "+
			"Async", len(o.Fn.in)-1, len(a.Args)))
		return
	}
	if !c.names.Tasks() {
		c.failf(a.At, "Async ends the current event, which is not allowed here; %s", c.noTasks())
		return
	}
	args := c.goExprs(a.At, a.Args)
	outs := c.outs(a, into)
	switch {
	case len(outs) > 1:
		c.reject(a.At, errcode.TooManyOutputs.Errorf("Async emits one value, but Out binds %d", len(outs)))
		return
	case len(outs) == 0:
		outs = []binder{{slot: -1}}
	}
	c.prog.async = true
	c.add(&nAsync{a.At, o.Fn, args, c.prog.newPoint(a.At, outs)})
	c.traceOuts(a)
}

// goOp checks the call of an operation written in Go.
func (c *checker) goOp(a *Call, o *GoOp, into []binder) {
	if err := o.CheckArity(len(a.Args)); err != nil {
		c.failf(a.At, "%v", err)
		return
	}
	args, vars := c.goExprs(a.At, a.Args), c.vars.clone()
	site := c.prog.newPoint(a.At, c.outs(a, into))
	c.add(&nGoOp{a.At, o, args, site})
	c.streams(a, site, vars)
	c.traceOuts(a)
}

// isStatement reports whether a call has no value.
func isStatement(o Callee) bool {
	switch o.(type) {
	case EmitOp, ContinueOp, ThrowOp, AssertOp, FilterOp, ClearOp, TransformOp, AckReturnOp, PartitionOp,
		YieldOp:
		return true
	}
	return false
}

// callInto checks a call and binds what it emits: to into, or to the outputs it declares.
func (c *checker) callInto(a *Call, into []binder) {
	if into != nil && isStatement(a.Op) {
		c.failf(a.At, "%s has no value and cannot be used as an expression: make it a separate statement", calleeName(a.Op))
		return
	}
	switch o := a.Op.(type) {
	case PartitionOp:
		c.hop(a, o)
		return
	case Builtin:
		if o.Emits() {
			c.emitter(a, o, into)
			return
		}
	case Frag:
		if !strings.HasPrefix(o.Var, "%") {
			c.failf(a.At, "Invoke takes a fragment variable, which must start with %%: write Invoke(%q)",
				"%"+strings.TrimLeft(o.Var, "*$"))
			return
		}
		if outs := max(len(a.Outs), len(into)); c.handles[o.Var] && (len(a.Args) > 0 || outs > 1) {
			c.reject(a.At, errcode.TooManyOutputs.About(o.Var).Errorf(
				"%s takes no arguments and emits one record at a time from the microbatch; to destructure a record, use "+
					`Out(Keys("*a", "*b"))`, o.Var))
		}
		slot, args := c.slot(a.At, o.Var), c.exprs(a.At, a.Args)
		c.prog.async = true // it may hold an operation that leaves the task
		vars := c.vars.clone()
		site := c.prog.newPoint(a.At, c.outs(a, into))
		c.add(&nFrag{a.At, slot, args, site})
		c.streams(a, site, vars)
		c.traceOuts(a)
		return
	case AsyncOp:
		c.async(a, o, into)
		return
	case AppendOp:
		c.appendTo(a, o, into)
		return
	case QueryOp:
		c.query(a, o, into)
		return
	case *GoOp:
		c.goOp(a, o, into)
		return
	case Self:
		if c.self == nil {
			c.failf(a.At, "Self can be used only inside a function or operation")
			return
		}
		if !c.self.fn || len(a.Streams) > 0 {
			c.checkSelf(a)
			c.opCall(a, c.self, into)
			return
		}
	case *Def:
		if !o.Fn || len(a.Streams) > 0 {
			if p := c.defProg(a.At, o, len(a.Args)); p != nil {
				c.opCall(a, p, into)
			}
			return
		}
	case SelectOp:
		if o.Hop {
			defer c.hopSelect(a, &o)()
		}
		if m, ok := c.mirror(o.PState); ok {
			c.mirrorSelect(a, o, m, into)
			return
		}
		local := SelectOp{PState: o.PState, Path: o.Path, Yield: o.Yield}
		if x, ok := c.asExpr(&Call{At: a.At, Op: local, Args: a.Args}); ok {
			c.evalInto(a, x, into)
			return
		}
		c.selectMany(a, o, into)
		return
	}
	if len(a.Outs) > 1 && into == nil {
		c.multi(a)
		return
	}
	if x, ok := c.asExpr(a); ok {
		c.evalInto(a, x, into)
	}
}

// outs returns where the values of a call go.
func (c *checker) outs(a *Call, into []binder) []binder {
	if into != nil {
		return into
	}
	return c.bindAll(a.At, a.Outs)
}

func (c *checker) evalInto(a *Call, x expr, into []binder) {
	outs := c.outs(a, into)
	out := binder{slot: -1}
	if len(outs) > 0 {
		out = outs[0]
	}
	if len(outs) > 1 {
		c.reject(a.At, errcode.TooManyOutputs.Errorf(
			`%s emits one value, but Out binds %d: to destructure a List or a Map entry, use Out(Elems("*a", "*b"))`,
			calleeName(a.Op), len(outs)))
	}
	c.add(&nEval{a.At, x, out})
	c.traceOuts(a)
}

// multi checks a call of a Go function or RamaFn with several outputs.
func (c *checker) multi(a *Call) {
	n := &nMulti{at: a.At}
	switch o := a.Op.(type) {
	case *GoFunc:
		if len(a.Outs) > o.results {
			c.reject(a.At, errcode.TooManyOutputs.Errorf(
				"%s returns %s, but Out binds %d", o.Name, plural.Count(o.results, "value"), len(a.Outs)))
		}
		if err := o.CheckArity(len(a.Args)); err != nil {
			c.failf(a.At, "%v", err)
		}
		n.fn = o
	case *Def:
		n.prog = c.defProg(a.At, o, len(a.Args))
	case Self:
		c.checkSelf(a)
		n.prog, n.captured = c.self, c.ownCaptured(c.self)
	default:
		c.reject(a.At, errcode.TooManyOutputs.Errorf(
			`%s emits one value, but Out binds %d: to destructure a List or a Map entry, use Out(Elems("*a", "*b"))`,
			calleeName(a.Op), len(a.Outs)))
		return
	}
	if n.fn != nil {
		n.args = c.goExprs(a.At, a.Args)
	} else {
		n.args = c.exprs(a.At, a.Args)
	}
	if n.prog != nil {
		c.checkWrites(a.At, n.prog, n.args)
		c.checkEmits(a, n.prog)
	}
	n.outs = c.bindAll(a.At, a.Outs)
	if n.fn == nil && n.prog == nil {
		return
	}
	c.add(n)
	c.traceOuts(a)
}

func (c *checker) opCall(a *Call, p *prog, into []binder) {
	args := c.exprs(a.At, a.Args)
	c.checkWrites(a.At, p, args)
	// An operation that calls itself is not yet known to be synchronous.
	c.prog.async = c.prog.async || p.async && !p.fn
	vars := c.vars.clone()
	site := c.prog.newPoint(a.At, c.outs(a, into))
	c.checkEmits(a, p)
	c.add(&nOpCall{a.At, p, args, c.ownCaptured(p), site})
	c.streams(a, site, vars)
	c.traceOuts(a)
}

func (c *checker) emitter(a *Call, o Builtin, into []binder) {
	if err := o.CheckArity(len(a.Args)); err != nil {
		c.failf(a.At, "%v", err)
		return
	}
	args := c.exprs(a.At, a.Args)
	outs := c.outs(a, into)
	most := 1
	switch {
	case o.Emit2 != nil:
		most = 2
	case o.EmitN != nil:
		most = len(outs)
	}
	if len(outs) > most {
		c.reject(a.At, errcode.TooManyOutputs.Errorf(
			"ops.%s emits %s at a time, but Out binds %d", o.Name, plural.Count(most, "value"), len(outs)))
		return
	}
	c.add(&nEmitter{a.At, o.Op, args, outs})
	c.traceOuts(a)
}

func (c *checker) selectMany(a *Call, o SelectOp, into []binder) {
	on, val, ok := c.readable(a.At, o.PState)
	p, args := c.path(a.At, o.Path)
	if p != nil {
		c.reads(a.At, p)
	}
	outs := c.outs(a, into)
	if !ok || p == nil {
		return
	}
	out := binder{slot: -1}
	switch len(outs) {
	case 0:
		p = p.Places()
	case 1:
		out = outs[0]
	default:
		c.reject(a.At, errcode.TooManyOutputs.Errorf(
			`a select emits one value at a time, but Out binds %d: to destructure a List or a Map entry, use Out(Elems("*a", `+
				`"*b"))`, len(outs)))
	}
	if o.Yield {
		c.paged(&nPaged{a.At, on, p, args, nil}, val, out)
	} else {
		c.add(&nSelect{a.At, on, val, p, args, out, o.savedRows})
	}
	c.traceOuts(a)
}

func (c *checker) paged(n *nPaged, val expr, out binder) {
	switch {
	case val != nil:
		c.failf(n.at, "AllowYield applies only to a select on a PState, not on a value in a variable")
	case !c.names.Tasks():
		c.failf(n.at, "a select with AllowYield ends the current event, which is not allowed here; %s. Alternatively, "+
			"remove AllowYield", c.noTasks())
	default:
		c.prog.async = true
		n.site = c.prog.newPoint(n.at, []binder{out})
		c.add(n)
	}
}

// readable resolves what a select reads: a PState, or the value of a variable.
func (c *checker) readable(at Pos, name string) (on target, val expr, ok bool) {
	if isVar(name) && !strings.HasPrefix(name, "$$") {
		return target{slot: -1}, xSlot{c.slot(at, name)}, true
	}
	on, ok = c.state(at, name)
	return on, nil, ok
}

// traceOuts lets the journal see what a statement bound.
func (c *checker) traceOuts(a *Call) {
	c.traced(a.At, a.Outs)
}

func (c *checker) traced(at Pos, bs []Bind) {
	if !c.trace {
		return
	}
	n := &nTrace{at: at}
	if c.traceBinds(n, bs); len(n.slots) > 0 {
		c.add(n)
	}
}

func (c *checker) traceBinds(n *nTrace, bs []Bind) {
	for _, b := range bs {
		if s, ok := c.vars[b.Var]; ok && !isGenerated(b.Var) {
			n.names, n.slots = append(n.names, b.Var), append(n.slots, s)
		}
		for _, k := range b.Keys {
			c.traceBinds(n, []Bind{k.Bind})
		}
		c.traceBinds(n, b.Elems)
	}
}
