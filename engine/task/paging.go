package task

import (
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// Page is an event with the next values of a yielding select. It never leaves its task.
type Page struct {
	Task   int
	Root   Root
	ID     uint64
	Frames *dataflow.Message
	Vals   []any
	// Rest is a path that leads on from the values, nil without one.
	Rest *path.Compiled
	// Read is where the task keeps the rest of the select; 0 after the last page.
	Read  uint64
	Cause int64 // the entry in the journal

	done Done
	// marks are those of the request that the event has waited for.
	marks eventMarks
}

// Dest implements Message.
func (m *Page) Dest() int { return m.Task }

func (m *Page) run(t *Task) { t.parts[m.Root.Topology].page(m) }
func (m *Page) from() int   { return m.Task }
func (m *Page) root() Root  { return m.Root }

func (m *Page) fields(w *wire) {
	integer(w, &m.Task)
	w.root(&m.Root)
	integer(w, &m.ID)
	w.frames(m.Root, &m.Frames)
	w.list(&m.Vals)
	more := m.Rest != nil
	if w.flag(&more); more {
		w.path(&m.Rest)
	}
	integer(w, &m.Read)
	w.long(&m.Cause)
}

// morePages goes on with a client's select, in a later turn.
type morePages struct {
	m    *Select
	read *pstate.Paged
	out  []any
	n    int // among those of its thread
	// steps are those of its path, nil where nobody wants to know.
	steps *path.Steps
	op    *cost.Instance // nil without Env.Cost
}

// Dest implements Message.
func (m *morePages) Dest() int { return m.m.Task }

func (m *morePages) run(t *Task) {
	if m.op != nil {
		t.meter(m.op, dataflow.Pos(t.th.env.Cost.RequestAt()), 0)
		defer t.th.endCost()
	}
	t.selectOn(m)
}

// reads are the selects of a thread that have pages left.
type reads struct {
	pager  pstate.Pager
	events map[uint64]*pstate.Paged
	// clients are those whose client still waits, by number.
	clients map[int]*morePages
	last    int
	exports map[uint64]*export // by ExportPState.ID
}

func newReads() reads {
	return reads{events: map[uint64]*pstate.Paged{}, clients: map[int]*morePages{}, exports: map[uint64]*export{}}
}

// take returns what Page.Read names, and forgets it; nil when there is none.
func (r *reads) take(id uint64) *pstate.Paged {
	p := r.events[id]
	delete(r.events, id)
	return p
}

// drop gives up the select of a page that nobody will take.
func (r *reads) drop(id uint64) {
	if p := r.take(id); p != nil {
		p.Close()
	}
}

// abandon ends all of them.
func (r *reads) abandon(why error) {
	for id := range r.events {
		r.drop(id)
	}
	for _, n := range slices.Sorted(maps.Keys(r.clients)) {
		more := r.clients[n]
		more.read.Close()
		Refuse(more.m, why)
	}
	clear(r.clients)
	for id := range r.exports {
		r.endExport(id)
	}
	r.pager.Close()
}

// SelectPaged implements dataflow.Host.
func (h *host) SelectPaged(
	at dataflow.Pos, ref dataflow.Ref, c *path.Compiled, e *path.Env, m *dataflow.Message,
) error {
	p, v, err := h.pstate(ref)
	if err != nil {
		return err
	}
	if h.th.env.Driver != nil {
		h.accessed(ref, h.t.ID, string(at), c, e.Args, false)
	}
	h.visited(ref, string(at), c, e.Args, false)
	return h.nextPage(at, p.SelectPagedLocal(&h.th.reads.pager, v, c, e), m, true)
}

// nextPage reads a page and sends it to this task, to the statements that follow the select.
func (h *host) nextPage(at dataflow.Pos, read *pstate.Paged, m *dataflow.Message, first bool) error {
	if h.th.cost != nil {
		defer h.th.cost.Enter(string(at))()
	}
	vs, last, err := read.Page()
	if err != nil || last && len(vs) == 0 {
		if err == nil && first {
			h.foundNothing(at)
		}
		return err
	}
	id := h.th.newID()
	h.xor ^= id
	page := &Page{Task: h.t.ID, Root: h.root, ID: id, Frames: m, Vals: vs}
	if !last {
		page.Read = id
		h.th.reads.events[id] = read
	}
	page.Cause = h.hopped(at, "AllowYield", nil, h.t.ID, id, m)
	h.p.hops = append(h.p.hops, page)
	return nil
}

func (s *stream) page(m *Page) {
	s.run(m.Root, m.ID, &m.done, m.Cause, m.Frames.At(), s.pageOf(m))
	s.t.th.reads.drop(m.Read) // where the event failed
}

// pageOf is the event of a page: it runs the statements after a yielding select for the values.
func (p *topologyBase) pageOf(m *Page) func(*dataflow.Exec, *host) error {
	th, at := p.t.th, m.Frames.At()
	return func(x *dataflow.Exec, h *host) error {
		h.marks |= m.marks
		vals := m.Vals
		if m.Rest != nil {
			err := x.Within(h, at, func() (err error) {
				vals, err = goOnFrom(vals, m.Rest, x)
				return err
			})
			if err != nil {
				return &dataflow.RunError{At: at, Reason: err}
			}
		}
		if len(vals) == 0 && m.Read == 0 {
			h.foundNothing(at)
		}
		if _, err := x.ResumeEach(h, m.Frames, vals, func() bool { return false }); err != nil {
			return err
		}
		if read := th.reads.take(m.Read); read != nil {
			return x.Within(h, at, func() error { return th.host.nextPage(at, read, m.Frames, false) })
		}
		return nil
	}
}

// selectFor answers a client's select: at once, or in several turns where it visits much.
func (t *Task) selectFor(m *Select) {
	p := t.pstates[m.PState]
	if p == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	var op *cost.Instance
	if env := t.th.env; env.Cost != nil {
		op = env.Cost.Start(env.Program.Name, "select "+p.Definition().Name, 1)
		t.meter(op, dataflow.Pos(env.Cost.RequestAt()), 0)
		t.th.cost.Arrive(1)
		defer t.th.endCost()
	}
	if m.Path.Scans() {
		env := t.th.pathEnv(t)
		steps := t.th.follow(env)
		read := p.SelectPaged(&t.th.reads.pager, pstate.Committed, m.Path, env)
		if r, ok := m.Reply.(*result); ok {
			r.watch(read, m.Path.Nav())
		}
		t.th.reads.last++
		t.selectOn(&morePages{m: m, read: read, out: []any{}, n: t.th.reads.last, steps: steps, op: op})
		return
	}
	out := []any{}
	env := t.th.pathEnv(t)
	steps := t.th.follow(env)
	err := t.th.guard(func() error {
		return p.Select(pstate.Committed, m.Path, env, func(v any) error {
			out = append(out, v)
			return nil
		})
	})
	t.selected(m, out, steps, err)
}

func (t *Task) selectOn(more *morePages) {
	th := t.th
	if r, ok := more.m.Reply.(*result); ok && !r.mayGrow() {
		th.timers.add(th.now+resultWaitMillis, more)
		return
	}
	var last bool
	err := th.guard(func() error {
		th.pathHost(t)
		vs, l, err := more.read.Page()
		more.out, last = append(more.out, vs...), l
		return err
	})
	if err == nil && !last {
		th.reads.clients[more.n] = more
		if th.backlogged { // one page per turn would be far less than the clients' share
			th.enqueue(more)
		} else {
			th.timers.add(th.now, more)
		}
		return
	}
	more.read.Close()
	delete(th.reads.clients, more.n)
	t.selected(more.m, more.out, more.steps, err)
}

func (t *Task) selected(m *Select, out []any, steps *path.Steps, err error) {
	if err != nil {
		out, err = nil, selectFailure(err)
	}
	e := journal.Entry{
		Kind: journal.Select, Object: t.pstates[m.PState].Definition().Name, Text: pathString(m.Path), Vals: out,
		Steps: steps.All(),
	}
	if t.th.env.Journal != nil {
		e.Path = LeadingKeys(m.Path.Nav(), nil)
	}
	if err != nil {
		e.Why = err.Error()
	}
	entry := t.journal(e)
	if t.th.cost != nil {
		t.th.cost.SetEntry(entry)
	}
	t.th.answer(m.Reply, out, err)
}
