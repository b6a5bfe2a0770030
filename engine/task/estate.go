package task

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// Estate is what the threads of a module leave to those that follow them after an update: whom they
// still owe an answer. A record that is in a depot is not part of it: like after a restart, the new
// threads find what is not processed by themselves.
type Estate struct {
	env     *Env
	watches []Message
	// messages are those of clients and other modules that nobody has run, in order.
	messages []Message
	owed     []*owed
}

// NewEstate returns an empty Estate for the threads that were started with env.
func NewEstate(env *Env) *Estate { return &Estate{env: env} }

// owed is an append that waits until its record is processed. It is a message only to be refused.
type owed struct {
	depot string
	w     *waiting
	// missing is the value for Stored.Missing.
	missing []string
}

// Dest implements Message.
func (o *owed) Dest() int { return o.w.task.ID }

func (o *owed) reply() *Reply { return &o.w.reply }
func (o *owed) run(*Task)     { panic("a pending append must not be run again") }

// Add adds a message that the old threads will not handle. It ignores a topology's own events and requests, which are
// repeated when their record is processed again.
func (e *Estate) Add(m Message) {
	_, lasts := m.(lasting)
	if r := ReplyOf(m); !e.own(r) && (lasts || r != nil) {
		e.messages = append(e.messages, m)
	}
}

// own reports whether an answer is for an event of the module itself.
func (e *Estate) own(r Reply) bool {
	b, ok := r.(*back)
	return ok && b.env.Program == e.env.Program // in a simulation, each replicated worker has its own Env
}

func (e *Estate) owe(w *waiting) {
	if w == nil || w.reply == nil || e.own(w.reply) ||
		slices.ContainsFunc(e.owed, func(o *owed) bool { return o.w == w }) {
		return
	}
	e.owed = append(e.owed, &owed{e.env.Program.Depots[w.depot].Name, w, w.missing()})
}

// missing returns the sources whose return values w may lack.
func (w *waiting) missing() (names []string) {
	for _, r := range w.task.th.env.Program.find().readers[w.depot] {
		if s := w.task.streams[r.topology]; w.acksLost || !s.books.Done(r.source, w.offset) {
			names = append(names, s.sourceName(&s.sources[r.source]))
		}
	}
	return names
}

// Drain empties the Estate and returns its messages in order.
func (e *Estate) Drain() []Message {
	var out []Message
	for _, o := range e.owed {
		if o.w.reply != nil {
			out = append(out, o)
		}
	}
	// An append that a task has already routed was sent before those that still wait to be routed.
	waitsForRoute := func(m Message) int {
		if _, ok := m.(*Route); ok {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(e.messages, func(a, b Message) int { return waitsForRoute(a) - waitsForRoute(b) })
	out = append(append(out, e.watches...), e.messages...)
	*e = Estate{env: e.env}
	return out
}

// Handoff adds the thread's waiting callers and watches to e, for the threads that replace it.
func (th *Thread) Handoff(e *Estate) {
	slices.SortFunc(th.timers.h, func(a, b timer) int { return cmp.Compare(a.n, b.n) })
	for _, t := range th.timers.h {
		if more, ok := t.m.(*morePages); ok {
			more.read.Close()
			e.Add(more.m)
		}
	}
	clear(th.reads.clients)
	th.reads.abandon(nil)
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		t.claimStored(e.messages)
		for _, d := range t.depots {
			for _, m := range th.followers[d] {
				e.Add(m)
			}
		}
		for _, g := range t.watches {
			e.watches = append(e.watches, g.m)
		}
		for _, s := range t.streams {
			s.bequeath(e)
		}
		for _, m := range t.owed() {
			e.Add(m)
		}
	}
}

// owed are the messages to runners and queries that have no answer yet.
func (t *Task) owed() []Message {
	var out []Message
	for _, p := range t.parts {
		if q, ok := p.(*query); ok {
			for _, n := range slices.Sorted(maps.Keys(q.asked)) {
				out = append(out, q.asked[n].m)
			}
			clear(q.asked)
		}
	}
	for _, m := range t.batches {
		if m.runner != nil {
			out = append(out, m.runner.owed()...)
		}
	}
	return out
}

// bequeath leaves the appends that wait for a topology. A record that runs at most once is not
// processed again: what became of it is not known.
func (s *stream) bequeath(e *Estate) {
	trees := s.books.Open()
	slices.SortFunc(trees, func(a, b *topology.Tree) int {
		return cmp.Or(cmp.Compare(a.Key.Source, b.Key.Source), cmp.Compare(a.Key.Offset, b.Key.Offset))
	})
	for _, tree := range trees {
		w, _ := tree.Owner.(*waiting)
		if w == nil || w.reply == nil || s.sources[tree.Key.Source].Retry != NoRetry {
			e.owe(w)
			continue
		}
		w.reply.Answer(nil, &Failure{Topology: s.prog.Name, Text: "a module update interrupted processing of the record; " +
			"the record will not be retried, because its source uses NoRetry"})
		w.reply, w.closed = nil, true
	}
	for i := range s.sources {
		owners := s.sources[i].owners
		for _, o := range slices.Sorted(maps.Keys(owners)) {
			e.owe(owners[o])
		}
	}
}

// inherit takes over the appends whose records this task processes again. It may be undone by another
// start.
func (t *Task) inherit() {
	e := t.th.env.Estate
	if e == nil {
		return
	}
	for _, o := range e.owed {
		if o.w.task.ID == t.ID {
			o.w.task, o.w.depot, o.w.left = t, t.th.env.Program.depotNamed(o.depot), 0
		}
	}
}

// inherit lets the appends wait whose records a source has not processed.
func (s *stream) inherit(src *source) {
	e := s.t.th.env.Estate
	if e == nil {
		return
	}
	for _, o := range e.owed {
		w := o.w
		if w.task == s.t && w.depot == src.Depot && w.reply != nil && !s.books.Done(src.index, w.offset) {
			w.left++
			src.own(w.offset, w)
		}
	}
}

// Settle acknowledges the inherited appends whose records are fully processed. The new threads own the other appends.
// It does nothing if e is nil.
func (e *Estate) Settle() {
	if e == nil {
		return
	}
	for _, o := range e.owed {
		w := o.w
		if w.left > 0 || w.reply == nil {
			continue
		}
		if w.depot >= 0 {
			w.journalAck("", nil)
		}
		w.reply.Answer(w.result())
		w.reply, w.closed = nil, true
	}
	e.owed = nil
}
