package batch

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// planner builds the execution graph of a Batch block, including its SubBatches.
type planner struct {
	outer      []string
	singleTask bool
	nodes      []*Node
	buffers    []*Buffer
	mistakes   []Mistake
}

// body holds the state for planning the statements of one Batch or SubBatch.
type body struct {
	*planner
	start    *Node
	branches []*branch
	// When the dataflow splits into several branches, a Hook or a Unify chooses which ones continue. inactive holds the
	// others, which take no part in joins or aggregation. See siblings.go.
	inactive       []*branch
	current        *branch // the branch of the previous statement
	places         map[string]place
	finalHop       *Stmt // the partitioner at which all branches are joined
	agg            *Stmt // the first aggregator, once it has been planned
	unboundReasons map[string]string
	// nullableDelayed lists the delayed variables that may be nil after an outer join. A delayed variable is one whose
	// name starts with "*___".
	nullableDelayed   []string
	reportedNoJoinKey bool // a missing join key has already been reported
	hops              int
}

// branch is a chain of planned statements that the planner can still extend.
type branch struct {
	place
	pendingHops []pendingHop
}

// pendingHop is a partitioner that is postponed in case the next statement needs a join. The join must come first,
// because it moves rows between tasks and would undo the partitioning.
type pendingHop struct {
	hop *Stmt
	n   int // the hop's position in program order
}

// place describes a node of the plan to which the next statement can be attached.
type place struct {
	end *Node
	// optional is true if the branch is the optional side of an outer join. A program marks that side by binding a
	// variable whose name starts with **.
	optional bool
	// partitionedBy lists the variables by which the rows are hash-partitioned. It is nil if the partitioning is
	// unknown.
	partitionedBy []string
}

func (p *planner) errorf(s *Stmt, format string, args ...any) {
	p.reject(s, fmt.Errorf(format, args...))
}

// reject records a mistake with the message and the code of reason.
func (p *planner) reject(s *Stmt, reason error) {
	p.mistakes = append(p.mistakes, Mistake{At: s.At, Text: reason.Error(), Info: errcode.Of(reason)})
}

func (p *planner) newBody(start *Node) *body {
	b := &body{planner: p, start: start, places: map[string]place{}, unboundReasons: map[string]string{}}
	b.startBranch()
	return b
}

// startBranch starts a new branch, or reuses the current one if it is still empty.
func (b *body) startBranch() *branch {
	if b.current == nil || b.current.end != b.start || len(b.current.pendingHops) > 0 {
		b.current = &branch{place: place{end: b.start}}
		b.branches = append(b.branches, b.current)
	}
	return b.current
}

// planStmts plans the statements of a block. If the block is a SubBatch, outs lists its output variables.
func (b *body) planStmts(ss []*Stmt, outs ...string) {
	firstAgg := slices.IndexFunc(ss, (*Stmt).aggregates)
	b.finalHop = findFinalHop(ss, firstAgg)
	for i := 0; i < len(ss); i++ {
		if i == firstAgg {
			for i++; i < len(ss) && ss[i].aggregates(); i++ {
			}
			b.aggregate(ss[firstAgg:i])
			i--
			continue
		}
		// Reactivate the branches whose variables are still needed, because the join at b.finalHop includes only active
		// branches.
		if ss[i] == b.finalHop {
			b.reactivate(neededBy(ss[i:], outs))
		}
		b.planStmt(ss[i])
	}
}

func (s *Stmt) aggregates() bool { return s.Kind == Agg || s.Kind == GroupBy }

// switchesBranch reports whether the statement leaves the current branch of the Batch, to start or continue another
// one.
func (s *Stmt) switchesBranch() bool {
	return s.Kind == Gen || s.Kind == Source || s.Kind == Hook || s.Kind == Unify
}

