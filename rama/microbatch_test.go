package rama_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// microbatchModule returns a module in which the depot *in feeds the microbatch topology "mb".
func microbatchModule(declare func(mb *MicrobatchTopology), body ...Stmt) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		mb := topologies.Microbatch("mb")
		declare(mb)
		mb.Source("*in", "%mb", body...)
	})
}

func wordCounts(mb *MicrobatchTopology) { mb.DeclarePState("$$counts", MapSchema(String, Long)) }

func countWords() *ModuleDef {
	return microbatchModule(wordCounts, Invoke("%mb").Out("*word"), HashPartition("*word"),
		Compound("$$counts", M{"*word": aggs.Count()}))
}

// TestMicrobatch checks that new records are processed together, each exactly once, on the tasks that store them.
func TestMicrobatch(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := t.Context()
		if err := c.Launch(ctx, countWords(), Launch{Tasks: 8, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		for i := range 60 {
			acks, err := c.Depot("M", "*in").Append(ctx, fmt.Sprint("w", i%3))
			if err != nil || len(acks) > 0 {
				t.Fatal(acks, err)
			}
		}
		if err := c.WaitForMicrobatch(ctx, "M", "mb", 60); err != nil {
			t.Fatal(err)
		}
		for i := range 3 {
			v, err := c.PState("M", "$$counts").SelectOne(ctx, Key(fmt.Sprint("w", i)))
			if err != nil || !Equal(v, 20) {
				t.Errorf("w%d: %v, %v", i, v, err)
			}
		}
		info, err := c.MicrobatchInfo(ctx, "M", "mb")
		if err != nil || info.ID < 1 || info.Records != 60 || info.Waiting != 0 || len(info.Partitions) != 8 || info.Why != nil {
			t.Errorf("%+v, %v", info, err)
		}
	})
}

// TestMicrobatchPause checks that a paused topology processes no records, and that the first microbatch after the pause
// processes the whole backlog.
func TestMicrobatchPause(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := t.Context()
		m := microbatchModule(func(mb *MicrobatchTopology) { mb.DeclarePState("$$ids", MapSchema(Long, Long), Global) },
			Invoke("%mb").Out("*n"), GlobalPartition(),
			LocalTransform("$$ids", Key("*n"), TermVal(ops.CurrentMicrobatchID())))
		if err := c.Launch(ctx, m, Launch{Tasks: 4, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		send := func(n int) {
			t.Helper()
			if _, err := c.Depot("M", "*in").Append(ctx, n); err != nil {
				t.Fatal(err)
			}
		}
		send(0)
		if err := errors.Join(c.WaitForMicrobatch(ctx, "M", "mb", 1), c.PauseMicrobatch(ctx, "M", "mb"),
			c.PauseMicrobatch(ctx, "M", "mb")); err != nil {
			t.Fatal(err)
		}
		for n := range 9 {
			send(n + 1)
		}
		info, err := c.MicrobatchInfo(ctx, "M", "mb")
		if err != nil || !info.Paused || info.Waiting != 9 || info.ID != 1 || info.Records != 1 {
			t.Errorf("%+v, %v", info, err)
		}
		canceled, cancel := context.WithCancel(ctx)
		cancel()
		for i := range 100 { // the call can return before it has learned the reason
			brief, cancel := context.WithTimeout(ctx, time.Duration(i)*20*time.Millisecond)
			err = c.WaitForMicrobatch(brief, "M", "mb", 10)
			cancel()
			if strings.Contains(fmt.Sprint(err), "paused") {
				break
			}
		}
		if want := `wait for mb to process a total of 10 records: the topology is paused: resume it with ResumeMicrobatch(ctx, "M", ` +
			`"mb")`; err == nil ||
			err.Error() != want || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("waiting for a paused topology ends with %v", err)
		}
		if err := errors.Join(c.ResumeMicrobatch(ctx, "M", "mb"), c.WaitForMicrobatch(ctx, "M", "mb", 10)); err != nil {
			t.Fatal(err)
		}
		if err := c.WaitForMicrobatch(canceled, "M", "mb", 11); err == nil || strings.Contains(err.Error(), "paused") {
			t.Errorf("waiting for one that runs ends with %v", err)
		}
		ids, err := c.PState("M", "$$ids").Select(ctx, MapVals)
		if err != nil || !Equal(ids, L{1, 2, 2, 2, 2, 2, 2, 2, 2, 2}) {
			t.Errorf("%v, %v", ids, err)
		}
	})
}

