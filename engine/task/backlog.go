package task

// backlog is a queue of the sources that have unread depot records. The topology serves these sources in order whenever
// it has capacity.
type backlog struct {
	queue  []int
	queued map[int]bool
}

// behind queues src as a source with unread records. The source stays in the backlog until it has caught up.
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

// catchUpNext resumes the sources that have unread records, in round-robin order. If the topology has capacity for n
// more records, at most n sources are resumed.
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
