package rama_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// A random module logs the same steps in the same order, whether or not its turns are cut. Each module runs in a
// simulation with whole turns, in one with cut turns, and on the real scheduler with steps that outlast a turn.
func TestSimCutTurnsKeepOrder(t *testing.T) {
	const modulesPerSeed = 4
	from, to := simtest.Seeds(suite.Few[int64](t, 2, 10))
	for _, kind := range []topologyKind{microbatchKind, streamKind, queryKind} {
		t.Run(string(kind), func(t *testing.T) {
			cuts := 0
			for seed := from; seed <= to; seed++ {
				for n := range uint64(modulesPerSeed) {
					cuts += compareCutTurns(t, orderCase{kind, seed, n})
				}
			}
			if cuts == 0 {
				t.Error("no turn was cut")
			}
		})
	}
}

// compareCutTurns returns how many turns the simulation has cut.
func compareCutTurns(t *testing.T, oc orderCase) int {
	whole, _ := simulateOrderCase(t, oc, sched.Faults{})
	compare := func(run string, got *orderModule) {
		if difference := got.log.differenceFrom(whole.log); difference != "" {
			t.Fatalf("%s, %s\n%s\nreproduce it with -seed %d", run, difference, got, oc.seed)
		}
	}

	faults := sched.Faults{CutTurn: []float64{0.05, 0.3, 0.6, 0.9}[oc.n%4]}
	if oc.seed%2 == 0 {
		faults.Delay, faults.MaxDelay, faults.Reorder = 0.1, 20, 0.3
		if oc.kind == microbatchKind { // a stream would run the duplicate
			faults.Duplicate = 0.2
		}
	}
	cut, cuts := simulateOrderCase(t, oc, faults)
	compare("with cut turns", cut)

	slow := newOrderModule(oc)
	slow.log.slowEvery = 1 + whole.log.steps/20
	synctest.Test(t, func(t *testing.T) {
		c := NewCluster()
		defer c.Close()
		slow.run(t, c, time.Sleep)
	})
	compare("on the real scheduler", slow)
	return cuts
}

func simulateOrderCase(t *testing.T, oc orderCase, faults sched.Faults) (m *orderModule, cuts int) {
	m = newOrderModule(oc)
	had := simtest.One(t, oc.seed, func(t *testing.T, _ int64, sim *sched.Sim) {
		sim.Faults = faults
		c := NewCluster()
		defer c.Close()
		m.run(t, c, func(d time.Duration) { sim.Advance(d.Milliseconds()) })
	})
	return m, had.Cuts
}

// run launches the module, and processes its input. wait lets virtual time pass.
func (m *orderModule) run(t *testing.T, c *Cluster, wait func(time.Duration)) {
	const longEnough = 2 * time.Second // only 20 steps and a few delays take any time
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%v\n%s", err, m)
		}
	}
	appendRecords := func(from, to int) {
		var futures []*Future
		for n := from; n < to; n++ {
			for _, d := range []*Depot{c.Depot("M", "*own"), c.Depot("Other", "*far")} {
				futures = append(futures, d.AppendAsync(ctx, n, AppendAck))
			}
		}
		for _, err := range awaitAppends(t, futures) {
			check(err)
		}
	}
	check(c.Launch(ctx, Module("Other", func(setup *Setup, _ *Topologies) {
		setup.DeclareDepot("*far", HashBy(byRemainder))
	}), Launch{Tasks: m.farTasks, Threads: 1}))
	check(c.Launch(ctx, m.define(m.kind != streamKind), Launch{Tasks: m.tasks, Threads: m.threads}))

	switch m.kind {
	case microbatchKind: // all records are in one microbatch
		check(c.PauseMicrobatch(ctx, "M", "t"))
		appendRecords(0, orderRecords)
		wait(longEnough)
		check(c.ResumeMicrobatch(ctx, "M", "t"))
		check(c.WaitForMicrobatch(ctx, "M", "t", orderRecords*len(m.sources)))
	case streamKind: // the sources catch up while more records arrive
		appendRecords(0, orderRecords/2)
		check(c.Update(ctx, m.define(true)))
		appendRecords(orderRecords/2, orderRecords)
	case queryKind:
		check(errorOf(c.Query("M", "t").Invoke(ctx, orderRecords)))
	}
	wait(longEnough)
}

