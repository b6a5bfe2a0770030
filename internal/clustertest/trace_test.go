package clustertest_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// traceCluster launches a module in two workers. The module's topology visits every task for each record, starting with
// the task that stores the record.
func traceCluster(t *testing.T) *clustertest.Cluster {
	t.Helper()
	m, err := ramabridge.Module(Module("Around", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("goes")
		s.DeclarePState("$$seen", MapSchema(Long, Long))
		visit := func(task int) []Stmt {
			return []Stmt{DirectPartition(task), LocalTransform("$$seen", Key(task), TermVal("*n"))}
		}
		s.Source("*in", "*n", slices.Concat(visit(0), visit(1), visit(2), visit(3))...)
	}))
	if err != nil {
		t.Fatal(err)
	}
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 4, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	return c
}

// awaitTrace polls a record's trace until done returns true, and returns that trace. Polling is needed because a worker
// may publish its part of the trace after the append is acknowledged.
func awaitTrace(
	t *testing.T, c *clustertest.Cluster, record trace.Record, done func(w telemetry.Way) bool,
) telemetry.Way {
	t.Helper()
	for end := time.Now().Add(suite.Patience); ; time.Sleep(time.Millisecond) {
		traces, err := c.Traces(t.Context(), "Around", record)
		if err != nil {
			t.Fatal(err)
		}
		w := telemetry.WayOf(traces)
		if done(w) {
			return w
		}
		if time.Now().After(end) {
			t.Fatalf("the trace does not become whole: %+v", w)
		}
	}
}

// TestTraceOverWorkers checks that when two workers process a record, the record's trace includes the steps of both.
func TestTraceOverWorkers(t *testing.T) {
	c := traceCluster(t)
	click := func(n int) {
		t.Helper()
		p, err := c.Append("Around", "*in", int64(n), task.FullAck)
		if err == nil {
			_, err = p.Wait(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	click(0)
	if err := c.SetOption(t.Context(), "Around", "*in", "depot.trace.one.in", int64(1)); err != nil {
		t.Fatal(err)
	}
	click(1)
	traces, err := c.Traces(t.Context(), "Around", trace.Record{})
	latest := telemetry.Latest(traces)
	if err != nil || len(latest) != 1 || latest[0].Depot != "*in" || latest[0].Failed() != "" {
		t.Fatalf("the latest traces are %+v, %v", latest, err)
	}
	w := awaitTrace(t, c, latest[0].Record, func(w telemetry.Way) bool {
		n := 0
		for _, s := range w.Steps {
			if s.Kind == trace.Store {
				n++
			}
		}
		return n == 4
	})
	var events []string
	steps := map[uint64]telemetry.Step{}
	for _, s := range w.Steps {
		steps[s.ID] = s
	}
	for _, s := range w.Steps {
		if s.Worker != s.Task%2 {
			t.Errorf("worker %d tells of task %d", s.Worker, s.Task)
		}
		if from, ok := steps[s.Parent]; s.Kind != trace.Append && (!ok || s.Began < from.Began) {
			t.Errorf("%+v does not follow on %+v", s, from)
		}
		if s.Kind == trace.Event {
			events = append(events, fmt.Sprint(s.Task))
		}
	}
	if want := []string{fmt.Sprint(w.Partition), "0", "1", "2", "3"}; !slices.Equal(events, want) {
		t.Errorf("its events ran on %v, want %v", events, want)
	}
	if err := c.SetOption(t.Context(), "Around", "*in", "depot.trace.one.in", int64(0)); err != nil {
		t.Fatal(err)
	}
	click(2)
	if traces, err = c.Traces(t.Context(), "Around", trace.Record{}); err != nil || len(telemetry.Latest(traces)) != 1 {
		t.Errorf("there is a trace of a record that is not traced: %+v, %v", traces, err)
	}
}
