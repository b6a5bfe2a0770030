package clusterview

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakecluster"
)

// TestClusterChanges checks that comparing two cluster snapshots reveals what happened to nodes and workers in between.
// This includes a worker that exited and has already restarted.
func TestClusterChanges(t *testing.T) {
	for _, c := range []struct {
		name  string
		steps []func(*Snapshot, *meta.Module)
		want  string
	}{
		{"nothing", []func(*Snapshot, *meta.Module){setWorker(0, meta.Serving, 1, "")}, ""},
		{"a worker that is back at once", []func(*Snapshot, *meta.Module){setWorker(0, meta.Serving, 2, "")},
			"!worker 0 of Words on node1 exited: restarting|worker 0 of Words restarted"},
		{"a worker that does not come up", []func(*Snapshot, *meta.Module){
			setWorker(0, meta.Down, 1, "no disk"), setWorker(0, meta.Starting, 2, "no disk"),
			setWorker(0, meta.Down, 2, "still none"), setWorker(0, meta.Serving, 3, "")},
			"!worker 0 of Words on node1 exited: no disk|!worker 0 of Words on node1 exited: still none|worker 0 of Words restarted"},
		{"a node that comes, leaves and is forgotten", []func(*Snapshot, *meta.Module){
			func(s *Snapshot, _ *meta.Module) {
				s.Nodes = append(s.Nodes, api.Node{Name: "node4", State: "alive"})
			},
			func(s *Snapshot, _ *meta.Module) { s.Nodes[3].State = "left" },
			func(s *Snapshot, _ *meta.Module) { s.Nodes = s.Nodes[:3] }},
			"node4 joined|node4 left the cluster"},
	} {
		prev, failedWorkers, got := healthy(), map[workerKey]bool{}, []string{}
		for i, step := range c.steps {
			now := nextSnapshot(prev, i+1, step)
			for _, n := range diffSnapshots(prev, now, failedWorkers) {
				if n.bad {
					n.Text = "!" + n.Text
				}
				got = append(got, n.Text)
			}
			prev = now
		}
		if text := strings.Join(got, "|"); text != c.want {
			t.Errorf("%s: %s, want %s", c.name, text, c.want)
		}
	}
}

// healthy returns a snapshot of the healthy cluster that fakecluster.Cluster describes.
func healthy() Snapshot {
	nodes, state := fakecluster.Cluster()
	return Snapshot{At: fakecluster.Clock(0), Nodes: nodes, State: state}
}

// nextSnapshot returns a changed copy of prev, with the timestamp fakecluster.Clock(seconds).
func nextSnapshot(prev Snapshot, seconds int, change func(now *Snapshot, words *meta.Module)) Snapshot {
	now := Snapshot{At: fakecluster.Clock(seconds), Nodes: append([]api.Node{}, prev.Nodes...)}
	now.State = fakecluster.NextState(prev.State)
	change(&now, now.State.Modules["Words"])
	return now
}

func setWorker(n int, state meta.WorkerState, incarnation uint64, reason string) func(*Snapshot, *meta.Module) {
	return func(_ *Snapshot, words *meta.Module) {
		w := &words.Instances[0].Workers[n]
		w.State, w.Incarnation, w.Reason = state, incarnation, reason
	}
}
