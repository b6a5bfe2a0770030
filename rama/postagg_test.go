package rama_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// suspendingCopy returns statements that copy *n to *m. They deliberately include every kind of statement that can
// suspend an event without moving it to another task.
func suspendingCopy() Stmt {
	pause := RamaOp("pause", In("*v"), YieldIfOvertime(), Emit("*v"))
	return Do(
		ops.CurrentTaskID().Out("*before"),
		YieldIfOvertime(),
		Async(func(_ context.Context, n int64) int64 { return n }, "*n").Out("*a"),
		InvokeQuery("same", "*a").Out("*b"),
		DepotAppend("*out", "*b"),
		DepotAppend("*out", "*b", FullAck).Out(Keys("*echo")),
		LocalSelect("$$bits", All).AllowYield().Out("*bit"),
		Filter(ops.Eq("*bit", 1)),
		Loop(In("*i", 0), YieldIfOvertime(),
			If(ops.Lt("*i", "*echo"), Continue(ops.Inc("*i"))).Else(Emit("*i"))).Out("*c"),
		Call(pause, "*c").Out("*d"),
		LocalOp("%pause", In("*v"), YieldIfOvertime(), Emit("*v")),
		Invoke("%pause", "*d").Out("*m"),
		Filter(ops.Eq("*before", ops.CurrentTaskID())),
	)
}

// suspendingModule returns a module that runs body in a microbatch topology. The module declares everything that
// suspendingCopy needs.
func suspendingModule(body Stmt, declareMore func(*Topologies)) *ModuleDef {
	return Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		setup.DeclareDepot("*out", Disallow)
		s := topologies.Stream("echo")
		s.DeclarePState("$$bits", List, InitialValue(L{0, 1}))
		s.Source("*out", "*v", AckReturn("*v"))
		topologies.Query("same", In("*v"), "*w", HashPartition("*v"), OriginPartition(), Let("*v").Out("*w"))
		mb := topologies.Microbatch("mb")
		wordCounts(mb)
		mb.DeclarePState("$$again", MapSchema(String, Long))
		mb.Source("*in", "%mb", body)
		if declareMore != nil {
			declareMore(topologies)
		}
	})
}

func TestSuspendAroundAggregators(t *testing.T) {
	clusters(t, func(t *testing.T, c *Cluster) {
		launched(t, c, suspendingModule(Do(
			Batch(Invoke("%mb").Out("*k"), GroupBy("*k", aggs.Count().Out("*n")), suspendingCopy(),
				LocalTransform("$$counts", Key("*k"), NilToVal(0), Term(ops.Plus, "*m"))),
			// This Batch tests suspending before an aggregator. It must see all the counts that the previous Batch
			// wrote.
			Batch(AllPartition(), LocalSelect("$$counts", All).Out(Elems("*k", "*n")), HashPartition("*k"),
				suspendingCopy(), Compound("$$again", M{"*k": aggs.Last("*m")})),
		), func(topologies *Topologies) {
			topologies.Query("squares", In("*words"), "*m",
				SubBatch(Vars("*m"), ops.Explode("*words").Out("*k"), GroupBy("*k", aggs.Count().Out("*n")),
					suspendingCopy()).Out("*count"),
				OriginPartition(), aggs.Sum(ops.Times("*count", "*count")).Out("*n"), suspendingCopy())
		}), 4)
		words := L{"a", "b", "a", "c", "a", "b"}
		feedOneMicrobatch(t, c, len(words), words...)
		for _, name := range []string{"$$counts", "$$again"} {
			if got := readAllTasks(t, c, name, 4); !Equal(got, M{"a": 3, "b": 2, "c": 1}) {
				t.Errorf("%s is %v", name, Value(got))
			}
		}
		if got, err := c.Query("M", "squares").Invoke(t.Context(), words); err != nil || !Equal(got, 9+4+1) {
			t.Errorf("the query returned %v (error: %v)", got, err)
		}
	})
}

