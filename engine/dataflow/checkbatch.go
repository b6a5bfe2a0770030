package dataflow

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/batch"
)

// This file compiles a Batch in three steps. First, it finds the variables and objects that each statement uses. Next,
// the planner (package batch) orders the statements and cuts them into pieces, with buffers in between. Finally, each
// piece is turned into ordinary statements, which are checked like any other dataflow code.

// rowsOf holds the state for compiling one Batch.
type rowsOf struct {
	c         *checker
	outer     []string
	known     []string // variables that the next statement may use
	parts     map[*batch.Stmt]*rowPart
	block     *Block
	nameCount int // the last numeric suffix that uniqueName used
	// A Batch can save its rows in a temporary PState, for later Batches to read. temps holds the column count of each
	// such PState, by name.
	temps map[string]int
	// tempWrites holds the statements that write to the PStates in temps. They run after aggregation.
	tempWrites []Stmt
	// locals holds the compiled LocalFns and LocalOps that are known so far, by variable name.
	locals  map[string]*prog
	anchors batchAnchors
}

// rowPart holds the dataflow code behind a batch.Stmt, which is only a summary for the planner.
type rowPart struct {
	stmt   Stmt // nil for aggregators
	calls  []rowCall
	target *pstateAggregation // the target PState, or nil if the results are bound to variables
	// toMirror is true if stmt is a partitioner that targets another module's depot or PState. It may have to ask that
	// module which partition to use.
	toMirror bool
	// hoisted is true if stmt computes an aggregator's argument and is placed before all the aggregators. It must go
	// there because aggregators have to be consecutive.
	hoisted bool
}

// rowCall is an aggregator with its arguments and outputs.
type rowCall struct {
	at   Pos
	agg  *agg.Agg
	args []any
	outs []Bind
	// multiRow is true for an aggregator that emits several rows, such as Limit. withIndex is true if each of those
	// rows includes its row number.
	multiRow, withIndex bool
}

// pstateAggregation describes how a Batch aggregates its rows into a PState.
//
// Normally, the aggregators in leaves combine the rows before the write, all grouping by the same keys. If leaves is
// nil, each row's bufferedVars are saved, and the rows are written one by one.
//
// newVals lists the aggregators whose updated values are read back afterward.
type pstateAggregation struct {
	at           Pos
	op           TransformOp
	leaves       []Leaf
	bufferedVars []any
	newVals      []Leaf
}

func (c *checker) batch(s *Batch) {
	alone := !c.names.Tasks()
	if !alone && !c.names.Batches() {
		c.failf(s.At, "Batch is not allowed in a stream topology, which processes one record at a time: use a microbatch "+
			"topology, or aggregate into a PState with Into or Compound")
		return
	}
	r := &rowsOf{
		c: c, outer: c.vars.names(), parts: map[*batch.Stmt]*rowPart{}, block: &Block{at: s.At}, temps: map[string]int{},
	}
	r.known, r.locals, r.anchors = r.outer, c.localsInScope(), newBatchAnchors(nil)
	errsBefore := len(c.errs)
	body := r.planStmts(s.Body)
	body = append(body, r.planStmts(r.tempWrites)...)
	plan, planErrs := batch.New(batch.Block{At: string(s.At), Body: body, Outer: r.outer, Alone: alone})
	// Report only the planner's first error, because its later errors are usually caused by the first. Report none if
	// the checker has already found an error in this Batch.
	if len(c.errs) == errsBefore && len(planErrs) > 0 {
		if m := planErrs[0]; m.Var != "" {
			c.fail(unboundVar(m.Var, m.Nearest, m.At, m.Text, m.InScope))
		} else {
			c.reject(Pos(m.At), m.Info.Errorf("%s", m.Text))
		}
	}
	if len(c.errs) > errsBefore {
		return
	}
	r.block.plan = plan
	r.build()
	if c.temps == nil {
		c.temps = map[string]int{}
	}
	maps.Copy(c.temps, r.temps)
	for _, v := range r.known {
		if _, bound := c.vars[v]; !bound {
			c.lose(v, "variables bound inside a Batch are not in scope after it; move this statement into the Batch")
		}
	}
	n := &nBatch{at: s.At, block: r.block, alone: alone}
	for _, v := range r.block.outer {
		n.args = append(n.args, xSlot{c.vars[v]})
	}
	c.prog.async = c.prog.async || !alone
	n.site = c.prog.newPoint(s.At, nil)
	c.add(n)
}

