package dataflow

import (
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// graph holds the anchors that one block of statements defines.
type graph struct {
	top     *block
	anchors map[string]*anchor
	// outer is the graph of the enclosing block, and nil in the body of a function, a topology or a Loop. root is
	// the outermost graph. An anchor can be used from every graph that has the same root.
	outer, root *graph
	first       int // the number of the first anchor in this block, including its nested blocks
}

// anchor is a labelled point. Each chain of statements that is attached to it is a child of the fork.
type anchor struct {
	fork  *nFork
	vars  scope
	graph *graph
	n     int // anchors are numbered in source order
}

// body checks a block of statements into top. Afterwards, c.vars holds the variables at the end of the block.
func (c *checker) body(top *block, ss []Stmt) *block {
	out, outer := c.out, c.graph
	g := &graph{top: top, anchors: map[string]*anchor{}, outer: outer, first: c.anchorCount}
	if g.root = g; outer != nil {
		g.root = outer.root
	}
	c.out, c.graph = top, g
	c.stmts(ss)
	if c.out != top {
		if top.ends = c.out.ends; !top.ends {
			top.exit = &join{body: &block{}}
			if outer != nil {
				top.exit.branch, top.exit.at = true, c.around
			}
			top.joins = append(top.joins, top.exit)
			c.add(&nGoto{top.exit})
		}
	}
	c.out, c.graph = out, outer
	return top
}

// startsAnew reports whether a statement goes on from elsewhere than from the one before.
func startsAnew(s Stmt) bool {
	switch s := s.(type) {
	case *Hook, *Branch, *Unify:
		return true
	case *Do:
		return len(s.Body) > 0 && startsAnew(s.Body[0])
	}
	return false
}

func (c *checker) atomic(s *Atomic) {
	n := &nAtomic{at: s.At}
	var inner scope
	n.body, inner = c.branch(s.Body, nil)
	c.leave(inner, "it is in scope only inside the body of Atomic; bind it before the Atomic")
	c.add(n)
}

// name defines an anchor for a fork, with the current variables.
func (c *checker) name(at Pos, name string, fork *nFork) {
	if name == "" {
		return
	}
	if _, ok := c.graph.anchors[name]; ok {
		c.failf(at, "anchor %s is defined twice: rename one of them", name)
	}
	if c.anchors == nil {
		c.anchors = map[string][]*anchor{}
	}
	a := &anchor{fork, c.vars.clone(), c.graph, c.anchorCount}
	c.anchorCount++
	c.graph.anchors[name] = a
	c.anchors[name] = append(c.anchors[name], a)
}

func (c *checker) anchor(s *Anchor) {
	b := &block{}
	fork := &nFork{at: s.At, name: s.Name, children: []*block{b}}
	c.add(fork)
	c.name(s.At, s.Name, fork)
	c.out = b
}

// visibleAnchors returns the anchors with a name that the current block can use, from anchor number first on.
func (c *checker) visibleAnchors(name string, first int) []*anchor {
	var found []*anchor
	for _, a := range c.anchors[name] {
		if a.graph.root == c.graph.root && a.n >= first {
			found = append(found, a)
		}
	}
	return found
}

// place finds the anchor that a name refers to. Different blocks can use the same name, so the search starts in the
// current block and moves outward. In each block, the block's own anchors take precedence over those in its branches.
func (c *checker) place(at Pos, name string) *anchor {
	for g := c.graph; g != nil; g = g.outer {
		a := g.anchors[name]
		if a == nil {
			found := c.visibleAnchors(name, g.first)
			if len(found) == 0 {
				continue
			}
			if a = found[0]; len(found) > 1 {
				c.ambiguousAnchor(at, name, len(found))
			}
		}
		if g != c.graph {
			g.root.top.unordered = true
		}
		return a
	}
	c.missingAnchor(at, name)
	return nil
}

func (c *checker) ambiguousAnchor(at Pos, name string, n int) {
	c.failf(at, "anchor %s is ambiguous because %d branches define it: give each anchor its own name, and merge them "+
		"with Unify", name, n)
}

func (c *checker) missingAnchor(at Pos, name string) {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(c.anchors)), func(name string) bool {
		return len(c.visibleAnchors(name, 0)) == 0
	})
	like := near.Name(name, names)
	switch {
	case len(c.anchors[name]) > 0:
		c.failf(at, "anchor %s cannot be used here because anchors do not cross the boundary of a Loop: pass values into "+
			"the loop with In, and out of it with Emit", name)
	case c.inBatch != nil && c.inBatch.anchors.defines(name):
		c.failf(at, "anchor %s cannot be used here because, inside a Batch, a conditional or other nested block cannot "+
			"use an anchor from outside that block: attach to the anchor at the top level of the Batch, and use Filter "+
			"to select rows", name)
	case c.inBatch != nil && c.inBatch.definedOutside(name):
		c.anchorOutsideBatch(at, name)
	case like != "":
		c.failf(at, "anchor %s is not defined before this statement; did you mean %s?", name, like)
	case len(names) == 0:
		c.failf(at, "anchor %s is not defined before this statement: define it earlier in the same body with Anchor(%q) "+
			"or OutStream", name, name)
	default:
		c.failf(at, "anchor %s is not defined before this statement; available anchors: %s", name, strings.Join(names, ", "))
	}
}

// attach adds a chain of statements to an anchor.
func (c *checker) attach(a *anchor, b *block) {
	b.foreign = a.graph != c.graph
	a.fork.children = append(a.fork.children, b)
}

// child starts a new chain of statements at an anchor.
func (c *checker) child(a *anchor) {
	c.out, c.vars = &block{}, a.vars.clone()
	c.attach(a, c.out)
}