// TestSimSuspendAfterAggregator runs a Batch that aggregates, suspends, and then writes the counts. Each record must be
// counted exactly once, despite injected faults.
func TestSimSuspendAfterAggregator(t *testing.T) {
	simulated(t, func(t *testing.T, seed int64, c *Cluster, sim *sched.Sim) {
		ctx := t.Context()
		launched(t, c, suspendingModule(Batch(Invoke("%mb").Out("*k"), GroupBy("*k", aggs.Count().Out("*n")),
			suspendingCopy(), LocalTransform("$$counts", Key("*k"), NilToVal(0), Term(ops.Plus, "*m"))), nil), 2)
		for range 8 {
			if _, err := c.Depot("M", "*in").Append(ctx, "a", AppendAck); err != nil && !simtest.Unsure(err) {
				t.Fatal(err)
			}
			sim.Advance(100)
		}
		sim.Calm()
		stored := 0
		for p := range 2 {
			info, err := c.Depot("M", "*in").PartitionInfo(ctx, p)
			if err != nil {
				t.Fatal(err)
			}
			stored += int(info.End)
		}
		if err := c.WaitForMicrobatch(ctx, "M", "mb", stored); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		got, err := c.PState("M", "$$counts").SelectOne(ctx, Key("a"), NilToVal(0))
		if err != nil || !Equal(got, stored) {
			t.Errorf("seed %d: counted %v of %d records (error: %v)", seed, got, stored, err)
		}
	})
}

