package meta

import (
	"maps"
	"slices"
)

// Observed returns a copy of the state for use while there is no leader. It applies the given reports, which could not
// be committed, and marks the workers on the lost nodes as Lost. Only the workers change: the version stays the same,
// and no operation advances. The second result lists the reports that changed something.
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
		// Ignore the reports during an operation, because only the lead conductor may then decide which workers serve.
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
			seen := Worker{Node: w.Node, State: r.State, Address: r.Address, Incarnation: r.Incarnation, Reason: r.Reason}
			if !r.precedes(*w) && seen != *w {
				*w, used = seen, append(used, r)
			}
		}
	}
	return &next, used
}

// observe applies the report of a replica, and reports whether that made a difference.
func (i *Instance) observe(r *Report) bool {
	x := i.replica(r)
	if x == nil || r.precedes(x.Worker) {
		return false
	}
	earlier := r.Leads.Term == x.Leads.Term &&
		slices.Index(lifecycle, r.Leads.State) < slices.Index(lifecycle, x.Leads.State)
	if r.Incarnation == x.Incarnation && (r.Led < x.Leads.Term || earlier) {
		return false
	}
	before := *x
	x.applyReport(r)
	i.derive(r.Worker)
	return *x != before
}

// lifecycle orders the states of one process. Lost is not among them, because a lost worker can return.
var lifecycle = []WorkerState{Starting, Prepared, Copied, Serving, Down, Ended}

// precedes reports whether a report is older than a worker's committed state. That can happen because uncommitted
// reports remain in use for a moment after a leader is elected.
func (r Report) precedes(w Worker) bool {
	return r.Incarnation < w.Incarnation ||
		r.Incarnation == w.Incarnation && slices.Index(lifecycle, r.State) < slices.Index(lifecycle, w.State)
}
