package rama_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// queryModule is a module that counts words and has queries over the counts.
func queryModule() *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", HashBy(ops.Identity))
		setup.DeclareDepot("*ask", Random)
		s := topologies.Stream("t")
		s.DeclarePState("$$counts", MapSchema(String, Long))
		s.Source("*in", "*word", LocalTransform("$$counts", Key("*word"), NilToVal(0), Term(ops.Inc)))
		s.Source("*ask", "*n", InvokeQuery("fib", "*n").Out("*f"), InvokeQuery("one", "a").Out("*a"), AckReturn(L{"*f", "*a"}))
		topologies.Query("one", In("*word"), "*count",
			HashPartition("*word"),
			LocalSelect("$$counts", Key("*word")).Out("*count"),
			OriginPartition(),
		)
		topologies.Query("sum", In("*words"), "*sum",
			ops.Explode("*words").Out("*word"),
			Select("$$counts", Key("*word")).Out("*count"),
			OriginPartition(),
			aggs.Sum(Or("*count", 0)).Out("*sum"),
		)
		topologies.Query("top", In("*n"), "*top",
			AllPartition(),
			LocalSelect("$$counts", All).Out(Elems("*word", "*count")),
			OriginPartition(),
			aggs.TopMonotonic(2, L{"*word", "*count"}, aggs.TopOptions{Sort: ops.Last}).Out("*list"),
			ops.Take("*list", "*n").Out("*top"),
		)
		topologies.Query("letters", In(), "*all",
			SubBatch(Vars("*letter", "*n"),
				AllPartition(),
				LocalSelect("$$counts", All).Out(Elems("*word", "*count")),
				ops.First("*word").Out("*letter"),
				GroupBy("*letter", aggs.Sum("*count").Out("*n")),
			).Out("*l", "*times"),
			OriginPartition(),
			aggs.MapAgg("*l", "*times").Out("*all"),
		)
		topologies.Query("fib", In("*n"), "*f",
			If(ops.Lt("*n", 2), Let("*n").Out("*f")).Else(
				InvokeQuery("fib", ops.Dec("*n")).Out("*a"),
				InvokeQuery("fib", ops.Minus("*n", 2)).Out("*b"),
				ops.Plus("*a", "*b").Out("*f"),
			),
			OriginPartition(),
		)
		topologies.Query("many", In("*n"), "*i", ops.Range(0, "*n").Out("*i"), OriginPartition())
		topologies.Query("fails", In(), "*v", AllPartition(), Assert(false, "no"), OriginPartition(), aggs.Count().Out("*v"))
		topologies.Query("marked", In("*n"), "*all",
			Loop(In("*i", 0), If(ops.Lt("*i", "*n"),
				HashPartition("*i"),
				LocalTransform("$$marked$$", Key("*i"), TermVal(true)),
				Continue(ops.Inc("*i")),
			).Else(Emit())),
			AllPartition(),
			LocalSelect("$$marked$$", NilToVal(M{}), View(ops.Count)).Out("*here"),
			OriginPartition(),
			aggs.Sum("*here").Out("*all"),
		)
	})
}

func TestQueries(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := t.Context()
		if err := c.Launch(ctx, queryModule(), Launch{Tasks: 8, Threads: 2}); err != nil {
			t.Fatal(err)
		}
		for _, w := range strings.Fields("a b a ab b a ba c") {
			if _, err := c.Depot("M", "*in").Append(ctx, w); err != nil {
				t.Fatal(err)
			}
		}
		for _, q := range []struct {
			name string
			args []any
			want any
		}{
			{"one", []any{"a"}, 3},
			{"one", []any{"none"}, nil},
			{"sum", []any{L{"a", "b", "none"}}, 5},
			{"sum", []any{L{}}, 0},
			{"top", []any{2}, L{L{"a", 3}, L{"b", 2}}},
			{"letters", nil, M{"a": 4, "b": 3, "c": 1}},
			{"fib", []any{9}, 34},
			{"many", []any{1}, 0},
			{"marked", []any{20}, 20},
			{"marked", []any{3}, 3},
		} {
			if got, err := c.Query("M", q.name).Invoke(ctx, q.args...); err != nil || !Equal(got, q.want) {
				t.Errorf("%s(%v): got %v, %v, want %v", q.name, q.args, got, err, q.want)
			}
		}
		var te *TopologyError
		for name, args := range map[string][]any{"many": {3}, "fails": nil} {
			if v, err := c.Query("M", name).Invoke(ctx, args...); !errors.As(err, &te) || te.Topology != name || te.At == "" {
				t.Errorf("%s: %v, %v", name, v, err)
			}
		}
		if _, err := c.Query("M", "one").Invoke(ctx); err == nil {
			t.Error("a query without its argument answers")
		}
		acks, err := c.Depot("M", "*ask").Append(ctx, 7)
		if err != nil || !Equal(acks["t"], L{13, 3}) {
			t.Errorf("%v, %v", acks, err)
		}
	})
}

