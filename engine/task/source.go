package task

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
)

// Source is what a topology does with the records of one depot. Object is its number in the
// key space, which stays when sources are reordered.
type Source struct {
	Depot   int
	Object  int
	ID      string // among the sources of one depot, "" for the first
	At      dataflow.Pos
	Program *dataflow.Source
	Start   Start
	Retry   Retry
	// AckAgg makes one value of those returned for a record, in order of arrival; nil means the last.
	AckAgg func(vs []any) (any, error)
	// Types are the full names of the only record types that the source handles. It is empty if any record may be.
	Types []string
	// If HandlersKnown is set, the source acts only on the types in Handlers. Unlike Types, they exclude empty branches.
	Handlers      []string
	HandlersKnown bool
}

// Retry says what happens after a failure.
type Retry uint8

// The modes: the failed record runs again; it and all that follow it in its partition do, in order;
// none does, also not after a crash.
const (
	Individual Retry = iota
	AllAfter
	NoRetry
)

// Start is where a source begins with a depot partition that it has not seen.
type Start struct {
	From StartFrom
	// N is so many records, milliseconds, or the time in milliseconds.
	N int64
}

// StartFrom is what Start counts from.
type StartFrom uint8

// The places: the first record that is appended later; the first that is there; the last N; those of
// the last N milliseconds; those after a time.
const (
	FromEnd StartFrom = iota
	FromBeginning
	FromRecordsAgo
	FromMillisAgo
	FromAfter
)

// resolve finds the offset to start with.
func (f Start) resolve(d *depot.Partition, o *DepotOptions, now int64) (int64, error) {
	switch f.From {
	case FromBeginning:
		if o.MaxEntries > 0 {
			return max(d.Start(), d.End()-o.MaxEntries), nil
		}
		return d.Start(), nil
	case FromRecordsAgo:
		return max(d.Start(), d.End()-f.N), nil
	case FromMillisAgo:
		return d.After(now - f.N)
	case FromAfter:
		return d.After(f.N)
	}
	return d.End(), nil
}

// source is how far a topology has come with one partition of a depot.
type source struct {
	*Source
	index int
	depot *depot.Partition // nil where the depot has no partition on this task
	away  *away            // set for a partition of a mirror
	key   []byte           // where the progress is stored
	next  int64            // the first record that has not begun
	epoch int              // the attempt of records that begin in order, so that those of before do not count
	// blocked says that no record begins in order: one that failed waits until retryAt, or, when that
	// is 0, runs alone or has been given up.
	blocked bool
	retryAt int64
	// If waking is set, a timer that looks for records to begin is due at wakeAt.
	waking bool
	wakeAt int64
	// owners are the appends whose record's next attempt has not begun, by offset.
	owners map[int64]*waiting
	// failing are the records that are tried again, by offset; with AllAfter there is one at most.
	failing map[int64]*failing
	// hole is the record that cannot be read, one of failing; nil without one.
	hole *failing
	pace pace
	// paced is set while the source slows down its clients, and heldAcks has the answers that it has not sent yet.
	paced    bool
	heldAcks []heldAck
	// awaitedEnd is the offset after the latest record that a record of another topology is waiting for, and that the
	// window has held back.
	awaitedEnd int64
	// unclaimed has the return values from keepUnclaimed, by offset.
	unclaimed map[int64][]any
}

// own keeps the append of a record until its next attempt begins.
func (src *source) own(offset int64, w *waiting) {
	if w == nil {
		return
	}
	if src.owners == nil {
		src.owners = map[int64]*waiting{}
	}
	src.owners[offset] = w
}

// disown returns the append that waits for a record, nil without one.
func (src *source) disown(offset int64) *waiting {
	w := src.owners[offset]
	if w != nil {
		delete(src.owners, offset)
	}
	return w
}

// wakeUp lets a source begin the records that have waited.
type wakeUp struct {
	task, stream, source int
	at                   int64
}

// Dest implements Message.
func (m *wakeUp) Dest() int { return m.task }

func (m *wakeUp) run(t *Task) { t.streams[m.stream].catchUp(m) }

