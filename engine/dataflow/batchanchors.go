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
	// The known map holds the anchors that the planner can see. The nested map holds the anchors inside statements such
	// as an If, which are hidden from the planner. When a later statement uses a nested anchor, useAnchors adds that
	// anchor to known.
	known  map[string]bool
	nested map[string][]nestedAnchor
	outer  *batchAnchors // in a SubBatch, the enclosing block's anchors
}

// nestedAnchor is an anchor inside the body of another statement, such as an If. The step field is that enclosing
// statement. The binds field lists the variables that the statement binds before it reaches the anchor.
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

// useAnchors prepares the named anchors for use by the next statement. An anchor may be nested inside another
// statement, such as an If. The planner then sees the anchor as an output stream of that statement.
//
// useAnchors reports an error if an anchor is undefined, ambiguous or defined outside the block.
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

// streamAnchor returns the name of the anchor from which n continues. n is a batch.Out node, so it refers to one output
// stream of a statement.
//
// If the statement is a conditional, the user has named the anchor inside it. If the statement is a call, the name is
// generated.
func (w *pieceWriter) streamAnchor(n *batch.Node) string {
	if st := n.Stmt.Streams[n.Stream]; st.Nested {
		return st.Place
	}
	return w.parts[n.Stmt].stmt.(*Call).Streams[n.Stream].Anchor
}
