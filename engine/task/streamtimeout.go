package task

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
)

// streamTimeoutTimer is the timer that checks a stream topology for records that have timed out or are stuck.
type streamTimeoutTimer struct {
	task, stream int
	at           int64
}

// Dest implements Message.
func (m *streamTimeoutTimer) Dest() int { return m.task }

func (m *streamTimeoutTimer) run(t *Task) {
	s := t.streams[m.stream]
	if m.at == s.deadline || !t.th.cutsTurns() { // otherwise, an earlier timer has replaced this one
		s.expire()
	}
}

// expire handles the records that have exceeded the topology's timeout. If their events can be queued, a census
// decides.
func (s *stream) expire() {
	th, timeout := s.t.th, s.opt.TimeoutMillis
	s.deadline = 0
	s.touch()
	if !th.cutsTurns() {
		s.failRecords(CauseTimeout, fmt.Sprintf("%v: its events did not finish within %v", ErrTimeout, s.timeout()),
			func(t *topology.Tree) bool { return t.Began <= th.now-timeout })
		return
	}
	if s.windowIsFull() && th.now >= s.window.reliefAt() {
		s.relieveWindow()
	}
	s.heardSince = th.now
	for _, t := range s.books.Open() {
		s.heardSince = min(s.heardSince, t.Heard)
	}
	if s.heardSince <= th.now-timeout {
		s.takeCensus(timeout)
	}
}

func (s *stream) timeout() time.Duration {
	return time.Duration(s.opt.TimeoutMillis) * time.Millisecond
}

// found implements censusTaker.
func (s *stream) found(m *probeAnswer) {
	for _, k := range m.Keys {
		s.hear(k, s.t.th.now)
	}
	if !s.completesCensus(m) {
		return
	}
	cutoff := s.census.began - s.opt.TimeoutMillis
	s.failRecords(CauseTimeout, fmt.Sprintf("%v: it has made no progress for %v, and none of its events is queued or "+
		"running", ErrTimeout, s.timeout()), func(t *topology.Tree) bool { return t.Heard <= cutoff })
	s.census.resendAt = s.t.th.now + s.opt.TimeoutMillis/censusesPerTimeout
}

// hear notes a sign of life from a record.
func (s *stream) hear(k topology.Key, at int64) {
	if t := s.books.Find(k); t != nil {
		t.Heard = at
	}
}

// failRecords fails the records in progress that isLost selects.
//
// It spares records that began in the thread's current turn. They have sent no messages yet, so none can be lost, and
// their writes are about to be stored.
func (s *stream) failRecords(cause Cause, text string, isLost func(*topology.Tree) bool) {
	s.touch()
	for _, t := range s.books.Open() {
		if t.Turn == s.t.th.turn || !isLost(t) {
			continue
		}
		s.books.Close(t.Key)
		s.window.round.keepsLimit = true
		t.Fail = &Failure{Topology: s.prog.Name, At: string(s.sources[t.Key.Source].At), Cause: cause, Text: text}
		s.ended = append(s.ended, t)
	}
}

// expect sets a timer for the next time at which a record can time out, or the topology can count as stuck.
func (s *stream) expect() {
	th, t := s.t.th, s.books.Oldest()
	if t == nil {
		return
	}
	at := t.Began + s.opt.TimeoutMillis
	if th.cutsTurns() {
		at = max(at, s.heardSince+s.opt.TimeoutMillis, s.census.resendAt)
		if len(s.paced) > 0 {
			at = min(at, s.window.progressAt+pacedMillis)
		}
		if s.windowIsFull() {
			at = min(at, s.window.reliefAt())
		}
	}
	if s.deadline == 0 || at < s.deadline {
		s.deadline = at
		th.timers.add(at, &streamTimeoutTimer{task: s.t.ID, stream: s.index, at: at})
	}
}
