package task

// This file slows down the clients of a stream topology whose window is full. Their records are stored, and the source
// is then *paced* until it has caught up:
//   - A client's append with AppendAck is answered when its record begins, so it delays no append to another depot.
//   - If many records are waiting, the thread stores no further appends. That also reaches the clients that do not wait
//     for their answers.
//
// A source that is behind for another reason, such as a restart or a failing record, does not slow down its clients.

const (
	// pacedRecords is how many records of a paced source can wait before its thread stops storing appends.
	pacedRecords = 2_000
	// pacedMillis is how long clients are slowed down while no event reports. The topology may be stuck.
	pacedMillis = 10_000
)

// A heldAck is the answer to an append whose record is stored, but has not begun.
type heldAck struct {
	offset int64
	reply  Reply
}

// unbegun returns how many records of the source's partition have not begun.
func (src *source) unbegun() int64 { return src.depot.Next() - src.next }

// beginPacing is called when the window keeps the newest record of src waiting.
func (s *stream) beginPacing(src *source) {
	isStuck := s.t.th.now-s.window.progressAt >= pacedMillis
	if !src.paced && !isStuck {
		src.paced = true
		s.paced = append(s.paced, src)
	}
}

// slowestReader returns the paced source of a depot that is furthest behind, or nil if none is paced.
func (t *Task) slowestReader(depot int) (slowest *source) {
	for _, r := range t.th.env.Program.find().readers[depot] {
		src := &t.streams[r.topology].sources[r.source]
		if src.paced && (slowest == nil || src.next < slowest.next) {
			slowest = src
		}
	}
	return slowest
}

// paceAppend is called after the record of m has been stored and offered to the topologies. It answers m, now or later,
// unless m waits for the processing.
func (t *Task) paceAppend(m *Append, offset int64) {
	th, slowest := t.th, t.slowestReader(m.Depot)
	if slowest != nil && slowest.unbegun() >= pacedRecords && !m.own && !Unawaited(m) {
		th.overrun, th.limit.reached = slowest, true // the turn's remaining messages are queued
	}
	if m.Level == FullAck || m.Reply == nil {
		return
	}
	// A topology is slowed down by the marks in its answer instead. If the answer were held, its records would stay in
	// progress for longer than an update waits.
	if slowest == nil || m.By != "" || m.Level == NoAck {
		th.answer(m.Reply, m.wait.withMarks(Acks{}), nil)
		return
	}
	slowest.heldAcks = append(slowest.heldAcks, heldAck{offset, m.Reply})
}

// isOverrun reports whether the thread must not store appends from outside the module.
func (th *Thread) isOverrun() bool {
	src := th.overrun
	return src != nil && src.paced && src.unbegun() >= pacedRecords
}

// settlePacing answers the appends whose records have begun, and ends the pacing of the sources that have caught up or
// are stuck.
func (s *stream) settlePacing() {
	th := s.t.th
	isStuck := s.books.Pending() > 0 && th.now-s.window.progressAt >= pacedMillis
	stillPaced := s.paced[:0]
	for _, src := range s.paced {
		src.paced = src.unbegun() > 0 && !src.blocked && !isStuck
		for len(src.heldAcks) > 0 && (src.heldAcks[0].offset < src.next || !src.paced) {
			th.answer(src.heldAcks[0].reply, Acks{}, nil)
			src.heldAcks[0], src.heldAcks = heldAck{}, src.heldAcks[1:]
		}
		if src.paced {
			stillPaced = append(stillPaced, src)
		}
	}
	s.paced = stillPaced
}

// releaseAcks passes all held answers of the thread to answer.
func (th *Thread) releaseAcks(answer func(to Reply, v any, err error)) {
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, s := range t.streams {
			for _, src := range s.paced {
				for _, held := range src.heldAcks {
					answer(held.reply, Acks{}, nil)
				}
				src.heldAcks = nil
			}
		}
	}
}
