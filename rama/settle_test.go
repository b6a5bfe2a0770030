package rama_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// settlesTo returns a scenario that appends "a" to *in of the first module, settles, and expects $$out["a"] of the last
// module to be want.
func settlesTo(want int64, modules ...*ModuleDef) func(context.Context, *FaultRun) error {
	return func(ctx context.Context, r *FaultRun) error {
		c := r.NewCluster()
		for _, m := range modules {
			if err := c.Launch(ctx, m, Launch{Tasks: 2, Threads: 2}); err != nil {
				return err
			}
		}
		if err := r.Settle(); err != nil {
			return err
		}
		_, _ = c.Depot(modules[0].Name, "*in").Append(ctx, "a") // a crash fails the call, but the record is stored
		if err := r.Settle(); err != nil {
			return err
		}
		got, err := c.PState(modules[len(modules)-1].Name, "$$out").SelectOne(ctx, Key("a"))
		if err == nil && got != want {
			err = fmt.Errorf("got %v, want %d", got, want)
		}
		return err
	}
}

func TestSettleWaitsForIndirectWork(t *testing.T) {
	owner := Module("Owner", func(setup *Setup, _ *Topologies) { setup.DeclareDepot("*in", Random) })
	increment := func() Stmt { return LocalTransform("$$out", Key("*k"), NilToVal(0), Term(ops.Inc)) }
	microbatch := func(body ...Stmt) *ModuleDef {
		return Module("Reader", func(setup *Setup, topologies *Topologies) {
			setup.MirrorDepot("*in", "Owner", "*in")
			mb := topologies.Microbatch("mb")
			mb.DeclarePState("$$out", MapSchema(String, Long))
			mb.DeclarePState("$$left", MapSchema(String, Long))
			mb.Source("*in", "%mb", body...)
		})
	}
	for name, scenario := range map[string]func(context.Context, *FaultRun) error{
		"a stream on a mirror": settlesTo(1, owner, Module("Reader", func(setup *Setup, topologies *Topologies) {
			setup.MirrorDepot("*in", "Owner", "*in")
			s := topologies.Stream("s")
			s.DeclarePState("$$out", MapSchema(String, Long))
			s.Source("*in", "*k", HashPartition("*k"), LocalTransform("$$out", Key("*k"), TermVal(1)))
		})),
		"a microbatch on a mirror": settlesTo(1, owner, microbatch(Invoke("%mb").Out("*k"), HashPartition("*k"), increment())),
		"no needless empty microbatch": settlesTo(1, owner, microbatch(
			Let("a").Out("*k"), HashPartition("*k"), increment())),
		"one step per microbatch": settlesTo(5, owner, microbatch(
			Batch(Invoke("%mb").Out("*k"), HashPartition("*k"), LocalTransform("$$left", Key("*k"), TermVal(5))),
			Let("a").Out("*k"),
			HashPartition("*k"),
			LocalSelect("$$left", Key("*k"), NilToVal(0)).Out("*n"),
			LocalTransform("$$left", Key("*k"), TermVal(ops.Max(0, ops.Dec("*n")))),
			If(ops.NotEq("*n", 0), increment()),
		)),
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := ExploreFaults(t.Context(), "stop; lose", 1, scenario); err != nil {
				t.Error(err)
			}
			defer StartSimTime().Close()
			if _, err := ExploreFaults(t.Context(), "stop", 1, scenario); err != nil {
				t.Errorf("with a frozen clock: %v", err)
			}
		})
	}
}

// The only hop of this module carries a partial count to an aggregator.
func TestWaitForMicrobatchSurvivesFaults(t *testing.T) {
	words := Module("Words", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy("word"))
		mb := topologies.Microbatch("count")
		mb.DeclarePState("$$total", Long, Global)
		mb.Source("*in", "%mb", Batch(Invoke("%mb").Out("*r"), GlobalPartition(), aggs.Count().Into("$$total")))
	})
	for _, fault := range []string{"stop task 0", "lose", "double", "delay"} {
		_, err := ExploreFaults(t.Context(), fault, 1, func(ctx context.Context, r *FaultRun) error {
			c := r.NewCluster()
			if err := c.Launch(ctx, words, Launch{Tasks: 2, Threads: 2}); err != nil {
				return err
			}
			_, err := c.Depot("Words", "*in").Append(ctx, M{"word": HashingKeys("w", 2)[1]})
			if err := errors.Join(err, c.WaitForMicrobatch(ctx, "Words", "count", 1)); err != nil {
				return err
			}
			if n, err := c.PState("Words", "$$total").SelectOne(ctx); n != int64(1) {
				return fmt.Errorf("the total is %v, %v", n, err)
			}
			return nil
		})
		if err != nil {
			t.Errorf("%s: %v", fault, err)
		}
	}
}
