package rama_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// The tests in this file send records from several threads to a slower one, in the virtual time of synctest.

const (
	overloadThreads = 4
	overloadTimeout = 5 * time.Second
)

// An overload is a pair of modules. The stream topology "s" of M counts each record, and then reaches slow work.
type overload struct {
	route string
	retry Retry
	work  *slowWork
	begun atomic.Int64
}

// overloadRoutes lists the ways in which a record can reach slow work on task 0.
var overloadRoutes = []string{
	"hop", "two hops", "yield", "Async and hop", "append", "append that waits", "query", "nested query",
	"mirror append", "mirror append that waits", "mirror query",
}

func (o *overload) body() []Stmt {
	work := Call(o.work.do, "*n")
	return map[string][]Stmt{
		"hop":                      {GlobalPartition(), work},
		"two hops":                 {ShufflePartition(), GlobalPartition(), work, ShufflePartition()},
		"yield":                    {GlobalPartition(), YieldIfOvertime(), work},
		"Async and hop":            {Async(sleeps(time.Millisecond)), GlobalPartition(), work},
		"append":                   {GlobalPartition(), DepotAppend("*next", "*n")},
		"append that waits":        {DepotAppend("*hops", "*n", FullAck)},
		"query":                    {InvokeQuery("slow", "*n")},
		"nested query":             {InvokeQuery("outer", "*n")},
		"mirror append":            {HashPartitionOf("*farHops", "*n"), DepotAppend("*farHops", "*n")},
		"mirror append that waits": {HashPartitionOf("*farHops", "*n"), DepotAppend("*farHops", "*n", FullAck)},
		"mirror query":             {InvokeQuery("farSlow", "*n")},
	}[o.route]
}

// declareTargets declares the objects that do the slow work.
func (o *overload) declareTargets(setup *Setup, topologies *Topologies) {
	setup.SetOption("", "topology.stream.timeout.seconds", overloadTimeout.Seconds())
	setup.SetOption("", "topology.query.timeout.millis", overloadTimeout.Milliseconds())
	setup.DeclareDepot("*next", Random)
	setup.DeclareDepot("*hops", Random)
	topologies.Stream("next").Source("*next", "*n", Call(o.work.do, "*n"))
	topologies.Stream("hops").Source("*hops", "*n", GlobalPartition(), Call(o.work.do, "*n"))
	// The query keeps a value on another task while it waits, and fails if that is gone.
	topologies.Query("slow", In("*n"), "*count",
		ShufflePartition(), DirectPartition(1), LocalTransform("$$slow$$", TermVal(true)),
		GlobalPartition(), Call(o.work.do, "*n"),
		DirectPartition(1), LocalSelect("$$slow$$", Stay).Out("*kept"), Assert("*kept", "the value is gone"),
		OriginPartition(), aggs.Count().Out("*count"))
	topologies.Query("outer", In("*n"), "*count", InvokeQuery("slow", "*n").Out("*count"), OriginPartition())
}

func (o *overload) module() *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		o.declareTargets(setup, topologies)
		setup.MirrorDepot("*farHops", "Far", "*hops")
		setup.MirrorQuery("farSlow", "Far", "slow")
		setup.DeclareDepot("*in", HashBy(ops.Identity))
		setup.DeclareDepot("*other", HashBy(ops.Identity))
		count := Call(func() { o.begun.Add(1) })
		topologies.Stream("s").SourceWith(SourceOptions{Depot: "*in", Retry: o.retry}, "*n",
			append([]Stmt{count}, o.body()...)...)
	})
}

func (o *overload) run(t *testing.T, test func(t *testing.T, c *Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCluster()
		defer c.Close()
		size := Launch{Tasks: overloadThreads, Threads: overloadThreads}
		noError(t, c.Launch(t.Context(), Module("Far", o.declareTargets), size))
		noError(t, c.Launch(t.Context(), o.module(), size))
		test(t, c)
	})
}

