package batch

import "slices"

// NodeKind is what a node of a plan does with each row.
type NodeKind uint8

// The kinds of nodes.
const (
	// A Start node emits a single empty row, on the task that started the Batch.
	Start NodeKind = iota
	// A Rows node emits the contents of a buffer, on the task that holds the buffer.
	Rows
	// A Do node runs a statement.
	Do
	// An Out node passes on the rows that a statement emits to one of its named output streams.
	Out
	// A Merge node combines the rows of several nodes.
	Merge
	// A Go node sends each row to the task that is chosen by a hash of Node.Vars.
	Go
	// A Put node stores the values of Node.Vars in a buffer on the current task.
	Put
	// A Return node leaves a SubBatch, and binds the SubBatch's outputs in the enclosing block.
	Return
)

// Node is a step of a plan.
type Node struct {
	N    int
	Kind NodeKind
	From []*Node // predecessors; only a Merge has more than one

	Stmt   *Stmt // set if Kind is Do, Out or Return
	Stream int   // if Kind is Out, an index into Stmt.Streams
	Vars   []string
	Buffer *Buffer // the buffer that a Rows node reads or a Put node writes
	// Side selects which input of Buffer a Put node writes to. It is an index into Buffer.Sides for a join, or
	// Buffer.Tables for an aggregation.
	Side int

	successors []*Node
	inScope    []string // variables in scope after the node
	// anchored is true if an Anchor gives a name to the node's output.
	anchored bool
	// live caches the result of liveOut. It is nil until computed.
	live []string
}

// BufferKind is the purpose of a buffer.
type BufferKind uint8

// The kinds of buffers.
const (
	// A Join buffer collects the rows of all sides of a join.
	Join BufferKind = iota
	// A Partial buffer holds one task's partial aggregates, before they are sent to the Total buffer.
	Partial
	// A Total buffer holds the final aggregates.
	Total
)

// Buffer collects the rows for a join or an aggregation, until all of them have arrived. At run time, each task has its
// own instance of the buffer.
type Buffer struct {
	N    int
	Kind BufferKind

	// Keys lists the variables to join on, and Sides lists the inputs of the join. Both are set only if Kind is Join.
	Keys  []string
	Sides []Side

	// Tables describes the aggregations, if Kind is Partial or Total. A Partial buffer has exactly one table.
	Tables []Table
	// Final is the partitioner, if any, that routes rows to this buffer. It is set only if Kind is Total, and is nil if
	// the rows are routed by their grouping keys.
	Final *Stmt

	rows *Node
}

// Side is one input of a join. An Optional side need not have a matching row, as in an outer join. Without a match, the
// side's variables are nil.
type Side struct {
	Vars     []string // the side's variables, excluding the join keys
	Optional bool
}

// Table describes a grouped aggregation, like GROUP BY in SQL. Rows are grouped by the variables in Keys, and the
// aggregators in Aggs keep a separate state for each group.
type Table struct {
	Keys []string
	Aggs []*Stmt
}

// An aggregation can run in two stages: each task aggregates its own rows, and the partial results are then combined.
// Parts names the internal variable that carries a task's partial results to the second stage.
const Parts = "*parts (of a task)"

// needs returns the variables that a table reads from each row: first the grouping keys, and then the inputs of the
// aggregators.
func (t Table) needs() []string {
	vars := slices.Clone(t.Keys)
	for _, a := range t.Aggs {
		vars = union(vars, a.Needs)
	}
	return vars
}

func (p *planner) addNode(n *Node) *Node {
	n.N = len(p.nodes) + 1
	p.nodes = append(p.nodes, n)
	for _, f := range n.From {
		f.successors = append(f.successors, n)
	}
	return n
}

func (p *planner) addBuffer(b *Buffer) *Buffer {
	b.N = len(p.buffers) + 1
	p.buffers = append(p.buffers, b)
	b.rows = p.addNode(&Node{Kind: Rows, Buffer: b})
	return b
}

// The following functions operate on sets of variables. A set is a short slice of names, in the order in which the
// variables were bound.

func union(a, b []string) []string {
	a = a[:len(a):len(a)]
	for _, v := range b {
		if !slices.Contains(a, v) {
			a = append(a, v)
		}
	}
	return a
}

func intersect(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(v string) bool { return !slices.Contains(b, v) })
}

func without(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(v string) bool { return slices.Contains(b, v) })
}

func isSubset(a, b []string) bool { return len(without(a, b)) == 0 }
