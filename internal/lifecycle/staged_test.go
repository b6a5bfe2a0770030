//go:build medium

package lifecycle

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// These tests stop a microbatch at every turn, including those in which its writes are staged.

const counters = 8

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func build(t *testing.T, define func(*Setup, *Topologies)) *engine.Module {
	t.Helper()
	m, err := ramabridge.Module(Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		setup.SetOption("", "topology.microbatch.poll.new.data.frequency.millis", 0)
		define(setup, topologies)
	}))
	must(t, err)
	return m
}

// counting returns a module in which each record applies a navigator to all counters.
func counting(t *testing.T, schema Schema, write Nav) *engine.Module {
	return build(t, func(_ *Setup, topologies *Topologies) {
		mb := topologies.Microbatch("count")
		mb.DeclarePState("$$n", MapSchema(Long, schema))
		mb.Source("*in", "%batch", Invoke("%batch").Out("*r"), ops.Range(0, counters).Out("*k"), HashPartition("*k"),
			LocalTransform("$$n", Key("*k"), NilToVal(0), write))
	})
}

type simulated struct {
	*engine.Cluster
	sim *sched.Sim
}

func simulate(t *testing.T, seed uint64, db *storage.DB) simulated {
	sim := sched.NewSim(seed)
	c, err := engine.New(engine.Config{Store: db, Spill: db, Scheduler: sim, Seed: seed})
	must(t, err)
	return simulated{c, sim}
}

func memoryStore(t *testing.T) *storage.DB {
	db, err := storage.Open(storage.Options{Memory: 1 << 20})
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return db
}

func (c simulated) appendOne(t *testing.T) {
	p, err := c.Append("M", "*in", int64(1), task.AppendAck)
	must(t, err)
	_, err = p.Wait(context.Background())
	must(t, err)
}

// counts prints the counters.
func (c simulated) counts(t *testing.T) (out string) {
	for k := range counters {
		p, err := ramabridge.Path([]Nav{Key(k), NilToVal(0)})
		must(t, err)
		vs, err := c.Select(t.Context(), "M", "$$n", p, nil)
		must(t, err)
		out += fmt.Sprint(vs[0])
	}
	return out
}

var twoThreads = engine.Launch{Tasks: 2, Threads: 2}

func TestRestartDuringMigration(t *testing.T) {
	first := counting(t, Long, Term(ops.Inc))
	second := counting(t, Migrated(Double, "double", func(n float64) float64 { return n }), Term(ops.Inc))
	for seed := range uint64(6) {
		for turn := range int64(40) {
			c := simulate(t, 100*seed+uint64(turn)+1, memoryStore(t))
			must(t, c.Launch(t.Context(), first, twoThreads))
			c.appendOne(t)
			c.sim.Advance(1000)
			must(t, c.Update(t.Context(), second, nil))
			c.appendOne(t)
			c.sim.Faults.DieAt, c.sim.Faults.DieThread = c.sim.Turns()+turn+1, 2
			c.sim.Advance(200_000)
			c.sim.Calm()
			if got := c.counts(t); got != strings.Repeat("2", counters) {
				t.Errorf("seed %d, restart at turn %d: two records were counted as %s", seed, turn, got)
			}
			must(t, c.Close())
		}
	}
}

// crashed returns a store whose process has crashed some turns after an append.
func crashed(t *testing.T, m *engine.Module, turns int) *storage.DB {
	db := memoryStore(t)
	c := simulate(t, 1, db)
	must(t, c.Launch(t.Context(), m, twoThreads))
	c.appendOne(t)
	c.sim.Gate = func() bool {
		turns--
		return turns >= 0
	}
	c.sim.Advance(1000)
	must(t, c.Close())
	return db
}

