package rama_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestStats checks that threads report the counters and backlogs of their tasks and topologies.
func TestStats(t *testing.T) {
	c := NewCluster()
	defer c.Close()
	blocked, unblock := make(chan bool), make(chan bool)
	// failValue is the record that makes the topology fail. It must not share a batch with the record 100, which blocks
	// the topology, so choose a value that goes to another task.
	failValue := int64(101)
	for value.TaskOf(failValue, 4) == value.TaskOf(int64(100), 4) {
		failValue++
	}
	err := c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy(ops.Identity))
		s := topologies.Stream("stream")
		s.DeclarePState("$$p", MapSchema(Long, Long))
		s.Source("*in", "*n",
			If(ops.Eq("*n", 0), Call(func() { time.Sleep(time.Millisecond) })), // so that even a coarse clock advances
			If(ops.Eq("*n", 100), Call(func() { blocked <- true; <-unblock })),
			If(ops.Eq("*n", failValue), Throw("no")),
			DirectPartition(0),
			LocalTransform("$$p", Key("*n"), TermVal(1)),
			LocalTransform("$$p", Key("*n"), TermVal(2)))
		m := topologies.Microbatch("microbatch")
		m.Source("*in", "%in", Invoke("%in").Out("*n"))
		topologies.Query("query", In("*n"), "*all", OriginPartition(), aggs.Sum("*n").Out("*all"))
	}), Launch{Tasks: 4, Threads: 2})
	if err != nil {
		t.Fatal(err)
	}
	part, err := Engine(c).(*engine.Cluster).Part("M")
	if err != nil {
		t.Fatal(err)
	}
	sum := func(timeout time.Duration) (all [3]task.TopologyStats, events int64, appended, late int) {
		for _, th := range part.Stats(timeout) {
			for i := range th.Topologies {
				all[i].Plus(&th.Topologies[i])
			}
			for _, one := range th.Tasks {
				events += one.Events
			}
			appended += int(th.Depots[0].Appended)
			if th.Late {
				late++
			}
		}
		return all, events, appended, late
	}
	in := c.Depot("M", "*in")
	for n := range 20 {
		if _, err := in.Append(t.Context(), n); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.WaitForMicrobatch(t.Context(), "M", "microbatch", 20); err != nil {
		t.Fatal(err)
	}
	if all, _, _, _ := sum(time.Minute); all[1].Behind != 0 {
		t.Errorf("%d records wait for the microbatch topology, which has processed all", all[1].Behind)
	}
	if _, err := c.Query("M", "query").Invoke(t.Context(), 3); err != nil {
		t.Fatal(err)
	}
	if _, err := in.Append(t.Context(), failValue); err == nil {
		t.Fatal("what fails is appended")
	}
	all, events, appended, late := sum(time.Minute)
	s, m, q := all[0], all[1], all[2]
	if s.Records != 20 || s.Writes != 40 || s.Hops < 20 || s.Events < 41 || s.Failed < 1 || s.Failing != 1 || s.Behind != 1 ||
		s.Took.Count() != 20 || s.Took.Sum <= 0 {
		t.Errorf("the stream topology has counted %+v", s)
	}
	if m.Records < 20 || m.Took.Count() < 1 || q.Records != 1 || q.Took.Count() != 1 {
		t.Errorf("the others have counted %+v, %+v", m, q)
	}
	if appended != 21 || events < 60 || late != 0 {
		t.Errorf("%d records, %d events, %d threads late", appended, events, late)
	}

	// Block a thread, so that it cannot answer Stats in time. Stats must mark the thread as Late, and report the
	// thread's last known counters.
	slow := in.AppendAsync(t.Context(), 100)
	<-blocked
	if all, _, appended, late := sum(time.Millisecond); late == 0 || appended != 21 || all[0].Records != 20 {
		t.Errorf("%d threads late, %d records, %+v", late, appended, all[0])
	}
	// Retry the check, because on a busy machine even a thread that is not blocked can be reported as Late.
	eventually(t, func() error {
		for _, th := range part.Stats(time.Millisecond) {
			if d := th.Doing; th.Late && (d == nil || d.Topology != "stream" || d.Depot != "*in" || th.For <= 0 || th.Ran.Sum < th.For) {
				return fmt.Errorf("thread %d is late for %v, has run %v, and runs %v", th.Thread, th.For, th.Ran.Sum, d)
			}
		}
		return nil
	})
	unblock <- true
	if _, err := slow.Wait(t.Context()); err != nil {
		t.Fatal(err)
	}
	if all, _, appended, late := sum(time.Minute); late != 0 || appended != 22 || all[0].Records != 21 {
		t.Errorf("afterwards %d threads are late, %d records, %+v", late, appended, all[0])
	}
}

// With a coarse clock, a turn can begin at the same instant as its module.
func TestStatsOfATurnAtTimeZero(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCluster()
		defer c.Close()
		unblock := make(chan bool)
		defer close(unblock)
		launch(t, c, 1, Random, counts, Keys("*k"), Call(func() { <-unblock }))
		part, err := Engine(c).(*engine.Cluster).Part("M")
		if err != nil {
			t.Fatal(err)
		}
		c.Depot("M", "*in").AppendAsync(t.Context(), M{"k": 1})
		synctest.Wait()
		if th := part.Stats(time.Second)[0]; th.For != time.Second {
			t.Errorf("the thread has been blocked for 1s, but reports %v", th.For)
		}
	})
}
