package dataflow

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// What a Batch keeps for later ones of the same microbatch is a Temp, made when the Batch begins: a List of rows, or
// what an aggregator makes. Reading rows is a source like any other: on all tasks, everything that is there.

// MaterializeOp keeps rows of a Batch, the values of the call's arguments.
type MaterializeOp struct{}

func (MaterializeOp) callee() {}

// nTemp makes a Temp.
type nTemp struct {
	at   Pos
	name string
	out  binder
}

func buildTemp(n *nTemp) step {
	return func(f *frame) error { return failAt(n.at, f.bind(n.out, Temp{n.name, f.x.host.TempID()})) }
}

// aValue is what c.temps has for what is no List of rows.
const aValue = -1

// keptIn is the name of the Temp that a call's value goes to, "" where it is bound as others are.
func keptIn(a *Call) string {
	if len(a.Outs) == 1 && strings.HasPrefix(a.Outs[0].Var, "$$") {
		return a.Outs[0].Var
	}
	return ""
}

// temp makes a Temp before the Batch, unless this Batch has it already; size is how many values its rows have.
func (r *rowsOf) temp(a *Call, name string, size int) bool {
	c := r.c
	was, mine := r.temps[name]
	_, known := c.vars[name]
	_, object := c.names.Object(name)
	switch {
	case c.handles == nil:
		c.failf(a.At, "%s starts with $$, which saves the result for a later Batch. Saving is allowed only under a Source "+
			"of a microbatch topology. Use a variable name that starts with * instead", name)
	case mine && (was != size || size == aValue):
		c.failf(a.At, "%s is written twice in this Batch: both statements must then use Materialize with the same number "+
			"of variables", name)
	case mine:
		return true
	case known || object:
		c.failf(a.At, "%s already exists: choose a new name for the result of this Batch", name)
	default:
		c.add(&nTemp{a.At, name, c.bind(a.At, Bind{Var: name})})
		r.temps[name] = size
		for _, vs := range []*[]string{&r.outer, &r.known} {
			*vs = append((*vs)[:len(*vs):len(*vs)], name)
		}
		return true
	}
	return false
}

// materialize is a statement that adds a row.
func (r *rowsOf) materialize(a *Call) []*batch.Stmt {
	name := keptIn(a)
	switch {
	case name == "":
		r.c.failf(a.At, `Materialize needs an output name that starts with $$: write Materialize("*a", "*b").Out("$$rows")`)
		return nil
	case len(a.Args) == 0:
		r.c.failf(a.At, "Materialize needs at least one variable")
		return nil
	case !r.temp(a, name, len(a.Args)):
		return nil
	}
	row := &Template{Kind: value.KindList, Items: a.Args}
	end := []path.Nav{{Name: "AfterElem"}, {Name: "TermVal", Args: []any{row}}}
	return r.step(&Call{At: a.At, Op: TransformOp{PState: name, Path: end}})
}

// toTemp lets an aggregator bind a variable, whose value goes to a Temp when all are done.
func (r *rowsOf) toTemp(a *Call, name string) *Call {
	if !r.temp(a, name, aValue) {
		return nil
	}
	v := r.fresh("*kept")
	end := []path.Nav{{Name: "TermVal", Args: []any{Var(v)}}}
	r.last = append(r.last, &Call{At: a.At, Op: TransformOp{PState: name, Path: end}})
	out := *a
	out.Outs = []Bind{{Var: v}}
	return &out
}

// materialized is a source that emits the rows of a Temp.
func (r *rowsOf) materialized(a *Call, name string) []*batch.Stmt {
	size, ok := r.c.temps[name]
	_, here := r.temps[name]
	switch {
	case here:
		r.c.failf(a.At, "%s cannot be read in the Batch that writes it: read it in a later Batch", name)
	case !ok:
		r.c.failf(a.At, `no earlier Batch materializes %s: add Materialize("*a", "*b").Out(%q) to an earlier `+
			"Batch", name, name)
	case size == aValue:
		r.c.failf(a.At, "%s holds a single value, not rows: read it with LocalSelect(%q, ...)", name, name)
	case len(a.Args) > 0:
		r.c.failf(a.At, "%s holds saved rows, so invoking it takes no arguments", name)
	case len(a.Outs) != size:
		r.c.failf(a.At, "each row of %s has %s, but Out binds %d", name, plural.Count(size, "value"), len(a.Outs))
	default:
		b := r.step(&Do{Body: []Stmt{
			&Call{At: a.At, Op: PartitionOp{Kind: PartAll}},
			&Call{At: a.At, Op: SelectOp{PState: name, Path: []path.Nav{{Name: "All"}}}, Outs: []Bind{{Elems: a.Outs}}},
		}})
		b[0].Kind, b[0].Text = batch.Source, "rows of "+name
		return b
	}
	return nil
}
