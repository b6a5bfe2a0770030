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

// upstream returns the given node and its ancestors, for checking whether two branches share an input.
//
// It omits nodes that provide no data, such as the start of the block. Otherwise, all branches would seem to share an
// input.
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

// reactivate brings back inactive branches that bind any missing variable in vars. It prefers the branch that supplies
// the most such variables, and then the most recently deactivated one.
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

// neededBy returns the variables that the statements read without binding them first. The variables in outs count as
// being read at the end.
//
// Reads after an aggregation are ignored, because they see only the aggregation's results.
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