// A stepLog holds the steps that a module has run, by route. See orderModule.
type stepLog struct {
	mu      sync.Mutex
	byRoute map[string][]string
	steps   int
	// slowEvery is the distance between the steps that take longer than a turn, or 0 if none does.
	slowEvery int
}

func (l *stepLog) add(route, step string) {
	l.mu.Lock()
	l.byRoute[route] = append(l.byRoute[route], step)
	l.steps++
	isSlow := l.slowEvery > 0 && l.steps%l.slowEvery == 0
	l.mu.Unlock()
	if isSlow {
		time.Sleep(25 * time.Millisecond)
	}
}

// count returns the number of logged steps that begin with prefix.
func (l *stepLog) count(prefix string) (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, steps := range l.byRoute {
		for _, step := range steps {
			if strings.HasPrefix(step, prefix) {
				n++
			}
		}
	}
	return n
}

// differenceFrom describes the first difference between two logs, or returns "".
func (l *stepLog) differenceFrom(want *stepLog) string {
	if l.steps != want.steps || l.steps == 0 {
		return fmt.Sprintf("%d steps ran, and %d with whole turns", l.steps, want.steps)
	}
	for _, route := range slices.Sorted(maps.Keys(want.byRoute)) {
		got := l.byRoute[route]
		for i, step := range want.byRoute[route] {
			if i == len(got) || got[i] != step {
				instead := got[i:min(i+1, len(got))]
				return fmt.Sprintf("step %d of route %q is\n%q, but with whole turns\n%q", i, route, instead, step)
			}
		}
	}
	return ""
}

// A later branch sees what an earlier one has written, whatever makes the earlier Invoke pause.
func TestLaterBranchWaitsForPausedInvoke(t *testing.T) {
	for name, c := range map[string]struct {
		records, hopsPerRecord int
		cost                   time.Duration
	}{
		"few records":  {records: 50},
		"slow records": {records: 200, hopsPerRecord: 1, cost: busyCost},
		"many records": {records: 2500},
		"many hops":    {records: 40, hopsPerRecord: 1000},
	} {
		t.Run(name, func(t *testing.T) {
			var written, missed, unfinishedHops int
			write := func() {
				time.Sleep(c.cost)
				written++
				unfinishedHops += c.hopsPerRecord
			}
			read := Call(func() { missed += c.records - written })
			m := Module("M", func(setup *Setup, topologies *Topologies) {
				setup.DeclareDepot("*in", Random)
				setup.SetOption("*in", "depot.microbatch.max.records", c.records)
				topologies.Microbatch("mb").Source("*in", "%mb", Anchor("<start>"),
					Invoke("%mb"), Call(write),
					ops.Range(0, c.hopsPerRecord), GlobalPartition(), Call(func() { unfinishedHops-- }),
					Hook("<start>"), AllPartition(), read,
					Hook("<start>"), Invoke("%mb"), read)
			})
			runOneMicrobatch(t, m, c.records)
			if written != c.records || missed != 0 || unfinishedHops != 0 {
				t.Errorf("%d records were written, later branches missed %d writes, and %d hops did not finish",
					written, missed, unfinishedHops)
			}
		})
	}
}

