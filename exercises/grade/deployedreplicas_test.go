package grade

import (
	"slices"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

func TestReplicas(t *testing.T) {
	on := func(node string, state meta.WorkerState) meta.Worker { return meta.Worker{Node: node, State: state} }
	i := &meta.Instance{Replication: 3, Replicas: [][]meta.Replica{
		{{Worker: on("a", meta.Serving)}, {Worker: on("b", meta.Lost)}, {Worker: on("c", meta.Serving), Damaged: true}},
		{{Worker: on("a", meta.Serving), Joining: true}, {Worker: on("b", meta.Serving), Leaving: true}},
	}}
	d := newDeployed(nil, nil, &meta.State{Modules: map[string]*meta.Module{
		"M": {Name: "M", Instances: []*meta.Instance{i}}, "Failed": {Name: "Failed"},
	}})
	want := []Replica{{0, "a", true}, {0, "b", false}, {0, "c", false}, {1, "a", false}, {1, "b", false}}
	if factor, got := d.Replicas("M"); factor != 3 || !slices.Equal(got, want) {
		t.Errorf("got factor %d and %v, want 3 and %v", factor, got, want)
	}
	for _, module := range []string{"Failed", "Missing"} {
		if factor, got := d.Replicas(module); factor != 0 || got != nil {
			t.Errorf("%s has factor %d and %v", module, factor, got)
		}
		if _, err := d.Leaders(module); err == nil {
			t.Errorf("%s has leaders", module)
		}
	}
}

// TestChanges checks that Changes lists only a module's successful operations, starting at its latest launch or
// restore.
func TestChanges(t *testing.T) {
	at := time.Unix(7, 0)
	done := func(module, what, failed string) meta.Operation {
		return meta.Operation{What: what, Module: module, At: at, Ended: &at, Failed: failed}
	}
	d := newDeployed(nil, nil, &meta.State{Log: []meta.Operation{
		done("M", "launch", ""), done("M", "destroy", ""), done("M", "restore", ""), done("Other", "launch", ""),
		done("M", "update", "no disk"), done("M", "move replicas off node a", ""), {What: "update", Module: "M"},
	}})
	want := []Change{{"restore", at}, {"move replicas off node a", at}}
	if got := d.Changes("M"); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
