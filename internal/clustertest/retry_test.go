package clustertest_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// ledgerModule returns a module that counts how often each record is processed. $$seen holds the stream topology's
// counts, and $$times holds the microbatch topology's. Each of the extra statements becomes a further stream topology.
func ledgerModule(t testing.TB, extra ...Stmt) *engine.Module {
	m, err := ramabridge.Module(Module("Ledger", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*random", Random)
		setup.DeclareDepot("*routed", PartitionBy(func(v any, n int) int { return len(v.(string)) % n }))
		s := topologies.Stream("mark")
		s.DeclarePState("$$seen", MapSchema(String, Long))
		mb := topologies.Microbatch("count")
		mb.DeclarePState("$$times", MapSchema(String, Long))
		for _, depot := range []string{"*random", "*routed"} {
			s.Source(depot, "*id", HashPartition("*id"), LocalTransform("$$seen", Key("*id"), NilToVal(0), Term(ops.Inc)))
			mb.Source(depot, "%batch",
				Invoke("%batch").Out("*id"),
				HashPartition("*id"),
				Compound("$$times", M{"*id": aggs.Count()}),
			)
		}
		for i, body := range extra {
			s := topologies.Stream(fmt.Sprint("extra", i))
			s.Source("*random", "*id", body)
			s.Source("*routed", "*id", body)
		}
	}))
	must(t, err)
	return m
}

// awaitAck waits for the result of an append. The deadline makes a lost reply fail one test instead of blocking the
// whole package.
func awaitAck(p engine.Pending) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	_, err := p.Wait(ctx)
	return err
}

// A workload appends unique records from several goroutines, and checks that each record is visible once it is
// acknowledged.
type workload struct {
	c       *clustertest.Cluster
	stop    atomic.Bool
	running sync.WaitGroup
	count   atomic.Int64
	acked   sync.Map
}

func startLoad(t *testing.T, c *clustertest.Cluster) *workload {
	l := &workload{c: c}
	for i := range 4 {
		l.running.Go(func() {
			for n := 0; !l.stop.Load(); n++ {
				id := fmt.Sprint(i, " ", n)
				p, err := c.Append("Ledger", []string{"*random", "*routed"}[i%2], id, task.FullAck)
				if err == nil {
					err = awaitAck(p)
				}
				var seen int64
				if err == nil {
					seen, err = lookUp(context.Background(), c, "Ledger", "$$seen", id)
				}
				if err != nil || seen == 0 {
					t.Errorf("record %q was seen %d times: %v", id, seen, err)
					return
				}
				l.acked.Store(id, true)
				l.count.Add(1)
			}
		})
	}
	t.Cleanup(l.end)
	return l
}

func (l *workload) end() {
	l.stop.Store(true)
	l.running.Wait()
}

// awaitProgress waits until more than 20 further appends have been acknowledged.
func (l *workload) awaitProgress(t *testing.T) {
	t.Helper()
	from := l.count.Load()
	suite.Eventually(t, "appends are acknowledged", func() bool { return l.count.Load() > from+20 || t.Failed() })
	if t.Failed() {
		t.FailNow()
	}
}

// verify checks that the depots contain exactly the acknowledged records, and that the microbatch topology counted each
// record once.
func (l *workload) verify(t *testing.T) {
	t.Helper()
	l.end()
	ctx, stored := t.Context(), map[string]int{}
	for _, depot := range []string{"*random", "*routed"} {
		for partition := range 4 {
			offsets, err := l.c.PartitionInfo(ctx, "Ledger", depot, partition)
			must(t, err)
			records, err := l.c.Read(ctx, "Ledger", depot, partition, 0, offsets.End)
			must(t, err)
			for _, r := range records {
				stored[r.(string)]++
			}
		}
	}
	if int64(len(stored)) != l.count.Load() {
		t.Fatalf("%d different records are stored, and %d were acknowledged", len(stored), l.count.Load())
	}
	must(t, l.c.WaitForMicrobatch(ctx, "Ledger", "count", l.count.Load()))
	for id := range l.acked.Range {
		times, err := lookUp(ctx, l.c, "Ledger", "$$times", id.(string))
		if must(t, err); stored[id.(string)] != 1 || times != 1 {
			t.Fatalf("record %q is stored %d times and counted %d times", id, stored[id.(string)], times)
		}
	}
}

