package rama_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// checkNoLostEvents checks that the engine loses no event when messages are only delayed and reordered. It runs many
// simulations, each of which appends records to the depot *in of the module M.
//
// A lost event does not change the module's output, because the engine retries it after a minute. The check detects
// that wait instead: it fails if a run takes too much simulated time.
func checkNoLostEvents(
	t *testing.T, record func(rng *rand.Rand) any, modules []*ModuleDef, wait func(c *Cluster, sent int) error,
) {
	t.Helper()
	for seed := range uint64(300) {
		c, sim := simulatedOn(t, seed+1)
		sim.Faults = sched.Faults{Delay: 0.5, MaxDelay: 100, Reorder: 0.3}
		ctx := t.Context()
		for _, m := range modules {
			if err := c.Launch(ctx, m, Launch{Tasks: 4, Threads: 2}); err != nil {
				t.Fatal(err)
			}
		}
		rng := rand.New(rand.NewPCG(seed, 5))
		began, sent := sim.NowMillis(), 0
		for range 12 {
			var fs []*Future
			for range 1 + rng.IntN(6) {
				fs = append(fs, c.Depot("M", "*in").AppendAsync(ctx, record(rng)))
				sent++
			}
			for _, f := range fs {
				if _, err := f.Wait(ctx); err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
			}
			sim.Advance(rng.Int64N(300))
		}
		if err := wait(c, sent); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if took := sim.NowMillis() - began; took > 20_000 {
			t.Errorf("seed %d: %d records took %d ms", seed, sent, took)
		}
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestNoRecordWaits(t *testing.T) {
	suite.OnlyMedium(t)
	checkNoLostEvents(t, func(rng *rand.Rand) any {
		return M{"list": rng.IntN(5), "user": fmt.Sprint("u", rng.IntN(3)), "gone": rng.IntN(3) == 0}
	}, []*ModuleDef{owned()}, func(*Cluster, int) error { return nil })
}

func TestNoMicrobatchWaits(t *testing.T) {
	suite.OnlyMedium(t)
	checkNoLostEvents(t, func(rng *rand.Rand) any { return fmt.Sprint("w", rng.IntN(3)) },
		[]*ModuleDef{countWords(), censusModule()},
		func(c *Cluster, sent int) error {
			for _, module := range []string{"M", "Census"} {
				if err := c.WaitForMicrobatch(t.Context(), module, "mb", sent); err != nil {
					return err
				}
			}
			return nil
		})
}
