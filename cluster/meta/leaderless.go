package meta

import (
	"maps"
	"slices"
)

// Observed estimates the cluster's state while there is no leader to commit changes. The estimate is a copy of s with
// the reports applied and the lost nodes' workers marked Lost. Neither the Version nor any deployment advances.
//
// The second result lists the reports that had an effect.
func (s *State) Observed(reports []Report, lost []string) (*State, []Report) {
	next := *s
	next.Modules = maps.Clone(s.Modules)
	d := &draft{State: &next}
	var used []Report
	for _, name := range slices.Sorted(maps.Keys(s.Modules)) {
		m, _ := d.edit(name) // cannot fail, because the module exists
		for _, i := range m.Instances {
			for _, node := range lost {
				i.markLost(m, node)
			}
		}
		// Ignore the workers' reports while the module is being launched, updated or scaled. During those operations,
		// only the lead conductor may decide which workers serve.
		if m.State != Running {
			continue
		}
		for _, r := range reports {
			if r.Instance != m.Now().Number || r.Worker < 0 || r.Worker >= len(m.Now().Workers) {
				continue
			}
			if m.Now().Replicated() {
				if m.Now().observe(&r) {
					used = append(used, r)
				}
				continue
			}
			w := &m.Now().Workers[r.Worker]
			reported := Worker{
				Node: w.Node, State: r.State, Address: r.Address, Incarnation: r.Incarnation, Reason: r.Reason,
			}
			if !r.precedes(*w) && reported != *w {
				*w, used = reported, append(used, r)
			}
		}
	}
	return &next, used
}

// observe applies a replica's report to i, without waiting for the conductors to commit the report. It returns true if
// anything changed.
func (i *Instance) observe(r *Report) bool {
	x := i.replica(r)
	if x == nil || r.precedes(x.Worker) {
		return false
	}
	stale := r.Leads.Term == x.Leads.Term &&
		slices.Index(lifecycle, r.Leads.State) < slices.Index(lifecycle, x.Leads.State)
	if r.Incarnation == x.Incarnation && (r.Led < x.Leads.Term || stale) {
		return false
	}
	before := *x
	x.applyReport(r)
	i.deriveWorker(r.Worker)
	return *x != before
}

// lifecycle lists the states of a worker process in chronological order. Lost has no place in this order, because a
// lost worker can become reachable again.
var lifecycle = []WorkerState{Starting, Prepared, Copied, Serving, Down, Ended}

// precedes reports whether r is out of date, because the worker w has since restarted or reached a later state.
//
// While the conductors have no leader, and briefly after an election, nodes act on uncommitted reports. Such a report
// must not override newer, committed state.
func (r Report) precedes(w Worker) bool {
	return r.Incarnation < w.Incarnation ||
		r.Incarnation == w.Incarnation && slices.Index(lifecycle, r.State) < slices.Index(lifecycle, w.State)
}
