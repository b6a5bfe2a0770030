package status

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

func TestBacklogOfBlockedThreadIsPartial(t *testing.T) {
	m := &meta.Module{Instances: []*meta.Instance{{Workers: make([]meta.Worker, 1)}}}
	for _, late := range []bool{false, true} {
		w := telemetry.Worker{Topologies: make([]telemetry.Topology, 1), Threads: []task.Stats{{}, {Late: late}}}
		if got := topologiesOf(m, []telemetry.Worker{w})[0]; got.Partial != late || got.Silent {
			t.Errorf("with Late = %v, got %+v", late, got)
		}
	}
}
