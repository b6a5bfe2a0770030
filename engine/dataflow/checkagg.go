package dataflow

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// analyzeArgs returns the variables that the argument expressions read, and whether any expression depends on
// task-local state.
func (r *rowsOf) analyzeArgs(at Pos, args []any) (needs []string, local bool) {
	p, live, _, _ := r.checkIsolated(&Call{At: at, Op: putOp{}, Args: args})
	local, _ = p.locality()
	return r.freeVars(p, live), local
}

func (r *rowsOf) planAggregator(s *Call, a *agg.Agg) []*batch.Stmt {
	b, call := r.planBoundAgg(s, a)
	r.parts[b] = &rowPart{calls: []rowCall{call}}
	return []*batch.Stmt{b}
}

// planBoundAgg plans an aggregator whose result is bound to a variable.
func (r *rowsOf) planBoundAgg(s *Call, a *agg.Agg) (*batch.Stmt, rowCall) {
	if err := a.CheckArity(len(s.Args)); err != nil {
		r.c.failf(s.At, "%v", err)
	}
	if a.Kind == agg.Remover {
		r.c.failf(s.At, `%s removes data from a PState and has no result: use %[1]s(...).Into("$$p"), or put it in a `+
			"Compound template", a.Name)
	}
	if len(s.Outs) != 1 {
		r.c.failf(s.At, `%s produces one value from all rows: bind it with Out("*v"), or write it to a PState with `+
			`Into("$$p")`, a.Name)
	}
	b := &batch.Stmt{Kind: batch.Agg, Text: a.Name, Binds: bindNames(s.Outs), Combines: a.Kind == agg.Combiner}
	b.Needs, b.Local = r.analyzeArgs(s.At, s.Args)
	return b, rowCall{at: s.At, agg: a, args: s.Args, outs: s.Outs}
}

func (r *rowsOf) planLimit(s *Call, o LimitOp) []*batch.Stmt {
	if by, ok := s.Args[0].(Const); ok && o.Sorted {
		r.c.failf(s.At, "Sort must be a variable or an expression that uses variables, but %s is the same for every row: "+
			`use a variable, as in Sort: "*v"`, describeConst(by))
	}
	b := &batch.Stmt{Kind: batch.Agg, Text: o.Name, Combines: true, Rows: true, Binds: o.Vars}
	b.Needs, b.Local = r.analyzeArgs(s.At, s.Args)
	call := rowCall{at: s.At, agg: o.Agg, args: s.Args, multiRow: true, withIndex: o.Index != ""}
	for _, v := range o.Vars {
		call.outs = append(call.outs, Bind{Var: v})
	}
	if o.Index != "" {
		b.Binds = append(b.Binds[:len(b.Binds):len(b.Binds)], o.Index)
		call.outs = append(call.outs, Bind{Var: o.Index})
	}
	r.parts[b] = &rowPart{calls: []rowCall{call}}
	return []*batch.Stmt{b}
}

func describeConst(c Const) string {
	if fn, ok := c.V.(Callee); ok {
		return "the function " + calleeName(fn)
	}
	return value.Brief(c.V)
}

func (r *rowsOf) planGroupBy(s *GroupBy) []*batch.Stmt {
	var out []*batch.Stmt
	b := &batch.Stmt{Kind: batch.GroupBy, Text: "GroupBy", Combines: true}
	for _, k := range s.Keys {
		v, ok := k.(Var)
		if text, isConst := k.(Const); isConst {
			if name, _ := text.V.(string); slices.Contains(r.known, "*"+name) {
				r.c.failf(s.At, "GroupBy takes variables, but %q is a string; did you mean %q?", name, "*"+name)
				continue
			}
		}
		if !ok {
			r.c.failf(s.At, "GroupBy keys must be variables: bind this value to a variable with Out first")
			continue
		}
		b.Keys = append(b.Keys, string(v))
	}
	if len(s.Keys) == 0 {
		r.c.failf(s.At, "GroupBy needs at least one variable to group by")
	}
	part := &rowPart{}
	body := s.Body
	for len(body) > 0 {
		if do, ok := body[0].(*Do); ok {
			body = append(slices.Clone(do.Body), body[1:]...)
			continue
		}
		a, _ := body[0].(*Call)
		body = body[1:]
		var in *batch.Stmt
		var call rowCall
		switch o := opOf(a).(type) {
		case AggOp:
			in, call = r.planBoundAgg(a, o.Agg)
		case LimitOp:
			if i := slices.IndexFunc(o.Vars, func(v string) bool { return slices.Contains(b.Keys, v) }); i >= 0 {
				r.c.failf(a.At, "%s is a GroupBy key, so it is already included in each group's result: remove it from Limit's "+
					"variables", o.Vars[i])
			}
			in = r.planLimit(a, o)[0]
			call = r.parts[in].calls[0]
		default:
			r.c.failf(s.At, `GroupBy can contain only aggregators, such as aggs.Count().Out("*n"). If a statement processes `+
				"each row, put it before the GroupBy. If it uses the results, put it after the GroupBy. To write to a PState by "+
				"key, use Compound")
			continue
		}
		b.Needs, b.Binds = union(b.Needs, in.Needs), append(b.Binds, in.Binds...)
		b.Combines, b.Local = b.Combines && in.Combines, b.Local || in.Local
		part.calls = append(part.calls, call)
	}
	r.parts[b] = part
	return append(out, b)
}

func opOf(a *Call) Callee {
	if a == nil {
		return nil
	}
	return a.Op
}

func union(a, b []string) []string {
	for _, v := range b {
		if !slices.Contains(a, v) {
			a = append(a, v)
		}
	}
	return a
}

func (r *rowsOf) planSubBatch(s *Call, o SubBatchOp) []*batch.Stmt {
	b := &batch.Stmt{Kind: batch.Source, Text: "SubBatch", Outs: o.Vars}
	for _, out := range s.Outs {
		if out.Var == "" || len(out.Keys)+len(out.Elems) > 0 {
			r.c.failf(s.At, "the output of a SubBatch must be bound to plain variables: destructure them in a later statement")
			continue
		}
		b.Binds = append(b.Binds, out.Var)
	}
	if len(b.Binds) != len(o.Vars) {
		r.c.reject(s.At, errcode.TooManyOutputs.Errorf(
			"the SubBatch emits %s, but Out binds %d", plural.Count(len(o.Vars), "value"), len(b.Binds)))
	}
	known, locals, anchors := r.known, r.locals, r.anchors
	r.known, r.locals, r.anchors = r.outer, maps.Clone(locals), newBatchAnchors(&anchors)
	b.Body = r.planStmts(o.Body)
	if b.Body == nil {
		b.Body = []*batch.Stmt{}
	}
	r.known, r.locals, r.anchors = known, locals, anchors
	for _, v := range b.Binds {
		delete(r.locals, v)
	}
	return r.register(b, s)
}
