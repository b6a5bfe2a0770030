// Package dataflow is the language of topologies: emitting instead of returning.
//
// A program is a list of statements (ast.go) that packages above build as plain data. Three
// passes make it run:
//
//	check   resolves variables to slots of a frame, takes nested calls that may emit any
//	        number of times out of their expressions, and finds what is wrong (check*.go)
//	plan    finds which slots are live at each place where a frame may leave its task, and
//	        which statements run on in a row without a continuation (plan.go)
//	build   turns statements into closures that call their continuation (build*.go)
//
// What an emit triggers runs before the emitting operation goes on: an emit is a call of the
// continuation. A partitioner does not call it; it sends the live slots to another task, where
// a new frame goes on from there (message.go). Nothing on the way looks up a name.
//
// # Loops, calls and branches
//
// A Go for loop drives each dataflow loop, so iterations do not grow the stack. If the body hops, that loop ends, and
// the new task starts its own when the body reaches Continue.
//
// Each frame holds a reference to its caller's frame, and the position at which the caller resumes. A hop sends this
// whole chain of frames, so an operation can move to another task in the middle of a recursion.
//
// Statements with anchors compile to a tree. Each anchor is a fork with one child per branch, and a Unify statement
// merges branches again. The code after a block is attached only to its last branch.
//
// A Hook or Unify in block B can use an anchor that is defined in another block, A. The anchor's fork stays in A and
// gets a new child. That child ends with a jump to the rest of block B.
//
// The compiler records which binding each new one shadows, to find the one that stays in scope where branches merge
// (checkgraph.go).
//
// Each named output stream of a call starts a branch, which can use the variables that were bound before the call.
//
// Four constructs suspend an event: a partitioner, Async, YieldIfOvertime, and a select that lets other events run
// between its pages. All four save the frame in the same kind of message. Only a partitioner can send the message to
// another task; the other three deliver it to the current task. ramaworkshop explain FILE.go draws the compiled form
// of a program.
//
// # Batch blocks
//
// A Batch is compiled in two steps:
//
//  1. Each statement is checked on its own, to determine which variables it needs and binds, and what data it
//     accesses (checkbatch.go).
//  2. The planner splits the block into pieces (planbatch.go). Between the pieces are buffers, which hold the rows
//     for joins, for per-task aggregation and for global aggregation. Each piece is rewritten as ordinary statements
//     and is compiled by check, plan and build.
//
// At run time, the pieces run in rounds. A round is one event tree, and the next round starts when the whole tree has
// finished. The coordinator of the microbatch or query starts each round (engine/task/coordinator.go). Rows that are
// destined for another task are sent together at the end of a turn. After 10,000 groups of rows with the same join or
// grouping keys, the work continues in a new event.
//
// Rows that do not fit in a thread's memory spill to a separate area of storage (engine/task/spill.go). That area has
// its own store handle, and is cleared when the thread starts. The rows of Materialize are discarded at the end of
// the microbatch attempt (materialize.go).
//
// rama.TestRelations generates random batch blocks and compares their results with the results of a naive join
// implementation.
package dataflow
