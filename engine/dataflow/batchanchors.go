package dataflow

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
)

// This file makes anchors inside a statement such as an If visible to the Batch planner. The planner treats the whole
// If as one step, so each anchor that is used later is exposed as an extra output of that step.

// batchAnchors holds the anchors that are defined so far in a Batch or a SubBatch.
type batchAnchors struct {
	// The planner cannot see anchors that are inside another statement, such as an If. "nested" holds these hidden
	// anchors, and "known" holds the visible ones. When a later statement uses a hidden anchor, useAnchors makes it
	// visible.
	known  map[string]bool
	nested map[string][]nestedAnchor
	outer  *batchAnchors // in a SubBatch, the enclosing block's anchors
}

// nestedAnchor describes an Anchor inside another statement, such as an If. It records the enclosing statement, and the
// variables bound in that statement before the Anchor.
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

// noteNestedAnchors records the anchors defined inside a statement such as an If, where the Batch planner cannot see
// them.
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

// useAnchors checks that each named anchor is unambiguously defined earlier in this Batch.
//
// If an anchor is nested in a statement such as an If, useAnchors exposes it to the planner as an output stream of that
// statement.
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

// streamAnchor returns the anchor name for the output stream that n represents. A nested anchor keeps the name that the
// user wrote, whereas a call's stream has a generated name.
func (w *pieceWriter) streamAnchor(n *batch.Node) string {
	if st := n.Stmt.Streams[n.Stream]; st.Nested {
		return st.Place
	}
	return w.parts[n.Stmt].stmt.(*Call).Streams[n.Stream].Anchor
}
