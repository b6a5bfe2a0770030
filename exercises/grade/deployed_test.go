package grade

import (
	"fmt"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// TestDeployedNodes checks that newDeployed merges the list of local processes with the cluster's member list. node3 is
// missing from the member list, so it must be reported as failed.
func TestDeployedNodes(t *testing.T) {
	nodes := []*local.Node{{Name: "node1", PID: 7}, {Name: "node2", PID: 8, Paused: true}, {Name: "node3"}}
	seen := []api.Node{{Name: "node1", State: "alive", Leader: true}, {Name: "node2", State: "alive"}}
	d := newDeployed(nodes, seen, &meta.State{})
	got := fmt.Sprintf("%+v", d.Nodes)
	want := "[{Name:node1 State:alive Leads:true Runs:true Paused:false Cut:false} " +
		"{Name:node2 State:alive Leads:false Runs:true Paused:true Cut:false} " +
		"{Name:node3 State:failed Leads:false Runs:false Paused:false Cut:false}]"
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if !lacksQuorum(nodes) || lacksQuorum(nodes[:1]) {
		t.Error("one of three nodes can lead, or one alone cannot")
	}
}

// TestReturned checks DeployedModule.Returned, the number of worker restarts. Launches, updates and scaling must not
// count as restarts.
func TestReturned(t *testing.T) {
	ended := time.Now()
	done := func(what ...string) (out []meta.Operation) {
		for _, w := range what {
			out = append(out, meta.Operation{What: w, Module: "M", Ended: &ended})
		}
		return out
	}
	failed := done("update")
	failed[0].Failed = "no disk"
	for _, c := range []struct {
		epochs []uint64
		log    []meta.Operation
		want   int
	}{
		{[]uint64{2, 2}, done("launch"), 0},
		{[]uint64{2, 3}, done("launch"), 1},
		{[]uint64{4, 4}, done("launch", "update"), 0},
		{[]uint64{7, 6}, done("launch", "set option depot.max to 3", "update", "scale to 4 threads in 3 workers"), 1},
		{[]uint64{2}, done("launch", "update", "destroy", "launch"), 0},
		{[]uint64{2}, append(done("launch"), failed...), 0},
		{[]uint64{1}, []meta.Operation{{What: "launch", Module: "M"}}, 0},
	} {
		i := &meta.Instance{Tasks: 4, Threads: len(c.epochs), Workers: []meta.Worker{{Node: "node1", State: "running"}}}
		for _, e := range c.epochs {
			i.Assignments = append(i.Assignments, meta.Assignment{Epoch: e})
		}
		m := &meta.Module{Name: "M", State: meta.Running, Instances: []*meta.Instance{i}}
		d := newDeployed(nil, nil, &meta.State{Modules: map[string]*meta.Module{"M": m}, Log: c.log})
		if got := d.Module("M"); got == nil || got.Returned != c.want {
			t.Errorf("epochs %v after %v: %+v, want %d", c.epochs, c.log, got, c.want)
		}
	}
}
