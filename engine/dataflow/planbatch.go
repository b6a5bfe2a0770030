package dataflow

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// build compiles a Batch's plan into programs: one for each batch.Piece, and one for each aggregation into a PState.
func (r *rowsOf) build() {
	b := r.block
	buffers := map[*batch.Buffer]*buffer{}
	for i, buf := range b.plan.Buffers {
		out := &buffer{Buffer: buf, n: i}
		for _, t := range buf.Tables {
			out.tables = append(out.tables, r.compileTable(buf, t))
		}
		buffers[buf] = out
		b.buffers = append(b.buffers, out)
	}
	for _, pc := range b.plan.Pieces {
		for len(b.rounds) <= pc.Round {
			b.rounds = append(b.rounds, nil)
		}
		first := pc.Nodes[0]
		w := &pieceWriter{rowsOf: r, buffers: buffers, nodes: linearize(pc.Nodes), places: map[*batch.Node]string{}}
		in, body := r.pieceInputs(first)
		p := &piece{input: buffers[first.Buffer], at: placeOf(first)}
		p.prog = r.compileProg("a Batch", b.at, first.Buffer, in, append(body, w.write()...))
		b.rounds[pc.Round] = append(b.rounds[pc.Round], p)
	}
}

// compileProg compiles body to a program. The program's parameters are the variables from outside the Batch, followed
// by the variables of one row. source is the buffer that emits those rows, or nil.
func (r *rowsOf) compileProg(name string, at Pos, source *batch.Buffer, in []Bind, body []Stmt) *prog {
	p := &prog{name: name, at: at, ofBlock: true, traced: r.c.trace}
	c := &checker{
		names: r.c.names, trace: r.c.trace, prog: p, vars: scope{}, out: &block{}, handles: r.c.handles, depth: r.c.depth,
	}
	for _, v := range r.block.outer {
		p.in = append(p.in, c.bind(at, Bind{Var: v}))
	}
	p.in = append(p.in, c.bindAll(at, in)...)
	if p.traced && source != nil && source.Kind == batch.Total {
		for _, t := range source.Tables {
			r.traceResults(c, t)
		}
	}
	p.body = c.body(c.out, body)
	r.c.errs = append(r.c.errs, c.errs...)
	r.c.prog.locals = append(r.c.prog.locals, p)
	return p
}

// traceResults adds the aggregators of t that bind variables to c.prog.results.
func (r *rowsOf) traceResults(c *checker, t batch.Table) {
	for _, a := range t.Aggs {
		var keys []Bind
		for _, key := range a.Keys {
			keys = append(keys, Bind{Var: key})
		}
		for _, call := range r.parts[a].calls {
			n := &nTrace{at: call.at}
			c.traceBinds(n, slices.Concat(keys, call.outs))
			if len(n.slots) > len(keys) {
				c.prog.results = append(c.prog.results, n)
			}
		}
	}
}

func placeOf(n *batch.Node) Place {
	switch {
	case n.Kind == batch.Start:
		return AtCall
	case n.Buffer.Kind != batch.Total || n.Buffer.Final == nil || n.Buffer.Final.Reach != batch.One:
		return Everywhere
	case n.Buffer.Final.Text == PartOrigin.String():
		return AtCall
	}
	return AtZero
}

// compileTable compiles the aggregators in t, including any PState writes that they make.
func (r *rowsOf) compileTable(buf *batch.Buffer, t batch.Table) *table {
	out := &table{keys: len(t.Keys), limitCall: -1}
	for _, a := range t.Aggs {
		part := r.parts[a]
		var callIndexes []int
		for _, call := range part.calls {
			n := len(out.calls)
			callIndexes = append(callIndexes, n)
			out.calls = append(out.calls, batch.Call{Agg: call.agg, Args: len(call.args), Grows: call.agg.Grows})
			if part.target == nil {
				out.outputCalls = append(out.outputCalls, n)
				if call.multiRow {
					out.limitCall, out.withIndex = n, call.withIndex
				}
			}
		}
		out.emitsKeys = out.emitsKeys || a.Kind == batch.GroupBy || part.target != nil && a.Rows
		if part.target != nil && len(callIndexes) > 0 && buf.Kind == batch.Total {
			out.writes = append(out.writes, r.compileWrite(t.Keys, part.target, callIndexes))
		}
	}
	return out
}

