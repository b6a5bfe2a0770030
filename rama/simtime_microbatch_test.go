package rama_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// launchWithSimTime starts a simulated clock, creates a cluster and launches the modules.
func launchWithSimTime(t *testing.T, opts []ClusterOption, modules ...*ModuleDef) (*SimTime, *Cluster) {
	t.Helper()
	clock := StartSimTime()
	t.Cleanup(func() { clock.Close() })
	c := NewCluster(opts...)
	t.Cleanup(func() { c.Close() })
	for _, m := range modules {
		if err := c.Launch(t.Context(), m, Launch{Tasks: 2, Threads: 2}); err != nil {
			t.Fatal(err)
		}
	}
	return clock, c
}

// wordCountModule returns a module that runs the given statements for each word, and then counts the word.
func wordCountModule(options map[string]int, before ...Stmt) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		mb := topologies.Microbatch("mb")
		wordCounts(mb)
		body := append([]Stmt{Invoke("%mb").Out("*word")}, before...)
		mb.Source("*in", "%mb", append(body, HashPartition("*word"), Compound("$$counts", M{"*word": aggs.Count()}))...)
		for name, v := range options {
			setup.SetOption("", name, v)
		}
	})
}

func TestMicrobatchesRunWhileTimeIsHeld(t *testing.T) {
	const records = 12
	var cluster *Cluster
	modules := map[string]func() *ModuleDef{
		"defaults": func() *ModuleDef { return wordCountModule(nil) },
		"backlog":  func() *ModuleDef { return wordCountModule(map[string]int{"depot.microbatch.max.records": 1}) },
		"forced delay": func() *ModuleDef {
			return wordCountModule(map[string]int{"topology.microbatch.force.delay.millis": 5000})
		},
		"retry": func() *ModuleDef {
			calls := 0
			return wordCountModule(nil, Assert(Call(func() bool { calls++; return calls > 1 }), "the first call fails"))
		},
		"Async that calls the cluster": func() *ModuleDef {
			return wordCountModule(nil, Async(func(ctx context.Context) (any, error) {
				return cluster.PState("M", "$$counts").SelectOne(ctx, Key("w"))
			}).Out("*before"))
		},
	}
	for name, module := range modules {
		for _, start := range []int64{0, 1500} {
			for _, client := range []string{"waits", "polls", "reads a proxy", "advances"} {
				t.Run(fmt.Sprintf("%s/at %d/%s", name, start, client), func(t *testing.T) {
					ctx := t.Context()
					clock, c := launchWithSimTime(t, nil, module())
					cluster = c
					if start > 0 {
						clock.Advance(time.Duration(start) * time.Millisecond)
					}
					counts := c.PState("M", "$$counts")
					proxy, err := counts.Proxy(ctx, Path(Key("w")), nil)
					if err != nil {
						t.Fatal(err)
					}
					defer proxy.Close()
					var last *Future
					for range records {
						last = c.Depot("M", "*in").AppendAsync(ctx, "w")
					}
					want := start
					switch client {
					case "waits":
						err = c.WaitForMicrobatch(ctx, "M", "mb", records)
					case "polls":
						var got any
						for i := 0; i < 100 && err == nil && !Equal(got, records); i++ {
							got, err = counts.SelectOne(ctx, Key("w"))
						}
					case "reads a proxy":
						_, err = last.Wait(ctx)
					// Advance the clock past the retry delay, but by less than the poll interval.
					case "advances":
						clock.Advance(150 * time.Millisecond)
						want += 150
					}
					if got := proxy.Get(); err != nil || !Equal(got, records) {
						t.Errorf("the count is %v (error: %v), want %d", got, err, records)
					}
					if now := NowMillis(); now != want {
						t.Errorf("the time is %d, want %d", now, want)
					}
				})
			}
		}
	}
}

// TestMirroredMicrobatchWhileTimeIsHeld checks that a microbatch topology catches up on a mirrored depot while the
// simulated clock is stopped. This must work even if the backlog takes several microbatches, and one task has nothing
// to write.
func TestMirroredMicrobatchWhileTimeIsHeld(t *testing.T) {
	source := Module("M", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random) })
	mirror := Module("Census", func(setup *Setup, topologies *Topologies) {
		setup.MirrorDepot("*theirs", "M", "*in")
		mb := topologies.Microbatch("mb")
		wordCounts(mb)
		mb.Source("*theirs", "%mb", Invoke("%mb").Out("*word"), HashPartition("*word"),
			Compound("$$counts", M{"*word": aggs.Count()}))
	})
	_, c := launchWithSimTime(t, nil, source, mirror)
	const records = 2400 // more than the default limit of 1,000 records per partition and microbatch
	for range records {
		c.Depot("M", "*in").AppendAsync(t.Context(), "w", NoAck)
	}
	err := c.WaitForMicrobatch(t.Context(), "Census", "mb", records)
	if err != nil || censusCount(t, c, "w") != records {
		t.Errorf("the count is %d (error: %v), want %d", censusCount(t, c, "w"), err, records)
	}
}

