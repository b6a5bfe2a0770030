package status

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type unavailableDepots struct{}

func (unavailableDepots) Partitions(context.Context, string, string) ([]engine.Partition, error) {
	return nil, errors.New("no response")
}

// TestLagsOf checks that each kind of topology reports its lag per partition, including for a mirrored depot. An
// unknown lag must be null, not 0.
func TestLagsOf(t *testing.T) {
	c, err := engine.New(engine.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	readers := func(topologies *rama.Topologies, depot string) {
		topologies.Stream("stream").Source(depot, "*n", rama.If(ops.Eq("*n", 2), rama.Throw("no")))
		topologies.Microbatch("batch").Source(depot, "%in", rama.Invoke("%in").Out("*n"))
	}
	launch := func(name string, tasks int, declare func(*rama.Setup, *rama.Topologies)) {
		m, err := ramabridge.Module(rama.Module(name, declare))
		if err == nil {
			err = c.Launch(t.Context(), m, engine.Launch{Tasks: tasks, Threads: 2})
		}
		if err == nil {
			err = c.PauseMicrobatch(t.Context(), name, "batch", true)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	launch("Owner", 4, func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.DeclareDepot("*in", rama.PartitionBy(func(n any, _ int) int { return int(n.(int64)) }))
		readers(topologies, "*in")
	})
	launch("Reader", 2, func(setup *rama.Setup, topologies *rama.Topologies) {
		setup.MirrorDepot("*far", "Owner", "*in")
		readers(topologies, "*far")
	})
	for _, n := range []int64{0, 2, 3, 3, 3} {
		p, err := c.Append("Owner", "*in", n, task.AppendAck)
		if err == nil {
			_, err = p.Wait(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	lags := func(module string, depots Depots, change func(w *telemetry.Worker)) string {
		part, err := c.Part(module)
		if err != nil {
			t.Fatal(err)
		}
		w := telemetry.Worker{Up: time.Second}.Of(part)
		change(&w)
		out := ""
		for _, l := range LagsOf(t.Context(), depots, part.Program, []telemetry.Worker{w}) {
			b, _ := json.Marshal(l.Partitions)
			out += fmt.Sprintf("%s %s %d %v;", l.Topology, b, l.Total, l.Partial)
		}
		return out
	}
	same := func(*telemetry.Worker) {}
	for _, module := range []string{"Owner", "Reader"} {
		suite.Eventually(t, module+" lags", func() bool {
			return lags(module, c, same) == "stream [0,0,1,0] 1 false;batch [1,0,1,3] 5 false;"
		})
	}
	if got := lags("Reader", unavailableDepots{}, same); got != "stream [] 0 true;batch [] 0 true;" {
		t.Error("without the owner:", got)
	}
	blocked := func(w *telemetry.Worker) { w.Threads[0].Late, w.Threads[1].Late = true, true }
	want := "stream [null,null,null,null] 0 true;batch [null,null,null,null] 0 true;"
	if got := lags("Owner", c, blocked); got != want {
		t.Error("with blocked threads:", got)
	}
}
