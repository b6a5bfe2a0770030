package task

import (
	"fmt"
	"time"
)

// streamTimeoutTimer is the timer that checks a stream topology for records that have timed out.
type streamTimeoutTimer struct{ task, stream int }

// Dest implements Message.
func (m *streamTimeoutTimer) Dest() int { return m.task }

func (m *streamTimeoutTimer) run(t *Task) { t.streams[m.stream].expire() }

// expire fails the records that have exceeded the topology's timeout.
func (s *stream) expire() {
	s.deadline = 0
	s.failRecords(s.t.th.now-s.opt.TimeoutMillis, CauseTimeout, fmt.Sprintf("%v: its events did not finish within "+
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
		t.Fail = &Failure{Topology: s.prog.Name, At: string(s.sources[t.Key.Source].At), Cause: cause, Text: text}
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
		s.t.th.timers.add(at, &streamTimeoutTimer{s.t.ID, s.index})
	}
}