// findFinalHop returns a Batch's final partitioner, where all of its branches are joined. This is the last
// partitioner before the first aggregator, ss[firstAgg]. firstAgg is -1 if there is no aggregator.
//
// The result is nil if that partitioner cannot serve as the place to join:
//
//   - It directly follows a Gen, so it applies only to the branch that the Gen starts.
//   - A later statement switches to another branch or task.
//   - A later statement may suspend (see Stmt.Suspends) and then bind a join key. This rule applies only
//     without an Agg, because an Agg requires a final partitioner.
func findFinalHop(ss []*Stmt, firstAgg int) *Stmt {
	required := slices.ContainsFunc(ss, func(s *Stmt) bool { return s.Kind == Agg })
	if firstAgg >= 0 {
		ss = ss[:firstAgg]
	}
	for i, s := range slices.Backward(ss) {
		switch {
		case s.Kind == Hop:
			for ; i > 0 && ss[i-1].Kind == Hop; i-- {
			}
			if i > 1 && ss[i-1].Kind == Gen {
				return nil
			}
			return s
		case s.switchesBranch() || s.Moves || s.Suspends && !required:
			return nil
		}
	}
	return nil
}

func (b *body) planStmt(s *Stmt) {
	if b.agg != nil && !b.allowedAfterAgg(s) {
		return
	}
	switch s.Kind {
	case Gen:
		b.startBranch()
	case Source:
		b.planSource(s)
	case Hop:
		if s == b.finalHop {
			b.joinAll(s)
		}
		br := b.branchFor(s)
		b.hops++
		br.pendingHops = append(br.pendingHops, pendingHop{s, b.hops})
		b.current = br
	case Anchor:
		b.flushHops(b.current)
		b.current.end.anchored = true
		b.name(s.Places[0], b.current.place)
	case Hook:
		b.planHook(s)
	case Branch:
		b.planSideBranch(s)
	case Unify:
		b.planUnify(s)
	default:
		b.add(b.branchFor(s), s)
	}
}

// allowedAfterAgg reports whether s may follow the aggregators, and records an error if not.
func (b *body) allowedAfterAgg(s *Stmt) bool {
	action := ""
	switch {
	case s.Kind == Hop || s.Moves:
		action = "move to another task"
	case s.Kind == Gen || s.Kind == Source:
		action = "start an input"
	case s.aggregates():
		action = "aggregate again"
	default:
		return true
	}
	b.reject(s, errcode.AfterAggregation.Errorf(
		"%s cannot %s after %s has aggregated the rows of the Batch: move the preceding statements into "+
			"SubBatch(Vars(...), ...) and continue with its output", s.Text, action, b.agg.Text))
	return false
}

// planSource starts a branch with the rows of a Source statement.
func (b *body) planSource(s *Stmt) {
	if b.current.optional || len(b.current.end.inScope) > 0 {
		b.startBranch()
	}
	for _, v := range without(s.Needs, b.outer) {
		b.reportUnbound(s, v, "an input can use only variables that were bound before the Batch")
	}
	br := b.current
	if s.Body == nil {
		b.add(br, s)
		return
	}
	b.flushHops(br)
	in := b.newBody(br.end)
	in.planStmts(s.Body, s.Outs...)
	out := in.result(s)
	n := b.addNode(&Node{Kind: Return, Stmt: s, From: []*Node{out.end}})
	n.inScope = b.bind(s, br, nil, s.Binds)
	br.end, br.partitionedBy = n, nil
	if by := outerNames(out.partitionedBy, s.Outs, s.Binds); len(by) > 0 {
		br.partitionedBy = by
	}
}

// outerNames translates variable names from inside a SubBatch to their names outside: outs[i] becomes binds[i]. It
// returns nil if any variable has no outside name.
func outerNames(vars, outs, binds []string) []string {
	var names []string
	for _, v := range vars {
		i := slices.Index(outs, v)
		if i < 0 || i >= len(binds) {
			return nil
		}
		names = append(names, binds[i])
	}
	return names
}

// result joins the branches of a SubBatch and returns its output branch.
func (b *body) result(s *Stmt) *branch {
	b.reactivate(s.Outs)
	br := b.joinAll(s)
	for _, v := range without(s.Outs, union(br.end.inScope, b.outer)) {
		b.reportUnbound(s, v, b.unboundReasons[v])
	}
	b.flushHops(br)
	return br
}

// add appends a statement to a branch.
func (b *body) add(br *branch, s *Stmt) {
	if !s.Pure {
		b.flushHops(br)
	}
	before := br.end
	n := b.addNode(&Node{Kind: Do, Stmt: s, From: []*Node{before}})
	n.inScope = b.bind(s, br, before.inScope, s.Binds)
	for i, st := range s.Streams {
		out := b.addNode(&Node{Kind: Out, Stmt: s, Stream: i, From: []*Node{n}, anchored: true})
		out.inScope = b.bind(s, br, before.inScope, st.Binds)
		b.name(st.Place, place{end: out, optional: br.optional})
	}
	br.end, b.current = n, br
	if s.Suspends || s.Kind == Source {
		br.partitionedBy = nil
	}
}

