package dataflow

import (
	"slices"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// This file defines the syntax nodes of batch blocks, and their compiled form.

// Batch runs its body over many rows, and joins its sources on shared variable names. The statements after the Batch
// run only once, when all rows have been processed.
type Batch struct {
	At   Pos
	Body []Stmt
}

// Gen starts another source of rows in a Batch. See rama.Gen for how the sources are joined.
type Gen struct{ At Pos }

// GroupBy groups the rows of a Batch by Keys and aggregates each group.
type GroupBy struct {
	At   Pos
	Keys []any
	Body []Stmt
}

func (*Batch) stmt()   {}
func (*Gen) stmt()     {}
func (*GroupBy) stmt() {}

type (
	// AggOp aggregates all rows of a Batch to one value, and binds that value to the call's Outs. Reason is the error
	// message to report if the aggregator is used outside a Batch.
	AggOp struct {
		*agg.Agg
		Reason string
	}
	// CompoundOp aggregates all rows of a Batch into one value. For each row, it transforms that value with Path.
	CompoundOp struct {
		Path   []path.Nav
		Leaves []Leaf
	}
	// LimitOp limits the number of rows in a Batch. Its arguments are a sort key (only if Sorted is true), followed by
	// the variables to keep.
	//
	// Index is an optional variable that receives each row's number.
	LimitOp struct {
		*agg.Agg
		Sorted bool
		Vars   []string
		Index  string
	}
	// SubBatchOp is a Batch nested in another Batch. It runs Body and emits the values of Vars to the outer Batch.
	SubBatchOp struct {
		Vars []string
		Body []Stmt
	}
	// putOp adds a row to a Batch's buffer on the task that the partitioner selects. If the partitioner is nil, the row
	// stays on the current task.
	putOp struct {
		put         *put
		partitioner *Call
	}
)

func (AggOp) callee()      {}
func (CompoundOp) callee() {}
func (LimitOp) callee()    {}
func (SubBatchOp) callee() {}
func (putOp) callee()      {}

// Leaf is one aggregator of an Into statement or of a Compound template. The Way field is the path to the value that
// the aggregator updates. That path creates any missing parent collections.
type Leaf struct {
	Way  []path.Nav
	Agg  *agg.Agg
	Args []any
	// NewVal, if not empty, names a variable that receives the aggregator's updated value.
	NewVal string
}

// Block is a compiled Batch. It runs in rounds. Each round starts after all rows of the previous round have been
// processed.
type Block struct {
	at      Pos
	plan    *batch.Plan
	rounds  [][]*piece
	buffers []*buffer
	puts    []*put
	// outer lists the variables that are bound before the Batch and used inside it.
	outer []string
}

// bufferOf returns the compiled form of a buffer in the Block's plan.
func (b *Block) bufferOf(planned *batch.Buffer) *buffer {
	i := slices.IndexFunc(b.buffers, func(x *buffer) bool { return x.Buffer == planned })
	return b.buffers[i]
}

func (b *Block) piece(i int) *piece {
	for _, r := range b.rounds {
		if i < len(r) {
			return r[i]
		}
		i -= len(r)
	}
	return nil
}

// piece is one section of a compiled Batch. A Batch is cut into pieces wherever it buffers rows: at joins and
// aggregations. prog runs once for each row in input, or just once if input is nil.
type piece struct {
	input *buffer
	prog  *prog
	at    Place
}

// Place specifies which tasks run a section of a compiled Batch.
type Place uint8

// The Places where a section of a compiled Batch can run. Everywhere is every task, AtCall is the task that called the
// Batch, and AtZero is task 0.
const (
	Everywhere Place = iota
	AtCall
	AtZero
)

// put describes a statement that adds rows to one of a Batch's buffers. Its partial field is true if the rows are
// partial aggregates, such as subtotals.
type put struct {
	n       int
	block   *Block
	into    *buffer
	side    int
	partial bool
	// groupKeys is the number of leading values of a row that are the keys of a GroupBy or a join.
	groupKeys int
}

// A buffer holds rows that one round of a Batch produces for a later round. This struct only describes the buffer. At
// run time, each task stores its own rows.
type buffer struct {
	*batch.Buffer
	n      int
	tables []*table
}

// table is a set of aggregators that group their input rows by the same keys, as in SQL's GROUP BY. It is the compiled
// form of a batch.Table.
type table struct {
	keys  int
	calls []batch.Call
	// writes lists the programs that store the aggregated values in PStates.
	writes []*write
	// emitsKeys is true if each output row includes the grouping keys.
	emitsKeys bool
	// outputCalls lists the aggregators whose results appear in the output rows, as indexes into calls.
	outputCalls []int
	// limitCall is the index in calls of the Limit aggregator, which can emit several rows. It is -1 if there is none.
	limitCall int
	// withIndex is true if the Limit also numbers the rows that it emits, starting at 0.
	withIndex bool
	// lastGroups is the number of groups that this aggregation produced the last time it ran, on any task. The next run
	// uses it as a size hint.
	lastGroups atomic.Int64
}

// A write is a compiled program that stores aggregation results in a PState. callIndexes lists the aggregators whose
// results it stores, as indexes into table.calls.
//
// If perRow is true, prog runs once per buffered row. Otherwise prog runs once per group, and receives the group's keys
// followed by the states of those aggregators.
type write struct {
	prog        *prog
	callIndexes []int
	perRow      bool
}

// nBatch is the dataflow graph node that runs a compiled Batch.
type nBatch struct {
	at    Pos
	block *Block
	args  []expr // the values of the outer variables that the Batch uses
	alone bool   // true if the Batch runs outside a module, and so has no tasks
	site  *point
}

// nPut is the dataflow graph node that adds a row to a buffer of a Batch.
type nPut struct {
	at   Pos
	put  *put
	args []expr
	hop  *nHop // the partitioner, or nil if the row stays on the current task
}
