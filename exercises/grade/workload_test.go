package grade_test

import (
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/helpers"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

var sets = rama.Module("Sets", func(setup *rama.Setup, topologies *rama.Topologies) {
	s := topologies.Stream("core")
	s.DeclarePState("$$sets", rama.MapSchema(rama.Long, rama.SetSchema(rama.Long).Subindexed()))
	source := func(depot string, body ...rama.Stmt) {
		setup.DeclareDepot(depot, rama.HashBy(ops.Identity))
		s.Source(depot, "*k", body...)
	}
	next := func() rama.Stmt { return rama.DirectPartition(ops.Mod(ops.Inc(ops.CurrentTaskID()), 8)) }
	source("*serial", next(), next(), rama.DirectPartition(ops.CurrentTaskID()), next())
	source("*parallel", rama.AllPartition(), next())
	source("*fill", ops.Range(0, 5).Out("*i"),
		rama.LocalTransform("$$sets", rama.Key("*k"), rama.NoneElem, rama.TermVal("*i")))
	source("*drop", rama.LocalTransform("$$sets", rama.Key("*k"), rama.None))
})

func reportOf(t *testing.T, scenario func(w *grade.Workload)) *cost.Report {
	r := grade.Run(t.Context(), func(t *grade.T) { t.ReportCost(scenario) }, grade.Options{})
	if r.Cost == nil {
		t.Fatalf("no report: %+v", r)
	}
	return r.Cost
}

func TestSerialHopsAndRetainedRows(t *testing.T) {
	cases := []struct {
		depot      string
		hops, rows float64
	}{{"*serial", 3, 0}, {"*parallel", 2, 0}, {"*fill", 0, 6}, {"*fill", 0, 0}, {"*drop", 0, -6}}
	r := reportOf(t, func(w *grade.Workload) {
		w.Launch(sets, "sets")
		for _, c := range cases {
			w.Probe(c.depot, "record", func(i int) { w.Append(c.depot, i) })
		}
	})
	for i, c := range cases {
		if op := r.Operations[i]; op.SerialHops != c.hops || op.Lines[0].RowsRetained != c.rows {
			t.Errorf("want %+v, got %v serial hops and %+v", c, op.SerialHops, op.Lines)
		}
	}
}

func TestAwaitSubtractsIdleTicks(t *testing.T) {
	for _, microbatch := range []bool{false, true} {
		for _, every := range []time.Duration{700 * time.Millisecond, 7 * time.Second} {
			later := rama.Module("Later", func(setup *rama.Setup, topologies *rama.Topologies) {
				setup.DeclareDepot("*keys", rama.HashBy(ops.Identity))
				declare := func(s rama.Topology) rama.Stmt {
					s.DeclarePState("$$done", rama.MapSchema(rama.Long, rama.Bool))
					jobs := helpers.DeclareScheduler("$$jobs", setup, s, helpers.SchedulerOptions{Every: every})
					jobs.Handle("*k", rama.LocalTransform("$$done", rama.Key("*k"), rama.TermVal(true)))
					unused := helpers.DeclareScheduler("$$unused", setup, s, helpers.SchedulerOptions{Every: every * 3 / 2})
					unused.Handle("*k")
					return jobs.Schedule("*k", 0, "*k")
				}
				if microbatch {
					mb := topologies.Microbatch("core")
					mb.Source("*keys", "%keys", rama.Invoke("%keys").Out("*k"), declare(mb))
				} else {
					s := topologies.Stream("core")
					s.Source("*keys", "*k", declare(s))
				}
			})
			r := reportOf(t, func(w *grade.Workload) {
				w.Tasks = 2
				w.Launch(later, "keys")
				w.Probe("*keys", "key", func(i int) {
					w.Append("*keys", i)
					w.Await(time.Hour, func() bool { return w.Select("$$done", rama.Key(i))[0] != nil })
				})
				w.Probe("*keys (no wait)", "key", func(i int) { w.Append("*keys", i) })
			})
			for _, op := range r.Operations {
				if (op.Hops > 0) != op.Idle || (op.RowsWritten == 0) != op.Idle {
					t.Errorf("microbatch %v, ticks every %v: %s costs %v", microbatch, every, op.Name, op.Counts)
				}
			}
		}
	}
}

func TestWrongResultReplacesReport(t *testing.T) {
	r := reportOf(t, func(w *grade.Workload) {
		w.Launch(sets, "sets")
		w.Probe("*fill", "record", func(i int) { w.Append("*fill", i) })
		w.Count(w.Size/20, "$$sets", 1)
	})
	const want = "With 800 sets on 8 tasks, the size of $$sets[1] is wrong. Expected 40, but got 5."
	if len(r.Operations) > 0 || len(r.Notes) != 1 || r.Notes[0].Text != want {
		t.Errorf("got %+v", r)
	}
}