// A microbatch stays atomic if the next version moves its PState to another topology. A worker that does not know the
// microbatch's outcome refuses that version.
func TestNewOwnerOfStagedWrites(t *testing.T) {
	first := counting(t, Long, Term(ops.Inc))
	moved := build(t, func(setup *Setup, topologies *Topologies) {
		setup.ConfirmTypeChange("$$n", "missed records of *in")
		topologies.Stream("other").DeclarePState("$$n", MapSchema(Long, Long))
	})
	outcomes := map[string]bool{}
	for _, l := range []engine.Launch{twoThreads, {Tasks: 2, Threads: 2, Workers: 2, ReplicationFactor: 2}} {
		for turns := range 40 {
			c := simulate(t, 2, crashed(t, first, turns))
			if err := c.Launch(t.Context(), moved, l); err != nil {
				if l.Workers < 2 || !strings.Contains(err.Error(), "let the previous version finish the microbatch") {
					t.Fatalf("crash after %d turns: %v", turns, err)
				}
				outcomes["refused"] = true
				must(t, c.Launch(t.Context(), first, l))
				c.sim.Advance(200_000)
				must(t, c.Update(t.Context(), moved, nil))
			}
			got := c.counts(t)
			if outcomes[got] = true; got != strings.Repeat(got[:1], counters) {
				t.Errorf("%+v, crash after %d turns: the counters are %s", l, turns, got)
			}
			must(t, c.Close())
		}
	}
	if len(outcomes) != 3 {
		t.Errorf("the outcomes are %v, want a refusal, a commit and an abort", outcomes)
	}
}

// The check of an update covers the record types in staged writes.
func TestTypesOfStagedWrites(t *testing.T) {
	var first, renamed *engine.Module
	{
		type Purse struct{ Cents int }
		first = counting(t, Object, Term(func(any) Purse { return Purse{1} }))
	}
	{
		type Purse struct{ Balance int }
		renamed = counting(t, Object, Term(func(any) Purse { return Purse{2} }))
	}
	refusals := 0
	for turns := range 40 {
		c := simulate(t, 2, crashed(t, first, turns))
		if c.Launch(t.Context(), renamed, twoThreads) != nil {
			refusals++
		} else if c.sim.Advance(200_000); strings.Contains(c.counts(t), "cents") {
			t.Errorf("crash after %d turns: the renamed field was accepted, but the store has %s", turns, c.counts(t))
		}
		must(t, c.Close())
	}
	if refusals == 0 {
		t.Error("no launch was refused")
	}
}

// A worker that does not know a microbatch's outcome starts although its staged writes include a removed structure.
func TestStagedWritesOfRemovedKey(t *testing.T) {
	module := func(schema Schema, more ...Stmt) *engine.Module {
		return build(t, func(_ *Setup, topologies *Topologies) {
			mb := topologies.Microbatch("count")
			mb.DeclarePState("$$n", MapSchema(Long, schema))
			mb.Source("*in", "%batch", Invoke("%batch").Out("*r"), ops.Range(0, counters).Out("*k"), HashPartition("*k"),
				LocalTransform("$$n", Key("*k", "n"), NilToVal(0), Term(ops.Inc)), Do(more...))
		})
	}
	first := module(FixedKeys{"n": Long, "seen": SetSchema(Long).Subindexed()},
		LocalTransform("$$n", Key("*k", "seen"), NoneElem, TermVal(7)))
	removed := module(Migrated(FixedKeys{"n": Long}, "drop", ops.Identity, KeyRemovals("seen")))
	for turns := range 40 {
		c := simulate(t, 2, crashed(t, first, turns))
		must(t, c.Launch(t.Context(), removed, engine.Launch{Tasks: 2, Threads: 2, Workers: 2, ReplicationFactor: 2}))
		c.sim.Advance(20_000)
		must(t, c.Update(t.Context(), first, nil))
		for k := range counters {
			p, err := ramabridge.Path([]Nav{Key(k), MultiPath(Path(Key("n")), Path(Key("seen"), All))})
			must(t, err)
			if got := fmt.Sprint(c.Select(t.Context(), "M", "$$n", p, nil)); got != "[1] <nil>" {
				t.Errorf("crash after %d turns: key %d has %s", turns, k, got)
			}
		}
		must(t, c.Close())
	}
}
