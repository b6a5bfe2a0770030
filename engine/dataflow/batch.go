package dataflow

import (
	"slices"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/agg"
	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// The statements and callees of batch blocks.

// Batch runs its body over many rows, of which the names of the variables say what belongs together. What follows runs
// once, when all of it is done.
type Batch struct {
	At   Pos
	Body []Stmt
}

// Gen says that what follows in a Batch opens another source.
type Gen struct{ At Pos }

// GroupBy aggregates the rows of a Batch for each combination of some values.
type GroupBy struct {
	At   Pos
	Keys []any
	Body []Stmt
}

func (*Batch) stmt()   {}
func (*Gen) stmt()     {}
func (*GroupBy) stmt() {}

type (
	// AggOp makes one value of all rows of a Batch, which the call's Outs bind. Reason says why it has none elsewhere.
	AggOp struct {
		*agg.Agg
		Reason string
	}
	// CompoundOp makes one value of all rows of a Batch: each changes it as a transform with this path would.
	CompoundOp struct {
		Path   []path.Nav
		Leaves []Leaf
	}
	// LimitOp emits the first rows of a Batch: the call's arguments are what they are sorted by, if Sorted, and the
	// variables that they keep. Index is a variable for a row's place, "" for none.
	LimitOp struct {
		*agg.Agg
		Sorted bool
		Vars   []string
		Index  string
	}
	// SubBatchOp is a Batch inside of a Batch: its variables Vars become the call's Outs.
	SubBatchOp struct {
		Vars []string
		Body []Stmt
	}
	// putOp hands a row to a buffer of a Batch, on this task or, with To, on the one that it goes to.
	putOp struct {
		put *put
		to  *Call
	}
)

func (AggOp) callee()      {}
func (CompoundOp) callee() {}
func (LimitOp) callee()    {}
func (SubBatchOp) callee() {}
func (putOp) callee()      {}

// Leaf is an aggregator at a place of a PState. Way leads there, and what it goes through is made.
type Leaf struct {
	Way  []path.Nav
	Agg  *agg.Agg
	Args []any
	// NewVal is a variable for the value that is there in the end, "" for none.
	NewVal string
}

// Block is a Batch as it runs: in rounds, each of which begins when nothing of the one before is on its way.
type Block struct {
	at      Pos
	plan    *batch.Plan
	rounds  [][]*piece
	buffers []*buffer
	puts    []*put
	// outer are the variables from before the Batch that its pieces need.
	outer []string
}

// bufferOf finds what the planner calls a buffer, and piece the i-th of its pieces.
func (b *Block) bufferOf(of *batch.Buffer) *buffer {
	i := slices.IndexFunc(b.buffers, func(x *buffer) bool { return x.Buffer == of })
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

// piece is dataflow of a Block that runs for each row of a buffer, or, without one, once.
type piece struct {
	from *buffer
	prog *prog
	at   Place
}

// Place says on which tasks something of a Block runs.
type Place uint8

// The places: every task, the one where the Batch was called, and task 0.
const (
	Everywhere Place = iota
	AtCall
	AtZero
)

// put is where a statement hands rows to a buffer. Parts says that they have what aggregators had of several rows.
type put struct {
	n     int
	block *Block
	into  *buffer
	side  int
	parts bool
}

// buffer is where rows of a Block wait on a task.
type buffer struct {
	*batch.Buffer
	n      int
	tables []*table
}

// table is what aggregators have of the rows.
type table struct {
	keys  int
	calls []batch.Call
	// writes bring what they have to PStates.
	writes []*write
	// emits says that the keys are part of the rows that come of it, and rows which call emits several, -1 for none;
	// vals are the calls whose values are.
	emits bool
	vals  []int
	rows  int
	index bool // each of those rows has its place behind it
	// lastGroups is the number of groups that the table last had on any task. The next run probably has as many.
	lastGroups atomic.Int64
}

// write brings what some aggregators of a table have to a place of a PState: parts[i] is the i-th value of the program
// behind the keys. A raw one runs for each row that was kept.
type write struct {
	prog  *prog
	parts []int
	raw   bool
}

// nBatch runs a Block.
type nBatch struct {
	at    Pos
	block *Block
	args  []expr // the values of its outer variables
	alone bool   // there are no tasks
	site  *point
}

// nPut hands a row to a buffer.
type nPut struct {
	at   Pos
	put  *put
	args []expr
	hop  *nHop // nil: on this task
}
