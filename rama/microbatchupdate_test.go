package rama_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestSimMicrobatchUpdates checks that each record is counted exactly once if the module is updated while microbatches
// run and fail. One of the updates includes a migration.
func TestSimMicrobatchUpdates(t *testing.T) {
	asText := func(v any) any { return fmt.Sprint(v) }
	// Add 1 to the count, which is a number before the migration and may be a string after it.
	increment := Call(func(v any) any {
		n := int64(0)
		fmt.Sscan(fmt.Sprint(v), &n)
		return n + 1
	}, "*old").Out("*new")
	simulated(t, func(t *testing.T, seed int64, c *Cluster, sim *sched.Sim) {
		ctx := context.Background()
		version := func(n int) *ModuleDef {
			schema := []Schema{Object, Migrated(Object, "text", asText), Migrated(Object, "text", asText)}[n]
			return microbatchModule(func(mb *MicrobatchTopology) { mb.DeclarePState("$$n", MapSchema(Long, schema)) },
				Invoke("%mb").Out("*k"), ShufflePartition(), HashPartition("*k"),
				LocalSelect("$$n", Key("*k"), NilToVal(0)).Out("*old"), increment,
				LocalTransform("$$n", Key("*k"), TermVal([]any{"*new", ops.Str("*new"), ops.Str("*new")}[n])))
		}
		retry := func(f func() error) {
			t.Helper()
			err := f()
			for simtest.Unsure(err) {
				err = f()
			}
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		retry(func() error { return c.Launch(ctx, version(0), Launch{Tasks: 2, Threads: 2}) })
		rng := rand.New(rand.NewPCG(uint64(seed), 3))
		in := c.Depot("M", "*in")
		for i := range 45 {
			if _, err := in.Append(ctx, rng.IntN(4)); err != nil && !simtest.Unsure(err) {
				t.Fatal(err)
			}
			if rng.IntN(6) == 0 {
				sim.Advance(rng.Int64N(400))
			}
			if i%15 == 14 {
				retry(func() error { return c.Update(ctx, version(i/15)) })
			}
		}
		sim.Calm()
		want, all := map[any]int{}, 0
		for p := range 2 {
			info, err := in.PartitionInfo(ctx, p)
			if err != nil {
				t.Fatal(err)
			}
			rs, err := in.Read(ctx, p, info.Start, info.End)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range rs {
				want[r]++
				all++
			}
		}
		if err := c.WaitForMicrobatch(ctx, "M", "mb", all); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for k, n := range want {
			got, err := c.PState("M", "$$n").SelectOne(ctx, Key(k))
			if err != nil || got != fmt.Sprint(n) {
				t.Errorf("seed %d: %v was counted %d times, and is there %v times, %v", seed, k, n, got, err)
			}
		}
	})
}
