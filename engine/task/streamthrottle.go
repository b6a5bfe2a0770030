package task

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
)

// holdBack postpones the processing of record r, for which the append request w is waiting.
//
// The request gets a throttling error if the topology was already full before this turn. Load from the current turn is
// not counted, so that short bursts do not cause errors.
func (s *stream) holdBack(src *source, r depot.Record, w *waiting) {
	s.touch()
	full := s.carried >= s.opt.MaxExecuting
	// A paced source limits its appends by itself. A topology's appends are limited by its records in progress, and it
	// would respond to an error by appending again.
	tooManyWait := len(src.owners) >= s.t.options[src.Depot].MaxPending && !src.paced && !w.byTopology
	switch {
	case src.hole != nil:
		w.refused(s.prog.Name, src.hole.why)
		return
	case full && src.Retry == NoRetry && src.next == r.Offset:
		src.next++
		s.books.Complete(src.index, r.Offset)
		w.refused(s.prog.Name, s.throttledError("will be skipped because its source uses NoRetry"))
		return
	case full:
		w.refused(s.prog.Name, s.throttledError("will be processed later"))
	case w.reply != nil && tooManyWait:
		w.refused(s.prog.Name, s.tooManyAppendsError(len(src.owners)))
	case w.reply == nil:
		w.left--
	default:
		src.own(r.Offset, w)
		if w.byTopology && src.paced {
			src.awaitedEnd = r.Offset + 1
		}
	}
	s.more(src)
}

func (s *stream) throttledError(outcome string) *Failure {
	return &Failure{Topology: s.prog.Name, Cause: CauseThrottled, Text: fmt.Sprintf(
		"%v: task %d already has %d records in progress; the record was stored and %s",
		ErrThrottled, s.t.ID, s.books.Pending(), outcome)}
}

func (s *stream) tooManyAppendsError(waiters int) *Failure {
	return &Failure{Topology: s.prog.Name, Cause: CauseThrottled, Text: fmt.Sprintf(
		"%v: task %d already has %d waiting appends, the limit set by depot.max.pending.streaming.per.partition; the "+
			"record was stored and will be processed later", ErrThrottled, s.t.ID, waiters)}
}

// room returns how many records of a source's backlog the topology may start processing now.
func (s *stream) room(src *source) int {
	if s.windowIsFull() {
		return 0
	}
	limit := max(1, s.opt.MaxExecuting/2)
	if src.paced { // without the window, these records would have begun as new ones
		limit = s.opt.MaxExecuting
	}
	room := min(limit-s.books.Pending(), catchUpRecords)
	if !s.t.th.retiring {
		return room
	}
	// A draining thread only catches up to a record that another one is waiting for, and only if it can do so soon.
	distance := int(src.awaitedEnd - src.next)
	if distance > s.window.limit && s.window.crowdedAt > 0 {
		return 0
	}
	return min(room, distance)
}