// planStmts converts dataflow statements to the form that the Batch planner works with.
func (r *rowsOf) planStmts(ss []Stmt) []*batch.Stmt {
	var out []*batch.Stmt
	for _, s := range r.groupMirrorHops(flattenDo(ss)) {
		for _, b := range r.planStmt(s) {
			b.At = string(PosOf(s))
			r.known = append(r.known[:len(r.known):len(r.known)], b.Binds...)
			for _, st := range b.Streams {
				r.known = append(r.known, st.Binds...)
				r.anchors.known[st.Place] = true
			}
			i := len(out)
			for r.parts[b].hoisted && i > 0 && r.parts[out[i-1]].stmt == nil {
				i--
			}
			out = slices.Insert(out, i, b)
		}
	}
	return out
}

func (r *rowsOf) planStmt(s Stmt) []*batch.Stmt {
	switch s := s.(type) {
	case *Gen:
		return r.register(&batch.Stmt{Kind: batch.Gen, Text: "Gen"}, s)
	case *Anchor:
		r.anchors.known[s.Name] = true
		return r.register(&batch.Stmt{Kind: batch.Anchor, Text: "Anchor", Places: []string{s.Name}}, s)
	case *Hook:
		r.useAnchors(s.At, s.Name)
		return r.register(&batch.Stmt{Kind: batch.Hook, Text: "Hook", Places: []string{s.Name}}, s)
	case *Unify:
		r.useAnchors(s.At, s.Names...)
		return r.register(&batch.Stmt{Kind: batch.Unify, Text: "Unify", Places: s.Names}, s)
	case *Branch:
		r.useAnchors(s.At, s.Name)
		body := r.planStmts(s.Body)
		return r.register(&batch.Stmt{Kind: batch.Branch, Text: "Branch", Places: []string{s.Name}, Body: body}, s)
	case *GroupBy:
		return r.planGroupBy(s)
	case *Call:
		switch s.Op.(type) {
		case AggOp, CompoundOp, LimitOp, TransformOp:
			c := r.dryChecker()
			c.dry = false
			c.slips(s.At, s, s.Outs)
		}
		switch s.Op.(type) {
		case AggOp, CompoundOp:
			if name := tempName(s); name != "" {
				if s = r.toTemp(s, name); s == nil {
					return nil
				}
			}
		}
		switch o := s.Op.(type) {
		case MaterializeOp:
			return r.planMaterialize(s)
		case Frag:
			if strings.HasPrefix(o.Var, "$$") {
				return r.planTempSource(s, o.Var)
			}
		case AggOp:
			return r.planAggregator(s, o.Agg)
		case LimitOp:
			return r.planLimit(s, o)
		case CompoundOp:
			return r.planCompoundOf(s, o)
		case SubBatchOp:
			return r.planSubBatch(s, o)
		case TransformOp:
			if len(o.Leaves) > 0 {
				return r.planInto(s, o)
			}
		}
	}
	return r.planStep(s)
}

func (r *rowsOf) register(b *batch.Stmt, s Stmt) []*batch.Stmt {
	r.parts[b] = &rowPart{stmt: s}
	return []*batch.Stmt{b}
}

// dryChecker returns a throwaway checker, for finding out which variables a statement uses and binds. It reports no
// mistakes, and treats all variables in r.known as bound.
func (r *rowsOf) dryChecker() *checker {
	c := &checker{
		names: r.c.names, prog: &prog{ofBlock: true, at: r.block.at}, vars: scope{}, out: &block{}, handles: r.c.handles,
		dry: true, depth: r.c.depth, inBatch: r,
	}
	for _, v := range r.known {
		if _, ok := c.vars[v]; !ok {
			c.vars[v] = c.prog.newSlot(v)
		}
	}
	return c
}

// checkIsolated compiles a single statement of a Batch, assuming that the variables in r.known are bound. Variables
// that the statement itself binds get the slots from firstNewSlot upward.
func (r *rowsOf) checkIsolated(s Stmt) (p *prog, live bitset, vars scope, firstNewSlot int) {
	c := r.dryChecker()
	p = c.prog
	firstNewSlot = len(p.names)
	p.body = c.body(c.out, []Stmt{s})
	// Ignore errors about unbound variables, because a join may still supply those variables. The planner checks them
	// later.
	for _, err := range c.errs {
		var unbound *UnboundVarError
		if !errors.As(err, &unbound) {
			r.c.fail(err)
		}
	}
	for _, l := range p.locals {
		l.plan()
	}
	return p, liveBlock(p.body, make(bitset, len(p.names)/64+1)), c.vars, firstNewSlot
}

// freeVars returns the names of the variables that p uses but does not bind.
func (r *rowsOf) freeVars(p *prog, live bitset) []string {
	var out []string
	for _, slot := range live.list() {
		if name := p.names[slot]; name != "" && !slices.Contains(out, name) {
			out = append(out, name)
			r.captureOuter(name)
		}
	}
	return out
}

