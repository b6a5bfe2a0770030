package batch

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// branchFor returns a branch that binds all the variables that statement s needs. It prefers the current branch, and
// joins branches only if no single branch qualifies. As a result, a filter that needs only one side of a join runs
// before the join.
func (b *body) branchFor(s *Stmt) *branch {
	needs := b.resolveVars(s, s.Needs)
	b.reactivate(needs)
	for {
		if br := b.branchWith(needs); br != nil {
			return br
		}
		if !b.joinFor(s, needs) {
			return b.current
		}
	}
}

// branchWith returns a branch that binds all of vars, or nil if there is none. It ignores the optional sides of outer
// joins.
func (b *body) branchWith(vars []string) *branch {
	if !b.current.optional && isSubset(vars, b.current.end.inScope) {
		return b.current
	}
	for _, br := range b.branches {
		if !br.optional && isSubset(vars, br.end.inScope) {
			return br
		}
	}
	return nil
}

func (b *body) requiredBranches() []*branch {
	return slices.DeleteFunc(slices.Clone(b.branches), func(br *branch) bool { return br.optional })
}

// joinFor performs one join toward bringing all of vars into a single branch. Several calls may be needed to get there.
// It returns false if no join is possible.
func (b *body) joinFor(s *Stmt, vars []string) bool {
	required := b.requiredBranches()
	if len(required) == 0 {
		return b.fullOuterJoin(s)
	}
	var have []string
	for _, br := range required {
		have = union(have, br.end.inScope)
	}
	for _, br := range b.branches {
		if !br.optional || isSubset(intersect(vars, br.end.inScope), have) {
			continue
		}
		keys := br.joinKeys()
		if !b.checkOuterKeys(s, br, have) {
			return false
		}
		if other := b.branchWith(keys); other != nil {
			b.join(keys, other, br)
			return true
		}
		vars = union(vars, keys)
	}
	vars = intersect(vars, have)
	from := b.current
	if from.optional || len(intersect(vars, from.end.inScope)) == 0 {
		i := slices.IndexFunc(required, func(br *branch) bool { return len(intersect(vars, br.end.inScope)) > 0 })
		from = required[i]
	}
	to := b.nextToJoin(required, from, without(vars, from.end.inScope))
	if to == nil {
		b.reportNoJoinKey(s, from.end.inScope, without(vars, from.end.inScope))
		return false
	}
	b.join(intersect(from.end.inScope, to.end.inScope), from, to)
	return true
}

// nextToJoin chooses the next branch to join with the start branch. It finds the shortest chain of joins that brings
// one of vars into scope, and returns the first branch in that chain. It returns nil if there is no such chain.
func (b *body) nextToJoin(required []*branch, start *branch, vars []string) *branch {
	first := map[*branch]*branch{start: nil}
	for queue := []*branch{start}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		for _, br := range required {
			if _, seen := first[br]; seen || len(intersect(at.end.inScope, br.end.inScope)) == 0 {
				continue
			}
			first[br] = first[at]
			if at == start {
				first[br] = br
			}
			if len(intersect(vars, br.end.inScope)) > 0 {
				return first[br]
			}
			queue = append(queue, br)
		}
	}
	return nil
}

// reportNoJoinKey reports an error: two inputs must be joined, but they have no variable in common to use as the key.
func (b *body) reportNoJoinKey(s *Stmt, left, right []string) {
	if b.reportedNoJoinKey { // later statements would repeat the error
		return
	}
	b.reportedNoJoinKey = true
	b.reject(s, errcode.NoJoinKey.Errorf(
		"%s needs to join two inputs, but they have no variable in common. One input binds %s, and the other binds %s. Use "+
			"the same variable name for the join key in both inputs", s.Text, strings.Join(left, " "), strings.Join(right, " ")))
}

// joinKeys returns the variables to match on when br is the optional side of an outer join. These are all of br's
// variables except the ones that the join may set to nil.
func (br *branch) joinKeys() []string {
	return slices.DeleteFunc(slices.Clone(br.end.inScope), func(v string) bool { return nullable(v) || isDelayed(v) })
}

// checkOuterKeys validates the join keys of br, the optional side of an outer join. There must be at least one key, and
// the other side must bind every key. If not, it records an error and returns false.
func (b *body) checkOuterKeys(s *Stmt, br *branch, otherVars []string) bool {
	keys := br.joinKeys()
	if len(keys) == 0 {
		b.errorf(s, "%s needs %s from an input that has no join key. To create a join key, bind the same variable in that "+
			"input and in another input. The variable's name must start with a single *",
			s.Text, strings.Join(br.end.inScope, " "))
		return false
	}
	if only := without(keys, otherVars); len(only) > 0 {
		v := only[0]
		name := "*" + v
		if from := br.end.From; len(from) == 1 && slices.Contains(from[0].inScope, v) {
			// Suggest the delayed prefix, because v is bound before the branch's last statement. Only the last
			// statement may use the ** prefix.
			name = delayedPrefix + v[1:]
		}
		b.reject(s, errcode.NeedsNullable.About(v).Errorf(
			"%s is bound only by the input that binds %s, so it can be nil when the outer join finds no match: rename %[1]s "+
				"to %[3]s", v, strings.Join(without(br.end.inScope, keys), " "), name))
		return false
	}
	return true
}

