package clustertest_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/replica"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

// startLedger returns a cluster that runs the Ledger module in two workers with three replicas each.
func startLedger(t *testing.T) *clustertest.Cluster {
	t.Parallel()
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close()) })
	c.Replication = 3
	must(t, c.Launch(t.Context(), ledgerModule(t), engine.Launch{Tasks: 4, Threads: 2}))
	return c
}

func awaitLeader(t *testing.T, c *clustertest.Cluster, worker int) (r *clustertest.Replica) {
	t.Helper()
	suite.Eventually(t, "the worker has a leader", func() bool { r = c.Leader("Ledger", worker); return r != nil })
	return r
}

// awaitSuccessor waits until a replica other than old is the leader.
func awaitSuccessor(t *testing.T, c *clustertest.Cluster, old *clustertest.Replica) {
	t.Helper()
	suite.Eventually(t, "another replica leads", func() bool { return awaitLeader(t, c, old.Worker) != old })
}

func TestFailover(t *testing.T) {
	c := startLedger(t)
	l := startLoad(t, c)
	for i := range suite.Size(3, 30) {
		l.awaitProgress(t)
		switch old := awaitLeader(t, c, i%2); i % 3 {
		case 0:
			must(t, old.Kill())
			l.awaitProgress(t)
			must(t, old.Start(t.Context()))
		case 1:
			old.Isolate(true)
			awaitSuccessor(t, c, old)
			l.awaitProgress(t)
			old.Isolate(false)
		case 2:
			must(t, old.Leave(t.Context(), true))
			l.awaitProgress(t)
			must(t, old.Start(t.Context()))
		}
	}
	l.awaitProgress(t)
	l.verify(t)
}

func TestUpdateWithReplicaDown(t *testing.T) {
	c := startLedger(t)
	l := startLoad(t, c)
	l.awaitProgress(t)
	must(t, awaitLeader(t, c, 0).Kill())
	l.awaitProgress(t)
	must(t, c.Update(t.Context(), ledgerModule(t), nil))
	l.awaitProgress(t)
	l.verify(t)
}

func appendRecord(ctx context.Context, c *clustertest.Cluster, depot, record string) error {
	p, err := c.Append("Ledger", depot, record, task.AppendAck)
	if err == nil {
		_, err = p.Wait(ctx)
	}
	return err
}

// TestLargeRecordAndSnapshot checks that a replica catches up from a snapshot after missing a record too large for one
// log entry. To prove this, the test kills the leader, so that a quorum needs the lagging replica.
func TestLargeRecordAndSnapshot(t *testing.T) {
	suite.OnlyMedium(t)
	c := startLedger(t)
	first := awaitLeader(t, c, 0)
	lagging := c.Replicas("Ledger", 0)[first.ID%3]
	must(t, lagging.Kill())
	record := strings.Repeat("x", suite.Size(2<<20, 32<<20)) // this record is routed to task 0
	must(t, appendRecord(t.Context(), c, "*routed", record))
	must(t, lagging.Start(t.Context()))
	must(t, first.Kill())
	must(t, appendRecord(t.Context(), c, "*routed", "next"))
	got, err := c.Read(t.Context(), "Ledger", "*routed", 0, 0, 2)
	if must(t, err); got[0] != record || got[1] != "next" {
		t.Errorf("the depot has %.10q", got)
	}
}

