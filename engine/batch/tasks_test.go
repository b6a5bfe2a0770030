package batch

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// simulator executes a plan on a set of tasks. Each task has its own buffers, and rows are delivered in random order.
type simulator struct {
	program
	n        int
	rng      *rand.Rand
	joined   []map[*Buffer]*Joined
	groups   []map[*Buffer][]*Groups
	room     []*Room
	messages []message
	sent     int
	seen     []string
}

// message is a row in transit from a node of the plan to that node's successors on a task.
type message struct {
	piece *Piece
	node  *Node
	task  int
	row   row
}

// run executes a plan on n simulated tasks. It leaves the program's sorted output in simulator.seen.
func run(p program, plan *Plan, n int, seed uint64) (*simulator, error) {
	ts := &simulator{program: p, n: n, rng: rand.New(rand.NewPCG(seed, 1))}
	for range n {
		ts.joined = append(ts.joined, map[*Buffer]*Joined{})
		ts.groups = append(ts.groups, map[*Buffer][]*Groups{})
		ts.room = append(ts.room, &Room{Most: int(seed % 3 * 500), Disk: func() Disk { return &disk{} }})
	}
	for i, pc := range plan.Pieces {
		for _, t := range ts.rng.Perm(n) {
			if err := ts.startPiece(pc, t); err != nil {
				return nil, err
			}
		}
		if i+1 < len(plan.Pieces) && plan.Pieces[i+1].Round == pc.Round {
			continue
		}
		for len(ts.messages) > 0 {
			i := ts.rng.IntN(len(ts.messages))
			m := ts.messages[i]
			ts.messages = slices.Delete(ts.messages, i, i+1)
			if err := ts.forward(m); err != nil {
				return nil, err
			}
		}
	}
	sortedTexts(ts.seen)
	return ts, nil
}

// startPiece starts a Piece on the given task, by emitting the rows of the Piece's first node.
func (ts *simulator) startPiece(pc *Piece, task int) error {
	first := pc.Nodes[0]
	buf := first.Buffer
	newMessage := func(r row) message { return message{pc, first, task, r} }
	switch {
	case first.Kind == Start:
		if task == 0 {
			return ts.forward(newMessage(row{}))
		}
		return nil
	case buf.Kind == Join:
		j := ts.joined[task][buf]
		if j == nil {
			return nil
		}
		vars := slices.Clone(buf.Keys)
		for _, s := range buf.Sides {
			vars = append(vars, s.Vars...)
		}
		return emitAll(j.Next, func(vals []any) error { return ts.forward(newMessage(row{}.with(vars, vals))) })
	case buf.Kind == Partial:
		return ts.tablesOf(buf, task)[0].forEach(func(keys, parts []any) error {
			return ts.forward(newMessage(row{Parts: parts}.with(buf.Tables[0].Keys, keys)))
		})
	}
	return ts.emitTotals(buf, task, newMessage)
}

// emitTotals emits the final aggregation results that buf holds on a task. If buf has several tables, it emits the
// cross product of their groups.
func (ts *simulator) emitTotals(buf *Buffer, task int, newMessage func(row) message) error {
	if task > 0 && (buf.Final == nil && ts.n == 1 || buf.Final != nil && buf.Final.Reach == One) {
		return nil
	}
	rows := []row{{}}
	for i, g := range ts.tablesOf(buf, task) {
		t := buf.Tables[i]
		var next []row
		// Make sure that an aggregation without keys has its one group, which g.One creates. Even an empty input must
		// produce a result, such as a count of 0.
		if len(t.Keys) == 0 {
			if _, err := g.One(nil); err != nil {
				return err
			}
		}
		err := g.forEach(func(keys, accs []any) error {
			vals, err := g.Finish(nil, accs)
			if err != nil {
				return err
			}
			for _, r := range rows {
				r = r.with(t.Keys, keys)
				for j, c := range ts.calls(t) {
					r[c.out] = vals[j]
				}
				next = append(next, r)
			}
			return nil
		})
		if err != nil {
			return err
		}
		rows = next
	}
	for _, r := range rows {
		if err := ts.forward(newMessage(r)); err != nil {
			return err
		}
	}
	return nil
}

func (ts *simulator) calls(t Table) []call {
	var out []call
	for _, a := range t.Aggs {
		out = append(out, ts.refs[a].calls...)
	}
	return out
}

// tablesOf returns one task's aggregation state for buf: one Groups for each element of buf.Tables. It creates the
// state on first use.
func (ts *simulator) tablesOf(buf *Buffer, task int) []*Groups {
	if ts.groups[task][buf] == nil {
		for _, t := range buf.Tables {
			var calls []Call
			for _, c := range ts.calls(t) {
				calls = append(calls, Call{Agg: aggs[c.agg], Args: len(c.arg) / max(len(c.arg), 1)})
			}
			ts.groups[task][buf] = append(ts.groups[task][buf], NewGroups(len(t.Keys), calls, ts.room[task]))
		}
	}
	return ts.groups[task][buf]
}

