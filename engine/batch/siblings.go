package batch

import "slices"

// The dataflow in a Batch can fork, at an Anchor or at an operation with several output streams. The branches of a fork
// are called siblings. A Hook or Unify statement picks the branch to continue, and its siblings are set aside in
// body.inactive.
//
// An inactive branch takes no part in joins or aggregation. It becomes active again if a later statement needs one of
// its variables, and no active branch has that variable.

// deactivateSiblings moves every branch that shares an ancestor with node to b.inactive.
func (b *body) deactivateSiblings(node *Node) {
	origins := b.upstream(node)
	b.branches = slices.DeleteFunc(b.branches, func(br *branch) bool {
		for n := range b.upstream(br.end) {
			if origins[n] {
				b.inactive = append(b.inactive, br)
				return true
			}
		}
		return false
	})
}

// upstream returns the given node and all nodes that feed it. The planner compares these sets to see whether two
// branches share an input.
//
// All branches share the start of the block, which must not count as an input. The set therefore includes only nodes
// that have variables in scope or output streams.
func (p *planner) upstream(end *Node) map[*Node]bool {
	origins, seen := map[*Node]bool{}, map[*Node]bool{}
	for queue := []*Node{end}; len(queue) > 0; queue = queue[1:] {
		n := queue[0]
		if seen[n] {
			continue
		}
		seen[n] = true
		if len(n.inScope) > 0 || n.Kind == Do && len(n.Stmt.Streams) > 0 {
			origins[n] = true
		}
		queue = append(queue, n.From...)
		if n.Kind == Rows {
			for _, put := range p.nodes {
				if put.Kind == Put && put.Buffer == n.Buffer {
					queue = append(queue, put)
				}
			}
		}
	}
	return origins
}

// reactivate moves branches from b.inactive back to b.branches, to bring as many of vars into scope as possible. Each
// round takes the branch that binds the most missing variables. In a tie, the most recently deactivated branch wins.
func (b *body) reactivate(vars []string) {
	for len(b.inactive) > 0 {
		for _, br := range b.branches {
			vars = without(vars, br.end.inScope)
		}
		best, bestCount := 0, 0
		for i, br := range b.inactive {
			if n := len(intersect(vars, br.end.inScope)); n >= bestCount {
				best, bestCount = i, n
			}
		}
		if bestCount == 0 {
			return
		}
		b.branches = append(b.branches, b.inactive[best])
		b.inactive = slices.Delete(b.inactive, best, best+1)
	}
}

// allBranches returns the active and the inactive branches.
func (b *body) allBranches() []*branch { return slices.Concat(b.branches, b.inactive) }

// drop removes the matching branches, both active and inactive.
func (b *body) drop(match func(*branch) bool) {
	b.branches, b.inactive = slices.DeleteFunc(b.branches, match), slices.DeleteFunc(b.inactive, match)
}

// neededBy returns the variables that must already be bound when the statements ss start. outs lists the variables that
// the caller needs after ss.
//
// The search stops after the aggregators, because later code can see only the aggregators' results.
func neededBy(ss []*Stmt, outs []string) []string {
	var needs, binds []string
	aggregated := false
	for _, s := range ss {
		switch {
		case s.aggregates():
			aggregated = true
			needs = union(needs, without(union(s.Keys, s.Needs), binds))
		case aggregated:
			return needs
		default:
			needs, binds = union(needs, without(s.Needs, binds)), union(binds, s.Binds)
		}
	}
	if aggregated {
		return needs
	}
	return union(needs, without(outs, binds))
}