// TestMicrobatchFails checks that a failed microbatch is rolled back and then retried with the same records. No task
// may count a record twice.
func TestMicrobatchFails(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := t.Context()
		failed := 0
		m := microbatchModule(wordCounts,
			Invoke("%mb").Out("*n"),
			LocalTransform("$$counts", Key("seen"), NilToVal(0), Term(ops.Inc)),
			GlobalPartition(),
			LocalTransform("$$counts", Key("global"), NilToVal(0), Term(ops.Inc)),
			Call(func(n int) (int, error) {
				if n == 7 && failed < 2 {
					failed++
					return 0, errors.New("not yet")
				}
				return n, nil
			}, "*n"),
		)
		if err := c.Launch(ctx, m, Launch{Tasks: 4, Threads: 1}); err != nil {
			t.Fatal(err)
		}
		for n := range 10 {
			if _, err := c.Depot("M", "*in").Append(ctx, n); err != nil {
				t.Fatal(err)
			}
		}
		if err := c.WaitForMicrobatch(ctx, "M", "mb", 10); err != nil {
			t.Fatal(err)
		}
		if v, err := c.PState("M", "$$counts").PKey(HashingKeys("", 4)[0]).SelectOne(ctx, Key("global")); !Equal(v, 10) {
			t.Errorf("%v, %v after %d failures", v, err, failed)
		}
		seen := 0
		for _, k := range HashingKeys("", 4) {
			v, _ := c.PState("M", "$$counts").PKey(k).SelectOne(ctx, Key("seen"))
			n, _ := v.(int64)
			seen += int(n)
		}
		if seen != 10 {
			t.Errorf("%d seen", seen)
		}
	})
}

// TestSimMicrobatch runs a microbatch topology with crashes and with lost, delayed and duplicated messages. Each record
// must still be counted exactly once. A reader must never see a partly applied microbatch on a task.
func TestSimMicrobatch(t *testing.T) {
	simulated(t, func(t *testing.T, seed int64, c *Cluster, sim *sched.Sim) {
		ctx := context.Background()
		schema := MapSchema(Long, MapSchema(String, Long).Subindexed())
		m := microbatchModule(func(mb *MicrobatchTopology) { mb.DeclarePState("$$n", schema) },
			Batch(Invoke("%mb").Out("*n"), ShufflePartition(), Materialize("*n").Out("$$rows")),
			Batch(Invoke("$$rows").Out("*n"), HashPartition("*n"), Compound("$$n", M{"*n": M{"before": aggs.Count()}})),
			Invoke("%mb").Out("*n"),
			ShufflePartition(),
			YieldIfOvertime(),
			HashPartition("*n"),
			LocalTransform("$$n", Key("*n", "after"), NilToVal(0), Term(ops.Inc)),
		)
		if err := c.Launch(ctx, m, Launch{Tasks: 4, Threads: 3}); err != nil {
			t.Fatal(err)
		}
		rng := rand.New(rand.NewPCG(uint64(seed), 7))
		in := c.Depot("M", "*in")
		readCount := func(n int) int64 {
			vs, err := c.PState("M", "$$n").Select(ctx, Key(n), MultiPath(Path(Key("before")), Path(Key("after"))))
			if simtest.Unsure(err) {
				return -1
			}
			if err != nil || !Equal(vs[0], vs[1]) {
				t.Errorf("seed %d: %d has a half: %v, %v", seed, n, vs, err)
				return -1
			}
			count, _ := vs[0].(int64)
			return count
		}
		for range 60 {
			if _, err := in.Append(ctx, rng.IntN(5)); err != nil && !simtest.Unsure(err) {
				t.Fatal(err)
			}
			readCount(rng.IntN(5))
			if rng.IntN(8) == 0 {
				sim.Advance(rng.Int64N(500))
			}
		}
		sim.Calm()
		want, all := map[int64]int64{}, 0
		for p := range 4 {
			info, err := in.PartitionInfo(ctx, p)
			if err != nil {
				t.Fatal(err)
			}
			records, err := in.Read(ctx, p, info.Start, info.End)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range records {
				want[r.(int64)]++
				all++
			}
		}
		if err := c.WaitForMicrobatch(ctx, "M", "mb", all); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for n, times := range want {
			if got := readCount(int(n)); got != times {
				t.Errorf("seed %d: %d was counted %d times, and is there %d times", seed, n, got, times)
			}
		}
		if info, err := c.MicrobatchInfo(ctx, "M", "mb"); err != nil || info.Records != int64(all) {
			t.Errorf("seed %d: %+v, %v", seed, info, err)
		}
	})
}

