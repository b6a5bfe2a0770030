package task

// backlog is a queue of the sources that have unread depot records. The topology serves these sources in order whenever
// it has capacity.
type backlog struct {
	queue  []int
	queued map[int]bool
}

// The behind method adds src to the queue of sources that have unread records. A source stays in the queue until all of
// its records have been read.
func (s *stream) behind(src *source) {
	if s.backlog.queued[src.index] {
		return
	}
	if s.backlog.queued == nil {
		s.backlog.queued = map[int]bool{}
	}
	s.backlog.queued[src.index] = true
	s.backlog.queue = append(s.backlog.queue, src.index)
}

// catchUpNext wakes the sources that have unread records, in round-robin order. It stops at the topology's capacity: if
// there is room for 3 more records, it wakes at most 3 sources.
func (s *stream) catchUpNext() {
	b := &s.backlog
	if len(b.queue) == 0 {
		return
	}
	for n, capacity := len(b.queue), s.room(); n > 0 && capacity > 0; n-- {
		src := &s.sources[b.queue[0]]
		b.queue = b.queue[1:]
		if src.next >= src.depot.Next() {
			delete(b.queued, src.index)
			continue
		}
		b.queue = append(b.queue, src.index)
		if !src.blocked {
			s.wake(src.index, s.t.th.now)
			capacity--
		}
	}
}
