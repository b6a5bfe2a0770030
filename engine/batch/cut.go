package batch

import "slices"

// Plan is the execution plan of a batch block. It consists of Pieces, which pass rows to each other through Buffers.
//
// Pieces run in numbered rounds, concurrently within each round. A round ends when all of its rows have been consumed
// or buffered.
type Plan struct {
	Pieces  []*Piece
	Buffers []*Buffer
}

// Piece is a section of a Plan that rows flow through without being buffered. It begins at the start of the Batch or at
// the output of a Buffer.
type Piece struct {
	Round int
	Nodes []*Node // each node comes after the nodes that feed it
}

// New returns the plan of a block, or the block's errors in the order in which they were found.
func New(block Block) (*Plan, []Mistake) {
	p := &planner{outer: block.Outer, singleTask: block.Alone}
	start := p.addNode(&Node{Kind: Start})
	b := p.newBody(start)
	b.planStmts(block.Body)
	end := &Stmt{At: block.At, Text: "the Batch"}
	b.joinAll(end)
	if len(p.mistakes) > 0 {
		return nil, p.mistakes
	}
	return p.cut(), nil
}

// cut builds the Plan by splitting the graph into Pieces at every point where rows are buffered. Nodes that have no
// effect are left out.
func (p *planner) cut() *Plan {
	p.prune()
	plan := &Plan{}
	rounds := map[*Node]int{}
	for _, n := range p.nodes {
		if n.Kind == Start || n.Kind == Rows {
			plan.Pieces = append(plan.Pieces, &Piece{Round: p.pieceRound(n, rounds), Nodes: p.pieceNodes(n)})
		}
	}
	slices.SortStableFunc(plan.Pieces, func(a, b *Piece) int { return a.Round - b.Round })
	for _, b := range p.buffers {
		if slices.Contains(p.nodes, b.rows) {
			plan.Buffers = append(plan.Buffers, b)
		}
	}
	for _, n := range p.nodes {
		if n.Kind == Put && n.Buffer.Kind == Join {
			side := &n.Buffer.Sides[n.Side]
			side.Vars = intersect(side.Vars, n.Buffer.rows.liveOut())
			n.Vars = union(n.Buffer.Keys, side.Vars)
		}
	}
	for i, n := range p.nodes {
		n.N = i + 1
	}
	return plan
}

// prune removes nodes that have no effect, such as the inputs of a join whose output is unused.
func (p *planner) prune() {
	for changed := true; changed; {
		changed = false
		p.nodes = slices.DeleteFunc(p.nodes, func(n *Node) bool {
			if len(n.successors) > 0 || n.hasEffect() {
				return false
			}
			for _, f := range n.From {
				f.successors = slices.DeleteFunc(f.successors, func(t *Node) bool { return t == n })
			}
			changed = true
			return true
		})
	}
}

// hasEffect reports whether a node may have side effects, and so must be kept even if its output is unused.
func (n *Node) hasEffect() bool {
	switch n.Kind {
	case Start:
		return true
	case Do:
		return n.Stmt.Kind != Hop
	case Put:
		return n.Buffer.Kind != Join || len(n.Buffer.rows.successors) > 0
	case Rows:
		return n.Buffer.Kind != Join
	}
	return false
}

// pieceNodes returns the given node and all nodes downstream of it, stopping at buffers. Together, these nodes form one
// Piece.
func (p *planner) pieceNodes(first *Node) []*Node {
	in := map[*Node]bool{first: true}
	nodes := []*Node{first}
	for _, n := range p.nodes {
		if n != first && n.Kind != Rows && slices.ContainsFunc(n.From, func(f *Node) bool { return in[f] }) {
			in[n] = true
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// pieceRound returns the round number of the Piece that starts at the given node. A Piece runs one round after the last
// Piece that supplies its input.
func (p *planner) pieceRound(first *Node, memo map[*Node]int) int {
	if r, ok := memo[first]; ok || first.Kind == Start {
		return r
	}
	r := 0
	for _, n := range p.nodes {
		if n.Kind == Put && n.Buffer == first.Buffer {
			for _, f := range pieceStarts(n) {
				r = max(r, p.pieceRound(f, memo)+1)
			}
		}
	}
	memo[first] = r
	return r
}

// pieceStarts returns the first node of each Piece that contains n.
func pieceStarts(n *Node) []*Node {
	var out []*Node
	seen := map[*Node]bool{n: true}
	for queue := []*Node{n}; len(queue) > 0; queue = queue[1:] {
		if len(queue[0].From) == 0 {
			out = append(out, queue[0])
		}
		for _, f := range queue[0].From {
			if !seen[f] {
				seen[f] = true
				queue = append(queue, f)
			}
		}
	}
	return out
}

// liveOut returns the variables that are live after n, meaning that a later node reads them.
func (n *Node) liveOut() []string {
	if n.live == nil {
		n.live = []string{}
		for _, t := range n.successors {
			n.live = union(n.live, t.liveIn())
		}
	}
	return n.live
}

// liveIn returns the variables that must be passed into n, because n or a later node reads their values.
func (n *Node) liveIn() []string {
	switch n.Kind {
	case Do:
		return union(without(n.liveOut(), n.Stmt.Binds), n.Stmt.Needs)
	case Out:
		return without(n.liveOut(), n.Stmt.Streams[n.Stream].Binds)
	case Return:
		return n.Stmt.Outs
	case Go:
		return union(n.liveOut(), n.Vars)
	case Put:
		if n.Buffer.Kind == Join {
			return union(n.Buffer.Keys, intersect(n.Buffer.Sides[n.Side].Vars, n.Buffer.rows.liveOut()))
		}
		return n.Vars
	}
	return n.liveOut()
}