// flushHops adds a branch's pending partitioners to the graph, and skips those that make no difference. For example, in
// "hash by *a, then hash by *b", only the second partitioner matters. That one is skipped too if the rows are already
// partitioned by *b.
func (b *body) flushHops(br *branch) {
	for i, w := range br.pendingHops {
		h := w.hop
		if i+1 < len(br.pendingHops) && h.Reach != All && !br.pendingHops[i+1].hop.Local {
			continue
		}
		if h.By != "" && slices.Equal(br.partitionedBy, []string{h.By}) {
			continue
		}
		br.end = b.addNode(&Node{Kind: Do, Stmt: h, From: []*Node{br.end}, inScope: br.end.inScope})
		br.partitionedBy = nil
		if h.By != "" {
			br.partitionedBy = []string{h.By}
		}
	}
	br.pendingHops = nil
}

// bind adds the variables in binds to inScope, and returns the extended list. It reports any name conflict as an error
// in statement s.
func (b *body) bind(s *Stmt, br *branch, inScope, binds []string) []string {
	for _, v := range binds {
		switch {
		case slices.Contains(b.outer, v):
			b.reject(s, errcode.AlreadyBound.About(v).Errorf(
				"%s is already bound outside the Batch and cannot be rebound inside it: use another name, such as %s",
				v, b.unusedName(v)))
		case slices.Contains(inScope, v):
			b.reject(s, errcode.AlreadyBound.About(v).Errorf(
				"%s is already bound and cannot be rebound, because a Batch joins its inputs by variable name: use another name, "+
					"such as %s", v, b.unusedName(v)))
		case nullable(v) && b.isBound(v):
			b.errorf(s, "%s is bound by two inputs, but a ** variable can be nil, so it cannot be a join key. To join on "+
				"this variable, rename it to %s. Otherwise, give it a different name in one of the inputs, such as "+
				"%s", v, v[1:], b.unusedName(v))
		case slices.Contains(b.nullableDelayed, v) && b.isBound(v):
			b.reportSharedDelayed(s, v)
		}
		br.optional = br.optional || nullable(v)
		inScope = union(inScope, []string{v})
	}
	if br.optional {
		b.markDelayedNullable(s, br, inScope)
	}
	return inScope
}

// markDelayedNullable records that the delayed variables (prefix "*___") in scope may now be nil. Call it when br
// becomes the optional side of an outer join.
func (b *body) markDelayedNullable(s *Stmt, br *branch, inScope []string) {
	for _, v := range without(inScope, b.nullableDelayed) {
		if !isDelayed(v) {
			continue
		}
		b.nullableDelayed = append(b.nullableDelayed, v)
		if slices.ContainsFunc(b.allBranches(), func(o *branch) bool {
			return o != br && slices.Contains(o.end.inScope, v)
		}) {
			b.reportSharedDelayed(s, v)
		}
	}
}

// reportSharedDelayed reports an error when both inputs of a join bind the delayed variable v. Sharing v would make it
// a join key, which is not allowed because v may be nil.
func (b *body) reportSharedDelayed(s *Stmt, v string) {
	b.errorf(s, "%s is bound by two inputs, but it cannot be a join key because it can be nil in an outer join: give "+
		"it a different name in one of the inputs, such as %s", v, b.unusedName(v))
}

// isBound reports whether any branch binds v.
func (b *body) isBound(v string) bool {
	return slices.ContainsFunc(b.allBranches(), func(br *branch) bool { return slices.Contains(br.end.inScope, v) })
}

// unusedName returns an unused variable name that differs from v only in its numeric suffix, such as *x2 for *x.
func (b *body) unusedName(v string) string {
	v = strings.TrimRight(v, "0123456789")
	for i := 2; ; i++ {
		if name := fmt.Sprint(v, i); !b.isBound(name) && !slices.Contains(b.outer, name) {
			return name
		}
	}
}

