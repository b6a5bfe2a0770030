package replay

import (
	"reflect"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// Macros has the statements whose positions include a caller.
type Macros map[*dataflow.Call]bool

// mark adds the caller to each access of a PState that shares its position with another one.
func (marked Macros) mark(m *engine.Module) {
	c := &Code{visited: map[any]bool{}, enclosing: map[*dataflow.Call][]dataflow.Pos{}}
	for _, t := range Topologies(m) {
		for _, s := range t.Sources {
			c.stack = []dataflow.Pos{s.At}
			c.walk(reflect.ValueOf(s.Body))
		}
	}
	expansions := map[dataflow.Pos][]*dataflow.Call{}
	for _, call := range c.Calls {
		switch call.Op.(type) {
		case dataflow.SelectOp, dataflow.TransformOp:
			if call.At != "" && !marked[call] {
				expansions[call.At] = append(expansions[call.At], call)
			}
		}
	}
	for at, calls := range expansions {
		for _, call := range calls {
			if caller := c.callerOf(call, calls); caller != "" {
				call.At, marked[call] = at+report.Via+caller, true
			}
		}
	}
}

// callerOf returns the innermost position around a statement that the fewest of its other expansions share. It returns
// "" if they share all of them.
func (c *Code) callerOf(call *dataflow.Call, expansions []*dataflow.Call) (caller dataflow.Pos) {
	fewest := len(expansions)
	for _, at := range c.enclosing[call] {
		sharing := lists.Filter(expansions, func(o *dataflow.Call) bool { return slices.Contains(c.enclosing[o], at) })
		if at != "" && len(sharing) < fewest {
			caller, fewest = at, len(sharing)
		}
	}
	return caller
}

// Unmark restores the positions, because a program may keep statements in package variables.
func (marked Macros) Unmark() {
	for call := range marked {
		at, _ := report.SplitCaller(string(call.At))
		call.At = dataflow.Pos(at)
	}
}
