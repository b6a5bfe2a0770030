package review

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// A macro is a Go function that returns statements, so all of its expansions have the same positions. Replays
// distinguish them by adding the caller to the position, as in "main.go:12:3 via main.go:40:3".
const via = " via "

func splitCaller(at string) (statement, caller string) {
	statement, caller, _ = strings.Cut(at, via)
	return statement, caller
}

// sameMacro reports whether two different positions are expansions of one statement.
func sameMacro(a, b string) bool {
	x, _ := splitCaller(a)
	y, _ := splitCaller(b)
	return x == y && a != b
}

// atCaller moves a finding about a shared macro to the macro's caller.
func (f Finding) atCaller() Finding {
	if statement, caller := splitCaller(f.At); caller != "" {
		f.At, f.macro = caller, statement
		f.Text += fmt.Sprintf(" The statement is at %s, which has several callers.", lineOf(statement))
	}
	return f
}

// macros has the statements whose positions include a caller.
type macros map[*dataflow.Call]bool

// mark adds the caller to each access of a PState that shares its position with another one.
func (marked macros) mark(m *engine.Module) {
	c := &code{visited: map[any]bool{}, enclosing: map[*dataflow.Call][]dataflow.Pos{}}
	for _, t := range topologies(m) {
		for _, s := range t.Sources {
			c.stack = []dataflow.Pos{s.At}
			c.walk(reflect.ValueOf(s.Body))
		}
	}
	expansions := map[dataflow.Pos][]*dataflow.Call{}
	for _, call := range c.calls {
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
				call.At, marked[call] = at+via+caller, true
			}
		}
	}
}

// callerOf returns the innermost position around a statement that the fewest of its other expansions share. It returns
// "" if they share all of them.
func (c *code) callerOf(call *dataflow.Call, expansions []*dataflow.Call) (caller dataflow.Pos) {
	fewest := len(expansions)
	for _, at := range c.enclosing[call] {
		sharing := filter(expansions, func(o *dataflow.Call) bool { return slices.Contains(c.enclosing[o], at) })
		if at != "" && len(sharing) < fewest {
			caller, fewest = at, len(sharing)
		}
	}
	return caller
}

// unmark restores the positions, because a program may keep statements in package variables.
func (marked macros) unmark() {
	for call := range marked {
		at, _ := splitCaller(string(call.At))
		call.At = dataflow.Pos(at)
	}
}