// forward passes the message's row to the successors of m.node.
func (ts *simulator) forward(m message) error {
	for _, n := range m.piece.Nodes {
		if slices.Contains(n.From, m.node) && !(n.Kind == Out) {
			if err := ts.runNode(n, m); err != nil {
				return err
			}
		}
	}
	return nil
}

func (ts *simulator) runNode(n *Node, m message) error {
	r, prev := m.row, m.node
	m.node = n
	for _, v := range n.reads() {
		if _, ok := r[v]; !ok {
			return fmt.Errorf("%s has no %s behind %s: %v", n, v, prev, r)
		}
	}
	switch n.Kind {
	case Merge:
		return ts.forward(m)
	case Go:
		ts.send(m, taskOf(r.vals(n.Vars), ts.n))
		return nil
	case Put:
		return ts.put(n, m)
	case Return:
		m.row = row{}.with(n.Stmt.Binds, r.vals(n.Stmt.Outs))
		return ts.forward(m)
	}
	s := n.Stmt
	ref := ts.refs[s]
	switch {
	case s.Kind == Hop:
		ts.hop(s, m)
		return nil
	case s.Kind == Source:
		for i, vals := range ref.rows {
			m.row = r.with(s.Binds, vals)
			ts.send(m, i%ts.n)
		}
		return nil
	case ref.op == "see":
		ts.seen = append(ts.seen, formatValues(r.vals(s.Needs)))
	}
	for _, out := range ops[ref.op](r.vals(s.Needs), m.task, ts.n) {
		m.row = r.with(s.Binds, out)
		if err := ts.forward(m); err != nil {
			return err
		}
	}
	return nil
}

// reads returns the variables that n reads directly. It ignores the successors of n.
func (n *Node) reads() []string {
	switch n.Kind {
	case Do:
		return n.Stmt.Needs
	case Return:
		return n.Stmt.Outs
	}
	return n.Vars
}

func taskOf(keys []any, n int) int {
	if len(keys) == 1 {
		return value.TaskOf(keys[0], n)
	}
	return value.TaskOf(value.NewList(keys...), n)
}

func (ts *simulator) hop(s *Stmt, m message) {
	switch s.Reach {
	case Some:
		ts.send(m, taskOf(m.row.vals(s.Needs), ts.n))
	case One:
		ts.send(m, 0)
	case All:
		for t := range ts.n {
			ts.send(m, t)
		}
	case Any:
		ts.send(m, ts.rng.IntN(ts.n))
	}
}

func (ts *simulator) send(m message, task int) {
	m.task = task
	ts.sent++
	ts.messages = append(ts.messages, m)
}

func (ts *simulator) put(n *Node, m message) error {
	if n.Buffer.Kind == Join {
		j := ts.joined[m.task][n.Buffer]
		if j == nil {
			j = NewJoined(n.Buffer, ts.room[m.task])
			ts.joined[m.task][n.Buffer] = j
		}
		return j.Put(n.Side, m.row.vals(n.Vars))
	}
	t := n.Buffer.Tables[n.Side]
	g := ts.tablesOf(n.Buffer, m.task)[n.Side]
	if parts, ok := m.row[Parts]; ok {
		return g.Combine(nil, m.row.vals(t.Keys), parts.([]any))
	}
	vals := m.row.vals(t.Keys)
	for _, c := range ts.calls(t) {
		if c.arg != "" {
			vals = append(vals, m.row[c.arg])
		}
	}
	return g.Put(nil, vals)
}

// emitAll emits all rows by calling next repeatedly, with a limit of two rows per call.
func emitAll(next func(int, func([]any) error) (bool, error), emit func([]any) error) error {
	for more := true; more; {
		var err error
		if more, err = next(2, emit); err != nil {
			return err
		}
	}
	return nil
}

func (g *Groups) forEach(emit func(keys, accs []any) error) error {
	for more := true; more; {
		var err error
		if more, err = g.Next(2, emit); err != nil {
			return err
		}
	}
	return nil
}

// disk is a Disk in memory.
type disk struct{ rows map[string][]byte }

func (d *disk) Set(key, val []byte) error {
	if d.rows == nil {
		d.rows = map[string][]byte{}
	}
	d.rows[string(key)] = val
	return nil
}

func (d *disk) Get(key []byte) ([]byte, bool, error) {
	v, ok := d.rows[string(key)]
	return v, ok, nil
}

func (d *disk) Each(from []byte, f func(key, val []byte) (bool, error)) error {
	for _, k := range slices.Sorted(maps.Keys(d.rows)) {
		if k >= string(from) {
			if more, err := f([]byte(k), d.rows[k]); err != nil || !more {
				return err
			}
		}
	}
	return nil
}

func (d *disk) Drop() error { return nil }
