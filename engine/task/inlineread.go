package task

// IsBrief reports whether m can run as a short turn without side effects. This requires that no timer is due, that the
// PState is not migrating, and that the path is a simple lookup that calls no function.
func (th *Thread) IsBrief(m *Select, now int64) bool {
	if at, timed := th.timers.next(); timed && at <= now {
		return false
	}
	p := th.tasks[m.Task].pstates[m.PState]
	return p != nil && !p.Migrating() && m.Path.IsLookup()
}
