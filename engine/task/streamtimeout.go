package task

import (
	"fmt"
	"time"
)

// deadline is the timer that checks a stream topology for records that have timed out.
type deadline struct{ task, stream int }

// Dest implements Message.
func (m *deadline) Dest() int { return m.task }

func (m *deadline) run(t *Task) { t.streams[m.stream].expire() }

// expire fails the records that have exceeded the topology's timeout.
func (s *stream) expire() {
	s.deadline = 0
	s.giveUp(s.t.th.now-s.opt.TimeoutMillis, CauseTimeout, fmt.Sprintf("%v: its events did not finish within "+
		"%v", ErrTimeout,
		time.Duration(s.opt.TimeoutMillis)*time.Millisecond))
}

// giveUp fails the records whose processing began at or before the given time.
//
// giveUp skips the records whose processing began in the current turn. They have not yet sent a message that could be
// lost, and the turn is about to store their writes.
func (s *stream) giveUp(upto int64, why Cause, text string) {
	s.touch()
	for t := s.books.Oldest(); t != nil && t.Began <= upto && t.Turn != s.t.th.turn; t = s.books.Oldest() {
		s.books.Close(t.Key)
		t.Fail = &Failure{Topology: s.prog.Name, At: string(s.sources[t.Key.Source].At), Cause: why, Text: text}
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
		s.t.th.timers.add(at, &deadline{s.t.ID, s.index})
	}
}
