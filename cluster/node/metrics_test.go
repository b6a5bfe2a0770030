package node

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// TestWithServingCounts checks that a module's total memory counts only serving workers. In the test, two workers are
// serving and one is lost.
func TestWithServingCounts(t *testing.T) {
	in := &meta.Instance{Workers: []meta.Worker{{State: meta.Serving}, {State: meta.Lost}, {State: meta.Serving}}}
	s := &meta.State{Modules: map[string]*meta.Module{"M": {Instances: []*meta.Instance{in}}}}
	w := telemetry.Worker{Module: "M", Workers: 3, Up: 10_000_000_000, Memory: 30 << 10, Threads: []task.Stats{{}}}
	other := w
	other.Worker = 2
	sum := telemetry.Point{}
	for _, w := range withServingCounts(s, []telemetry.Worker{w, other, {Module: "Gone", Workers: 1}})[:2] {
		sum = sum.Plus(w.Since(nil, "node1")[telemetry.OfModule("M")])
	}
	if got := sum.Load().Memory; got != 60<<10 {
		t.Errorf("two workers with 30 kB each have %v bytes", got)
	}
}
