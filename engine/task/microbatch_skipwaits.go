package task

// skipWait fires the microbatch runner's timer early, and reports whether it did so.
//
// It always skips the pause between two microbatches. With skipBackoff, it also skips the pause before a retry. With
// forceTimeout, it makes a running attempt time out.
func (r *runner) skipWait(skipBackoff, forceTimeout bool) bool {
	th := r.m.t.th
	switch {
	case r.nextAttemptAt != 0 && (skipBackoff || r.tries == 0):
		th.timers.add(th.now, &runnerTimer{topology: r.m.index, at: r.nextAttemptAt})
	case r.step != resting && forceTimeout:
		r.deadline = th.now
		th.timers.add(th.now, &runnerTimer{topology: r.m.index})
	default:
		return false
	}
	return true
}

// fetchNow triggers an immediate fetch from each mirrored depot, instead of waiting for the next poll. It skips a
// mirror that is already fetching, has a read error or has a full buffer. It reports whether it triggered any fetch.
func (m *microbatch) fetchNow() (resumed bool) {
	th := m.t.th
	for i := range m.shares {
		if m.canFetch(&m.shares[i]) {
			th.timers.add(th.now, &pull{m.t.ID, m.index, i})
			resumed = true
		}
	}
	return resumed
}

func (m *microbatch) canFetch(s *sourceCursor) bool {
	if s.mirror == nil || s.mirror.fetching || s.mirror.readErr != nil {
		return false
	}
	s.mirror.dropBefore(s.next(m.over))
	return len(s.mirror.buffered) < m.t.options[s.Depot].MaxRecords
}

// CommittedMicrobatches returns the total number of committed microbatches, over all topologies that this thread
// coordinates.
func (th *Thread) CommittedMicrobatches() (n int64) {
	for m := range th.microbatches {
		if m.runner != nil {
			n += m.runner.ID
		}
	}
	return n
}

// SkipMicrobatchWaits fires the microbatch timers now, so that microbatches can run while a simulation's clock is
// frozen. It reports whether any timer fired.
//
// If skipBackoff is set, failed attempts are retried at once. If forceTimeout is set, running attempts time out.
func (th *Thread) SkipMicrobatchWaits(skipBackoff, forceTimeout bool) (skipped bool) {
	for m := range th.microbatches {
		if m.fetchNow() {
			skipped = true
		}
		if m.runner != nil && m.runner.skipWait(skipBackoff, forceTimeout) {
			skipped = true
		}
	}
	return skipped
}

// microbatches yields the state of every microbatch topology on every task of this thread.
func (th *Thread) microbatches(yield func(*microbatch) bool) {
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, m := range t.batches {
			if !yield(m) {
				return
			}
		}
	}
}

// HasPendingMicrobatch reports whether any microbatch that this thread coordinates is running or scheduled to run.
func (th *Thread) HasPendingMicrobatch() bool {
	for m := range th.microbatches {
		if r := m.runner; r != nil && (r.step != resting || r.nextAttemptAt != 0 && !r.Paused) {
			return true
		}
	}
	return false
}
