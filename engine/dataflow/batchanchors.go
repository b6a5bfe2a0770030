package dataflow

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
)

// This file lets a Batch use an anchor that is defined inside a conditional. The planner treats the conditional as a
// single step, and cannot see inside it. If a later statement uses the anchor, the compiler therefore exposes the
// anchor as an output stream of that step.

// batchAnchors holds the anchors that are defined so far in a Batch or a SubBatch.
type batchAnchors struct {
	// The known map holds the anchors from which the planner can continue. An anchor inside a step such as an If is at
	// first only in the nested map, and is added here when a statement uses it (see useAnchors).
	known  map[string]bool
	nested map[string][]nestedAnchor
	outer  *batchAnchors // in a SubBatch, the enclosing block's anchors
}

// nestedAnchor is an anchor inside the body of another statement, such as an If. step is that enclosing statement.
// binds lists the variables that are bound between the start of step and the anchor.
type nestedAnchor struct {
	step  *batch.Stmt
	binds []string
}

func newBatchAnchors(outer *batchAnchors) batchAnchors {
	return batchAnchors{map[string]bool{}, map[string][]nestedAnchor{}, outer}
}

func (a *batchAnchors) defines(name string) bool { return a.known[name] || len(a.nested[name]) > 0 }

// definedOutside reports whether an anchor is defined in the code around the current Batch or SubBatch.
func (r *rowsOf) definedOutside(name string) bool {
	for a := r.anchors.outer; a != nil; a = a.outer {
		if a.defines(name) {
			return true
		}
	}
	return len(r.c.anchors[name]) > 0
}

func (c *checker) anchorOutsideBatch(at Pos, name string) {
	c.failf(at, "anchor %s cannot be used here because anchors do not cross the boundary of a Batch or a SubBatch: "+
		"define the anchor in the block that uses it", name)
}

// noteNestedAnchors records the anchors that are defined in the branches of s. The step argument is the statement that
// represents s in the batch planner.
func (r *rowsOf) noteNestedAnchors(s Stmt, step *batch.Stmt) {
	switch s.(type) {
	case *If, *Cond, *SubSource, *Atomic:
	default:
		return
	}
	c := r.dryChecker()
	firstNewSlot := len(c.prog.names)
	top := c.body(c.out, []Stmt{s})
	for _, name := range slices.Sorted(maps.Keys(c.anchors)) {
		for _, a := range c.anchors[name] {
			if a.graph.root.top != top {
				continue // skip an anchor inside a Loop
			}
			binds := slices.DeleteFunc(a.vars.names(), func(v string) bool {
				return a.vars[v] < firstNewSlot || v[0] == partitionSign
			})
			r.anchors.nested[name] = append(r.anchors.nested[name], nestedAnchor{step, binds})
		}
	}
}

// useAnchors prepares the named anchors for use by the next statement. If an anchor is nested in a step such as an If,
// useAnchors exposes it to the planner as an output stream of that step. It is an error if an anchor is undefined,
// ambiguous or defined outside the block.
func (r *rowsOf) useAnchors(at Pos, names ...string) {
	for _, name := range names {
		nested := r.anchors.nested[name]
		switch {
		case r.anchors.known[name]:
		case len(nested) == 0 && r.definedOutside(name):
			r.c.anchorOutsideBatch(at, name)
		case len(nested) == 0:
			r.c.failf(at, "anchor %s is not defined before this statement: define it earlier in the same Batch with "+
				"Anchor(%q) or OutStream", name, name)
		case len(nested) > 1:
			r.c.ambiguousAnchor(at, name, len(nested))
		default:
			a := nested[0]
			a.step.Streams = append(a.step.Streams, batch.Stream{Place: name, Binds: a.binds, Nested: true})
			r.known = append(slices.Clip(r.known), a.binds...)
			r.anchors.known[name] = true
		}
	}
}

// streamAnchor returns the anchor name for n, a batch.Out node. Such a node continues from one output stream of a
// statement. An anchor nested in a conditional has the name that the user chose. The anchor of a call's output stream
// has a generated name.
func (w *pieceWriter) streamAnchor(n *batch.Node) string {
	if st := n.Stmt.Streams[n.Stream]; st.Nested {
		return st.Place
	}
	return w.parts[n.Stmt].stmt.(*Call).Streams[n.Stream].Anchor
}