func (c *checker) hook(s *Hook) {
	if a := c.place(s.At, s.Name); a != nil {
		c.child(a)
	}
}

func (c *checker) branchAt(s *Branch) {
	a := c.place(s.At, s.Name)
	if a == nil {
		return
	}
	out, vars := c.out, c.vars
	c.child(a)
	c.stmts(s.Body)
	c.out, c.vars = out, vars
}

// unifyAnchors goes on from several places with what every one of them has bound.
func (c *checker) unifyAnchors(s *Unify) {
	var places []*anchor
	for i, n := range s.Names {
		if slices.Contains(s.Names[:i], n) {
			c.failf(s.At, "Unify lists %s twice, so the statements after it would run twice for each emit", n)
			return
		}
		a := c.place(s.At, n)
		if a == nil {
			return
		}
		places = append(places, a)
	}
	if len(places) == 0 {
		c.failf(s.At, "Unify needs at least one anchor")
		return
	}
	c.unifies++
	j := &join{n: c.unifies, body: &block{}}
	c.graph.top.joins = append(c.graph.top.joins, j)
	scopes := make([]scope, len(places))
	for i, a := range places {
		scopes[i] = a.vars
	}
	vars, moves := c.merge(scopes, nil)
	for i, a := range places {
		for name := range a.vars {
			if _, ok := vars[name]; !ok {
				c.lose(name, batch.NotInEveryBranch)
			}
		}
		c.attach(a, &block{nodes: append(moves[i], &nGoto{j})})
	}
	c.out, c.vars = j.body, vars
}

// merge returns the scope in which several branches continue together, and the moves that each branch must run first.
// A variable is in scope if every branch has it. If every branch rebinds it, it gets a new slot. If only some do, the
// binding from before the branches is visible again. before is the scope in front of a conditional, nil for a Unify.
func (c *checker) merge(branches []scope, before scope) (vars scope, moves [][]node) {
	vars, moves = scope{}, make([][]node, len(branches))
	for _, name := range branches[0].names() {
		slots := make([]int, 0, len(branches))
		for _, b := range branches {
			if slot, ok := b[name]; ok {
				slots = append(slots, slot)
			}
		}
		if len(slots) < len(branches) {
			continue
		}
		shared := c.sharedBinding(slots)
		keep := slices.ContainsFunc(slots, func(slot int) bool { return c.original(slot) == c.original(shared) })
		if before != nil && len(slots) == 1 { // a conditional's results always have their own slots
			was, ok := before[name]
			keep = ok && was == shared
		}
		if keep {
			vars[name] = shared
			continue
		}
		vars[name] = c.newBinding(name, shared)
		if len(slots) == 1 {
			if c.copies == nil {
				c.copies = map[int]bool{}
			}
			c.copies[vars[name]] = true
		} else {
			c.noteMerge(vars[name], slots)
		}
		for i, slot := range slots {
			moves[i] = append(moves[i], &nMove{vars[name], slot})
		}
	}
	return vars, moves
}

// original returns the binding that a slot stands for. A conditional in which only one branch continues copies that
// branch's variables, but does not rebind them.
func (c *checker) original(slot int) int {
	for c.copies[slot] {
		slot = c.shadows[slot]
	}
	return slot
}

// declare binds a variable to a new slot, which shadows any previous binding.
func (c *checker) declare(name string) int {
	old, ok := c.vars[name]
	if !ok {
		old = -1
	}
	slot := c.newBinding(name, old)
	c.vars[name] = slot
	if ok && Warn != nil && !c.dry {
		if c.unread == nil {
			c.unread = map[int]rebindings{}
		}
		c.unread[slot] = rebindings{held: []*rebinding{{at: c.around}}}
	}
	return slot
}

// newBinding returns a new slot that shadows the slot old, or nothing if old is -1.
func (c *checker) newBinding(name string, old int) int {
	slot := c.prog.newSlot(name)
	if old >= 0 {
		if c.shadows == nil {
			c.shadows = map[int]int{}
		}
		c.shadows[slot] = old
	}
	return slot
}

// sharedBinding returns the latest binding that each of the slots either is or shadows, or -1 if there is none.
func (c *checker) sharedBinding(slots []int) int {
	a := slots[0]
	for _, b := range slots[1:] {
		for a != b {
			older, ok := c.shadows[max(a, b)]
			if !ok {
				return -1
			}
			a, b = min(a, b), older
		}
	}
	return a
}

// streams binds what a call emits on named streams; vars are the variables before the call.
func (c *checker) streams(a *Call, site *point, vars scope) {
	now, out := c.vars, c.out
	for _, s := range a.Streams {
		at := s.At
		if at == "" {
			at = a.At
		}
		if site.stream(s.Label) != nil {
			c.failf(at, "output stream %s is bound twice: bind it only once. To use the stream in several branches, attach "+
				"each branch to the stream's anchor", s.Label)
			continue
		}
		c.vars, c.out = vars.clone(), &block{}
		st := &stream{label: s.Label, outs: c.bindAll(at, s.Outs), body: c.out}
		c.traced(at, s.Outs)
		fork := &nFork{at: at, name: s.Anchor}
		c.add(fork)
		site.streams = append(site.streams, st)
		c.name(at, s.Anchor, fork)
	}
	c.vars, c.out = now, out
}

// leave loses the variables that only the body of a statement has.
func (c *checker) leave(inner scope, why string) {
	for name := range inner {
		if _, ok := c.vars[name]; !ok {
			c.lose(name, why)
		}
	}
}

// lose remembers why a variable is not bound any more.
func (c *checker) lose(name, why string) {
	if c.lost == nil {
		c.lost = map[string]string{}
	}
	c.lost[name] = why
}
