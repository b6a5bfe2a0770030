package task

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// A worker that is being replaced answers each pending request with one of two errors:
//  - ErrMoved: nothing happened. The client resends the request to the new worker.
//  - Stored: the record is already in the depot. The client waits for the new worker to process it.

// ErrMoved is returned by a worker that is shutting down. The request had no effect and can be sent
// to the replacement.
var ErrMoved = errors.New("the worker is shutting down and being replaced")

// Stored is the error that an append gets if the worker shuts down after storing the record but before processing it.
// To wait for the processing, the client sends an Await to the new worker.
type Stored struct {
	Depot     string
	Partition int
	Offset    int64
	Partial
}

// Partial is the part of an append's answer that a worker had collected when it shut down.
type Partial struct {
	Acks Acks
	// Missing has the sourceName of each source that had not reported its return values.
	Missing []string
}

// sourceName identifies a source among those of its depot, also after an update.
func (s *stream) sourceName(src *source) string { return s.prog.Name + " " + src.ID }

func (w *wire) partial(p *Partial) {
	w.acks(&p.Acks)
	each(w, &p.Missing, (*wire).text)
}

func (s *Stored) Error() string {
	return fmt.Sprintf("the record was stored at offset %d in partition %d of %s and will be "+
		"processed", s.Offset, s.Partition,
		s.Depot)
}

// Succeeded returns the error that a worker sends in reply to m while a successor is taking over. The error is a
// *Stored if m is an append whose record is already stored, and ErrMoved otherwise.
func Succeeded(m Message) error {
	if o, ok := m.(*owed); ok {
		return &Stored{o.depot, o.w.task.ID, o.w.offset, Partial{o.w.acks, o.missing}}
	}
	return ErrMoved
}

// Stores reports whether m writes data. Such a message may have taken effect even if its answer is lost.
func Stores(m Message) bool {
	if g, ok := m.(*Route); ok {
		m = g.Message
	}
	_, stores := m.(storing)
	return stores
}

// Redirect changes where the answer to m is sent. The replace function takes m's current Reply and returns the new one.
// Redirect does nothing if m has no Reply.
func Redirect(m Message, replace func(old Reply) Reply) {
	if a, ok := m.(asking); ok && *a.reply() != nil {
		*a.reply() = replace(*a.reply())
	}
}

// Await is a request to wait until a stored record has been processed. The answer holds the topologies' ack values, as
// for an Append. It is ErrAcksLost if a topology has finished the record earlier, and its value is no longer known.
type Await struct {
	Task, Depot int
	Offset      int64
	// Earlier is what the previous worker had collected. It is nil if that worker's response was lost.
	Earlier *Partial
	Reply   Reply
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
	optional(w, &m.Earlier, (*wire).partial)
}

func (m *Await) run(t *Task) {
	if t.depots[m.Depot] == nil {
		t.th.answer(m.Reply, nil, errNoPartition)
		return
	}
	w := &waiting{reply: m.Reply, task: t, depot: m.Depot, offset: m.Offset, left: 1}
	w.acks = Acks{}
	if m.Earlier != nil {
		w.acks = append(w.acks, m.Earlier.Acks...)
	}
	for _, r := range t.th.env.Program.find().readers[m.Depot] {
		s := t.streams[r.topology]
		src := &s.sources[r.source]
		isCollected := m.Earlier != nil && !slices.Contains(m.Earlier.Missing, s.sourceName(src))
		if !s.hasFinished(src, m.Offset) {
			w.left++
			s.await(src, m.Offset, w)
		} else if !s.claim(src, m.Offset, w) && !isCollected {
			w.acksLost = true
		}
	}
	if w.left--; w.left == 0 && !w.closed {
		w.answer(w.result())
	}
}

// hasFinished reports whether a source has processed a record in an earlier turn. The books alone cannot tell, because
// they count a record as done before its turn is durable, and with NoRetry as soon as it begins.
func (s *stream) hasFinished(src *source, offset int64) bool {
	isRecord := func(t *topology.Tree) bool { return t.Key.Source == src.index && t.Key.Offset == offset }
	return s.books.Done(src.index, offset) && !slices.ContainsFunc(s.ended, isRecord) &&
		s.books.Find(topology.Key{Source: src.index, Offset: offset, Attempt: src.epoch}) == nil
}

// await makes the client request w wait until the record at the given offset has been processed.
func (s *stream) await(src *source, offset int64, w *waiting) {
	for _, tree := range append(s.books.Open(), s.ended...) {
		if tree.Key.Source == src.index && tree.Key.Offset == offset {
			// A record can have only one waiting request. If an earlier attempt of the same append is still waiting,
			// answer it with ErrMoved.
			if earlier, _ := tree.Owner.(*waiting); earlier != nil {
				earlier.done(s.prog.Name, nil, ErrMoved)
			}
			tree.Owner = w
			return
		}
	}
	if f := src.failing[offset]; f != nil && f.givenUp {
		w.done(s.prog.Name, nil, f.why)
		return
	}
	// Only one request can wait for a record. If there already is one, fail it with ErrMoved, which allows a retry.
	if src.owners[offset] != nil {
		src.disown(offset).done(s.prog.Name, nil, ErrMoved)
	}
	src.own(offset, w)
}
