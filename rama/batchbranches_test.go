package rama_test

import (
	"fmt"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// byParity returns a call of an operation with three output streams. The operation first calls Emit n times, on the
// default stream. It then emits *x once, on the stream "even" or "odd".
func byParity(n int) Stmt {
	op := RamaOp("byParity", In("*x"), Atomic(ops.Range(0, n).Out("*i"), Emit()),
		If(ops.IsEven("*x"), EmitTo("even", "*x")).Else(EmitTo("odd", "*x")))
	return op.Call("*x").OutStream("even", "<even>", "*v").OutStream("odd", "<odd>", "*v")
}

func printSum(v any) Stmt { return Do(aggs.Sum(v).Out("*sum"), ops.Println("*sum")) }

func TestBatchAggregatesOutputStreams(t *testing.T) {
	for defaults := range 3 {
		check := func(name, want string, rest ...Stmt) {
			t.Helper()
			wantLines(t, fmt.Sprintf("%s, %d default emits", name, defaults), want,
				Batch(ops.Explode(L{1, 2, 2, 3, 6}).Out("*x"), byParity(defaults), Do(rest...)))
		}
		check("Unify", "14", Unify("<even>", "<odd>"), printSum("*v"))
		check("Count", "5", Unify("<even>", "<odd>"), aggs.Count().Out("*n"), ops.Println("*n"))
		check("Hook", "10", Hook("<even>"), printSum("*v"))
		check("the last Hook", "4", Hook("<even>"), Filter(false), Hook("<odd>"), printSum("*v"))
		check("Hook and Unify", "14", Hook("<even>"), Anchor("<a>"), Hook("<odd>"), Anchor("<b>"),
			Unify("<a>", "<b>"), printSum("*v"))
		check("Branch and Unify", "14", Branch("<even>", Anchor("<a>")), Unify("<a>", "<odd>"), printSum("*v"))
		check("the default stream", fmt.Sprint(14*defaults), Branch("<even>", Filter(false)), printSum("*x"))
		check("a join with another input", "30", Hook("<odd>"),
			Gen(), ops.Explode(L{L{3, 10}, L{2, 100}}).Out(Elems("*x", "*w")), printSum(ops.Times("*x", "*w")))
	}
}

func TestBatchContinuesFromHook(t *testing.T) {
	split := Do(ops.Range(0, 4).Out("*x"), Anchor("<all>"), Filter(ops.IsEven("*x")), ops.Times("*x", 10).Out("*y"))
	wantLines(t, "an aggregator", "6", Batch(split, Hook("<all>"), printSum("*x")))
	wantLines(t, "the other branch runs", "0|20|6", Batch(split, ops.Println("*y"), Hook("<all>"), printSum("*x")))
	wantLines(t, "back to the first branch", "2",
		Batch(split, Anchor("<even>"), Hook("<all>"), Filter(false), Hook("<even>"), printSum("*x")))
	wantLines(t, "a step after another input", "0|1|2|3",
		Batch(split, Hook("<all>"), Gen(), Let(1).Out("*z"), ops.Println("*x"), Let("*z").Out("*x")))
	wantLines(t, "a SubBatch", "6", Batch(SubBatch(Vars("*x"), split, Hook("<all>")).Out("*v"), printSum("*v")))
	wantLines(t, "after an aggregator", "6", Batch(SubBatch(Vars("*s"), ops.Range(0, 4).Out("*x"),
		aggs.Sum("*x").Out("*s"), Anchor("<a>"), Filter(false), Hook("<a>")).Out("*v"), ops.Println("*v")))
	wantLines(t, "the other branch was joined", "1 5|6", Batch(ops.Range(0, 4).Out("*x"), Anchor("<all>"),
		Let(1).Out("*one"), Gen(), ops.Explode(L{L{2, 5}}).Out(Elems("*x", "*w")), ops.Println("*one", "*w"),
		Hook("<all>"), printSum("*x")))

	wantLines(t, "variables of both branches", "24",
		Batch(split, Hook("<all>"), ops.Inc("*x").Out("*z"), printSum(ops.Plus("*y", "*z"))))
	wantLines(t, "an output of the other branch", "20",
		Batch(SubBatch(Vars("*y"), split, Hook("<all>")).Out("*v"), printSum("*v")))
	wantLines(t, "two inputs from one anchor", "5", Batch(Anchor("<root>"), ops.Range(0, 4).Out("*x"),
		Hook("<root>"), ops.Range(2, 9).Out("*x"), printSum("*x")))
}

func TestBatchUnifiesAcrossRounds(t *testing.T) {
	wantLines(t, "an aggregated input and a plain one", "36", Batch(
		SubBatch(Vars("*s"), ops.Range(0, 4).Out("*x"), aggs.Sum("*x").Out("*s")).Out("*v"), Anchor("<a>"),
		Gen(), ops.Explode(L{10, 20}).Out("*v"), Anchor("<b>"), Unify("<a>", "<b>"), printSum("*v")))
}

func TestBatchBranchesInModule(t *testing.T) {
	both := Do(byParity(0), Unify("<even>", "<odd>"))
	split := Do(ops.Range(0, "*n").Out("*x"), Anchor("<all>"), Filter(ops.IsEven("*x")), ops.Times("*x", 10).Out("*y"),
		Hook("<all>"))
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*numbers", Random)
		mb := topologies.Microbatch("sum")
		mb.DeclarePState("$$sum", Long, Global)
		mb.Source("*numbers", "%numbers",
			Batch(Invoke("%numbers").Out("*x"), both, GlobalPartition(), aggs.Sum("*v").Into("$$sum")))
		topologies.Query("streams", In("*n"), "*sum",
			ops.Range(0, "*n").Out("*x"), both, OriginPartition(), aggs.Sum("*v").Out("*sum"))
		topologies.Query("hook", In("*n"), "*sum", split, OriginPartition(), aggs.Sum("*x").Out("*sum"))
		topologies.Query("joined", In("*n"), "*sum", split, ops.Inc("*x").Out("*z"),
			OriginPartition(), ops.CurrentTaskID().Out("*task"), aggs.Sum(ops.Plus("*y", "*z")).Out("*sum"))
	})
	ctx, c := t.Context(), NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, m, Launch{Tasks: 4, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	for i := range 5 {
		if _, err := c.Depot("M", "*numbers").Append(ctx, i); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.WaitForMicrobatch(ctx, "M", "sum", 5); err != nil {
		t.Fatal(err)
	}
	if got, err := c.PState("M", "$$sum").SelectOne(ctx); err != nil || fmt.Sprint(got) != "10" {
		t.Errorf("microbatch: got %v, %v; want 10", got, err)
	}
	for name, want := range map[string]string{"streams": "10", "hook": "10", "joined": "69"} {
		if got, err := c.Query("M", name).Invoke(ctx, 5); err != nil || fmt.Sprint(got) != want {
			t.Errorf("query %s: got %v, %v; want %s", name, got, err, want)
		}
	}
}

func TestBatchAnchorOutOfReach(t *testing.T) {
	const nested, boundary = "cannot use an anchor from outside that block", "do not cross the boundary of a Batch"
	wantFailure(t, nested, Batch(Anchor("<a>"), If(true, Hook("<a>"))))
	wantFailure(t, nested, Batch(If(true, Anchor("<a>")), If(true, Unify("<a>"))))
	wantFailure(t, boundary, Anchor("<a>"), Batch(Hook("<a>")))
	wantFailure(t, boundary, Anchor("<a>"), Batch(If(true, Hook("<a>"))))
	wantFailure(t, boundary, Batch(Anchor("<a>"), SubBatch(Vars("*x"), Hook("<a>"), Let(1).Out("*x")).Out("*v")))
	wantFailure(t, "anchor <a> is not defined before", Batch(If(true, Hook("<a>")), Anchor("<a>")))
}