// finish waits for the slow work, and checks that it has ended in time and that nothing has run twice.
func (o *overload) finish(t *testing.T, start time.Time, records int) {
	t.Helper()
	work := time.Duration(records) * o.work.cost
	for o.work.calls() < records && time.Since(start) < 2*work {
		time.Sleep(work / 100)
	}
	if took := time.Since(start); took > work*11/10 {
		t.Errorf("%v of work took %v", work, took)
	}
	time.Sleep(4 * overloadTimeout) // virtual time, in which a repeated record would appear
	o.work.check(t, records, false)
	if begun := o.begun.Load(); begun != int64(records) {
		t.Errorf("%d records have begun %d times", records, begun)
	}
}

// importNumbers appends records as an import does, with a limited number of them in flight. It calls sent after each.
func importNumbers(t *testing.T, d *Depot, records, inFlight int, level Option, sent func(n int)) {
	var futures []*Future
	for n := range records {
		futures = append(futures, d.AppendAsync(t.Context(), n, level))
		if len(futures) == inFlight {
			noError(t, errorOf(futures[0].Wait(t.Context())))
			futures = futures[1:]
		}
		sent(n + 1)
	}
	noError(t, errors.Join(awaitAppends(t, futures)...))
}

func TestOverloadSlowsDownTheClient(t *testing.T) {
	const records, inFlight = 600, 50
	for i, route := range overloadRoutes {
		for j, level := range []Option{AppendAck, FullAck} {
			retry := []Retry{Individual, AllAfter, NoRetry}[(i+j)%3]
			t.Run(fmt.Sprint(route, ", ", level, ", ", retry), func(t *testing.T) {
				o := &overload{route: route, retry: retry, work: &slowWork{cost: 50 * time.Millisecond}}
				o.run(t, func(t *testing.T, c *Cluster) {
					start, longestLag := time.Now(), 0
					importNumbers(t, c.Depot("M", "*in"), records, inFlight, level, func(sent int) {
						longestLag = max(longestLag, sent-o.work.calls())
					})
					// A mirrored depot stores its first 2,000 records per partition without delay.
					if longestLag > 4*inFlight && route != "mirror append" {
						t.Errorf("the client was %d records ahead of the work", longestLag)
					}
					o.finish(t, start, records)
				})
			})
		}
	}
}

// Each event takes longer than the timeouts, so its thread is blocked while the other records wait.
func TestVerySlowTargetRepeatsNothing(t *testing.T) {
	const records = 30
	for _, route := range overloadRoutes {
		t.Run(route, func(t *testing.T) {
			o := &overload{route: route, work: &slowWork{cost: 3 * overloadTimeout}}
			o.run(t, func(t *testing.T, c *Cluster) {
				start := time.Now()
				importNumbers(t, c.Depot("M", "*in"), records, records, FullAck, func(int) {})
				o.finish(t, start, records)
			})
		})
	}
}

// Quick records open the window wide. The slow ones that follow them then wait in a queue for many timeouts.
func TestSuddenlySlowTargetRepeatsNothing(t *testing.T) {
	const quick, slow = 1500, 500
	for _, route := range overloadRoutes {
		t.Run(route, func(t *testing.T) {
			o := &overload{route: route, work: &slowWork{}}
			o.run(t, func(t *testing.T, c *Cluster) {
				importNumbers(t, c.Depot("M", "*in"), quick, quick, FullAck, func(int) {})
				synctest.Wait()
				o.work.mu.Lock()
				o.work.cost, o.work.seen = 100*time.Millisecond, nil
				o.work.mu.Unlock()
				o.begun.Store(0)
				start := time.Now()
				futures := appendNumbers(t, c.Depot("M", "*in"), slow, FullAck)
				time.Sleep(time.Second)
				if queued := o.begun.Load(); queued < 2*int64(overloadTimeout/o.work.cost) {
					t.Fatalf("only %d records are queued, so the test proves nothing", queued)
				}
				noError(t, errors.Join(awaitAppends(t, futures)...))
				o.finish(t, start, slow)
			})
		})
	}
}