func TestNoServiceWithoutQuorum(t *testing.T) {
	c := startLedger(t)
	last := awaitLeader(t, c, 0)
	others := []*clustertest.Replica{c.Replicas("Ledger", 0)[last.ID%3], c.Replicas("Ledger", 0)[(last.ID+1)%3]}
	_, err := c.PartitionInfo(t.Context(), "Ledger", "*routed", 0) // this call only makes the client connect
	must(t, errors.Join(err, others[0].Kill(), others[1].Kill()))

	var quorum atomic.Bool
	done := make(chan error, 2)
	call := func(what string, f func() error) {
		err := f()
		if !quorum.Load() {
			t.Errorf("%s returned without a quorum: %v", what, err)
		}
		done <- err
	}
	go call("a read", func() error { _, err := c.PartitionInfo(t.Context(), "Ledger", "*routed", 0); return err })
	go call("an append", func() error { return appendRecord(t.Context(), c, "*routed", "once") })
	suite.Eventually(t, "the leader steps down", func() bool { return last.Leads().Term == 0 })
	quorum.Store(true)
	must(t, others[0].Start(t.Context()))
	must(t, errors.Join(<-done, <-done))
	if offsets, err := c.PartitionInfo(t.Context(), "Ledger", "*routed", 0); offsets.End != 1 || err != nil {
		t.Errorf("the partition has %d records: %v", offsets.End, err)
	}
}

func TestReplicaWithLostDataDoesNotRejoin(t *testing.T) {
	c := startLedger(t)
	r := c.Replicas("Ledger", 0)[2]
	dir, old := r.Config.Worker.Dir, t.TempDir()
	must(t, errors.Join(r.Kill(), os.CopyFS(old, os.DirFS(dir))))
	must(t, errors.Join(r.Start(t.Context()), r.Kill()))
	for _, c := range []struct {
		want   string
		damage func() error
	}{
		{"is missing from", func() error { return os.RemoveAll(dir) }},
		{"is an old copy", func() error { return errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(old))) }},
	} {
		must(t, c.damage())
		if err := r.Start(t.Context()); !errors.Is(err, replica.ErrDamaged) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

func TestLeadershipReturnsToPreferredReplica(t *testing.T) {
	c := startLedger(t)
	replicas := c.Replicas("Ledger", 0)
	for _, r := range []*clustertest.Replica{replicas[1], replicas[2], replicas[0]} {
		r.Config.Rebalance = 300 * time.Millisecond
		must(t, r.Leave(t.Context(), true))
		awaitSuccessor(t, c, r)
		must(t, r.Start(t.Context()))
	}
	suite.Eventually(t, "the first replica leads again", func() bool { return awaitLeader(t, c, 0) == replicas[0] })
}

type feed struct{ updates atomic.Int64 }

func (f *feed) Answer(_ any, err error) {
	if err == nil {
		f.updates.Add(1)
	}
}

func TestWatchAndOptionSurviveFailover(t *testing.T) {
	c := startLedger(t)
	p, err := path.Compile([]path.Nav{{Name: "Key", Args: []any{"four"}}})
	must(t, err)
	f := &feed{}
	w, err := c.Watch(t.Context(), "Ledger", "$$seen", p, nil, f)
	must(t, err)
	defer w.Close()
	must(t, c.SetOption(t.Context(), "Ledger", "", "topology.max.retries", int64(7)))
	for worker := range 2 {
		must(t, awaitLeader(t, c, worker).Kill())
	}
	suite.Eventually(t, "the watch is registered again", func() bool { return f.updates.Load() > 1 })
	before := f.updates.Load()
	must(t, appendRecord(t.Context(), c, "*routed", "four"))
	suite.Eventually(t, "the watch gets the change", func() bool { return f.updates.Load() > before })
	for _, part := range c.Parts("Ledger") {
		if got := part.Program.Streams[0].Options.MaxRetries; got != 7 {
			t.Errorf("the new leader allows %d retries", got)
		}
	}
}

// TestFailoverOfMirror checks that a module (Copy) can fail over while the module that it mirrors (Ledger) is down.
// When Ledger is back, Copy must resume reading where it left off.
func TestFailoverOfMirror(t *testing.T) {
	c := startLedger(t)
	m, err := ramabridge.Module(Module("Copy", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*theirs", "Ledger", "*routed")
		setup.DeclareDepot("*own", Random)
		mb := topologies.Microbatch("count")
		mb.DeclarePState("$$times", MapSchema(String, Long))
		mb.Source("*theirs", "%batch",
			Invoke("%batch").Out("*id"), HashPartition("*id"), Compound("$$times", M{"*id": aggs.Count()}))
	}))
	must(t, err)
	must(t, appendRecord(t.Context(), c, "*routed", "before the launch"))
	must(t, c.Launch(t.Context(), m, engine.Launch{Tasks: 2}))
	must(t, appendRecord(t.Context(), c, "*routed", "first"))

	sources := slices.Concat(c.Replicas("Ledger", 0), c.Replicas("Ledger", 1))
	for _, r := range sources {
		must(t, r.Kill())
	}
	var old *clustertest.Replica
	suite.Eventually(t, "the mirror has a leader", func() bool { old = c.Leader("Copy", 0); return old != nil })
	must(t, old.Kill())
	p, err := c.Append("Copy", "*own", "record", task.FullAck)
	must(t, err)
	_, err = p.Wait(t.Context())
	must(t, err)

	for _, r := range sources {
		must(t, r.Start(t.Context()))
	}
	must(t, appendRecord(t.Context(), c, "*routed", "second"))
	must(t, c.WaitForMicrobatch(t.Context(), "Copy", "count", 2))
	for id, want := range map[string]int64{"before the launch": 0, "first": 1, "second": 1} {
		if got, err := lookUp(t.Context(), c, "Copy", "$$times", id); got != want || err != nil {
			t.Errorf("%q was counted %d times: %v", id, got, err)
		}
	}
}

