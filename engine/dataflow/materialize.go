package dataflow

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file lets a Batch save its results for later Batches of the same microbatch. The results are kept in a temporary
// PState (a Temp), which holds either rows or a single aggregated value.

// MaterializeOp implements the Materialize statement, which saves the rows of a Batch. Each argument of the statement
// becomes one column.
type MaterializeOp struct{}

func (MaterializeOp) callee() {}

// nTemp is a dataflow node that creates a temporary PState (a Temp).
type nTemp struct {
	at   Pos
	name string
	out  binder
}

func buildTemp(n *nTemp) step {
	return func(f *frame) error { return failAt(n.at, f.bind(n.out, Temp{n.name, f.x.host.TempID()})) }
}

// singleValue is a special column count. It marks a temporary PState that holds one value instead of rows.
const singleValue = -1

// tempName returns the call's output name if it names a temporary PState, as in Out("$$top"). Otherwise it returns "".
func tempName(a *Call) string {
	if len(a.Outs) == 1 && strings.HasPrefix(a.Outs[0].Var, "$$") {
		return a.Outs[0].Var
	}
	return ""
}

// declareTemp declares a temporary PState, to be created before the Batch starts. It reports whether the declaration is
// valid. The width is the number of columns, or singleValue if the PState holds one value instead of rows.
func (r *rowsOf) declareTemp(a *Call, name string, width int) bool {
	c := r.c
	oldWidth, declared := r.temps[name]
	_, known := c.vars[name]
	_, object := c.names.Object(name)
	switch {
	case c.handles == nil:
		c.failf(a.At, "%s starts with $$, which saves the result for a later Batch. Saving is allowed only under a Source "+
			"of a microbatch topology. Use a variable name that starts with * instead", name)
	case declared && (oldWidth != width || width == singleValue):
		c.failf(a.At, "%s is written twice in this Batch: both statements must then use Materialize with the same number "+
			"of variables", name)
	case declared:
		return true
	case known || object:
		c.failf(a.At, "%s already exists: choose a new name for the result of this Batch", name)
	default:
		c.add(&nTemp{a.At, name, c.bind(a.At, Bind{Var: name})})
		r.temps[name] = width
		for _, vs := range []*[]string{&r.outer, &r.known} {
			*vs = append((*vs)[:len(*vs):len(*vs)], name)
		}
		return true
	}
	return false
}

// planMaterialize plans a Materialize statement, which appends each row to a temporary PState.
func (r *rowsOf) planMaterialize(a *Call) []*batch.Stmt {
	name := tempName(a)
	switch {
	case name == "":
		r.c.failf(a.At, `Materialize needs an output name that starts with $$: write Materialize("*a", "*b").Out("$$rows")`)
		return nil
	case len(a.Args) == 0:
		r.c.failf(a.At, "Materialize needs at least one variable")
		return nil
	case !r.declareTemp(a, name, len(a.Args)):
		return nil
	}
	row := &Template{Kind: value.KindList, Items: a.Args}
	end := []path.Nav{{Name: "AfterElem"}, {Name: "TermVal", Args: []any{row}}}
	return r.planStep(&Call{At: a.At, Op: TransformOp{PState: name, Path: end}})
}

// toTemp rewrites an aggregator call whose output is a temporary PState. The returned call outputs to a new variable
// instead. A write queued in r.tempWrites later copies that variable to the PState.
func (r *rowsOf) toTemp(a *Call, name string) *Call {
	if !r.declareTemp(a, name, singleValue) {
		return nil
	}
	v := r.uniqueName("*kept")
	end := []path.Nav{{Name: "TermVal", Args: []any{Var(v)}}}
	r.tempWrites = append(r.tempWrites, &Call{At: a.At, Op: TransformOp{PState: name, Path: end}})
	out := *a
	out.Outs = []Bind{{Var: v}}
	return &out
}

// planTempSource plans a source that reads the named temporary PState. An earlier Batch must have saved rows there with
// Materialize.
func (r *rowsOf) planTempSource(a *Call, name string) []*batch.Stmt {
	width, ok := r.c.temps[name]
	_, writtenHere := r.temps[name]
	switch {
	case writtenHere:
		r.c.failf(a.At, "%s cannot be read in the Batch that writes it: read it in a later Batch", name)
	case !ok:
		r.c.failf(a.At, `no earlier Batch materializes %s: add Materialize("*a", "*b").Out(%q) to an earlier `+
			"Batch", name, name)
	case width == singleValue:
		r.c.failf(a.At, "%s holds a single value, not rows: read it with LocalSelect(%q, ...)", name, name)
	case len(a.Args) > 0:
		r.c.failf(a.At, "%s holds saved rows, so invoking it takes no arguments", name)
	case len(a.Outs) != width:
		r.c.reject(a.At, errcode.TooManyOutputs.Errorf(
			"each row of %s has %s, but Out binds %d", name, plural.Count(width, "value"), len(a.Outs)))
	default:
		read := SelectOp{PState: name, Path: []path.Nav{{Name: "All"}}, savedRows: true}
		b := r.planStep(&Do{Body: []Stmt{
			&Call{At: a.At, Op: PartitionOp{Kind: PartAll, starts: true}},
			&Call{At: a.At, Op: read, Outs: []Bind{{Elems: a.Outs}}},
		}})
		b[0].Kind, b[0].Text = batch.Source, "rows of "+name
		return b
	}
	return nil
}
