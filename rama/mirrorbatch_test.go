package rama_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

// censusModule returns a module that mirrors the depot *in of the module M, and counts each record exactly once.
func censusModule() *ModuleDef {
	return Module("Census", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*theirs", "M", "*in")
		mb := topologies.Microbatch("mb")
		wordCounts(mb)
		mb.Source("*theirs", "%mb", Batch(
			Invoke("%mb").Out("*word"), HashPartition("*word"), Compound("$$counts", M{"*word": aggs.Count()})))
	})
}

func censusCount(t *testing.T, c *Cluster, word string) int64 {
	t.Helper()
	v, err := c.PState("Census", "$$counts").SelectOne(t.Context(), Key(word))
	if err != nil {
		t.Fatal(err)
	}
	n, _ := v.(int64)
	return n
}

// TestMirrorDepotInMicrobatches checks that a microbatch topology receives all records of a mirrored depot, even if the
// two modules have different numbers of tasks. After a restart, the topology must resume where it stopped.
func TestMirrorDepotInMicrobatches(t *testing.T) {
	t.Parallel()
	for _, tasks := range [][2]int{{1, 4}, {8, 2}, {4, 1}} {
		for _, seed := range []int64{0, 1} {
			t.Run(fmt.Sprint(tasks, seed), func(t *testing.T) {
				dir, sent, ctx := t.TempDir(), 0, t.Context()
				for range 3 {
					opts := []ClusterOption{OnDisk(dir)}
					if seed > 0 {
						opts = append(opts, Seed(seed))
					}
					c := NewCluster(opts...)
					if err := c.Launch(ctx, countWords(), Launch{Tasks: tasks[0], Threads: 1}); err != nil {
						t.Fatal(err)
					}
					send := func(n int) {
						for range n {
							if _, err := c.Depot("M", "*in").Append(ctx, fmt.Sprint("w", sent%3)); err != nil {
								t.Fatal(err)
							}
							sent++
						}
					}
					if sent > 0 {
						send(150) // append while the mirroring module is not running
					}
					layout := Launch{Tasks: tasks[1], Threads: min(2, tasks[1])}
					if err := c.Launch(ctx, censusModule(), layout); err != nil {
						t.Fatal(err)
					}
					send(150)
					if err := c.WaitForMicrobatch(ctx, "Census", "mb", sent); err != nil {
						t.Fatal(err)
					}
					for i := range 3 {
						if n := censusCount(t, c, fmt.Sprint("w", i)); n != int64(sent/3) {
							t.Errorf("of %d records: w%d was counted %d times", sent, i, n)
						}
					}
					info, err := c.MicrobatchInfo(ctx, "Census", "mb")
					if err != nil || info.Waiting != 0 || len(info.Partitions) != tasks[0] {
						t.Errorf("%+v, %v", info, err)
					}
					if err := c.Close(); err != nil {
						t.Fatal(err)
					}
				}
			})
		}
	}
}

// TestSimMirrorDepotInMicrobatches checks that each record is counted exactly once despite crashes and lost messages
// between the two modules.
func TestSimMirrorDepotInMicrobatches(t *testing.T) {
	simulated(t, func(t *testing.T, seed int64, c *Cluster, sim *sched.Sim) {
		ctx := context.Background()
		for _, m := range []*ModuleDef{countWords(), censusModule()} {
			err := c.Launch(ctx, m, Launch{Tasks: 2, Threads: 2})
			for simtest.Unsure(err) {
				err = c.Launch(ctx, m, Launch{Tasks: 2, Threads: 2})
			}
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		rng := rand.New(rand.NewPCG(uint64(seed), 3))
		for range 40 {
			if _, err := c.Depot("M", "*in").Append(ctx, fmt.Sprint("w", rng.IntN(3))); err != nil && !simtest.Unsure(err) {
				t.Fatal(err)
			}
			if rng.IntN(8) == 0 {
				sim.Advance(rng.Int64N(500))
			}
		}
		sim.Calm()
		all := 0
		for p := range 2 {
			info, err := c.Depot("M", "*in").PartitionInfo(ctx, p)
			if err != nil {
				t.Fatal(err)
			}
			all += int(info.End)
		}
		if err := c.WaitForMicrobatch(ctx, "Census", "mb", all); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if got := censusCount(t, c, "w0") + censusCount(t, c, "w1") + censusCount(t, c, "w2"); got != int64(all) {
			t.Errorf("seed %d: %d records were counted %d times", seed, all, got)
		}
	})
}