func TestUpdateDuringOverloadRepeatsNothing(t *testing.T) {
	const records = 600
	for _, route := range overloadRoutes {
		// An update waits 10 seconds for the records in progress. Each of the four windows can double before it learns of
		// the overload, so 32 records must fit in that time.
		for _, cost := range []time.Duration{20 * time.Millisecond, 250 * time.Millisecond} {
			t.Run(fmt.Sprint(route, ", ", cost), func(t *testing.T) {
				o := &overload{route: route, work: &slowWork{cost: cost}}
				o.run(t, func(t *testing.T, c *Cluster) {
					start := time.Now()
					futures := appendNumbers(t, c.Depot("M", "*in"), records, AppendAck)
					for range 3 {
						time.Sleep(37 * cost)
						noError(t, c.Update(t.Context(), o.module()))
					}
					if o.work.calls() == records {
						t.Fatal("the updates have waited for the whole backlog")
					}
					noError(t, errors.Join(awaitAppends(t, futures)...))
					o.finish(t, start, records)
				})
			})
		}
	}
}

// A client that does not wait is slowed down only by the thread, and is not throttled.
func TestFloodOfAppendsIsBounded(t *testing.T) {
	const records = 16_000
	o := &overload{route: "hop", work: &slowWork{cost: 20 * time.Millisecond}}
	o.run(t, func(t *testing.T, c *Cluster) {
		noError(t, Engine(c).SetOption(t.Context(), "M", "*in", "depot.max.pending.streaming.per.partition", int64(100)))
		start := time.Now()
		futures := appendNumbers(t, c.Depot("M", "*in"), records, FullAck)
		time.Sleep(10 * time.Second)
		part, err := Engine(c).(*engine.Cluster).Part("M")
		noError(t, err)
		var stored, running int
		for _, s := range part.Stats(time.Minute) {
			for _, d := range s.Depots {
				stored += int(d.Records)
			}
			for _, topology := range s.Topologies {
				running += topology.Running
			}
		}
		if stored > records*2/3 || running > 100 {
			t.Errorf("%d of %d records are stored, and %d are in progress", stored, records, running)
		}
		noError(t, errors.Join(awaitAppends(t, futures)...))
		o.finish(t, start, records)
	})
}

func TestOverloadSparesOtherDepots(t *testing.T) {
	const records = 1000
	o := &overload{route: "hop", work: &slowWork{cost: 50 * time.Millisecond}}
	o.run(t, func(t *testing.T, c *Cluster) {
		start := time.Now()
		appendNumbers(t, c.Depot("M", "*in"), records, AppendAck)
		for n := 0; o.work.calls() < records-100; n++ {
			sent := time.Now()
			noError(t, errorOf(c.Depot("M", "*other").Append(t.Context(), n)))
			if waited := time.Since(sent); waited > 3*time.Second {
				t.Fatalf("an append to another depot waited %v", waited)
			}
			time.Sleep(300 * time.Millisecond)
		}
		o.finish(t, start, records)
	})
}

func TestCloseAcknowledgesPacedAppends(t *testing.T) {
	const records = 400
	o := &overload{route: "hop", work: &slowWork{cost: 50 * time.Millisecond}}
	o.run(t, func(t *testing.T, c *Cluster) {
		futures := appendNumbers(t, c.Depot("M", "*in"), records, AppendAck)
		time.Sleep(5 * time.Second)
		noError(t, c.Close())
		noError(t, errors.Join(awaitAppends(t, futures)...))
		if o.work.calls() == records {
			t.Error("no append was waiting, so the test proves nothing")
		}
	})
}

// The loss of a worker fails the records in progress. Those must stay few, or each further loss repeats the backlog.
func TestLostWorkersRepeatFewRecords(t *testing.T) {
	const records, losses = 2000, 3
	o := &overload{route: "hop", work: &slowWork{cost: 50 * time.Millisecond}}
	o.run(t, func(t *testing.T, c *Cluster) {
		part, err := Engine(c).(*engine.Cluster).Part("M")
		noError(t, err)
		futures := appendNumbers(t, c.Depot("M", "*in"), records, FullAck)
		for range losses {
			time.Sleep(15 * time.Second)
			for id := range overloadThreads {
				part.Deliver(&task.Broken{Task: id})
			}
		}
		noError(t, errors.Join(awaitAppends(t, futures)...))
		if repeated := o.begun.Load() - records; repeated == 0 || repeated > 30*losses {
			t.Errorf("%d records were repeated", repeated)
		}
	})
}