// captureOuter reports whether a variable was bound before the Batch. If so, it adds the variable to the block's
// inputs.
func (r *rowsOf) captureOuter(name string) bool {
	isOuter := slices.Contains(r.outer, name)
	if isOuter {
		r.block.outer = union(r.block.outer, []string{name})
	}
	return isOuter
}

// planStep plans a statement that processes each row independently.
func (r *rowsOf) planStep(s Stmt) []*batch.Stmt {
	p, live, vars, firstNewSlot := r.checkIsolated(s)
	b := &batch.Stmt{Needs: r.freeVars(p, live), Suspends: p.async, Moves: r.mayChangeTask(p), Text: stmtName(s)}
	b.Local, b.Pure = p.locality()
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		if vars[name] >= firstNewSlot && name[0] != partitionSign {
			b.Binds = append(b.Binds, name)
			r.locals[name] = localIn(p.body, vars[name])
		}
	}
	out := s
	if call, ok := s.(*Call); ok {
		switch o := call.Op.(type) {
		case PartitionOp:
			b.Kind, b.Suspends, b.Moves, b.Local, b.Pure = batch.Hop, false, false, false, false
			b.Reach, b.By = reach(call, o)
		case Frag:
			if r.c.handles[o.Var] {
				b.Kind = batch.Source
			}
		}
		if len(call.Streams) > 0 {
			clone := *call
			clone.Streams = slices.Clone(call.Streams)
			for i := range clone.Streams {
				st := &clone.Streams[i]
				b.Streams = append(b.Streams, batch.Stream{Place: st.Anchor, Binds: bindNames(st.Outs)})
				st.Anchor = r.uniqueName("<stream")
			}
			out = &clone
		}
	}
	r.noteNestedAnchors(s, b)
	r.register(b, out)
	r.parts[b].toMirror = r.mirrorTarget(s) != ""
	return []*batch.Stmt{b}
}

func (r *rowsOf) uniqueName(prefix string) string {
	r.nameCount++
	return fmt.Sprintf("%s__%d", prefix, r.nameCount)
}

// reach reports where a partitioner can send rows: for example, to one fixed task or to all tasks. If the partitioner
// hashes a variable, as in HashPartition("*user"), hashVar is that variable.
func reach(a *Call, o PartitionOp) (to batch.Reach, hashVar string) {
	switch o.Kind {
	case PartGlobal, PartOrigin:
		return batch.One, ""
	case PartAll:
		return batch.All, ""
	case PartShuffle:
		return batch.Any, ""
	case PartHash:
		if v, ok := a.Args[0].(Var); ok && o.Of == "" {
			hashVar = string(v)
		}
	}
	return batch.Some, hashVar
}

// bindNames returns the variable names in the bindings bs.
func bindNames(bs []Bind) []string {
	var out []string
	for _, b := range bs {
		if b.Var != "" && b.Var != "_" {
			out = append(out, b.Var)
		}
		for _, k := range b.Keys {
			out = append(out, bindNames([]Bind{k.Bind})...)
		}
		out = append(out, bindNames(b.Elems)...)
	}
	return out
}

// locality reports whether it matters where and when p runs.
//
// p is local if it depends on the current task, such as by reading a PState. p is pure if it has the same effect on any
// task at any time.
func (p *prog) locality() (local, pure bool) {
	pure = true
	var exprs func(xs []expr)
	exprs = func(xs []expr) {
		for _, x := range xs {
			switch x := x.(type) {
			case xSelect:
				local = local || x.val == nil
			case xSlot: // a function in a variable may read the task's PStates
				local = local || IsFragmentVar(p.names[x.n])
			case xGlobal:
				local = true
			case xOp:
				local = local || x.op.Name == "CurrentTaskID"
				pure = pure && x.op.Here == nil
			case xGo, xFn:
				pure = false
			case xConst:
				if _, ok := x.v.(PState); ok {
					local = true
				}
			}
			exprs(partsOf(x))
		}
	}
	for _, n := range blocksOf(p.body) {
		switch n := n.(type) {
		case *nEval, *nTrace:
		case *nSelect:
			local, pure = local || n.val == nil, false
		case *nTransform, *nClear, *nPaged, *nAppend, *nMirror, *nOpCall, *nFrag, *nResult:
			local, pure = true, false
		default:
			pure = false
		}
		exprs(exprsOf(n))
	}
	return local, pure && !local
}

// stmtName returns a statement's name as written in programs.
func stmtName(s Stmt) string {
	if a, ok := s.(*Call); ok {
		return calleeName(a.Op)
	}
	name := fmt.Sprintf("%T", s)
	return name[strings.LastIndexByte(name, '.')+1:]
}
