package task

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

const (
	// A failed record is tried again after 0.1, 0.2, 0.4 ... 60 seconds.
	firstRetryMillis = 100
	lastRetryMillis  = 60_000
)

// failing is a record that failed and has not been processed since.
type failing struct {
	offset   int64
	attempts int
	inBatch  int   // the attempts that failed only because of another record in their batch
	next     int64 // when it is tried again, 0 while it runs or when it is given up
	givenUp  bool
	why      *Failure // of the last attempt
}

// FailingRecord is a record that failed and is tried again, for people and programs to see.
type FailingRecord struct {
	Topology, Depot string
	// Source is the id of the topology's source, "" for the only one of its depot.
	Source    string
	Partition int
	Offset    int64
	// Attempts is how many have failed.
	Attempts int
	// BatchFailures counts the Attempts that failed only because of another record in their batch.
	BatchFailures int
	// NextMillis is when the next one begins; 0 while one runs, and when GivenUp.
	NextMillis int64
	// OldestMillis is when the oldest failing record of the same source and partition was appended, or 0 if that is
	// unknown. None of those records has failed before then. Unlike Attempts, it survives a restart.
	OldestMillis int64
	// GivenUp says that it was tried as often as topology.max.retries allows: it waits to be skipped.
	GivenUp bool
	// Why is the last failure, with its statement.
	Why *Failure
	// OnlyWaits is set if the record has not failed, but has been in progress for longer than the topology's timeout
	// while the module Why.Mirror is not responding. A task lists at most one such record.
	OnlyWaits bool
}

// Failing asks for the records that fail in a topology on a task. The answer is a []FailingRecord.
type Failing struct {
	Task, Stream int
	Reply        Reply
}

// Skip counts a failing record as processed. The answer is nil.
type Skip struct {
	Task, Stream, Source, Partition int
	Offset                          int64
	Reply                           Reply
}

// Dest implements Message.
func (m *Failing) Dest() int { return m.Task }

func (m *Failing) run(t *Task)         { t.failing(m) }
func (m *Failing) reply() *Reply       { return &m.Reply }
func (m *Failing) rename(h Heir) error { return h.stream(&m.Stream) }

func (m *Failing) fields(w *wire) {
	integer(w, &m.Task)
	w.stream(&m.Stream)
}

// Dest implements Message.
func (m *Skip) Dest() int { return m.Task }

func (m *Skip) reply() *Reply { return &m.Reply }
func (m *Skip) stores()       {}

func (m *Skip) run(t *Task) {
	t.skip(m)
	t.streams[m.Stream].passHoles()
}

func (m *Skip) rename(h Heir) (err error) {
	if m.Source, err = h.Source(m.Stream, m.Source); err == nil {
		err = h.stream(&m.Stream)
	}
	return err
}

func (m *Skip) fields(w *wire) {
	integer(w, &m.Task)
	w.stream(&m.Stream)
	integer(w, &m.Source)
	integer(w, &m.Partition)
	w.long(&m.Offset)
}

// ErrNotFailing is the answer to who skips a record that does not fail.
var ErrNotFailing = errors.New("only a failing record can be skipped")

// once reports whether a record is tried once at most: because the source says so, or because it is a tick,
// which is stored nowhere.
func (src *source) once() bool { return src.Retry == NoRetry || src.depot == nil && src.away == nil }

// fails takes the failure of an attempt, as the source's retry mode says. It reports whether the
// append that waits for the record waits on.
func (s *stream) fails(src *source, tree *topology.Tree, why *Failure) (waits bool) {
	k := tree.Key
	if src.once() {
		s.reportFailed(src, k.Offset, 1, true, why)
		return false
	}
	skips := s.skips(src, k.Offset) // then it waits for that: whoever runs the program may end it with the answer
	// That a worker has gone is no fault of the record, and says nothing about the next attempt.
	waits = skips || why.Cause == CauseDied || !s.t.options[src.Depot].AckFailure
	switch src.Retry {
	case Individual:
		f := s.failedAgain(src, k.Offset, why)
		if f.givenUp {
			return skips
		}
		s.t.th.timers.add(f.next, &Replay{s.t.ID, s.index, topology.Key{
			Source: k.Source, Offset: k.Offset, Attempt: f.attempts,
		}})
	case AllAfter:
		// A record behind one that failed in the same turn is not begun any more.
		if k.Offset < src.next {
			waits = s.fallBack(src, k.Offset, why, waits)
		}
	}
	return waits
}

