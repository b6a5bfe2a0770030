package task

// IsBrief reports whether the read m can be answered quickly and without side effects. That is the case if no timer is
// due, the PState is not migrating, and the path is a simple lookup that calls no function.
func (th *Thread) IsBrief(m *Select, now int64) bool {
	if at, timed := th.NextTimer(); timed && at <= now {
		return false
	}
	p := th.tasks[m.Task].pstates[m.PState]
	return p != nil && !p.Migrating() && m.Path.IsLookup()
}
