package rama

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// Batch runs its body over all records of a microbatch at once, as a question to a database does: rows of several
// sources are joined by the variables that both have, and aggregators take all rows. Each statement follows the source
// that has its variables. What stands behind the Batch runs once, when all of it is done.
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

// Gen opens another source of rows in a Batch: what follows does not follow what is before it. A variable with ** is
// nil in rows for which its source has none. No further statement runs on such a source before the join, so name its
// intermediate variables with *___, as in "*___entry": they are not join keys, and are also nil in those rows.
//
//	Batch(
//		Invoke("%orders").Out("*user", "*cents"),
//		Gen(), LocalSelect("$$names", All).Out(Elems("*user", "**name")),
//	)
func Gen() Stmt {
	s := &dataflow.Gen{At: here()}
	return &stmt{s, &s.At}
}

// GroupBy aggregates the rows of a Batch for each value of a variable, or for each combination of several, given as
// Vars. What follows runs once for each.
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

// Materialize keeps rows of a Batch for later ones of the same microbatch: Out names them, and Invoke reads them there,
// from all tasks. Aggregators keep their value with such a name, which LocalSelect reads on the task where it is.
//
//	mb.Source("*words", "%mb",
//		Batch(Invoke("%mb").Out("*word"), ops.Count("*word").Out("*n"), Materialize("*word", "*n").Out("$$sizes")),
//		Batch(Invoke("$$sizes").Out("*word", "*n"), GlobalPartition(), aggs.Max("*n").Into("$$longest")),
//	)
func Materialize(vars ...any) *Expr { return newExpr(dataflow.MaterializeOp{}, vars...) }

// SubBatch is a Batch inside of a Batch, which emits the rows that come of it. Its variables are its own: out names
// those whose values Out binds around it. A Go function that returns one is a source to be used again.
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
				`emit, as in SubBatch(Vars("*n"), ...), but found %s`, inTemplate(v))})
		}
		o.Vars = append(o.Vars, name)
	}
	return newExpr(o)
}
