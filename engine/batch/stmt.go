package batch

import "strings"

// Kind is what a statement does with rows.
type Kind uint8

// The kinds of statements.
const (
	// Step emits any number of rows for each row, and knows nothing of the others.
	Step Kind = iota
	// Source emits rows of its own, like a microbatch; one with a Body is a SubBatch.
	Source
	// Gen says that what follows opens another branch.
	Gen
	// Hop is a partitioner.
	Hop
	// Agg takes all rows, and emits one; with Rows any number.
	Agg
	// GroupBy takes all rows and emits one for each group.
	GroupBy
	// Anchor names a place, from which Hook, Branch and Unify go on.
	Anchor
	Hook
	Branch
	Unify
)

// Reach says to which tasks a Hop takes rows.
type Reach uint8

// The reaches.
const (
	// Some: a row goes to the task that what the Hop needs says.
	Some Reach = iota
	// One: all rows go to the same task.
	One
	// All: each row goes to every task.
	All
	// Any: a row goes anywhere.
	Any
)

// Stmt is what the planner knows of a statement.
type Stmt struct {
	Kind Kind
	At   string // its place in the program
	Text string // what it is called there, for mistakes and pictures

	// Needs are the variables that it reads. Binds are those that it binds; one that begins with ** may be nil where a
	// join finds no row of this branch.
	Needs, Binds []string
	// Local says that it reads what the task has on which it runs, Moves that what follows may run on another one.
	Local, Moves bool
	// Suspends says that what follows may run in a later event. That is true of a statement that Moves, and also of one
	// that yields or waits for a reply and then resumes on the same task.
	Suspends bool
	// Pure says that nobody can tell on which task it runs: it may run before a partitioner that stands before it, so that
	// aggregators still follow that at once.
	Pure bool

	// Reach is that of a Hop; By is the variable whose hash is the task, when it is just that.
	Reach Reach
	By    string

	// Places are the names of an Anchor, Hook, Branch or Unify; Streams those of a Step.
	Places  []string
	Streams []Stream

	// Body is that of a Branch, or of a SubBatch, whose variables Outs become Binds.
	Body []*Stmt
	Outs []string

	// Keys are the variables by which an Agg or GroupBy keeps what it has apart.
	Keys []string
	// Combines says that what it has of some rows can be combined with what it has of others; Rows that it emits any
	// number of rows.
	Combines, Rows bool
}

// Stream is a named stream of a Step: the place behind it, and what it binds.
type Stream struct {
	Place string
	Binds []string
	// Nested means that the stream is an anchor in a branch of the Step.
	Nested bool
}

// Block is a batch block.
type Block struct {
	At   string
	Body []*Stmt
	// Outer are the variables from before the block, which have the same value everywhere.
	Outer []string
	// Alone says that there are no tasks: rows stay where they are.
	Alone bool
}

// Mistake is what is wrong with a block. Var is a variable that is not bound at the place, if that is it, Nearest one
// with a similar name, and Text says what has become of it.
type Mistake struct {
	At, Text     string
	Var, Nearest string
}

// nullable reports whether a variable may be nil for want of a row.
func nullable(name string) bool { return strings.HasPrefix(name, "**") }

// delayed reports whether a variable is a delayed unground variable. It is an ordinary variable until its branch binds
// a nullable one, and from then on it is nullable itself.
func delayed(name string) bool { return strings.HasPrefix(name, delayedPrefix) }

const delayedPrefix = "*___"