// TestMicrobatchDiesAnywhere checks that crashing a worker or one of its threads at any turn does not change the final
// state.
func TestMicrobatchDiesAnywhere(t *testing.T) {
	old := runenv.Get()
	defer runenv.Set(old)
	restarts := 0
	run := func(at int64, thread int) (turns int64) {
		j := journal.NewRecorder(0, func(e *journal.Entry) {
			if thread == 2 && strings.Contains(e.Text, "crashed and restarted") {
				if restarts++; !strings.Contains(e.Text, "task 1 ") {
					t.Errorf("turn %d: task 1 crashed, but the failure is %q", at, e.Text)
				}
			}
		})
		sim := sched.NewSim(uint64(at))
		sim.Faults.DieAt, sim.Faults.DieThread = at, thread
		runenv.Set(runenv.Settings{Scheduler: func(uint64) sched.Scheduler { return sim }, Seed: 1, Journal: j})
		c := NewCluster()
		defer c.Close()
		ctx := t.Context()
		m := microbatchModule(wordCounts, Invoke("%mb").Out("*n"),
			GlobalPartition(), LocalTransform("$$counts", Key("a"), NilToVal(0), Term(ops.Plus, "*n")),
			DirectPartition(1), LocalTransform("$$counts", Key("b"), NilToVal(0), Term(ops.Plus, "*n")))
		if err := c.Launch(ctx, m, Launch{Tasks: 2, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		retry := func(f func() error) {
			t.Helper()
			for err := f(); err != nil; err = f() {
				if !simtest.Unsure(err) {
					t.Fatalf("turn %d, thread %d: %v", at, thread, err)
				}
			}
		}
		sum := 0
		for n := range 6 {
			retry(func() error {
				_, err := c.Depot("M", "*in").Append(ctx, n, AppendAck)
				return err
			})
			sim.Advance(100)
		}
		all := 0
		for p := range 2 {
			var records []any
			retry(func() error {
				info, err := c.Depot("M", "*in").PartitionInfo(ctx, p)
				if err == nil {
					records, err = c.Depot("M", "*in").Read(ctx, p, info.Start, info.End)
				}
				return err
			})
			for _, r := range records {
				sum += int(r.(int64))
			}
			all += len(records)
		}
		retry(func() error { return c.WaitForMicrobatch(ctx, "M", "mb", all) })
		for task, key := range []string{"a", "b"} {
			retry(func() error {
				v, err := c.PState("M", "$$counts").PKey(HashingKeys("", 2)[task]).SelectOne(ctx, Key(key))
				if err == nil && !Equal(v, sum) {
					t.Errorf("turn %d, thread %d: %s is %v, and not %d", at, thread, key, v, sum)
				}
				return err
			})
		}
		return sim.Turns()
	}
	turns := run(0, 0)
	for at := int64(1); at <= turns; at++ {
		for thread := range 3 {
			run(at, thread)
		}
	}
	if restarts == 0 {
		t.Errorf("in %d turns, no attempt failed because of a restart", turns)
	}
}

// TestMicrobatchDurable checks that a topology resumes from its stored position when its module is relaunched.
func TestMicrobatchDurable(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	for round := range 3 {
		c := NewCluster(OnDisk(dir))
		if err := c.Launch(ctx, countWords(), Launch{Tasks: 4, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		for range 10 {
			if _, err := c.Depot("M", "*in").Append(ctx, "w"); err != nil {
				t.Fatal(err)
			}
		}
		// Do not wait in round 1, so that the cluster closes before or during the microbatch.
		if round != 1 {
			if err := c.WaitForMicrobatch(ctx, "M", "mb", 10*(round+1)); err != nil {
				t.Fatal(err)
			}
			v, err := c.PState("M", "$$counts").SelectOne(ctx, Key("w"))
			if err != nil || !Equal(v, 10*(round+1)) {
				t.Errorf("round %d: %v, %v", round, v, err)
			}
		} else {
			time.Sleep(time.Duration(rand.IntN(250)) * time.Millisecond)
		}
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
