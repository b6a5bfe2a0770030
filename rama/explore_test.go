package rama_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// attemptsModule counts the attempts to process each record. Its topology increments the count and then hops to another
// task. A fault at that hop causes a retry, which increments the count again.
var attemptsModule = Module("Attempts", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy(func(s string) string { return s }))
	s := topologies.Stream("count")
	s.DeclarePState("$$attempts", MapSchema(String, Long))
	s.Source("*in", "*key",
		DirectPartition(0),
		DirectPartition(1),
		HashPartition("*key"),
		LocalTransform("$$attempts", Key("*key"), NilToVal(0), Term(ops.Inc)),
		DirectPartition(0),
		DirectPartition(1),
	)
})

func appendAttempt(ctx context.Context, c *Cluster) error {
	if err := c.Launch(ctx, attemptsModule, Launch{Tasks: 2, Threads: 2}); err != nil {
		return err
	}
	// Ignore the error. Most faults fail the first attempt, and the topology then retries the record.
	_, _ = c.Depot("Attempts", "*in").Append(ctx, "a")
	return nil
}

// maxAttempts returns a scenario that appends one record. The scenario fails if the topology tries to process that
// record more than n times.
func maxAttempts(n int64) func(ctx context.Context, r *FaultRun) error {
	return func(ctx context.Context, r *FaultRun) error {
		c := r.NewCluster()
		if err := errors.Join(appendAttempt(ctx, c), r.Settle()); err != nil {
			return err
		}
		var got int64
		if err := c.PState("Attempts", "$$attempts").SelectInto(ctx, &got, Key("a")); err != nil || got <= n {
			return err
		}
		return fmt.Errorf("%d attempts", got)
	}
}

func TestExploreFindsABugThatNeedsTwoFaults(t *testing.T) {
	if runs, err := ExploreFaults(t.Context(), "stop; lose", 1, maxAttempts(2)); err != nil || len(runs) != 2 {
		t.Fatalf("one fault: %v, %v", runs, err)
	}
	_, err := ExploreFaults(t.Context(), "stop; lose", 3, maxAttempts(2))
	var found, replayed *FaultError
	if !errors.As(err, &found) || strings.Count(found.Faults, ";") != 1 || found.Err.Error() != "3 attempts" {
		t.Fatalf("expected a counterexample with two faults, got %v", err)
	}
	if _, err := ExploreFaults(t.Context(), found.Faults, 0, maxAttempts(2)); !errors.As(err, &replayed) {
		t.Errorf("%q does not reproduce the failure: %v", found.Faults, err)
	}
}

// TestExploreAgreesWithBruteForce checks that ExploreFaults tries the same fault combinations as a brute-force
// enumeration. Only combinations in which every fault actually occurs are compared.
func TestExploreAgreesWithBruteForce(t *testing.T) {
	canonical := func(faults string) string {
		return strings.Join(slices.Sorted(strings.SplitSeq(faults, "; ")), "; ")
	}
	var got, want []string
	runs, err := ExploreFaults(t.Context(), "stop; lose", 2, func(ctx context.Context, r *FaultRun) error {
		got = append(got, canonical(r.Faults()))
		return errors.Join(appendAttempt(ctx, r.NewCluster()), r.Settle())
	})
	if err != nil {
		t.Fatal(err)
	}
	var all []sched.Fault
	for n := 1; n <= 12; n++ {
		all = append(all, sched.Fault{Kind: sched.Lose, Task: sched.AnyTask, N: n})
	}
	for n := range 8 {
		all = append(all, sched.Fault{Kind: sched.Stop, Task: n % 2, N: n/2 + 1})
	}
	counts := make([]int, 3)
	try := func(faults ...sched.Fault) {
		if _, _, injected := recordOrdered(appendAttempt, faults...); len(injected) == len(faults) {
			want = append(want, canonical(sched.FaultWords(faults)))
			counts[len(faults)]++
		}
	}
	try()
	for i, first := range all {
		try(first)
		for _, second := range all[i+1:] {
			try(first, second)
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) || !slices.Equal(runs, counts) || counts[2] < 10 {
		t.Errorf("the search ran %v: %q\nbrute force ran %v: %q", runs, got, counts, want)
	}
}

func TestExploreNeverReportsWhatItDidNotCover(t *testing.T) {
	suite.OnlyMedium(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	n := 0
	for name, c := range map[string]struct {
		ctx      context.Context
		faults   string
		scenario func(ctx context.Context, r *FaultRun) error
		want     error
	}{
		"canceled": {ctx, "lose", func(ctx context.Context, r *FaultRun) error {
			if r.Faults() == "lose hop 2" {
				cancel()
			}
			return maxAttempts(9)(ctx, r)
		}, ErrSearchIncomplete},
		"no site": {t.Context(), "lose", func(ctx context.Context, r *FaultRun) (err error) {
			r.WithoutFaults(func() { err = maxAttempts(9)(ctx, r) })
			return err
		}, ErrSearchIncomplete},
		"missed fault": {t.Context(), "lose; lose hop 99", maxAttempts(9), ErrSearchIncomplete},
		"different runs": {t.Context(), "lose", func(ctx context.Context, r *FaultRun) error {
			if r.Faults() != "" {
				return nil
			}
			return maxAttempts(9)(ctx, r)
		}, ErrNotDeterministic},
		"fails once": {t.Context(), "lose", func(context.Context, *FaultRun) error {
			if n++; n == 1 {
				return errors.New("the first time")
			}
			return nil
		}, ErrNotDeterministic},
		"endless": {t.Context(), "lose", func(ctx context.Context, r *FaultRun) error {
			c := r.NewCluster()
			err := appendAttempt(ctx, c)
			for err == nil && r.Faults() != "" {
				_, err = c.PState("Attempts", "$$attempts").Select(ctx, Key("a"))
			}
			return err
		}, sched.ErrAbandoned},
	} {
		if _, err := ExploreFaults(c.ctx, c.faults, 1, c.scenario); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

var batchedAttempts = Module("Batched", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	m := topologies.Microbatch("count")
	m.DeclarePState("$$counts", MapSchema(String, Long))
	m.Source("*in", "%batch", Call("%batch").Out("*key"), ShufflePartition(), HashPartition("*key"),
		LocalTransform("$$counts", Key("*key"), NilToVal(0), Term(ops.Inc)))
})

func countInBatches(ctx context.Context, r *FaultRun) error {
	c := r.NewCluster()
	if err := c.Launch(ctx, batchedAttempts, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	for range 2 {
		// Ignore the error. Crashes are injected after the write, so the record is stored even if the append fails.
		_, _ = c.Depot("Batched", "*in").Append(ctx, "a")
	}
	if err := r.Settle(); err != nil {
		return err
	}
	got, err := c.PState("Batched", "$$counts").SelectOne(ctx, Key("a"))
	if err == nil && !Equal(got, 2) {
		err = fmt.Errorf("the count is %v", got)
	}
	return err
}

func TestSettleWaitsForMicrobatches(t *testing.T) {
	if runs, err := ExploreFaults(t.Context(), "stop; lose; double; delay", 1, countInBatches); err != nil {
		t.Error(runs, err)
	}
}

func BenchmarkExplore(b *testing.B) {
	for name, scenario := range map[string]func(context.Context, *FaultRun) error{
		"stream": maxAttempts(9), "microbatch": countInBatches,
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				runs, err := ExploreFaults(b.Context(), "stop; lose", 1, scenario)
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(runs[0]+runs[1]), "runs/op")
			}
		})
	}
}
