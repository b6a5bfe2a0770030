package clustertest_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// A worker without task 0 does not store which microbatch was committed last.
func TestBacklogOfAPausedTopologyAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		c, err := clustertest.New(t.TempDir(), 2, func(string) {})
		must(err)
		defer c.Close()
		m, err := ramabridge.Module(Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*d", PartitionBy(func(any, int) int { return 1 }))
			mb := topologies.Microbatch("last")
			mb.DeclarePState("$$last", Long)
			mb.Source("*d", "%mb", Invoke("%mb").Out("*n"), LocalTransform("$$last", TermVal("*n")))
		}))
		must(err)
		must(c.Launch(t.Context(), m, engine.Launch{Tasks: 2, Threads: 2}))
		appendRecords := func(n int64) {
			for i := range n {
				p, err := c.Append("M", "*d", i, task.AppendAck)
				must(err)
				_, err = p.Wait(t.Context())
				must(err)
			}
		}
		appendRecords(10)
		must(c.WaitForMicrobatch(t.Context(), "M", "last", 10))
		must(c.PauseMicrobatch(t.Context(), "M", "last", true))
		appendRecords(3)
		must(c.Restart(t.Context(), "M", 1))
		time.Sleep(time.Minute) // virtual time

		reports := make(chan task.Stats, 1)
		c.Parts("M")[1].Deliver(&task.Measure{Task: 1, Report: func(s task.Stats) { reports <- s }})
		if got := (<-reports).Topologies[0].Behind; got != 3 {
			t.Errorf("the backlog is %d, want 3", got)
		}
	})
}