// TestSeal checks that a sealed replica group refuses new records, even after a change of leader. Scaling seals a group
// after copying its data, because the copy would miss any new records.
func TestSeal(t *testing.T) {
	suite.OnlyLong(t)
	c := startLedger(t)
	caughtUp, copied := make(chan struct{}), make(chan error, 1)
	go func() { copied <- c.Fetch(t.Context(), "Ledger", t.TempDir(), func() { close(caughtUp) }) }()
	select {
	case <-caughtUp:
	case err := <-copied:
		t.Fatal(err)
	}
	for worker := range 2 {
		old := awaitLeader(t, c, worker)
		must(t, errors.Join(old.Leave(t.Context(), true), old.Start(t.Context())))
	}
	must(t, <-copied)

	// Check that the sealed worker 0 does not resume serving, even when it has had time to elect a leader. The loop
	// only passes that time, by waiting for elections on worker 1.
	replicas := slices.Concat(c.Replicas("Ledger", 0), c.Replicas("Ledger", 1))
	for range 2 {
		at := -1
		suite.Eventually(t, "worker 1 has a leader", func() bool {
			at = slices.IndexFunc(replicas, func(r *clustertest.Replica) bool { return r.Worker == 1 && r.Leads().Term > 0 })
			return at >= 0
		})
		must(t, errors.Join(replicas[at].Kill(), replicas[at].Start(t.Context())))
	}
	if c.Leader("Ledger", 0) != nil {
		t.Fatal("a sealed group serves")
	}
	for _, r := range replicas {
		r.Abandon()
	}
	must(t, appendRecord(t.Context(), c, "*routed", "served again"))
}

func TestAbandonedProfileStops(t *testing.T) {
	c := startLedger(t)
	awaitLeader(t, c, 0)
	profile := func(ctx context.Context, d time.Duration) error {
		_, err := c.Workers().Profile(ctx, "Ledger", 0, "cpu", d)
		return err
	}
	ctx, cancel := context.WithCancel(t.Context())
	earliestEnd := time.Now().Add(time.Minute)
	var wg sync.WaitGroup
	wg.Go(func() {
		for ctx.Err() == nil { // it is refused if it meets the short profile below
			_ = profile(ctx, time.Minute)
		}
	})
	suite.Eventually(t, "the long profile runs", func() bool {
		return strings.Contains(fmt.Sprint(profile(t.Context(), 0)), "in progress")
	})
	cancel()
	wg.Wait()
	suite.Eventually(t, "another profile is accepted", func() bool { return profile(t.Context(), 0) == nil })
	if time.Now().After(earliestEnd) {
		t.Error("the abandoned profile ran to its end")
	}
}
