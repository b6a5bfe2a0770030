package batch

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// Kind is what a statement does with rows.
type Kind uint8

// The kinds of statements.
const (
	// Step processes each row independently and emits any number of rows for it.
	Step Kind = iota
	// Source produces rows, such as the records of a microbatch. A Source with a Body is a
	// SubBatch.
	Source
	// Gen is a statement that starts a new branch of the batch block.
	Gen
	// Hop is a partitioner.
	Hop
	// Agg aggregates all input rows. It emits one row, or any number of rows if Stmt.Rows is set.
	Agg
	// GroupBy takes all rows and emits one for each group.
	GroupBy
	// Anchor names a point from which Hook, Branch and Unify can continue.
	Anchor
	Hook
	Branch
	Unify
)

// Reach describes the tasks to which a Hop sends rows.
type Reach uint8

// The values of Reach.
const (
	// Some means that the Hop's arguments determine each row's task.
	Some Reach = iota
	// One means that all rows go to the same task.
	One
	// All means that each row goes to every task.
	All
	// Any means that each row goes to an arbitrary task.
	Any
)

// Stmt is the planner's view of a statement.
type Stmt struct {
	Kind Kind
	At   string // source position
	Text string // the name shown in errors and diagrams

	// Needs and Binds are the variables that the statement reads and binds. Binding a variable that starts with **
	// requests an outer join: the variable is nil where the join finds no match.
	Needs, Binds []string
	// Local is true if the statement reads task-local state. Moves is true if the statement may move the computation to
	// another task.
	Local, Moves bool
	// Suspends is true if the statement may end the current event, so that later statements run in a new event. That
	// happens when the statement yields, waits for a reply, or moves to another task.
	Suspends bool
	// Pure is true if the statement behaves the same on every task. The planner may move such a statement before a
	// partitioner, to make two-phase aggregation possible.
	Pure bool

	// These fields describe a partitioner (Kind is Hop). Reach says which tasks receive the rows. If the partitioner
	// hashes a single variable, the By field holds that variable's name.
	Reach Reach
	By    string

	// Places lists the names of the anchors that the statement defines or refers to.
	//
	// Streams lists the statement's named outputs, if Kind is Step.
	Places  []string
	Streams []Stream

	// Body holds the statements of a Branch or SubBatch. A SubBatch returns the variables in Outs, and the enclosing
	// block receives them in Binds, in the same order.
	Body []*Stmt
	Outs []string

	// Keys are the grouping variables of an Agg or GroupBy.
	Keys []string
	// Combines is true if the aggregator's partial states can be merged. Rows is true if the aggregator can emit any
	// number of rows instead of exactly one.
	Combines, Rows bool
}

// Stream is a named output of a Step statement. Place is the anchor name by which later statements refer to the stream.
// Binds lists the variables that the stream binds.
type Stream struct {
	Place string
	Binds []string
	// Nested is true if the anchor is inside the Step, such as an Anchor in one arm of an If.
	Nested bool
}

// Block describes a Batch statement to the planner.
type Block struct {
	At   string
	Body []*Stmt
	// Outer lists the variables bound before the block. They have the same value in every row.
	Outer []string
	// Alone is true if the block runs outside a module, where there are no tasks to partition the rows across.
	Alone bool
}

// Mistake is an error in a block.
//
// Var, Nearest and InScope are set only for an unbound variable. Var is the unbound name, Nearest is a similar name
// that is bound, and Text explains why Var is out of scope.
type Mistake struct {
	At, Text     string
	Var, Nearest string
	InScope      []string
	Info         errcode.Info
}

// NotInEveryBranch is the reason why a variable is out of scope after a Unify.
const NotInEveryBranch = "not every branch that leads to the Unify binds it"

// nullable reports whether an outer join may set a variable to nil.
func nullable(name string) bool { return strings.HasPrefix(name, "**") }

// isDelayed reports whether name has the prefix "*___", which marks what Rama calls a delayed unground variable.
//
// On the optional side of an outer join, such a variable is not used as a join key. Instead, it is set to nil if no row
// matches.
func isDelayed(name string) bool { return strings.HasPrefix(name, delayedPrefix) }

const delayedPrefix = "*___"
