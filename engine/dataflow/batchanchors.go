package dataflow

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
)

// This file lets a Batch use an anchor that is inside an If. An anchor names a point in the dataflow from which later
// statements can continue. The Batch planner does not look inside an If, so the anchor is presented to the planner as
// an extra output stream of the If.

// batchAnchors holds the anchors that are defined so far in a Batch or a SubBatch.
type batchAnchors struct {
	// The planner cannot see anchors that are inside another statement, such as an If. "nested" holds these hidden
	// anchors, and "known" holds the visible ones. When a later statement uses a hidden anchor, useAnchors makes it
	// visible.
	known  map[string]bool
	nested map[string][]nestedAnchor
	outer  *batchAnchors // in a SubBatch, the enclosing block's anchors
}

// nestedAnchor describes an Anchor inside another statement, such as an If. The step field is that enclosing statement.
// The binds field lists the variables that it has bound by the time it reaches the Anchor.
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

// noteNestedAnchors records the anchors that are defined inside s, for example in a branch of an If. The batch planner
// would miss them, because it treats s as a single step and does not look inside.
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

// useAnchors looks up the anchors from which the next statement continues. An anchor is a named point in the dataflow.
// It is an error if one is undefined, ambiguous or defined outside the Batch.
//
// The planner cannot see inside a statement such as If. So an anchor in there is presented to the planner as an output
// stream of the If.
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

// streamAnchor returns the anchor name of n's output stream. If the stream is a branch of a conditional, the user chose
// the name. If it is an output of a call, the name was generated.
func (w *pieceWriter) streamAnchor(n *batch.Node) string {
	if st := n.Stmt.Streams[n.Stream]; st.Nested {
		return st.Place
	}
	return w.parts[n.Stmt].stmt.(*Call).Streams[n.Stream].Anchor
}