// TestMirroredQuery checks that one module can invoke a query of another module, M, even after M is updated.
func TestMirroredQuery(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		ctx := t.Context()
		caller := Module("Asks", func(setup *Setup, topologies *Topologies) {
			setup.MirrorQuery("sum", "M", "sum")
			topologies.Query("twice", In("*words"), "*n",
				InvokeQuery("sum", "*words").Out("*sum"), ops.Times("*sum", 2).Out("*n"), OriginPartition())
		})
		if err := c.Launch(ctx, caller, Launch{Tasks: 2}); !errors.Is(err, ErrModuleNotFound) {
			t.Error(err)
		}
		for _, m := range []*ModuleDef{queryModule(), caller} {
			if err := c.Launch(ctx, m, Launch{Tasks: 4, Threads: 2}); err != nil {
				t.Fatal(err)
			}
		}
		for i := range 3 {
			if _, err := c.Depot("M", "*in").Append(ctx, "a"); err != nil {
				t.Fatal(err)
			}
			if v, err := c.Query("Asks", "twice").Invoke(ctx, L{"a"}); err != nil || !Equal(v, 2*(i+1)) {
				t.Errorf("%v, %v", v, err)
			}
			if err := c.Update(ctx, queryModule()); err != nil {
				t.Fatal(err)
			}
		}
		if err := c.Destroy(ctx, "M"); !errors.Is(err, ErrInUse) {
			t.Error(err)
		}
	})
}

// TestQueriesAtOnce runs hundreds of queries concurrently with writes.
func TestQueriesAtOnce(t *testing.T) {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(t.Context(), queryModule(), Launch{Tasks: 8, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for i := range 300 {
		all.Go(func() {
			w := fmt.Sprint("w", i%7)
			if _, err := c.Depot("M", "*in").Append(t.Context(), w); err != nil {
				t.Error(err)
			}
			if v, err := c.Query("M", "one").Invoke(t.Context(), w); err != nil || v.(int64) < 1 {
				t.Errorf("%v, %v", v, err)
			}
			if v, err := c.Query("M", "letters").Invoke(t.Context()); err != nil || Equal(v, M{}) {
				t.Errorf("%v, %v", v, err)
			}
		})
	}
	all.Wait()
}

// TestSimQueries checks that a query returns the correct result or an error, despite lost, delayed or duplicated
// messages.
func TestSimQueries(t *testing.T) {
	simulated(t, func(t *testing.T, seed int64, c *Cluster, sim *sched.Sim) {
		ctx := context.Background()
		if err := c.Launch(ctx, queryModule(), Launch{Tasks: 4, Threads: 3}); err != nil {
			t.Fatal(err)
		}
		for _, w := range strings.Fields("a b a ab") {
			for _, err := c.Depot("M", "*in").Append(ctx, w); err != nil; _, err = c.Depot("M", "*in").Append(ctx, w) {
				if !simtest.Unsure(err) {
					t.Fatal(err)
				}
			}
		}
		// isFaultError reports whether an injected fault may have caused err. After such an error, the call's outcome
		// is unknown.
		isFaultError := func(err error) bool {
			return simtest.Unsure(err) || strings.Contains(err.Error(), "may or may not have taken effect") ||
				strings.Contains(err.Error(), "crashed")
		}
		for range 15 {
			v, err := c.Query("M", "fib").Invoke(ctx, 5)
			if err == nil && !Equal(v, 5) || err != nil && !isFaultError(err) {
				t.Errorf("seed %d: %v, %v", seed, v, err)
			}
			v, err = c.Query("M", "letters").Invoke(ctx)
			if m, _ := v.(map[any]any); err == nil && len(m) != 2 || err != nil && !isFaultError(err) {
				t.Errorf("seed %d: %v, %v", seed, v, err)
			}
		}
	})
}

// TestSlowQuery checks that a query times out even if its thread is blocked in a Go function. This also applies to a
// timeout that was set at run time.
func TestSlowQuery(t *testing.T) {
	c := NewCluster()
	defer c.Close()
	// unblock maps a query's argument to the channel that unblocks that query.
	unblock := map[int]chan bool{1: make(chan bool), 2: make(chan bool), 3: make(chan bool)}
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.SetOption("", "topology.query.timeout.millis", 20)
		topologies.Query("slow", In("*n"), "*v",
			Call(func(n int) int { <-unblock[n]; return n }, "*n").Out("*v"), OriginPartition())
	})
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	var te *TopologyError
	_, err := c.Query("M", "slow").Invoke(t.Context(), 1)
	if !errors.Is(err, ErrTimeout) || !errors.As(err, &te) || te.Topology != "slow" || te.At == "" {
		t.Errorf("a slow query ends with %v", err)
	}
	close(unblock[1])
	if err := Engine(c).SetOption(t.Context(), "M", "slow", "topology.query.timeout.millis", int64(60_000)); err != nil {
		t.Fatal(err)
	}
	close(unblock[2])
	if v, err := c.Query("M", "slow").Invoke(t.Context(), 2); err != nil || !Equal(v, 2) {
		t.Errorf("with more time it answers %v, %v", v, err)
	}
	if err := Engine(c).SetOption(t.Context(), "M", "slow", "topology.query.timeout.millis", int64(10)); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Query("M", "slow").Invoke(t.Context(), 3); err == nil || !strings.Contains(err.Error(), "timed out after 10ms") {
		t.Errorf("with less time it ends with %v", err)
	}
	close(unblock[3])
}