func TestAppendsAreStoredOnceAcrossCrashes(t *testing.T) {
	t.Parallel()
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	must(t, err)
	t.Cleanup(func() { c.Close() })
	must(t, c.Launch(t.Context(), ledgerModule(t), engine.Launch{Tasks: 4, Threads: 2}))
	l := startLoad(t, c)
	for i := range suite.Size(4, 40) {
		l.awaitProgress(t)
		must(t, c.Kill("Ledger", i%2))
		must(t, c.Revive(t.Context(), "Ledger", i%2))
	}
	l.awaitProgress(t)
	l.verify(t)
}

// TestHandoversLoseNoAcks runs a workload that fails if the return values of any append are lost.
func TestHandoversLoseNoAcks(t *testing.T) {
	suite.OnlyMedium(t)
	for _, replication := range []int{1, 3} {
		t.Run(fmt.Sprint("factor ", replication), func(t *testing.T) {
			t.Parallel()
			c, err := clustertest.New(t.TempDir(), 2, func(string) {})
			must(t, err)
			t.Cleanup(func() { c.Close() })
			c.Replication = replication
			m := ledgerModule(t, AckReturn("*id"), Do(ShufflePartition(), Filter(false), AckReturn("never")))
			must(t, c.Launch(t.Context(), m, engine.Launch{Tasks: 4, Threads: 2}))
			l := startLoad(t, c)
			for i := range suite.Size(2, 20) {
				l.awaitProgress(t)
				if replication == 1 {
					must(t, c.Restart(t.Context(), "Ledger", i%2))
				} else {
					old := awaitLeader(t, c, i%2)
					must(t, old.Leave(t.Context(), true))
					must(t, old.Start(t.Context()))
				}
				l.awaitProgress(t)
				must(t, c.Update(t.Context(), m, nil))
			}
			l.awaitProgress(t)
			l.verify(t)
		})
	}
}

// TestReplyToStaleAddress makes a restarted worker forward an append to a peer that still has the worker's old address.
// The peer's reply is lost, so the append must be retried.
func TestReplyToStaleAddress(t *testing.T) {
	const peer, router = 0, 1 // worker 1 runs the partitioner of *routed
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	must(t, err)
	t.Cleanup(func() { c.Close() })
	var stale atomic.Bool
	delay, release := context.WithCancel(t.Context())
	defer release()
	c.BeforePlacement = func(worker int) {
		if worker == peer && stale.Load() {
			<-delay.Done()
		}
	}
	must(t, c.Launch(t.Context(), ledgerModule(t), engine.Launch{Tasks: 4, Threads: 2}))
	send := func() engine.Pending {
		p, err := c.Append("Ledger", "*routed", "four", task.AppendAck) // partition 0, on the peer
		must(t, err)
		return p
	}
	stored := func() int64 {
		offsets, err := c.PartitionInfo(t.Context(), "Ledger", "*routed", 0)
		must(t, err)
		return offsets.End
	}
	must(t, awaitAck(send()))

	stale.Store(true)
	must(t, c.Kill("Ledger", router))
	must(t, c.Revive(t.Context(), "Ledger", router))
	pending := send()
	suite.Eventually(t, "the peer stores the record", func() bool { return stored() == 2 })
	release()
	must(t, awaitAck(pending))
	if n := stored(); n != 2 {
		t.Errorf("%d records are stored, want 2", n)
	}
}

// TestLargeBacklogKeepsOrder checks that appends stay in order when they arrive faster than they are stored. The
// backlog is too large for one storage batch, so the task thread must split it.
func TestLargeBacklogKeepsOrder(t *testing.T) {
	var largest atomic.Int64
	release := make(chan struct{})
	var blocked atomic.Bool
	c, err := engine.New(engine.Config{Tap: func(b *storage.Batch) {
		if largest.Store(max(largest.Load(), int64(b.Size()))); blocked.Load() {
			<-release
		}
	}})
	must(t, err)
	defer c.Close()
	m, err := ramabridge.Module(Module("Log", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random) }))
	must(t, err)
	must(t, c.Launch(t.Context(), m, engine.Launch{Tasks: 1}))
	blocked.Store(true)
	var last engine.Pending
	const records = 12
	for i := range records {
		last, err = c.Append("Log", "*in", fmt.Sprint(i, strings.Repeat(" ", 1<<20)), task.AppendAck)
		must(t, err)
	}
	close(release)
	_, err = last.Wait(t.Context())
	must(t, err)
	stored, err := c.Read(t.Context(), "Log", "*in", 0, 0, records)
	must(t, err)
	for i, r := range stored {
		if got := strings.TrimSpace(r.(string)); got != fmt.Sprint(i) {
			t.Errorf("offset %d has record %s", i, got)
		}
	}
	if size := largest.Load(); size > 5<<20 {
		t.Errorf("a turn wrote %d bytes", size)
	}
}
