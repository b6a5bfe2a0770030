package tui

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// From one sight to the next it is told what became of nodes and workers, also of one that was not seen to be down.
func TestClusterChanges(t *testing.T) {
	for _, c := range []struct {
		name  string
		steps []func(*ClusterSight, *meta.Module)
		want  string
	}{
		{"nothing", []func(*ClusterSight, *meta.Module){setWorker(0, meta.Serving, 1, "")}, ""},
		{"a worker that is back at once", []func(*ClusterSight, *meta.Module){setWorker(0, meta.Serving, 2, "")},
			"!worker 0 of Words on node1 exited: restarting|worker 0 of Words restarted"},
		{"a worker that does not come up", []func(*ClusterSight, *meta.Module){
			setWorker(0, meta.Down, 1, "no disk"), setWorker(0, meta.Starting, 2, "no disk"),
			setWorker(0, meta.Down, 2, "still none"), setWorker(0, meta.Serving, 3, "")},
			"!worker 0 of Words on node1 exited: no disk|!worker 0 of Words on node1 exited: still none|worker 0 of Words restarted"},
		{"a node that comes, leaves and is forgotten", []func(*ClusterSight, *meta.Module){
			func(s *ClusterSight, _ *meta.Module) {
				s.Nodes = append(s.Nodes, api.Node{Name: "node4", State: "alive"})
			},
			func(s *ClusterSight, _ *meta.Module) { s.Nodes[3].State = "left" },
			func(s *ClusterSight, _ *meta.Module) { s.Nodes = s.Nodes[:3] }},
			"node4 joined|node4 left the cluster"},
	} {
		was, fell, got := healthy(), map[workerKey]bool{}, []string{}
		for i, step := range c.steps {
			now := nextSnapshot(was, i+1, step)
			for _, n := range changes(was, now, fell) {
				if n.bad {
					n.text = "!" + n.text
				}
				got = append(got, n.text)
			}
			was = now
		}
		if text := strings.Join(got, "|"); text != c.want {
			t.Errorf("%s: %s, want %s", c.name, text, c.want)
		}
	}
}

// healthy returns a snapshot of tuitest.Cluster.
func healthy() ClusterSight {
	nodes, state := tuitest.Cluster()
	return ClusterSight{At: tuitest.Clock(0), Nodes: nodes, State: state}
}

// nextSnapshot returns a copy of a snapshot, taken at second s, to which change has been applied.
func nextSnapshot(was ClusterSight, s int, change func(now *ClusterSight, words *meta.Module)) ClusterSight {
	now := ClusterSight{At: tuitest.Clock(s), Nodes: append([]api.Node{}, was.Nodes...)}
	now.State = tuitest.NextState(was.State)
	change(&now, now.State.Modules["Words"])
	return now
}

func setWorker(n int, state meta.WorkerState, incarnation uint64, reason string) func(*ClusterSight, *meta.Module) {
	return func(_ *ClusterSight, words *meta.Module) {
		w := &words.Instances[0].Workers[n]
		w.State, w.Incarnation, w.Reason = state, incarnation, reason
	}
}