func TestPartitionerAfterAggregatorIsRefused(t *testing.T) {
	hop := RamaOp("hop", In(), GlobalPartition(), Emit())
	for name, s := range map[string]Stmt{
		"Select":              Select("$$counts", Key("*k")).AllowYield(),
		"in a branch":         If("*n", YieldIfOvertime(), GlobalPartition()),
		"in an operation":     Call(RamaOp("outer", In(), YieldIfOvertime(), Call(hop), Emit())),
		"in a LocalOp":        Do(LocalOp("%f", In(), GlobalPartition(), Emit()), Invoke("%f")),
		"in an unknown value": Do(Let(hop).Out("%f"), Invoke("%f")),
	} {
		c, _ := simulatedOn(t, 1)
		m := suspendingModule(Batch(Invoke("%mb").Out("*k"), GroupBy("*k", aggs.Count().Out("*n")), s), nil)
		err := c.Launch(t.Context(), m, Launch{Tasks: 2})
		if err == nil || !strings.Contains(err.Error(), "cannot move to another task after") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// TestNewVal checks that NewVal emits once per updated PState entry, even if several records in a batch update that
// entry. It tries Compound with various combinations of aggregators.
func TestNewVal(t *testing.T) {
	sum := aggs.Accumulator(100, ops.Plus)
	identity := func(_ context.Context, n int64) int64 { return n }
	for name, tc := range map[string]struct {
		aggregate Stmt
		row       L
		// want is the expected output. The input comes in two rounds: first the records ["a" 1], ["a" 2] and ["b" 5],
		// and then ["a" 4].
		want []string
	}{
		"accumulator": {Compound("$$p", M{"*k": sum("*v").NewVal("*x")}), L{"*k", "*x"},
			[]string{`["a" 103]`, `["a" 107]`, `["b" 105]`}},
		"beside an accumulator": {Compound("$$p", M{"*k": L{sum("*v"), aggs.Count().NewVal("*x")}}), L{"*k", "*x"},
			[]string{`["a" 2]`, `["a" 3]`, `["b" 1]`}},
		"beside a removal": {Compound("$$p", M{"*k": M{"old": aggs.Remove(), "n": aggs.Count().NewVal("*x")}}),
			L{"*k", "*x"}, []string{`["a" 2]`, `["a" 3]`, `["b" 1]`}},
		"ranking": {Compound("$$p", M{"*k": L{sum("*v").NewVal("*x"), aggs.TopMonotonic(2, "*v").NewVal("*y")}}),
			L{"*x", "*y"}, []string{`[103 [2 1]]`, `[105 [5]]`, `[107 [4 2]]`}},
		"nested keys": {Compound("$$p", M{"*k": L{aggs.Count().NewVal("*x"), M{"*v": sum("*v").NewVal("*y")}}}),
			L{"*v", "*x", "*y"}, []string{`[1 2 101]`, `[2 2 102]`, `[4 3 104]`, `[5 1 105]`}},
		"computed key after another aggregator": {Do(Compound("$$p", M{"*k": aggs.Count()}),
			Compound("$$p", M{ops.Str("*k", "!"): sum("*v").NewVal("*x")})), L{"*x"}, []string{`[103]`, `[105]`, `[107]`}},
		"argument that suspends": {Compound("$$p", M{"*k": sum(Async(identity, "*v")).NewVal("*x")}), L{"*x"},
			[]string{`[103]`, `[105]`, `[107]`}},
		"constant key": {Do(GlobalPartition(), Compound("$$p", M{"all": sum("*v").NewVal("*x")})), L{"*x"},
			[]string{`[108]`, `[112]`}},
	} {
		t.Run(name, func(t *testing.T) {
			c, _ := simulatedOn(t, 1)
			launched(t, c, microbatchModule(func(mb *MicrobatchTopology) {
				mb.DeclarePState("$$p", Map)
				mb.DeclarePState("$$log", List, InitialValue(L{}))
			}, Batch(Invoke("%mb").Out(Elems("*k", "*v")), HashPartition("*k"), tc.aggregate,
				LocalTransform("$$log", AfterElem, TermVal(tc.row)))), 4)
			feedOneMicrobatch(t, c, 3, L{"a", 1}, L{"a", 2}, L{"b", 5})
			feedOneMicrobatch(t, c, 4, L{"a", 4})
			var got []string
			for _, k := range HashingKeys("", 4) {
				rows, err := c.PState("M", "$$log").PKey(k).Select(t.Context(), All)
				if err != nil {
					t.Fatal(err)
				}
				for _, row := range rows {
					got = append(got, fmt.Sprint(Value(row)))
				}
			}
			if slices.Sort(got); !slices.Equal(got, tc.want) {
				t.Errorf("got %v, want %v", got, tc.want)
			}
		})
	}
}

// TestUngroundVariables tests outer joins. An unground variable, such as **n, comes from the optional side of the join.
// It must be nil in rows without a match, and must stay available after an aggregator.
//
// A delayed unground variable, such as *___e, postpones the join so that more statements can run first.
func TestUngroundVariables(t *testing.T) {
	stock := func(entry, out string) Stmt {
		return Do(Gen(), ops.Explode(L{L{"pen", 2}, L{"ink", 7}}).Out(entry), Let(entry).Out(Elems("*item", out)))
	}
	items := func() Stmt { return ops.Explode(L{"pen", "cap"}).Out("*item") }
	for name, tc := range map[string]struct {
		body Stmt
		row  L
		want string // the rows, or a part of the error
	}{
		"left join": {Do(items(), stock("*___e", "**n")), L{"*item", "**n", "*___e"},
			`#{["cap" nil nil] ["pen" 2 ["pen" 2]]}`},
		"filter before the join": {Do(items(), Gen(), ops.Explode(L{L{"pen", 2}, L{"cap", 0}}).Out("*___e"),
			ops.Last("*___e").Out("*___n"), Filter(ops.Gt("*___n", 0)), Let("*___e").Out(Elems("*item", "**n"))),
			L{"*item", "**n"}, `#{["cap" nil] ["pen" 2]}`},
		"full join": {Do(ops.Explode(L{L{"cap", 1}}).Out("*___d"), Let("*___d").Out(Elems("*item", "**m")),
			stock("*___e", "**n")), L{"*item", "**m", "**n"}, `#{["cap" 1 nil] ["ink" nil 7] ["pen" nil 2]}`},
		"inner join": {Do(items(), stock("*___e", "*n")), L{"*___e"}, `#{[["pen" 2]]}`},
		"kept by Limit": {SubBatch(Vars("**n"), items(), stock("*___e", "**n"), aggs.Limit(5, Vars("**n", "*___e"))).
			Out("*n"), L{"*n"}, `#{[nil] [2]}`},
		"not delayed": {Do(items(), stock("*e", "**n")), L{"**n"}, "rename *e to *___e"},
		"bound in both sources": {Do(items(), Let(1).Out("*___e"), stock("*___e", "**n")), L{"**n"},
			"*___e is bound by two inputs"},
		"bound by a later source": {Do(items(), stock("*___e", "**n"), stock("*___e", "**m")), L{"**n"},
			"*___e is bound by two inputs"},
	} {
		var got string
		err := Run(Batch(tc.body, aggs.SetAgg(tc.row).Out("*rows"),
			Call(func(rows string) { got = rows }, ops.Str("*rows"))))
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
