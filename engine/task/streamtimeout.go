package task

import (
	"cmp"
	"fmt"
	"time"
)

// streamTimeoutTimer is the timer that checks a stream topology for records that have timed out.
type streamTimeoutTimer struct {
	task, stream int
	// queuedAt is when the timer was queued, or 0 if it was not. It replaces the current time, because the events that
	// have arrived since then are queued after the timer.
	queuedAt int64
}

// Dest implements Message.
func (m *streamTimeoutTimer) Dest() int { return m.task }

func (m *streamTimeoutTimer) run(t *Task) { t.streams[m.stream].expire(cmp.Or(m.queuedAt, t.th.now)) }

// expire fails the records that had exceeded the topology's timeout at the given time.
func (s *stream) expire(at int64) {
	s.deadline = 0
	s.failRecords(at-s.opt.TimeoutMillis, CauseTimeout, fmt.Sprintf("%v: its events did not finish within "+
		"%v", ErrTimeout,
		time.Duration(s.opt.TimeoutMillis)*time.Millisecond))
}

// failRecords fails the records whose processing began at or before cutoff.
//
// It spares records that began in the thread's current turn. They have sent no messages yet, so none can be lost, and
// their writes are about to be stored.
func (s *stream) failRecords(cutoff int64, cause Cause, text string) {
	s.touch()
	for t := s.books.Oldest(); t != nil && t.Began <= cutoff && t.Turn != s.t.th.turn; t = s.books.Oldest() {
		s.books.Close(t.Key)
		failure := &Failure{Topology: s.prog.Name, At: string(s.sources[t.Key.Source].At), Cause: cause, Text: text}
		if cause == CauseTimeout {
			failure.Mirror = s.t.th.silentMirror(s.prog.Name)
		}
		t.Fail = failure
		s.ended = append(s.ended, t)
	}
}

// expect sets a timer for the timeout of the oldest record in progress.
func (s *stream) expect() {
	t := s.books.Oldest()
	if t == nil {
		return
	}
	at := t.Began + s.opt.TimeoutMillis
	if s.deadline == 0 || at < s.deadline {
		s.deadline = at
		s.t.th.timers.add(at, &streamTimeoutTimer{task: s.t.ID, stream: s.index})
	}
}
