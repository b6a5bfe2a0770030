package task

import (
	"errors"
	"fmt"
)

// When the threads of a worker end for those of another process, who waits for an answer is told what to ask there.

// ErrMoved is the answer of threads that end: what was asked is not done, and their successor can be asked.
var ErrMoved = errors.New("the worker is shutting down and being replaced")

// Stored is the answer to an append whose record is in the depot and not processed, when the threads end: an Await asks
// their successor for the rest.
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

// Succeeded is the answer for who waits in an Estate, or comes after it, when the heir runs in another process.
func Succeeded(m Message) error {
	if o, ok := m.(*owed); ok {
		return &Stored{o.depot, o.w.task.ID, o.w.offset}
	}
	return ErrMoved
}

// Stores reports whether something of a message may be done when its answer is lost.
func Stores(m Message) bool {
	if g, ok := m.(*Route); ok {
		m = g.Message
	}
	_, stores := m.(storing)
	return stores
}

// Redirect makes another reply get the answer to a message.
func Redirect(m Message, to func(was Reply) Reply) {
	if a, ok := m.(asking); ok && *a.reply() != nil {
		*a.reply() = to(*a.reply())
	}
}

// Await asks for the answer of an append whose record is stored. What topologies returned for it before is lost.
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

// await makes an append wait for a record that is being processed, or will be.
func (s *stream) await(src *source, offset int64, w *waiting) {
	for _, tree := range append(s.books.Open(), s.ended...) {
		if tree.Key.Source == src.index && tree.Key.Offset == offset {
			if before, _ := tree.Owner.(*waiting); before != nil { // an earlier attempt of the same append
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
	if src.owners[offset] != nil { // asked twice: the one before is told to ask again
		src.disown(offset).done(s.prog.Name, nil, ErrMoved)
	}
	src.own(offset, w)
}