// compileWrite compiles the final step of an aggregation, which writes the results for one group of rows to a PState.
func (r *rowsOf) compileWrite(keys []string, target *pstateAggregation, callIndexes []int) *write {
	w := &write{callIndexes: callIndexes}
	var in []Bind
	o := target.op
	if target.leaves == nil {
		w.perRow = true
		for _, v := range target.bufferedVars {
			in = append(in, Bind{Var: string(v.(Var))})
		}
	} else {
		for _, k := range keys {
			in = append(in, Bind{Var: k})
		}
		var paths [][]path.Nav
		for i, l := range target.leaves {
			part := Var(fmt.Sprintf("*part %d", i))
			in = append(in, Bind{Var: string(part)})
			paths = append(paths, append(slices.Clone(l.Way), l.Agg.PartPath(part)...))
		}
		o.Path = Ways(paths)
	}
	o.Leaves = nil
	w.prog = r.compileProg("an aggregation", target.at, nil, in, []Stmt{&Call{At: target.at, Op: o}})
	return w
}

// Ways merges several paths into one, so that a shared prefix is navigated only once. For example, the paths [A, B] and
// [A, C] become [A, MultiPath(B, C)]. The paths must have the same starting point.
func Ways(paths [][]path.Nav) []path.Nav {
	var groups [][][]path.Nav
	for _, w := range paths {
		i := slices.IndexFunc(groups, func(g [][]path.Nav) bool { return sameNav(g[0][0], w[0]) })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], w)
	}
	var out [][]path.Nav
	for _, g := range groups {
		if len(g) == 1 {
			out = append(out, g[0])
			continue
		}
		rests := make([][]path.Nav, len(g))
		for i, w := range g {
			rests[i] = w[1:]
		}
		out = append(out, append([]path.Nav{g[0][0]}, Ways(rests)...))
	}
	if len(out) == 1 {
		return out[0]
	}
	return []path.Nav{{Name: "MultiPath", Paths: out}}
}

// sameNav reports whether two navigators lead to the same place.
func sameNav(a, b path.Nav) bool {
	return a.Name == b.Name && a.Fn == nil && b.Fn == nil && len(a.Paths)+len(b.Paths) == 0 && a.Name != "TermVal" &&
		slices.EqualFunc(a.Args, b.Args, func(x, y any) bool {
			c, isConst := x.(Const)
			d, _ := y.(Const)
			return isConst && value.Equal(c.V, d.V) || !isConst && x == y
		})
}

// pieceInputs returns the parameters and prologue for the piece that starts at n. The parameters are the variables of
// each incoming row. The prologue runs first, and loads any NewVal variables from their PStates.
func (r *rowsOf) pieceInputs(n *batch.Node) (params []Bind, prologue []Stmt) {
	add := func(vars []string) {
		for _, v := range vars {
			params = append(params, Bind{Var: v})
		}
	}
	if n.Kind == batch.Start {
		return nil, nil
	}
	switch buf := n.Buffer; buf.Kind {
	case batch.Join:
		add(buf.Keys)
		for _, s := range buf.Sides {
			add(s.Vars)
		}
	case batch.Partial:
		add(buf.Tables[0].Keys)
		add([]string{batch.Parts})
	default:
		// The parameters must be in the same order as the values that Rows.finishTotal emits. The tables that produce
		// one row come first, followed by the table that produces many rows, if there is one.
		for _, t := range buf.Tables {
			if !emitsMultipleRows(t) {
				params = append(params, r.aggOutputs(t)...)
			}
		}
		for _, t := range buf.Tables {
			if emitsMultipleRows(t) {
				if t.Aggs[0].Kind == batch.GroupBy || r.parts[t.Aggs[0]].target != nil {
					add(t.Keys)
				}
				params = append(params, r.aggOutputs(t)...)
				prologue = r.newValSelects(t)
			}
		}
	}
	return params, prologue
}

func emitsMultipleRows(t batch.Table) bool {
	return slices.ContainsFunc(t.Aggs, func(a *batch.Stmt) bool { return a.Kind == batch.GroupBy || a.Rows })
}

// aggOutputs returns the variables that receive the results of t's aggregators, except for aggregators that write to a
// PState.
func (r *rowsOf) aggOutputs(t batch.Table) (in []Bind) {
	for _, a := range t.Aggs {
		if part := r.parts[a]; part.target == nil {
			for _, call := range part.calls {
				in = append(in, call.outs...)
			}
		}
	}
	return in
}