// The hops of a later branch do not overtake those of an earlier one, even if too many are waiting.
func TestHopsOfPausedInvokesKeepOrder(t *testing.T) {
	const records, hopsPerRecord = 40, 1000
	var got []int
	branch := func(n int) Stmt {
		return Do(Hook("<start>"), Invoke("%mb").Out("*record"), ops.Range(0, hopsPerRecord).Out("*i"),
			GlobalPartition(),
			Call(func(record, i int) { got = append(got, (n*records+record)*hopsPerRecord+i) }, "*record", "*i"))
	}
	runOneMicrobatch(t, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		topologies.Microbatch("mb").Source("*in", "%mb", Anchor("<start>"), branch(0), branch(1))
	}), records)
	if len(got) != 2*records*hopsPerRecord || !slices.IsSorted(got) {
		t.Errorf("%d hops arrived; in order: %v", len(got), slices.IsSorted(got))
	}
}

// An Invoke with a large fan-out does not keep all its hops in memory while it is paused.
func TestPausedInvokeLetsManyHopsRun(t *testing.T) {
	const records, hopsPerRecord = 100, 1000
	var sent, arrived, mostWaiting int
	runOneMicrobatch(t, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		topologies.Microbatch("mb").Source("*in", "%mb", Invoke("%mb"), ops.Range(0, hopsPerRecord),
			Call(func() { sent++ }), GlobalPartition(), Call(func() {
				mostWaiting = max(mostWaiting, sent-arrived)
				arrived++
			}))
	}), records)
	if arrived != records*hopsPerRecord || mostWaiting > 30_000 {
		t.Errorf("%d hops arrived, and %d were waiting at once", arrived, mostWaiting)
	}
}

// The records after a cut do not overtake those that yielded before it.
func TestPausedInvokeKeepsYielding(t *testing.T) {
	const records = 100
	var got []int
	runOneMicrobatch(t, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		topologies.Microbatch("mb").Source("*in", "%mb", Invoke("%mb").Out("*n"),
			Call(func() { time.Sleep(busyCost) }),
			YieldIfOvertime(),
			Call(func(n int) { got = append(got, n) }, "*n"))
	}), records)
	if len(got) != records || !slices.IsSorted(got) {
		t.Errorf("the records ran in the order %v", got)
	}
}

// runOneMicrobatch runs the topology "mb" on one task of the real scheduler, in virtual time.
func runOneMicrobatch(t *testing.T, m *ModuleDef, records int) {
	synctest.Test(t, func(t *testing.T) {
		ctx, c := t.Context(), NewCluster()
		defer c.Close()
		noError(t, c.Launch(ctx, m, Launch{Tasks: 1, Threads: 1}))
		noError(t, c.PauseMicrobatch(ctx, "M", "mb"))
		for _, err := range awaitAppends(t, appendNumbers(t, c.Depot("M", "*in"), records, AppendAck)) {
			noError(t, err)
		}
		noError(t, c.ResumeMicrobatch(ctx, "M", "mb"))
		noError(t, c.WaitForMicrobatch(ctx, "M", "mb", records))
	})
}

// A query's hops keep their order when some run in the same turn, some exceed the limit for that, and turns are cut.
func TestInlineHopsKeepOrder(t *testing.T) {
	const hops = 2500
	for _, slowHop := range []int{0, 500, 999, 1500} {
		var got []int
		arrive := func(n int) {
			got = append(got, n)
		}
		pass := func(n int) {
			if n == slowHop {
				time.Sleep(25 * time.Millisecond)
			}
		}
		onBusyThread(t, func() *ModuleDef {
			return busyModule(func(_ *Setup, topologies *Topologies) {
				topologies.Query("q", In(), "*count", ops.Range(0, hops).Out("*n"),
					DirectPartition(1), Call(pass, "*n"),
					DirectPartition(2), Call(arrive, "*n"),
					OriginPartition(), aggs.Count().Out("*count"))
			})
		}, func(t *testing.T, c *Cluster) {
			noError(t, errorOf(c.Query("M", "q").Invoke(t.Context())))
		})
		if len(got) != hops || !slices.IsSorted(got) {
			t.Errorf("after a cut at hop %d, the hops arrived in the order %v", slowHop, got)
		}
	}
}