// failedAgain notes a failure and says when the next attempt is. The first time all records of a
// batch come again together and in order. From then on they spread, up to half as early or late, so
// that a record that always fails does not fail the others for ever.
func (s *stream) failedAgain(src *source, offset int64, why *Failure) *failing {
	f := src.failing[offset]
	if f == nil {
		if src.failing == nil {
			src.failing = map[int64]*failing{}
		}
		f = &failing{offset: offset}
		src.failing[offset] = f
	}
	f.attempts++
	f.why = why
	if why.Cause == CauseBatch {
		f.inBatch++
	}
	defer s.tellFailed(src, f)
	if s.opt.MaxRetries >= 0 && f.attempts > s.opt.MaxRetries {
		f.next, f.givenUp = 0, true
		return f
	}
	wait := int64(lastRetryMillis)
	if f.attempts <= 10 {
		wait = min(wait, firstRetryMillis<<(f.attempts-1))
	}
	if f.attempts > 1 {
		wait = wait/2 + s.t.th.rng.Int64N(wait)
	}
	f.next = s.t.th.now + wait
	return f
}

// fallBack makes a source begin again with a record that failed. What was begun behind it counts no
// more, and runs again in order: the record first, alone, and the others when it is processed. It
// reports whether appends wait on.
func (s *stream) fallBack(src *source, offset int64, why *Failure, waits bool) bool {
	f := s.failedAgain(src, offset, why)
	src.next, src.blocked, src.retryAt = offset, true, f.next
	s.behind(src)
	src.epoch++
	maps.DeleteFunc(src.failing, func(o int64, _ *failing) bool { return o > offset })
	if f.givenUp {
		waits = s.skips(src, offset)
	} else {
		s.wake(src.index, f.next)
	}
	lost := s.books.Rewind(src.index, offset)
	for _, t := range lost {
		s.leaveWindow(t)
	}
	if waits {
		for _, t := range lost {
			w, _ := t.Owner.(*waiting)
			src.own(t.Key.Offset, w)
		}
		return true
	}
	also := s.earlier(offset, why)
	for _, t := range lost {
		if w, _ := t.Owner.(*waiting); w != nil {
			w.done(s.prog.Name, nil, also)
		}
	}
	for _, o := range slices.Sorted(maps.Keys(src.owners)) {
		src.disown(o).done(s.prog.Name, nil, also)
	}
	return false
}

// replay begins another attempt of a record that failed by itself.
func (s *stream) replay(m *Replay) {
	src := &s.sources[m.Key.Source]
	f := src.failing[m.Key.Offset]
	if f == nil || f.attempts != m.Key.Attempt || f.next == 0 { // it was skipped
		return
	}
	if s.books.Pending() >= s.opt.MaxExecuting {
		f.next = s.t.th.now + firstRetryMillis
		s.t.th.timers.add(f.next, m)
		return
	}
	var rs []depot.Record
	var err error
	if src.away != nil {
		rs = []depot.Record{src.away.kept[f.offset]}
	} else {
		rs, err = src.depot.Records(f.offset, f.offset+1)
	}
	switch {
	case errors.Is(err, depot.ErrOffset): // trimmed
		s.forget(src, f.offset)
	case err != nil:
		f.next = s.t.th.now + lastRetryMillis
		f.why = &Failure{Topology: s.prog.Name, Cause: CauseUnread, Text: fmt.Sprintf(
			"the record at offset %d can no longer be read: %v", f.offset, err)}
		s.reportFailed(src, f.offset, f.attempts, false, f.why)
		s.t.th.timers.add(f.next, m)
		if w := src.disown(f.offset); w != nil {
			w.done(s.prog.Name, nil, f.why)
		}
	case len(rs) == 0:
		s.forget(src, f.offset)
	default:
		f.next = 0
		s.begin(src.index, m.Key.Attempt, rs[0], src.disown(f.offset), 0)
	}
}

