package task

import (
	"errors"
	"fmt"
)

// When a worker is replaced by another process, it answers each pending request with an error that tells the client how
// to continue. ErrMoved means that the client should resend the request to the new worker. Stored means that the record
// has been appended, and the client should wait for the new worker to process it.

// ErrMoved is returned by a worker that is shutting down. The request had no effect and can be sent
// to the replacement.
var ErrMoved = errors.New("the worker is shutting down and being replaced")

// Stored is the error for an append whose record was stored but not yet processed when the worker
// shut down. The client then sends an Await to the replacement.
type Stored struct {
	Depot     string
	Partition int
	Offset    int64
}

func (s *Stored) Error() string {
	return fmt.Sprintf("the record was stored at offset %d in partition %d of %s and will be "+
		"processed", s.Offset, s.Partition,
		s.Depot)
}

// Succeeded returns the error with which a worker answers m once it has a successor, that is, once another process is
// replacing it. The error is a *Stored for an append whose record is already stored, and ErrMoved otherwise.
func Succeeded(m Message) error {
	if o, ok := m.(*owed); ok {
		return &Stored{o.depot, o.w.task.ID, o.w.offset}
	}
	return ErrMoved
}

// Stores reports whether a message writes data, so that it may have taken effect even if its answer
// is lost.
func Stores(m Message) bool {
	if g, ok := m.(*Route); ok {
		m = g.Message
	}
	_, stores := m.(storing)
	return stores
}

// Redirect passes a message's Reply to the given function, and replaces the Reply with the result. It does nothing if
// the message has no Reply.
func Redirect(m Message, to func(was Reply) Reply) {
	if a, ok := m.(asking); ok && *a.reply() != nil {
		*a.reply() = to(*a.reply())
	}
}

// Await is a request that is answered when a stored record has been processed. The answer is the same as for the
// original append, except that it lacks the ack values of topologies that had already finished.
type Await struct {
	Task, Depot int
	Offset      int64
	Reply       Reply
}

// Dest implements Message.
func (m *Await) Dest() int { return m.Task }

func (m *Await) reply() *Reply               { return &m.Reply }
func (m *Await) rename(h Heir) error         { return h.depot(&m.Depot) }
func (m *Await) breaks(outside, _ bool) bool { return outside }

func (m *Await) fields(w *wire) {
	integer(w, &m.Task)
	w.below(&m.Depot, len(w.p.Depots))
	w.long(&m.Offset)
}

func (m *Await) run(t *Task) {
	if t.depots[m.Depot] == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	w := &waiting{reply: m.Reply, task: t, depot: m.Depot, offset: m.Offset, left: 1}
	for _, r := range t.th.env.Program.find().readers[m.Depot] {
		if s := t.streams[r.topology]; !s.books.Done(r.source, m.Offset) {
			w.left++
			s.await(&s.sources[r.source], m.Offset, w)
		}
	}
	if w.left--; w.left == 0 && !w.closed {
		w.answer(Acks{}, nil)
	}
}

// await registers w, a client's append request, to be answered when the record at the given offset has been processed.
func (s *stream) await(src *source, offset int64, w *waiting) {
	for _, tree := range append(s.books.Open(), s.ended...) {
		if tree.Key.Source == src.index && tree.Key.Offset == offset {
			// A record can have only one waiting request. If an earlier attempt of the same append is still waiting,
			// answer it with ErrMoved.
			if before, _ := tree.Owner.(*waiting); before != nil {
				before.done(s.prog.Name, nil, ErrMoved)
			}
			tree.Owner = w
			return
		}
	}
	if f := src.failing[offset]; f != nil && f.givenUp {
		w.done(s.prog.Name, nil, f.why)
		return
	}
	// Replace an earlier request for the same record, and tell its sender to retry.
	if src.owners[offset] != nil {
		src.disown(offset).done(s.prog.Name, nil, ErrMoved)
	}
	src.own(offset, w)
}
