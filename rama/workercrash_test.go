package rama_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestRecordsWhenAWorkerDies checks that a record is not retried when an unrelated worker crashes. The test blocks the
// task thread, so that the thread receives the record and the crash notification together.
func TestRecordsWhenAWorkerDies(t *testing.T) {
	blocked, unblock := make(chan bool), make(chan bool)
	c := NewCluster()
	defer c.Close()
	err := c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		s := topologies.Stream("count")
		s.DeclarePState("$$n", Long)
		s.Source("*in", "*v",
			Filter(Call(func(v string) bool {
				if v == "first" {
					blocked <- true
					<-unblock
				}
				return true
			}, "*v")),
			LocalTransform("$$n", NilToVal(0), Term(ops.Inc)),
		)
	}), Launch{Tasks: 1})
	if err != nil {
		t.Fatal(err)
	}
	in := c.Depot("M", "*in")
	fs := []*Future{in.AppendAsync(t.Context(), "first")}
	<-blocked
	for range 3 {
		fs = append(fs, in.AppendAsync(t.Context(), "later"))
	}
	part, err := Engine(c).(*engine.Cluster).Part("M")
	if err != nil {
		t.Fatal(err)
	}
	part.Deliver(&task.Broken{Task: 0})
	unblock <- true
	for _, f := range fs {
		if _, err := f.Wait(t.Context()); err != nil {
			t.Error(err)
		}
	}
	if n, err := c.PState("M", "$$n").SelectOne(t.Context()); n != int64(4) {
		t.Errorf("4 records are counted as %v, %v", n, err)
	}
}