// newValSelects returns the selects that read updated aggregates back from PStates into their NewVal variables. These
// selects must run after all of the aggregation's writes.
func (r *rowsOf) newValSelects(t batch.Table) (out []Stmt) {
	for _, a := range t.Aggs {
		part := r.parts[a]
		if part.target == nil {
			continue
		}
		for _, l := range part.target.newVals {
			out = append(out, &Call{At: part.target.at, Op: SelectOp{PState: part.target.op.PState, Path: l.Way},
				Outs: []Bind{{Var: l.NewVal}}})
		}
	}
	return out
}

// pieceWriter flattens the graph of a batch.Piece into a list of statements. It uses Anchor statements to label the
// points where the graph forks or merges.
type pieceWriter struct {
	*rowsOf
	buffers map[*batch.Buffer]*buffer
	nodes   []*batch.Node
	places  map[*batch.Node]string
	out     []Stmt
	// last is the most recently written node. By default, the next statement reads this node's output.
	last *batch.Node
}

// linearize flattens the graph of a batch.Piece into a list. Where possible, each node is listed immediately after the
// node from which it gets its input.
func linearize(nodes []*batch.Node) []*batch.Node {
	var out []*batch.Node
	var follow func(n *batch.Node)
	follow = func(n *batch.Node) {
		out = append(out, n)
		for _, k := range nodes {
			waits := slices.ContainsFunc(k.From, func(f *batch.Node) bool {
				return slices.Contains(nodes, f) && !slices.Contains(out, f)
			})
			if slices.Contains(k.From, n) && !waits && !slices.Contains(out, k) {
				follow(k)
			}
		}
	}
	follow(nodes[0])
	return out
}

// fusedIntoPuts reports whether n is a partitioner that needs no statement of its own. A Put node, which writes a row
// to a buffer, can send the row to the right task by itself. So a partitioner can be left out if only Put nodes follow
// it.
func (w *pieceWriter) fusedIntoPuts(n *batch.Node) bool {
	if n.Kind == batch.Do && n.Stmt.Kind == batch.Hop {
		p := w.parts[n.Stmt]
		if p.toMirror || p.stmt.(*Call).Op.(PartitionOp).Of != "" {
			return false
		}
	} else if n.Kind != batch.Go {
		return false
	}
	successors := 0
	for _, k := range w.nodes {
		if slices.Contains(k.From, n) {
			if successors++; k.Kind != batch.Put {
				return false
			}
		}
	}
	return successors > 0
}

// predecessor returns the node before n, skipping partitioners that have no statement of their own because they were
// fused into Put nodes.
func (w *pieceWriter) predecessor(n *batch.Node) *batch.Node {
	f := n.From[0]
	for w.fusedIntoPuts(f) {
		f = f.From[0]
	}
	return f
}

func (w *pieceWriter) write() []Stmt {
	w.last = w.nodes[0]
	w.addAnchor(0)
	for i, n := range w.nodes {
		if i == 0 || w.fusedIntoPuts(n) {
			continue
		}
		w.writeNode(n)
		w.addAnchor(i)
	}
	return w.out
}

// addAnchor labels the output of w.nodes[i] with an Anchor, so that later statements can refer to it. The Anchor is
// omitted if the output just flows into the next statement.
func (w *pieceWriter) addAnchor(i int) {
	n := w.nodes[i]
	if w.places[n] != "" { // n is an output stream, which already has an anchor
		return
	}
	needsAnchor, successors := false, 0
	for j, k := range w.nodes {
		switch {
		case j == 0 || w.fusedIntoPuts(k):
		case k.Kind == batch.Merge && slices.Contains(k.From, n), k.Kind == batch.Out && k.From[0] == n:
			needsAnchor = needsAnchor || k.Kind == batch.Merge
		case k.Kind != batch.Merge && k.Kind != batch.Out && w.predecessor(k) == n:
			successors++
			needsAnchor = needsAnchor || successors > 1 ||
				slices.ContainsFunc(w.nodes[i+1:j], func(o *batch.Node) bool { return !w.fusedIntoPuts(o) })
		}
	}
	if needsAnchor {
		w.places[n] = fmt.Sprintf("<place %d>", n.N)
		w.out = append(w.out, &Anchor{At: w.block.at, Name: w.places[n]})
	}
}

