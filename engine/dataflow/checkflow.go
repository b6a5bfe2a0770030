package dataflow

import (
	"cmp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// branch checks statements as a branch of its own and returns it with the scope at its end.
func (c *checker) branch(ss []Stmt, before func()) (*block, scope) {
	vars, out := c.vars, c.out
	c.vars, c.out = vars.clone(), &block{}
	if before != nil {
		before()
	}
	b := c.body(c.out, ss)
	end := c.vars
	c.vars, c.out = vars, out
	return b, end
}

// unify merges the branches of a conditional, given the scope at the end of each. A branch that never reaches its end
// does not count.
func (c *checker) unify(bs []*block, ends []scope) {
	var reach []*block
	var scopes []scope
	for i, b := range bs {
		if !b.ends {
			reach, scopes = append(reach, b.end()), append(scopes, ends[i])
		}
	}
	if len(reach) == 0 {
		c.out.ends = true
		return
	}
	before := c.vars
	vars, moves := c.merge(scopes, before)
	for i, end := range reach {
		end.nodes = append(end.nodes, moves[i]...)
	}
	c.vars = vars
	c.noteLostBindings(before, scopes)
	c.leave(scopes[0], "only some of the preceding branches bind it; bind it in every branch, or before the conditional")
}

func (c *checker) ifStmt(s *If) {
	n := &nIf{at: s.At, cond: c.expr(s.At, s.Cond)}
	then, thenEnd := c.branch(s.Then, nil)
	els, elsEnd := c.branch(s.Else, nil)
	n.then, n.els = then, els
	c.add(n)
	c.unify([]*block{then, els}, []scope{thenEnd, elsEnd})
}

func (c *checker) condStmt(s *Cond) {
	n := &nCond{at: s.At}
	var ends []scope
	for _, k := range s.Cases {
		at := cmp.Or(k.At, s.At)
		n.clauseAt = append(n.clauseAt, at)
		if call, ok := k.Cond.(*Call); ok {
			at = cmp.Or(call.At, at)
		}
		before := len(c.out.nodes)
		n.conds = append(n.conds, c.single(at, k.Cond)[0])
		if len(c.out.nodes) > before {
			c.failf(at, "a Case condition %s: compute it in an earlier statement, bind the result with Out, and use that "+
				"variable as the condition", brokenRule(c.out.nodes[before:]))
		}
		b, end := c.branch(k.Body, nil)
		n.bodies, ends = append(n.bodies, b), append(ends, end)
	}
	all := n.bodies
	n.clauseAt = append(n.clauseAt, cmp.Or(s.DefaultAt, s.At))
	if s.HasDefault {
		b, end := c.branch(s.Default, nil)
		n.def, ends = b, append(ends, end)
		all = append(slices.Clone(all), b)
	}
	if len(all) == 0 {
		c.failf(s.At, "Cond has no Case, so the statements after it never run")
		return
	}
	c.add(n)
	c.unify(all, ends)
}

func (c *checker) subSource(s *SubSource) {
	n := &nTypes{at: s.At, val: c.once(s.At, c.expr(s.At, s.Val))}
	var ends []scope
	for _, k := range s.Cases {
		at := cmp.Or(k.At, s.At)
		if slices.Contains(n.types, k.Type) {
			c.failf(at, "duplicate branch for %s: only the first one can run", shortType(k.Type))
		}
		n.types, n.clauseAt = append(n.types, k.Type), append(n.clauseAt, at)
		b, end := c.branch(k.Body, func() {
			n.binds = append(n.binds, c.bind(k.At, k.Bind))
			c.traced(at, []Bind{k.Bind})
		})
		n.bodies, ends = append(n.bodies, b), append(ends, end)
	}
	all := n.bodies
	n.clauseAt = append(n.clauseAt, cmp.Or(s.DefaultAt, s.At))
	if s.HasDefault {
		b, end := c.branch(s.Default, nil)
		n.def, ends = b, append(ends, end)
		all = append(slices.Clone(all), b)
	}
	if len(all) == 0 {
		c.failf(s.At, "SubSource has no On, so the statements after it never run")
		return
	}
	c.add(n)
	c.unify(all, ends)
}

func (c *checker) loop(s *Loop) {
	if s.Bad != "" {
		c.failf(s.At, "%s", s.Bad)
	}
	n := &nLoop{at: s.At, id: c.prog.loops, inits: c.exprs(s.At, s.Inits)}
	c.prog.loops++
	emits, g := c.emits, c.graph
	c.graph = nil // anchors do not cross the boundary of a loop
	var inner scope
	n.body, inner = c.branch(s.Body, func() {
		vars := make([]Bind, len(s.Vars))
		for i, v := range s.Vars {
			vars[i] = Bind{Var: v}
			n.next = append(n.next, c.prog.newSlot(""))
		}
		for _, b := range c.bindAll(s.At, vars) {
			n.vars = append(n.vars, b.slot)
		}
		c.traced(s.At, vars)
		c.emits = emitTarget{loop: n, prog: emits.prog}
		n.outs = make([]binder, len(s.Outs))
	})
	c.emits, c.graph = emits, g
	c.leave(inner, "it is in scope only inside the Loop; to use its value after the Loop, emit the value and bind it "+
		"with the loop's Out")
	loopEmits := slices.ContainsFunc(blocksOf(n.body), func(x node) bool {
		e, ok := x.(*nEmit)
		return ok && e.loop == n
	})
	if !loopEmits && len(s.Outs) > 0 {
		c.failf(s.At, "the loop never emits, so the variables in its Out are never bound: add an Emit to the loop's body")
	}
	copy(n.outs, c.bindAll(s.At, s.Outs))
	c.checkLoopEmits(n, len(s.Outs))
	c.add(n)
	c.traced(s.At, s.Outs)
	c.out.ends = !loopEmits // what follows a loop runs for each of its emits
}

// checkLoopEmits compares the outputs of a loop with what its emits carry.
func (c *checker) checkLoopEmits(l *nLoop, outs int) {
	for _, x := range blocksOf(l.body) {
		if e, ok := x.(*nEmit); ok && e.loop == l && outs > len(e.args) {
			c.reject(e.at, errcode.TooManyOutputs.Errorf(
				"the loop's Out binds %s, but this Emit has %s",
				plural.Count(outs, "variable"), plural.Count(len(e.args), "value")))
		}
	}
}

func (c *checker) emit(a *Call) {
	n := &nEmit{at: a.At, args: c.exprs(a.At, a.Args), loop: c.emits.loop, stream: a.Op.(EmitOp).Stream}
	if n.stream != "" {
		n.loop = nil // a loop has no named streams: it is the operation around it that emits
	}
	if n.loop == nil {
		if c.emits.prog == nil && c.names.Acks() {
			c.failf(a.At, "Emit can be used only inside a Loop, RamaFn or RamaOp; to return a value to the client, use "+
				"AckReturn")
			return
		} else if c.emits.prog == nil {
			c.failf(a.At, "Emit can be used only inside a Loop, RamaFn or RamaOp")
			return
		}
		n.fn = c.emits.prog.fn
	}
	c.add(n)
}

func (c *checker) continueLoop(a *Call) {
	l := c.emits.loop
	if l == nil {
		c.failf(a.At, "Continue can be used only inside a Loop")
		return
	}
	if len(a.Args) != len(l.vars) {
		c.failf(a.At, "the loop has %s, but Continue passes "+
			"%s", plural.Count(len(l.vars), "variable"), plural.Count(len(a.Args), "value"))
		return
	}
	c.add(&nContinue{a.At, l, c.exprs(a.At, a.Args)})
	c.out.ends = true
}

// shadowIf rebinds a variable: to the value when the predicate holds, else to what it is.
func (c *checker) shadowIf(s *ShadowIf) {
	cond := c.expr(s.At, &Call{At: s.At, Op: s.Pred, Args: []any{Var(s.Var)}})
	old := c.slot(s.At, s.Var)
	before := len(c.out.nodes)
	val := c.single(s.At, s.Val)[0]
	if len(c.out.nodes) > before {
		c.failf(s.At, "the value of ShadowIf %s: compute it in an earlier statement, bind the result with Out, and pass "+
			"that variable to ShadowIf", brokenRule(c.out.nodes[before:]))
	}
	slot := c.declare(s.Var)
	c.add(&nEval{s.At, xIf{cond, val, xSlot{old}}, binder{slot: slot}})
	c.traced(s.At, []Bind{{Var: s.Var}})
}
