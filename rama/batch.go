package rama

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// Batch runs its body over all records of a microbatch at once, like a database query. Rows from
// different sources are joined on the variables that they share, and aggregators consume all rows.
// Each statement runs on the rows of the source that binds the statement's input variables. The
// statements after the Batch run once, when the whole Batch has finished.
//
//	mb.Source("*words", "%mb", Batch(
//		Invoke("%mb").Out("*word"),
//		HashPartition("*word"),
//		Compound("$$counts", M{"*word": aggs.Count()}),
//	))
func Batch(body ...Stmt) Stmt {
	s := &dataflow.Batch{At: here(), Body: nodes("Batch", 0, body)}
	return &stmt{s, &s.At}
}

// Gen starts a new source of rows in a Batch, independent of the statements before it.
//
// To request an outer join, bind a variable whose name starts with **. In rows without a match, that variable is nil.
// Any later statements of that source run after the join.
//
// If an outer-joined source needs intermediate variables, start their names with *___, as in "*___entry". These
// variables are not join keys, and are nil in rows without a match.
//
//	Batch(
//		Invoke("%orders").Out("*user", "*cents"),
//		Gen(), LocalSelect("$$names", All).Out(Elems("*user", "**name")),
//	)
func Gen() Stmt {
	s := &dataflow.Gen{At: here()}
	return &stmt{s, &s.At}
}

// GroupBy groups the rows of a Batch, and applies the aggregators in body to each group. keys is one variable,
// or several variables given as Vars. The statements after the GroupBy run once per group.
//
//	GroupBy("*country", aggs.Count().Out("*n"), aggs.Sum("*cents").Out("*sum"))
func GroupBy(keys any, body ...Stmt) Stmt {
	s := &dataflow.GroupBy{At: here(), Body: nodes("GroupBy", 1, body)}
	switch k := keys.(type) {
	case []any:
		s.Keys = args(k)
	case L:
		s.Keys = args(k)
	default:
		s.Keys = args([]any{keys})
	}
	return &stmt{s, &s.At}
}

// Materialize saves the rows of a Batch for later Batches of the same microbatch. Name the rows with Out. A later
// Invoke of that name emits the rows from all tasks.
//
// An aggregator can also save its result under a name. Read that result with LocalSelect, on the task that computed it.
//
//	mb.Source("*words", "%mb",
//		Batch(Invoke("%mb").Out("*word"), ops.Count("*word").Out("*n"), Materialize("*word", "*n").Out("$$sizes")),
//		Batch(Invoke("$$sizes").Out("*word", "*n"), GlobalPartition(), aggs.Max("*n").Into("$$longest")),
//	)
func Materialize(vars ...any) *Expr { return newExpr(dataflow.MaterializeOp{}, vars...) }

// SubBatch is a nested Batch with its own variable scope. It emits its result rows to the enclosing Batch. The first
// argument lists the variables that make up each result row. Call Out on the SubBatch to bind their values in the
// enclosing Batch. To reuse a SubBatch, return it from a Go function.
//
//	SubBatch(Vars("*word", "*n"),
//		Invoke("%mb").Out("*word"),
//		GroupBy("*word", aggs.Count().Out("*n")),
//	).Out("*word", "*count")
func SubBatch(out []any, body ...Stmt) *Expr {
	o := dataflow.SubBatchOp{Body: nodes("SubBatch", 1, body)}
	for _, v := range out {
		name, ok := v.(string)
		if !ok || !dataflow.IsVar(name) {
			return newExpr(dataflow.InvalidOp{Reason: fmt.Sprintf("the first argument of SubBatch must list the variables to "+
				`emit, as in SubBatch(Vars("*n"), ...), but found %s`, describeTemplateElement(v))})
		}
		o.Vars = append(o.Vars, name)
	}
	return newExpr(o)
}