// reportUnbound records an error for the unbound variable v, with the reason why it is out of scope.
func (b *body) reportUnbound(s *Stmt, v, reason string) {
	names := slices.Clone(b.outer)
	for _, br := range b.allBranches() {
		names = union(names, br.end.inScope)
	}
	slices.Sort(names)
	m := Mistake{At: s.At, Var: v, Nearest: near.Name(v, names), InScope: names, Text: reason}
	b.mistakes = append(b.mistakes, m)
}

// resolveVars filters vars down to the variables that are bound inside the block. It records an error for each variable
// that is not bound anywhere.
func (b *body) resolveVars(s *Stmt, vars []string) []string {
	vars = without(vars, b.outer)
	known := slices.DeleteFunc(slices.Clone(vars), func(v string) bool { return !b.isBound(v) })
	for _, v := range without(vars, known) {
		b.reportUnbound(s, v, b.unboundReasons[v])
	}
	return known
}

func (b *body) name(name string, p place) {
	if name != "" {
		b.places[name] = p
	}
}

// planHook plans a Hook statement, which resumes the dataflow from an earlier Anchor. Sibling branches become inactive,
// so they are left out of joins and aggregations.
func (b *body) planHook(s *Stmt) {
	p, ok := b.places[s.Places[0]]
	if !ok {
		return // the dataflow compiler reports the unknown anchor
	}
	b.leaveStep(p)
	endsHere := func(br *branch) bool { return br.end == p.end && len(br.pendingHops) == 0 }
	if i := slices.IndexFunc(b.branches, endsHere); i >= 0 {
		b.current = b.branches[i]
	} else {
		b.current = &branch{place: p}
	}
	b.drop(endsHere)
	b.deactivateSiblings(p.end)
	b.branches = append(b.branches, b.current)
}

// leaveStep handles a jump to an anchor inside a statement such as an If. If nothing follows the If, leaveStep drops
// the branch that ends there, because the dataflow continues from the anchor instead. Variables that the If binds after
// the anchor go out of scope.
func (b *body) leaveStep(p place) {
	if n := p.end; n.Kind == Out && n.Stmt.Streams[n.Stream].Nested {
		b.drop(func(br *branch) bool { return br.end == n.From[0] && len(br.pendingHops) == 0 })
	}
}

// planSideBranch plans a Branch statement. A Branch names an anchor, and runs its body on the rows that reach that
// anchor. The resulting rows are discarded unless a Unify uses them.
func (b *body) planSideBranch(s *Stmt) {
	p, ok := b.places[s.Places[0]]
	if !ok {
		return
	}
	branches, inactive, current := b.branches, b.inactive, b.current
	b.current = &branch{place: p}
	b.branches, b.inactive = []*branch{b.current}, nil
	for _, in := range s.Body {
		if in.aggregates() || in.Kind == Gen || in.Kind == Source {
			b.errorf(in, "%s is not allowed inside a Branch: move it to the top level of the Batch", in.Text)
			continue
		}
		b.planStmt(in)
	}
	for _, br := range b.branches {
		b.flushHops(br)
	}
	b.branches, b.inactive, b.current = branches, inactive, current
}

// planUnify plans a Unify statement, which merges several branches into one. Only the variables common to all the
// merged branches stay in scope.
func (b *body) planUnify(s *Stmt) {
	n := &Node{Kind: Merge, Stmt: s}
	br := &branch{}
	for i, name := range s.Places {
		p, ok := b.places[name]
		if !ok {
			return
		}
		if i == 0 {
			n.inScope, br.partitionedBy = p.end.inScope, p.partitionedBy
		}
		n.inScope = intersect(n.inScope, p.end.inScope)
		if !slices.Equal(br.partitionedBy, p.partitionedBy) {
			br.partitionedBy = nil
		}
		n.From = append(n.From, p.end)
		b.leaveStep(p)
	}
	for _, f := range n.From {
		for _, v := range without(f.inScope, n.inScope) {
			b.unboundReasons[v] = NotInEveryBranch
		}
		b.drop(func(br *branch) bool { return br.end == f })
	}
	br.optional = slices.ContainsFunc(n.inScope, nullable) && slices.ContainsFunc(s.Places, func(name string) bool {
		return b.places[name].optional
	})
	br.end = b.addNode(n)
	b.deactivateSiblings(n)
	b.branches, b.current = append(b.branches, br), br
}