func TestMicrobatchRecoversWhileTimeIsHeld(t *testing.T) {
	for seed := range int64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			ctx := t.Context()
			_, c := launchWithSimTime(t,
				[]ClusterOption{Seed(seed + 1), Faults("stop; lose hop 2; lose; double; delay")}, countWords())
			// Ignore ErrUnanswered. The injected "stop" fault crashes the thread, but only after the record is stored.
			for range 10 {
				if _, err := c.Depot("M", "*in").Append(ctx, "w"); err != nil && !errors.Is(err, ErrUnanswered) {
					t.Fatal(err)
				}
			}
			err := ErrUnanswered
			for errors.Is(err, ErrUnanswered) {
				err = c.WaitForMicrobatch(ctx, "M", "mb", 10)
			}
			if err != nil {
				t.Fatal(err)
			}
			got, err := c.PState("M", "$$counts").SelectOne(ctx, Key("w"))
			if err != nil || !Equal(got, 10) || NowMillis() != 0 {
				t.Errorf("the count is %v at time %d (error: %v), want 10 at time 0", got, NowMillis(), err)
			}
		})
	}
}

// TestStalledMicrobatchWhileTimeIsHeld checks that client calls do not hang if the simulated clock is stopped and a
// microbatch topology makes no progress. It covers three causes: too few records, a pause, and a permanent failure.
func TestStalledMicrobatchWhileTimeIsHeld(t *testing.T) {
	ctx := t.Context()
	clock, c := launchWithSimTime(t, nil, wordCountModule(nil, Assert(ops.NotEq("*word", "bad"), "a bad word")))
	if err := c.WaitForMicrobatch(ctx, "M", "mb", 1); !errors.Is(err, sched.ErrHeld) {
		t.Errorf("without records: got %v, want ErrHeld", err)
	}
	if err := c.PauseMicrobatch(ctx, "M", "mb"); err != nil {
		t.Fatal(err)
	}
	append1(t, c, "w")
	if got, err := c.PState("M", "$$counts").SelectOne(ctx, Key("w")); got != nil || err != nil {
		t.Errorf("while paused: got %v, %v", got, err)
	}
	if err := errors.Join(c.ResumeMicrobatch(ctx, "M", "mb"), c.WaitForMicrobatch(ctx, "M", "mb", 1)); err != nil {
		t.Fatal(err)
	}
	append1(t, c, "bad")
	clock.Advance(10 * time.Minute)
	if err := c.WaitForMicrobatch(ctx, "M", "mb", 2); !errors.As(err, new(*TopologyError)) {
		t.Errorf("with a failing record: got %v, want a TopologyError", err)
	}
}

// TestMicrobatchTicksFollowSimTime checks that a microbatch topology receives each tick at its scheduled time, and
// receives no ticks while the clock is stopped.
func TestMicrobatchTicksFollowSimTime(t *testing.T) {
	clock, c := launchWithSimTime(t, nil, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareTickDepot("*tick", 50*time.Millisecond)
		mb := topologies.Microbatch("mb")
		mb.DeclarePState("$$times", List, Global)
		mb.Source("*tick", "%mb", Invoke("%mb").Out("*none"), GlobalPartition(),
			LocalTransform("$$times", AfterElem, TermVal(ops.NowMillis())))
	}))
	for _, want := range []string{"[]", "[50 100 150]"} {
		for range 3 {
			if got, err := c.PState("M", "$$times").Select(t.Context(), All); err != nil || fmt.Sprint(got) != want {
				t.Errorf("at time %d: got %v, %v, want %v", NowMillis(), got, err, want)
			}
		}
		clock.Advance(150 * time.Millisecond)
	}
}

// TestClockIsRealAfterSimTime checks that the program and its topologies return to the system clock after
// SimTime.Close, and that microbatches keep running.
func TestClockIsRealAfterSimTime(t *testing.T) {
	// Subtract an hour, in case the system clock is adjusted during the test.
	before := time.Now().Add(-time.Hour).UnixMilli()
	clock, c := launchWithSimTime(t, nil, microbatchModule(wordCounts, Invoke("%mb").Out("*word"),
		HashPartition("*word"), LocalTransform("$$counts", Key("*word"), TermVal(ops.NowMillis()))))
	if err := clock.Close(); err != nil {
		t.Fatal(err)
	}
	if now := NowMillis(); now < before {
		t.Errorf("NowMillis is %d, want the system time", now)
	}
	append1(t, c, "w")
	got, err := c.PState("M", "$$counts").SelectOne(t.Context(), Key("w"))
	if now, _ := got.(int64); err != nil || now < before {
		t.Errorf("ops.NowMillis is %v (error: %v), want the system time", got, err)
	}
}
