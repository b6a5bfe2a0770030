package status

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

func TestLaunchFailureIsNotALostQuorum(t *testing.T) {
	down := meta.Worker{State: meta.Down, Reason: "launch M: create task global *g on task 0: panic"}
	m := &meta.Module{Name: "M", State: meta.Running, Instances: []*meta.Instance{{
		Replication: 3, Workers: []meta.Worker{{State: meta.Down}},
		Replicas: [][]meta.Replica{{{ID: 1, Worker: down}, {ID: 2, Worker: down}, {ID: 3, Worker: meta.Worker{State: meta.Serving}}}},
	}}}
	for n := range 2 {
		m.Instances[0].Replicas[0][n].CannotRun = true
	}
	row := RowOf(m)
	text := row.Summary() + strings.Join(Advice(row.Groups, nil), " ") + Recovery(m).Text
	if !strings.HasPrefix(text, "is down: worker 0 cannot start") || strings.Contains(text, "rebuild") ||
		!strings.Contains(text, "--action update") {
		t.Error(text)
	}
}
