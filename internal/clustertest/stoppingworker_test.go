package clustertest_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// With these values, a backlog outlasts the time for which a stopping worker finishes its records.
const (
	backlogRecords = 100
	recordCost     = 100 * time.Millisecond
)

// recordLog collects the records that a topology has processed.
type recordLog struct {
	mu      sync.Mutex
	records []int64
}

func (l *recordLog) add(n int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.records = append(l.records, n)
}

func (l *recordLog) all() []int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.records)
}

// appendBacklog appends the numbers from first up to a module's depot *in, and returns them.
func appendBacklog(t *testing.T, c *clustertest.Cluster, module string, first int64) (numbers []int64) {
	t.Helper()
	for n := range int64(backlogRecords) {
		if _, err := c.Append(module, "*in", first+n, task.AppendAck); err != nil {
			t.Fatal(err)
		}
		numbers = append(numbers, first+n)
	}
	time.Sleep(time.Second) // virtual time
	return numbers
}

// Another module's appends keep their order when a busy worker stops, whichever of them wait for an acknowledgment.
func TestStoppingWorkerKeepsTheOrderOfMixedAppends(t *testing.T) {
	last := func(n int64) int { return map[int64]int{backlogRecords - 1: 2}[n] }
	cases := map[string]mixedAppends{
		"NoAck last":          {last, backlogRecords},
		"NoAck in the middle": {func(n int64) int { return map[int64]int{69: 1, 70: 2}[n] }, backlogRecords},
		"alternating":         {func(n int64) int { return []int{0, 0, 1, 0, 0, 2, 0}[n%7] }, backlogRecords},
		"not throttled":       {last, 10},
	}
	for name, appends := range cases {
		for _, restarts := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, restart %v", name, restarts), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { appends.checkOrder(t, restarts) })
			})
		}
	}
}

type mixedAppends struct {
	level      func(n int64) int // 0 is FullAck, 1 is AppendAck and 2 is NoAck
	maxPending int
}

func (a mixedAppends) checkOrder(t *testing.T, restarts bool) {
	c, err := clustertest.New(t.TempDir(), 1, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var processed, acknowledged recordLog
	slow := launchModule(t, c, Module("Slow", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		setup.SetOption("*d", "depot.max.pending.streaming.per.partition", a.maxPending)
		topologies.Stream("s").Source("*d", "*n", Call(func() { time.Sleep(recordCost) }), Call(processed.add, "*n"))
	}), 1)
	launchModule(t, c, Module("Feed", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		setup.MirrorDepot("*d", "Slow", "*d")
		topologies.Stream("s").Source("*in", "*n",
			Call(a.level, "*n").Out("*level"),
			HashPartitionOf("*d", "key"),
			If(ops.Eq("*level", 0), DepotAppend("*d", "*n", FullAck)),
			If(ops.Eq("*level", 1), DepotAppend("*d", "*n", AppendAck)),
			If(ops.Eq("*level", 2), DepotAppend("*d", "*n", NoAck)),
			Call(acknowledged.add, "*n"))
	}), 1)
	want := appendBacklog(t, c, "Feed", 0)
	if restarts {
		err = c.Restart(t.Context(), "Slow", 0)
	} else {
		err = c.Update(t.Context(), slow, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Minute)
	if got := processed.all(); !slices.Equal(got, want) {
		t.Errorf("processed %v", got)
	}
	if got := acknowledged.all(); !slices.Equal(slices.Sorted(slices.Values(got)), want) {
		t.Errorf("acknowledged %v", got)
	}
}

// A queued NoAck append survives a restart even if the depot's migration moves it to another task or thread.
func TestStoppingWorkerForwardsMigratedAppends(t *testing.T) {
	for _, threads := range []int{1, 2} {
		synctest.Test(t, func(t *testing.T) {
			c, err := clustertest.New(t.TempDir(), 1, func(string) {})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			var copies recordLog
			version := func(options ...Option) *engine.Module {
				m, err := ramabridge.Module(Module("M", func(setup *Setup, topologies *Topologies) {
					setup.DeclareDepot("*in", Random)
					setup.DeclareDepot("*slow", Random)
					setup.DeclareDepot("*out", HashBy(ops.Identity), options...)
					topologies.Stream("slow").Source("*slow", "*n", Call(func() { time.Sleep(2 * recordCost) }))
					topologies.Stream("fill").Source("*in", "*n", HashPartition("*n"), DepotAppend("*slow", "*n", FullAck))
					topologies.Stream("copy").Source("*in", "*n", HashPartition("*n"), DepotAppend("*out", "*n", NoAck))
					topologies.Stream("log").Source("*out", "*n", Call(copies.add, "*n"))
				}))
				if err != nil {
					t.Fatal(err)
				}
				return m
			}
			if err := c.Launch(t.Context(), version(), engine.Launch{Tasks: 4, Threads: threads}); err != nil {
				t.Fatal(err)
			}
			absolute := func(n int64) int64 { return max(n, -n) }
			if err := c.Update(t.Context(), version(DepotMigration("absolute", absolute)), nil); err != nil {
				t.Fatal(err)
			}
			appendBacklog(t, c, "M", -backlogRecords)
			if err := c.Restart(t.Context(), "M", 0); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Hour)
			if got := slices.Compact(slices.Sorted(slices.Values(copies.all()))); len(got) != backlogRecords {
				t.Errorf("with %d threads, only %d copies were processed: %v", threads, len(got), got)
			}
		})
	}
}
