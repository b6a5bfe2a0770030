package task

// skipWait makes the runner's next timer fire now, and reports whether there was one. Two timers are included only on
// request: the retry flag includes the backoff after a failure, and the timeOut flag includes the timeout of a running
// attempt.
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

// fetchNow immediately resumes the paused mirror readers that have buffer space, and reports whether there were any.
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

// SkipMicrobatchWaits makes the timers of the microbatch topologies fire now, and reports whether there were any. It
// lets microbatches run while a simulation's clock is stopped. The two flags also include retry backoffs and attempt
// timeouts.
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
