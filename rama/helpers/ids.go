package helpers

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// idSpace is the upper bound for IDs. Integers below it are exact in a float64, so JSON clients can read IDs without
// rounding.
const idSpace = int64(1) << 53

// IDs generates Longs that are unique across all tasks, without coordination between the tasks. To find the task that
// generated an ID, take the ID modulo the number of tasks.
type IDs struct {
	name       string
	descending bool
}

// DeclareIDs declares a generator of positive IDs. Each task generates its IDs in increasing order. The generator keeps
// its counter in a private PState with the given name.
func DeclareIDs(name string, t Topology) *IDs {
	t.DeclarePState(declare(name, t).withPosition(name), Long, Private, InitialValue(0))
	return &IDs{name: name}
}

// DeclareDescendingIDs is like DeclareIDs, but each task generates its IDs in decreasing order, starting below 2^53. A
// map with these IDs as keys therefore has its newest entry first.
func DeclareDescendingIDs(name string, t Topology) *IDs {
	ids := DeclareIDs(name, t)
	ids.descending = true
	return ids
}

// Next binds a new ID to the given variable. If a stream topology retries a record, the retry gets another ID.
func (g *IDs) Next(out string) Stmt {
	count := GenVar("*count")
	base := ops.Times(count, ops.NumTasks())
	if g.descending {
		base = ops.Minus(idSpace, base)
	}
	return Do(
		LocalTransform(g.name, Term(ops.Inc)),
		LocalSelect(g.name, Stay).Out(count),
		ops.Plus(base, ops.CurrentTaskID()).Out(out),
	)
}