// fullOuterJoin combines all branches with a full outer join, and reports whether it succeeded. Call it only if every
// branch binds an outer-join variable, such as **x.
func (b *body) fullOuterJoin(s *Stmt) bool {
	first := b.branches[0]
	if len(b.branches) == 1 {
		b.reject(s, errcode.NothingToJoin.Errorf(
			"%s starts with **, which marks an outer join, but there is no other input to join before %s: rename the variable "+
				"to *%s, or to *___%[3]s if it is a temporary variable of an optional input, or use Gen() to add another "+
				"input first", firstNullable(first), s.Text, firstNullable(first)[2:]))
		first.optional = false
		return false
	}
	for _, br := range b.branches {
		if !b.checkOuterKeys(s, br, first.joinKeys()) || !b.checkOuterKeys(s, first, br.joinKeys()) {
			return false
		}
	}
	b.join(first.joinKeys(), slices.Clone(b.branches)...)
	return true
}

func firstNullable(br *branch) string {
	return br.end.inScope[slices.IndexFunc(br.end.inScope, nullable)]
}

// join plans a join of the given branches on keys, and replaces those branches with the result. Consecutive joins on
// the same keys share one buffer.
func (b *body) join(keys []string, sides ...*branch) {
	keys = slices.Sorted(slices.Values(keys))
	at := slices.Index(b.branches, sides[0])
	if !sides[0].canExtendJoin(keys) && len(sides) == 2 && !sides[1].optional && sides[1].canExtendJoin(keys) {
		sides[0], sides[1] = sides[1], sides[0]
	}
	out := &branch{}
	var buf *Buffer
	rest := sides
	if sides[0].canExtendJoin(keys) {
		buf, rest = sides[0].end.Buffer, sides[1:]
		out.pendingHops = sides[0].pendingHops
	} else {
		buf = b.addBuffer(&Buffer{Kind: Join, Keys: keys})
		buf.rows.inScope = keys
	}
	for _, br := range rest {
		end := br.end
		if !b.singleTask && !slices.Equal(br.partitionedBy, keys) {
			end = b.addNode(&Node{Kind: Go, Vars: keys, From: []*Node{end}, inScope: end.inScope})
		}
		b.addNode(&Node{Kind: Put, Buffer: buf, Side: len(buf.Sides), From: []*Node{end}})
		vars := without(end.inScope, keys)
		buf.Sides = append(buf.Sides, Side{Vars: vars, Optional: br.optional})
		buf.rows.inScope = union(buf.rows.inScope, vars)
		out.pendingHops = append(out.pendingHops, br.pendingHops...)
	}
	slices.SortFunc(out.pendingHops, func(x, y pendingHop) int { return x.n - y.n })
	out.place = place{end: buf.rows, partitionedBy: keys}
	if slices.Contains(sides, b.current) {
		b.current = out
	}
	b.branches[at] = out
	b.branches = slices.DeleteFunc(b.branches, func(br *branch) bool { return slices.Contains(sides, br) })
}

// canExtendJoin reports whether br already ends in a join on keys, and another input can be added to that join. Reusing
// the join saves a buffer.
func (br *branch) canExtendJoin(keys []string) bool {
	buf := br.end.Buffer
	return br.end.Kind == Rows && buf.Kind == Join && !br.end.anchored && len(br.end.successors) == 0 &&
		slices.Equal(buf.Keys, keys) && slices.ContainsFunc(buf.Sides, func(s Side) bool { return !s.Optional })
}

// joinAll joins all active branches into one, and returns it. Branches without variables are dropped, because they have
// nothing to join on. If none has variables, the current branch is kept.
func (b *body) joinAll(s *Stmt) *branch {
	if slices.ContainsFunc(b.branches, (*branch).hasVars) {
		b.branches = slices.DeleteFunc(b.branches, func(br *branch) bool { return !br.hasVars() })
	} else {
		b.branches = []*branch{b.current}
	}
	for len(b.branches) > 1 || b.branches[0].optional {
		if !b.joinAny(s) {
			b.branches[0].optional = false
			b.branches = b.branches[:1]
		}
	}
	b.current = b.branches[0]
	return b.current
}

func (br *branch) hasVars() bool { return len(br.end.inScope) > 0 }

// joinAny finds one pair of branches that share a variable, and joins them. It reports whether it succeeded.
func (b *body) joinAny(s *Stmt) bool {
	required := b.requiredBranches()
	if len(required) == 0 {
		return b.fullOuterJoin(s)
	}
	for i, x := range required {
		for _, y := range required[i+1:] {
			if keys := intersect(x.end.inScope, y.end.inScope); len(keys) > 0 {
				b.join(keys, x, y)
				return true
			}
		}
	}
	if len(required) > 1 {
		b.reportNoJoinKey(s, required[0].end.inScope, required[1].end.inScope)
		return false
	}
	i := slices.IndexFunc(b.branches, func(br *branch) bool { return br.optional })
	br := b.branches[i]
	if !b.checkOuterKeys(s, br, required[0].end.inScope) {
		return false
	}
	b.join(br.joinKeys(), required[0], br)
	return true
}
