package dataflow

import "slices"

// This file detects statements that can move a row to another task. Such statements are not allowed after a Batch's
// final partitioner.

// mayChangeTask reports whether p, a single compiled statement, may move a row to another task.
func (r *rowsOf) mayChangeTask(p *prog) bool {
	seen := map[*prog]bool{}
	var moves func(q *prog) bool
	moves = func(q *prog) bool {
		if !q.async || q.fn || seen[q] {
			return false
		}
		seen[q] = true
		return slices.ContainsFunc(blocksOf(q.body), func(n node) bool {
			switch n := n.(type) {
			case *nHop, *nBatch:
				return true
			case *nOpCall:
				return moves(n.prog)
			case *nFrag:
				callee := localIn(q.body, n.slot)
				if name := q.names[n.slot]; callee == nil && q == p && slices.Index(q.names, name) == n.slot {
					callee = r.locals[name] // the callee was defined before the statement p
				}
				return callee == nil || moves(callee)
			}
			return false
		})
	}
	return moves(p)
}

// localIn searches b for the LocalFn or LocalOp stored in the given variable slot. It returns the compiled body, or nil
// if there is no match.
func localIn(b *block, slot int) *prog {
	for _, n := range blocksOf(b) {
		if l, ok := n.(*nLocal); ok && l.slot == slot {
			return l.prog
		}
	}
	return nil
}

// localsInScope returns the LocalFns and LocalOps that the current block has bound so far, keyed by variable name.
func (c *checker) localsInScope() map[string]*prog {
	locals := map[string]*prog{}
	for _, n := range c.out.nodes {
		if l, ok := n.(*nLocal); ok {
			if slot, bound := c.lookup(l.prog.name); bound && slot == l.slot {
				locals[l.prog.name] = l.prog
			}
		}
	}
	return locals
}
