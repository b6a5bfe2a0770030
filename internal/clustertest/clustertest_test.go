package clustertest_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// wordCountCluster returns a cluster that runs a word count module in two workers.
func wordCountCluster(t *testing.T) *clustertest.Cluster {
	t.Helper()
	m, err := ramabridge.Module(Module("Words", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*words", Random)
		s := topologies.Stream("count")
		s.DeclarePState("$$counts", MapSchema(String, Long))
		s.Source("*words", "*word",
			HashPartition("*word"),
			LocalTransform("$$counts", Key("*word"), NilToVal(0), Term(ops.Inc)),
		)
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

func count(ctx context.Context, c *clustertest.Cluster, word string) (int64, error) {
	return lookUp(ctx, c, "Words", "$$counts", word)
}

func lookUp(ctx context.Context, c *clustertest.Cluster, module, pstate, word string) (int64, error) {
	p, err := path.Compile([]path.Nav{{Name: "Key", Args: []any{word}}})
	if err != nil {
		return 0, err
	}
	vs, err := c.Select(ctx, module, pstate, p, nil)
	if err != nil || len(vs) == 0 {
		return 0, err
	}
	n, _ := vs[0].(int64)
	return n, nil
}

func appendWord(ctx context.Context, c *clustertest.Cluster, word string) error {
	p, err := c.Append("Words", "*words", word, task.FullAck)
	if err == nil {
		_, err = p.Wait(ctx)
	}
	return err
}

// TestConnectionsBreak checks that no record is lost or duplicated when connections to clients or between workers
// break.
func TestConnectionsBreak(t *testing.T) {
	t.Parallel()
	c := wordCountCluster(t)
	rng := rand.New(rand.NewPCG(1, 1))
	var running sync.WaitGroup
	const each = 150
	for i := range 16 {
		running.Go(func() {
			for n := range each {
				if err := appendWord(t.Context(), c, fmt.Sprint("w", (i+n)%10)); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	const breaks = 200 // enough to keep breaking connections during most of the appends
	for range breaks {
		for _, at := range c.Addresses("Words") {
			if rng.IntN(2) == 0 {
				c.Net.Break(at)
			}
		}
		time.Sleep(3 * time.Millisecond)
	}
	running.Wait()
	sum := int64(0)
	for i := range 10 {
		n, err := count(t.Context(), c, fmt.Sprint("w", i))
		if err != nil {
			t.Fatal(err)
		}
		sum += n
	}
	if sum != 16*each {
		t.Errorf("%d words were acknowledged, and %d are counted, after %d breaks", 16*each, sum, breaks)
	}
}

// TestOneWorkerIsDead checks that one worker keeps serving while the other is down, and that requests for the dead
// worker wait for its replacement.
func TestOneWorkerIsDead(t *testing.T) {
	c := wordCountCluster(t)
	var wordOn [2]string // wordOn[i] is a word that worker i stores
	for i := 0; wordOn[0] == "" || wordOn[1] == ""; i++ {
		w := fmt.Sprint("w", i)
		wordOn[value.TaskOf(w, 4)%2] = w
	}
	for _, w := range wordOn {
		if err := appendWord(t.Context(), c, w); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Kill("Words", 1); err != nil {
		t.Fatal(err)
	}
	if n, err := count(t.Context(), c, wordOn[0]); n != 1 || err != nil {
		t.Errorf("the living worker says %d, %v", n, err)
	}
	late := make(chan error, 1)
	go func() {
		n, err := count(t.Context(), c, wordOn[1])
		if err == nil && n != 1 {
			err = fmt.Errorf("it says %d", n)
		}
		late <- err
	}()
	select {
	case err := <-late:
		t.Fatalf("a dead worker has answered: %v", err)
	case <-time.After(50 * time.Millisecond):
	}
	if err := c.Revive(t.Context(), "Words", 1); err != nil {
		t.Fatal(err)
	}
	if err := <-late; err != nil {
		t.Error(err)
	}
}

// TestSlowQueryElsewhere checks that a slow query on a remote worker succeeds. A client times out if a task thread in
// its own process is blocked, but that timeout must not apply to remote threads.
func TestSlowQueryElsewhere(t *testing.T) {
	m, err := ramabridge.Module(Module("Slow", func(setup *Setup, topologies *Topologies) {
		topologies.Query("wait", In("*ms"), "*ms", Call(func(ms int) {
			time.Sleep(time.Duration(ms) * time.Millisecond)
		}, "*ms"), OriginPartition())
	}))
	if err != nil {
		t.Fatal(err)
	}
	c, err := clustertest.New(t.TempDir(), 1, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	if v, err := c.Invoke(t.Context(), "Slow", "wait", []any{int64(120)}); err != nil || v != int64(120) {
		t.Errorf("got %v, %v", v, err)
	}
}

// TestPreview checks that a client can preview every partition of a PState on both workers, and can read the PState's
// schema.
func TestPreview(t *testing.T) {
	c := wordCountCluster(t)
	want := map[string]any{}
	for i := range 20 {
		w := fmt.Sprint("w", i)
		if err := appendWord(t.Context(), c, w); err != nil {
			t.Fatal(err)
		}
		want[w] = int64(1)
	}
	for i := range 4 {
		g, err := c.Preview(t.Context(), "Words", "$$counts", i, 50, 100)
		if err != nil || len(g.Elems) == 0 || g.More {
			t.Fatalf("partition %d: %+v, %v", i, g, err)
		}
		for _, e := range g.Elems {
			if w, _ := e.Key.(string); want[w] != e.Value || value.TaskOf(w, 4) != i {
				t.Errorf("partition %d has %v at %q", i, e.Value, w)
			}
			delete(want, e.Key.(string))
		}
	}
	if len(want) > 0 {
		t.Errorf("in no partition: %v", want)
	}
	p, err := c.Program("Words")
	if err != nil || p.PStates[0].Schema.String() != "MapSchema(String, Long)" {
		t.Errorf("the catalog has the schema %s, %v", p.PStates[0].Schema, err)
	}
	if _, err := c.Preview(t.Context(), "Words", "$$counts", 4, 50, 100); !errors.Is(err, engine.ErrObjectNotFound) {
		t.Errorf("partition 4 of 4: %v", err)
	}
}

// TestRestart checks that no append fails or is lost when a worker restarts gracefully.
func TestRestart(t *testing.T) {
	c := wordCountCluster(t)
	var running sync.WaitGroup
	end := make(chan struct{})
	var done, slowest atomic.Int64
	for i := range 16 {
		running.Go(func() {
			for n := 0; ; n++ {
				select {
				case <-end:
					return
				default:
				}
				began := time.Now()
				if err := appendWord(t.Context(), c, fmt.Sprint("w", (i+n)%10)); err != nil {
					t.Error(err)
					return
				}
				slowest.Store(max(slowest.Load(), time.Since(began).Milliseconds()))
				done.Add(1)
			}
		})
	}
	for n := range 6 {
		for goal := done.Load() + 100; done.Load() < goal && !t.Failed(); {
			time.Sleep(time.Millisecond)
		}
		began := time.Now()
		if err := c.Restart(t.Context(), "Words", n%2); err != nil {
			t.Fatal(err)
		}
		t.Log("the restart took", time.Since(began))
	}
	close(end)
	running.Wait()
	sum := int64(0)
	for i := range 10 {
		n, err := count(t.Context(), c, fmt.Sprint("w", i))
		if err != nil {
			t.Fatal(err)
		}
		sum += n
	}
	if sum < done.Load() {
		t.Errorf("%d words were acknowledged, and %d are counted", done.Load(), sum)
	}
	t.Logf("%d words were acknowledged, %d are counted, the slowest append took %d ms", done.Load(), sum, slowest.Load())
}

// TestLeaveEndless checks that a worker can shut down (Leave) while module code blocks a thread forever. Appends that
// are queued for that thread must not be stored, because the client resends them to the replacement worker.
func TestLeaveEndless(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	release := make(chan struct{})
	m, err := ramabridge.Module(Module("Endless", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		s := topologies.Stream("s")
		s.Source("*d", "*x", Call(func(int) { <-release }, "*x"))
	}))
	if err != nil {
		t.Fatal(err)
	}
	c, err := engine.New(engine.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	defer close(release)
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	part, err := c.Part("Endless")
	if err != nil {
		t.Fatal(err)
	}
	if busy := part.Busy(time.Hour); len(busy) > 0 {
		t.Errorf("while nothing comes, it is held by %v", busy)
	}
	var waits []engine.Pending
	for n := range 3 {
		p, err := c.Append("Endless", "*d", int64(n), task.FullAck)
		if err != nil {
			t.Fatal(err)
		}
		waits = append(waits, p)
	}
	awaitBusy(t, part, task.Busy{Topology: "s", Depot: "*d"})
	if err := c.Leave(t.Context(), "Endless", false); !errors.Is(err, sched.ErrEndless) {
		t.Errorf("it leaves with %v", err)
	}
	for i, w := range waits {
		if _, err := w.Wait(t.Context()); !errors.Is(err, task.ErrMoved) {
			t.Errorf("append %d: %v", i, err)
		}
	}
}

// TestBusyMigrating blocks a thread inside a migration function. Part.Busy must report the thread as migrating, no
// matter which operation triggered the migration.
func TestBusyMigrating(t *testing.T) {
	release := make(chan struct{})
	waits := func(v any) any {
		if v == int64(7) {
			<-release
		}
		return v
	}
	m, err := ramabridge.Module(Module("Moves", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", HashBy(ops.Identity), DepotMigration("m1", waits))
	}))
	if err != nil {
		t.Fatal(err)
	}
	c, err := engine.New(engine.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	defer close(release)
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 2, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	part, err := c.Part("Moves")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Append("Moves", "*d", int64(7), task.AppendAck); err != nil {
		t.Fatal(err)
	}
	awaitBusy(t, part, task.Busy{Task: 0, Migrating: "*d", Migration: "m1"})
}

// awaitBusy waits until part.Busy reports exactly one blocked thread, equal to want. It polls because other threads can
// briefly appear blocked on a loaded machine.
func awaitBusy(t *testing.T, part engine.Part, want task.Busy) {
	t.Helper()
	for end := time.Now().Add(suite.Patience); ; time.Sleep(time.Millisecond) {
		busy := part.Busy(20 * time.Millisecond)
		if len(busy) > 0 {
			want.For = busy[0].For
		}
		if len(busy) == 1 && busy[0] == want {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("it is held by %v, want %v", busy, want)
		}
	}
}

// TestPartitionsOfSome requests all partitions of a depot while one thread is blocked. The response must still include
// the partitions of the other thread.
func TestPartitionsOfSome(t *testing.T) {
	release := make(chan struct{})
	m, err := ramabridge.Module(Module("Half", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", HashBy(ops.Identity))
		topologies.Stream("s").Source("*d", "*x", Call(func(int) { <-release }, "*x"))
	}))
	if err != nil {
		t.Fatal(err)
	}
	c, err := engine.New(engine.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	defer close(release)
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 4, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Append("Half", "*d", int64(1), task.FullAck); err != nil {
		t.Fatal(err)
	}
	part, err := c.Part("Half")
	if err != nil {
		t.Fatal(err)
	}
	blocked := value.TaskOf(int64(1), 4)
	awaitBusy(t, part, task.Busy{Task: blocked, Topology: "s", Depot: "*d", Partition: blocked})
	suite.WithLimit(t, 100*time.Millisecond, func(limit time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		ps, err := c.Partitions(ctx, "Half", "*d")
		if err != nil || len(ps) != 4 {
			return fmt.Errorf("got %v, %v", ps, err)
		}
		for i, p := range ps {
			silent := i%2 == blocked%2
			if silent != errors.Is(p.Err, context.DeadlineExceeded) || !silent && p.Err != nil {
				return fmt.Errorf("while task %d is busy, partition %d is %+v", blocked, i, p)
			}
		}
		return nil
	})
}
