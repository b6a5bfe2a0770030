package task

// backlog is a queue of the sources that have unread depot records. The topology serves these sources in order whenever
// it has capacity.
type backlog struct {
	queue  []int
	queued map[int]bool
}

// behind marks src as having unread records, by adding it to the backlog. It stays there until it has caught up.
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

// catchUpNext wakes the sources in the backlog, in round-robin order. The topology's free capacity limits how many are
// woken.
func (s *stream) catchUpNext() {
	b := &s.backlog
	if len(b.queue) == 0 {
		return
	}
	for n, woken := len(b.queue), 0; n > 0; n-- {
		src := &s.sources[b.queue[0]]
		if woken >= s.room(src) && len(s.paced) == 0 {
			return
		}
		b.queue = b.queue[1:]
		if src.next >= src.depot.Next() {
			delete(b.queued, src.index)
			continue
		}
		b.queue = append(b.queue, src.index)
		if !src.blocked && woken < s.room(src) {
			s.wake(src.index, s.t.th.now)
			woken++
		}
	}
}