// offer gives a source the record that was just appended.
func (s *stream) offer(i int, r depot.Record, w *waiting, cause int64) {
	src := &s.sources[i]
	late := s.t.th.retiring && w.reply == nil || w.postponed
	isNext := src.next == r.Offset && !src.blocked
	if isNext && s.books.Pending() < s.opt.MaxExecuting && !late {
		// A record that another one is waiting for is limited by that record's window, which may be this one.
		isAwaited := w.own && w.reply != nil
		if isAwaited || !s.windowIsFull() {
			src.next++
			s.begin(i, src.epoch, r, w, cause)
			return
		}
		s.beginPacing(src)
	}
	s.holdBack(src, r, w)
}

// wake looks at a time for records of a source to begin.
func (s *stream) wake(i int, at int64) {
	src := &s.sources[i]
	if src.depot == nil || src.waking && src.wakeAt <= at {
		return
	}
	src.waking, src.wakeAt = true, at
	s.t.th.timers.add(at, &wakeUp{s.t.ID, s.index, i, at})
}

// catchUp begins records that have waited, in order, as many as there is room for.
func (s *stream) catchUp(m *wakeUp) {
	i, now := m.source, s.t.th.now
	src := &s.sources[i]
	if !src.waking || src.wakeAt != m.at { // another time has been set
		return
	}
	src.waking = false
	if src.blocked {
		if src.retryAt == 0 {
			return
		}
		if src.retryAt > now {
			s.wake(i, src.retryAt)
			return
		}
		src.blocked, src.retryAt = false, 0
	}
	if first := src.depot.Start(); src.next < first { // trimmed
		src.next = first
		s.books.Jump(i, first)
		s.touch()
	}
	to := min(src.next+src.pace.limit(s.t.th, int64(s.room(src))), src.depot.End())
	if from := src.next; to > from {
		rs, err := src.depot.Records(from, to)
		if err != nil {
			to = holeAt(err, src.next)
		}
		if to > src.next {
			src.readAgain()
		}
		for n, r := range rs {
			s.dropped(i, src.next, r.Offset)
			if s.books.Done(i, r.Offset) {
				continue
			}
			f := src.failing[r.Offset]
			if f != nil && s.holds(src, f) {
				return
			}
			src.next = r.Offset + 1
			s.begin(i, src.epoch, r, src.disown(r.Offset), 0)
			if f != nil {
				src.blocked = true
				return
			}
			if n+1 < len(rs) && (s.windowIsFull() || s.t.th.turnIsOver()) {
				src.pace.update(src.next-from, true)
				s.more(src)
				return
			}
		}
		src.pace.update(to-from, false)
		s.dropped(i, src.next, to)
		src.next = to
		if err != nil {
			s.unread(src, to, err)
			return
		}
	}
	s.more(src)
}

// dropped counts the offsets from one up to, and without, another as processed: a migration of the depot
// has dropped their records.
func (s *stream) dropped(i int, from, to int64) {
	for ; from < to; from++ {
		if !s.books.Done(i, from) {
			s.touch()
			s.books.Complete(i, from)
			s.keepUnclaimed(&s.sources[i], from, nil)
		}
		if w := s.sources[i].disown(from); w != nil {
			w.done(s.prog.Name, nil, nil)
		}
	}
}

// more looks again in the next turn where records wait and there is room.
func (s *stream) more(src *source) {
	if src.depot != nil && !src.blocked && src.next < src.depot.Next() && s.room(src) > 0 {
		s.wake(src.index, s.t.th.now)
	}
}

// holds reports whether a record that failed before, and that those behind it wait for, has to wait
// itself.
func (s *stream) holds(src *source, f *failing) bool {
	if !f.givenUp && f.next <= s.t.th.now {
		f.next = 0
		return false
	}
	src.next, src.blocked, src.retryAt = f.offset, true, f.next
	if f.next != 0 {
		s.wake(src.index, f.next)
	}
	return true
}

// freed begins records that wait for room.
func (s *stream) freed() {
	for i := range s.sources {
		s.more(&s.sources[i])
	}
}

// earlier is why a record fails with another one, which stands before it in its partition.
func (s *stream) earlier(offset int64, f *Failure) *Failure {
	return &Failure{Topology: s.prog.Name, At: f.At, Mirror: f.Mirror, info: f.ErrorInfo(), external: true,
		Text: fmt.Sprintf("an earlier record in the partition (offset %d) failed, and retry mode AllAfter also retries "+
			"every record after the failed one: %s", offset, f.Text)}
}
