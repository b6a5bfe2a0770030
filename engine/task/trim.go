package task

// trimming holds the times of the timers that trim a partition of a depot, or 0. An append sets due. retry is set while
// a topology holds records back, because no further append may come.
type trimming struct{ due, retry int64 }

// trimRetryMillis is the shortest time until a retry.
const trimRetryMillis = 1000

// trimNow trims a partition.
type trimNow struct{ task, depot int }

// Dest implements Message.
func (m *trimNow) Dest() int { return m.task }

func (m *trimNow) run(t *Task) { t.trim(m.depot) }

// trimLater sets the timer that trims a partition, if an option asks for trimming and no earlier timer is set.
// Appends set it, so that a simulation with idle depots ends.
func (t *Task) trimLater(depot int) {
	if t.options[depot].MaxEntries == 0 || t.depots[depot] == nil {
		return
	}
	if t.trims == nil {
		t.trims = make([]trimming, len(t.depots))
	}
	if due, at := &t.trims[depot].due, t.th.now+t.options[depot].TrimMillis; *due == 0 || at < *due {
		*due = at
		t.th.timers.add(at, &trimNow{t.ID, depot})
	}
}

// trim removes what is behind the newest records that are kept, and, unless options say otherwise,
// nothing that a topology has not processed.
func (t *Task) trim(depot int) {
	timers, now := &t.trims[depot], t.th.now
	if timers.due <= now {
		timers.due = 0
	}
	if timers.retry <= now {
		timers.retry = 0
	}
	d, o := t.depots[depot], &t.options[depot]
	if o.MaxEntries == 0 {
		return
	}
	wanted := d.End() - int64(float64(o.MaxEntries)*(1+o.Excess))
	before := wanted
	for _, s := range t.streams {
		for i := range s.sources {
			if s.sources[i].Depot != depot || !o.Coordinate {
				continue
			}
			if next, _ := s.books.Progress(i); next < before {
				before = next
			}
		}
	}
	for _, m := range t.batches {
		for i := range m.shares {
			if s := &m.shares[i]; s.Depot == depot && o.Coordinate {
				before = min(before, s.next(m.over))
			}
		}
	}
	if at := now + max(o.TrimMillis, trimRetryMillis); max(before, d.Start()) < wanted &&
		(timers.retry == 0 || at < timers.retry) {
		timers.retry = at
		t.th.timers.addIdle(at, &trimNow{t.ID, depot})
	}
	if before > d.Start() {
		d.Trim(t.th.batch, before)
	}
	for _, s := range t.streams {
		for i := range s.sources {
			if s.sources[i].Depot == depot {
				s.jump(&s.sources[i], before)
			}
		}
	}
}

// jump makes a source that lags behind what was trimmed go on with what is there. Of records that are
// being processed the attempt goes on.
func (s *stream) jump(src *source, to int64) {
	if next, _ := s.books.Progress(src.index); next >= to {
		return
	}
	s.touch()
	for o := range src.failing {
		if o < to {
			delete(src.failing, o)
		}
	}
	s.books.Jump(src.index, to)
	if src.next < to {
		src.next = to
		src.blocked, src.retryAt = false, 0
	}
	s.more(src)
}
