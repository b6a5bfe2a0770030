package task

// skipWait fires the runner's next timer now, and reports whether it fired one. The backoff after a failure is skipped
// only if retry is true. A running attempt is timed out only if timeOut is true.
func (r *runner) skipWait(retry, timeOut bool) bool {
	th := r.m.t.th
	switch {
	case r.due != 0 && (retry || r.tries == 0):
		th.timers.add(th.now, &runnerTimer{topology: r.m.index, at: r.due})
	case r.step != resting && timeOut:
		r.deadline = th.now
		th.timers.add(th.now, &runnerTimer{topology: r.m.index})
	default:
		return false
	}
	return true
}

// fetchNow resumes every paused mirror reader that has buffer space. It reports whether it resumed any.
func (m *microbatch) fetchNow() (resumed bool) {
	th := m.t.th
	for i := range m.shares {
		s := &m.shares[i]
		if s.mirror == nil || s.mirror.asking || s.mirror.readErr != nil {
			continue
		}
		if s.mirror.forget(s.next(m.over)); len(s.mirror.kept) < m.t.options[s.Depot].MaxRecords {
			th.timers.add(th.now, &pull{m.t.ID, m.index, i})
			resumed = true
		}
	}
	return resumed
}

// CommittedMicrobatches returns the total number of microbatches that the thread's runners have committed.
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
// If retry is true, it also skips retry backoffs. If timeOut is true, it also times out running attempts.
func (th *Thread) SkipMicrobatchWaits(retry, timeOut bool) (skipped bool) {
	for m := range th.microbatches {
		if m.fetchNow() {
			skipped = true
		}
		if m.runner != nil && m.runner.skipWait(retry, timeOut) {
			skipped = true
		}
	}
	return skipped
}

// microbatches yields each task's part of every microbatch topology.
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

// HasPendingMicrobatch reports whether a runner on the thread has an attempt that is running or scheduled.
func (th *Thread) HasPendingMicrobatch() bool {
	for m := range th.microbatches {
		if r := m.runner; r != nil && (r.step != resting || r.due != 0 && !r.Paused) {
			return true
		}
	}
	return false
}
