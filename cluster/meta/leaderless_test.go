package meta

import "testing"

// TestObservedIgnoresOlderReports checks that State.Observed ignores an outdated report about a worker. For example,
// once the leader has committed that a worker is Serving, an older report that it is Starting must have no effect.
func TestObservedIgnoresOlderReports(t *testing.T) {
	for _, c := range []struct {
		committed, reported WorkerState
		incarnation         uint64 // as reported; the cluster state always has incarnation 2
		want                WorkerState
	}{
		{Serving, Prepared, 2, Serving},
		{Serving, Starting, 2, Serving},
		{Down, Serving, 2, Down},
		{Serving, Down, 1, Serving},
		{Serving, Down, 2, Down},
		{Serving, Starting, 3, Starting},
		{Starting, Serving, 2, Serving},
		{Lost, Serving, 2, Serving},
	} {
		s := &State{Modules: map[string]*Module{"m": {Name: "m", State: Running, Instances: []*Instance{
			{Number: 1, Workers: []Worker{{Node: "a", State: c.committed, Incarnation: 2}}},
		}}}}
		seen, _ := s.Observed([]Report{{Module: "m", Instance: 1, State: c.reported, Incarnation: c.incarnation}}, nil)
		if got := seen.Modules["m"].Now().Workers[0].State; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