func (w *pieceWriter) writeNode(n *batch.Node) {
	defer func() { w.last = n }()
	switch n.Kind {
	case batch.Merge:
		var names []string
		for _, f := range n.From {
			// Skip inputs from other pieces of the plan, because each piece merges its own inputs.
			if slices.Contains(w.nodes, f) {
				names = append(names, w.places[f])
			}
		}
		w.out = append(w.out, &Unify{At: Pos(n.Stmt.At), Names: names})
		return
	case batch.Out:
		w.places[n] = w.streamAnchor(n)
		return
	}
	if from := w.predecessor(n); from != w.last || from.Kind == batch.Out {
		w.out = append(w.out, &Hook{At: w.block.at, Name: w.places[from]})
	}
	switch n.Kind {
	case batch.Do:
		w.out = append(w.out, w.parts[n.Stmt].stmt)
	case batch.Go:
		w.out = append(w.out, w.hashPartitioner(n))
	case batch.Return:
		w.out = append(w.out, w.assignOutputs(n)...)
	case batch.Put:
		w.out = append(w.out, w.putStmt(n))
	}
}

// hashPartitioner turns n, a hop that the planner inserted, into a HashPartition on n.Vars.
func (w *pieceWriter) hashPartitioner(n *batch.Node) *Call {
	key := any(nil)
	var vars []any
	for _, v := range n.Vars {
		vars = append(vars, Var(v))
	}
	if key = vars[0]; len(vars) > 1 {
		key = &Template{Kind: value.KindList, Items: vars}
	}
	return &Call{At: w.block.at, Op: PartitionOp{Kind: PartHash}, Args: []any{key}}
}

// assignOutputs returns statements that assign a SubBatch's outputs to the variables of the enclosing Batch. The values
// are copied through temporary variables, so that a swap such as *a, *b = *b, *a works.
func (w *pieceWriter) assignOutputs(n *batch.Node) []Stmt {
	at := Pos(n.Stmt.At)
	let := func(from, to string) Stmt {
		return &Call{At: at, Op: Builtin{op.Get("Identity")}, Args: []any{Var(from)}, Outs: []Bind{{Var: to}}}
	}
	var out, last []Stmt
	for i, v := range n.Stmt.Outs {
		if i < len(n.Stmt.Binds) {
			tmp := w.uniqueName("*out")
			out, last = append(out, let(v, tmp)), append(last, let(tmp, n.Stmt.Binds[i]))
		}
	}
	return append(out, last...)
}

// putStmt returns the statement that adds a row to a buffer.
func (w *pieceWriter) putStmt(n *batch.Node) *Call {
	p := &put{n: len(w.block.puts), block: w.block, into: w.buffers[n.Buffer], side: n.Side}
	w.block.puts = append(w.block.puts, p)
	a := &Call{At: w.block.at}
	vars := n.Vars
	if n.Buffer.Kind == batch.Join {
		p.groupKeys = len(n.Buffer.Keys)
	} else {
		table := n.Buffer.Tables[n.Side]
		if slices.ContainsFunc(table.Aggs, func(s *batch.Stmt) bool { return s.Kind == batch.GroupBy }) {
			p.groupKeys = len(table.Keys)
		}
		p.partial = slices.Contains(n.Vars, batch.Parts)
		if !p.partial {
			vars = n.Buffer.Tables[n.Side].Keys
		}
	}
	for _, v := range vars {
		a.Args = append(a.Args, Var(v))
	}
	if n.Buffer.Kind != batch.Join && !p.partial {
		for _, s := range n.Buffer.Tables[n.Side].Aggs {
			a.At = Pos(s.At)
			for _, call := range w.parts[s].calls {
				a.Args = append(a.Args, call.args...)
			}
		}
	}
	o := putOp{put: p}
	if f := n.From[0]; w.fusedIntoPuts(f) {
		if o.partitioner = w.hopOf(f); a.At == w.block.at {
			a.At = o.partitioner.At
		}
	}
	a.Op = o
	return a
}

func (w *pieceWriter) hopOf(n *batch.Node) *Call {
	if n.Kind == batch.Go {
		return w.hashPartitioner(n)
	}
	return w.parts[n.Stmt].stmt.(*Call)
}

// put compiles a statement that adds rows to a buffer. If o.put is nil, the statement is a dummy that is compiled only
// to analyze its arguments.
func (c *checker) put(a *Call, o putOp) {
	n := &nPut{at: a.At, put: o.put, args: c.exprs(a.At, a.Args)}
	if o.partitioner != nil {
		n.hop = c.compileHop(o.partitioner, o.partitioner.Op.(PartitionOp))
		if n.hop == nil {
			return
		}
	}
	c.add(n)
}

var _ batch.Aggregator = (*agg.Agg)(nil)