// forget counts a failing record as processed.
func (s *stream) forget(src *source, offset int64) {
	s.touch()
	delete(src.failing, offset)
	s.excludeFromRerun(src, offset)
	src.release(offset)
	s.books.Complete(src.index, offset)
	if w := src.disown(offset); w != nil {
		w.done(s.prog.Name, nil, &Failure{Topology: s.prog.Name, Text: "the record was skipped"})
	}
}

// release forgets the record of a mirror that is not needed any more.
func (src *source) release(offset int64) {
	if src.away != nil {
		delete(src.away.kept, offset)
	}
}

// owes reports whether records are being processed, or will be tried again.
func (s *stream) owes() bool {
	return s.books.Pending() > 0 || slices.ContainsFunc(s.sources, func(src source) bool {
		for _, f := range src.failing {
			if !f.givenUp {
				return true
			}
		}
		return false
	})
}

// mended takes a record that is processed off the list, and lets go on what waited for it.
func (s *stream) mended(src *source, offset int64) {
	if src.failing[offset] == nil {
		return
	}
	delete(src.failing, offset)
	s.unblock(src, offset+1)
}

// unblock lets a source go on when the record before next was what it waited for.
func (s *stream) unblock(src *source, next int64) {
	if src.Retry == AllAfter && src.blocked && src.next == next {
		src.blocked, src.retryAt = false, 0
		s.more(src)
	}
}

// failing answers with the records that fail, in order.
func (t *Task) failing(m *Failing) {
	s := t.streams[m.Stream]
	out := []FailingRecord{}
	for i := range s.sources {
		src := &s.sources[i]
		var oldest int64
		for n, o := range slices.Sorted(maps.Keys(src.failing)) {
			if n == 0 {
				oldest = src.appendedAt(o)
			}
			f := src.failing[o]
			out = append(out, FailingRecord{
				Topology: s.prog.Name, Depot: t.th.env.Program.Depots[src.Depot].Name, Source: src.ID, Partition: s.partition(src),
				Offset: o, Attempts: f.attempts, NextMillis: t.th.dayAt(f.next), GivenUp: f.givenUp, Why: f.why,
				BatchFailures: f.inBatch, OldestMillis: oldest,
			})
		}
	}
	t.th.answer(m.Reply, append(out, s.waitingForMirror()...), nil)
}

// appendedAt returns when a failing record was appended, in milliseconds, or 0 if the record cannot be read.
func (src *source) appendedAt(offset int64) int64 {
	if src.away != nil {
		return src.away.kept[offset].Millis
	}
	millis, _, _ := src.depot.MillisAt(offset) // a retry of the record reports the error
	return millis
}

// skip counts a failing record as processed, also while an attempt runs.
func (t *Task) skip(m *Skip) {
	s := t.streams[m.Stream]
	src := &s.sources[m.Source]
	for i := range s.sources {
		if o := &s.sources[i]; o.Source == src.Source && s.partition(o) == m.Partition {
			src = o
		}
	}
	if src.failing[m.Offset] == nil {
		t.th.answer(m.Reply, nil, fmt.Errorf("skip the record at offset %d in partition %d: %w",
			m.Offset, m.Partition, ErrNotFailing))
		return
	}
	attempt := src.epoch
	if src.Retry == Individual {
		attempt = src.failing[m.Offset].attempts
	}
	if tree := s.books.Close(topology.Key{Source: src.index, Offset: m.Offset, Attempt: attempt}); tree != nil {
		s.leaveWindow(tree)
		w, _ := tree.Owner.(*waiting)
		src.own(m.Offset, w)
		if tree.Traced > 0 {
			s.traceAttempt(tree, true, errors.New("the record was skipped"))
		}
	}
	s.tellSkipped(src, m.Offset)
	s.forget(src, m.Offset)
	if src.next == m.Offset { // it waited at the head of its partition
		src.next++
	}
	s.unblock(src, m.Offset+1)
	s.freed()
	t.th.answer(m.Reply, nil, nil)
}

// waiters are the appends that wait for a topology.
func (s *stream) waiters() []*waiting {
	var out []*waiting
	for _, tree := range s.books.Open() {
		if w, _ := tree.Owner.(*waiting); w != nil {
			out = append(out, w)
		}
	}
	for i := range s.sources {
		src := &s.sources[i]
		for _, o := range slices.Sorted(maps.Keys(src.owners)) {
			out = append(out, src.owners[o])
		}
	}
	return out
}
