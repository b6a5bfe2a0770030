package task

// skipWait makes the runner's next timer due now, and reports whether it had one. retry allows that for the retry of
// a failed microbatch, and timeOut for the timeout of a running attempt.
func (r *runner) skipWait(retry, timeOut bool) bool {
	th := r.m.t.th
	switch {
	case r.due != 0 && (retry || r.tries == 0):
		th.timers.add(th.now, &lead{topology: r.m.index, at: r.due})
	case r.step != resting && timeOut:
		r.patience = th.now
		th.timers.add(th.now, &lead{topology: r.m.index})
	default:
		return false
	}
	return true
}

// fetchNow resumes the fetches from mirrors that are waiting for a timer although they have room for more records. It
// reports whether there were any.
func (m *microbatch) fetchNow() (resumed bool) {
	th := m.t.th
	for i := range m.shares {
		s := &m.shares[i]
		if s.mirror == nil || s.mirror.asking || s.mirror.hole != nil {
			continue
		}
		if s.mirror.forget(s.next(m.over)); len(s.mirror.kept) < m.t.options[s.Depot].MaxRecords {
			th.timers.add(th.now, &pull{m.t.ID, m.index, i})
			resumed = true
		}
	}
	return resumed
}
