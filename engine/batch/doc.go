// Package batch plans batch blocks. The statements of a batch block process many rows, and are connected only by the
// names of their variables. The planner knows which variables each statement reads and binds. It also knows the
// statement's kind, such as source, partitioner or aggregator (stmt.go). Planning has two phases:
//
//  1. Each statement is attached to the branch that binds its inputs. If no single branch does,
//     branches are joined (attach.go, join.go). All branches are joined before the aggregators
//     (aggregate.go).
//  2. The resulting graph is cut into pieces at the join and aggregation buffers (cut.go).
//
// Each piece of a plan is ordinary dataflow, and belongs to one round. The pieces of a round run concurrently on all
// tasks. The next round starts when every row has been consumed or buffered.
package batch
