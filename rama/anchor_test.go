package rama_test

import (
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// wantLines runs statements and checks their printed output. The expected output has "|" in place of newlines.
func wantLines(t *testing.T, name, want string, body ...Stmt) {
	t.Helper()
	if got := strings.ReplaceAll(strings.TrimSpace(output(t, body...)), "\n", "|"); got != want {
		t.Errorf("%s:\ngot  %s\nwant %s", name, got, want)
	}
}

// wantFailure runs statements and checks that they fail with an error that contains the given text.
func wantFailure(t *testing.T, want string, body ...Stmt) {
	t.Helper()
	if got := output(t, body...); !strings.Contains(got, "error: ") || !strings.Contains(got, want) {
		t.Errorf("got %s\nwant an error with %s", got, want)
	}
}

func TestAnchorsInBranches(t *testing.T) {
	each := ops.Range(0, 3).Out("*i")
	wantLines(t, "Unify merges the branches of an If", "0 even|1 odd|2 even", each,
		If(ops.IsEven("*i"), Let("even").Out("*s"), Anchor("<e>")).Else(Let("odd").Out("*s"), Anchor("<o>")),
		Unify("<e>", "<o>"), ops.Println("*i", "*s"))
	wantLines(t, "Hook sees the branch's variables, and runs after the rest", "rest 0|rest 1|hook 10|rest 2", each,
		If(ops.Eq("*i", 1), Let(10).Out("*x"), Anchor("<a>")), ops.Println("rest", "*i"),
		Hook("<a>"), ops.Println("hook", "*x"))
	wantLines(t, "Switch inside Cond", "0|2", each,
		Cond(Case(ops.Lt("*i", 2), Switch("*i", Case(0, Anchor("<zero>")))), Default(Anchor("<big>"))),
		Unify("<zero>", "<big>"), ops.Println("*i"))
	wantLines(t, "SubSource", "circle 2|3", ops.Explode(L{Circle{2}, Square{3}}).Out("*shape"),
		SubSource("*shape", On(Circle{}, Keys("*r"), Anchor("<c>")), On(Square{}, Keys("*side"), Anchor("<s>"))),
		Branch("<c>", ops.Println("circle", "*r")), Hook("<s>"), ops.Println("*side"))
	wantLines(t, "a named stream inside Atomic", "odd 1", each,
		Atomic(route.Call("*i").OutStream("odd", "<o>", "*v")), Hook("<o>"), ops.Println("odd", "*v"))
	wantLines(t, "Else merges with Then", "both 0|after|both 1|after|both 2|after", each,
		If(ops.IsEven("*i"), Anchor("<e>"), Filter(false)).
			Else(Anchor("<o>"), Unify("<e>", "<o>"), ops.Println("both", "*i")),
		ops.Println("after"))
	wantLines(t, "a chain at an outer anchor does not depend on the condition", "after|hooked|after",
		Anchor("<out>"), If(false, Hook("<out>"), ops.Println("hooked")), ops.Println("after"))
	wantLines(t, "Emit and Continue outside the branch", "3",
		Loop(In("*n", 0),
			If(ops.Lt("*n", 3), Anchor("<more>")).Else(Anchor("<done>")),
			Hook("<more>"), Continue(ops.Inc("*n")),
			Hook("<done>"), Emit("*n")).Out("*last"),
		ops.Println("*last"))
	sign := RamaFn("sign", In("*n"),
		If(ops.Lt("*n", 0), Anchor("<neg>")).Else(Anchor("<pos>")), ops.Println("checked"),
		Hook("<neg>"), Emit(-1), Hook("<pos>"), Emit(1))
	wantLines(t, "a function emits from each chain", "checked|checked|-1 1", ops.Println(sign.Call(-5), sign.Call(5)))
	wantLines(t, "a block's own anchor takes precedence", "inner|outer", Anchor("<a>"),
		If(true, Anchor("<a>"), Hook("<a>"), ops.Println("inner")), Hook("<a>"), ops.Println("outer"))
}

// Only one of the unified branches rebinds *x, so its earlier value is visible again.
func TestSingleCaseDoesNotRebind(t *testing.T) {
	wantLines(t, "the case continues from an earlier anchor", "1|1",
		Let(1).Out("*x"), Anchor("<early>"), Let(2).Out("*x"), Anchor("<a>"),
		Cond(Case(true, Hook("<early>"))), Anchor("<b>"),
		Unify("<a>", "<b>"), ops.Println("*x"))
	wantLines(t, "the case binds the variable", "1|1",
		Cond(Case(true, Let(1).Out("*x"), Anchor("<in>"))), Anchor("<a>"),
		Hook("<in>"), Let(2).Out("*x"), Anchor("<b>"),
		Unify("<a>", "<b>"), ops.Println("*x"))
}

func TestAnchorsInBranchesOfBatch(t *testing.T) {
	split := Do(ops.Explode(L{1, 2, 2, 3}).Out("*i"),
		If(ops.IsEven("*i"), Let(10).Out("*v"), Anchor("<e>")).Else(Let(1).Out("*v"), Anchor("<o>")))
	sum := Do(aggs.Sum(ops.Times("*i", "*v")).Out("*sum"), ops.Println("*sum"))
	wantLines(t, "Unify", "44", Batch(split, Unify("<e>", "<o>"), sum))
	wantLines(t, "Hook", "40", Batch(split, Hook("<e>"), sum))
	wantLines(t, "Branch", "odd 1|odd 3|44", Batch(split, Branch("<o>", ops.Println("odd", "*i")), sum))
	wantFailure(t, "anchor <x> is not defined", Batch(split, Hook("<x>"), sum))
}

func TestUnifyScope(t *testing.T) {
	wantLines(t, "a variable that every branch rebinds", "2", Let(1).Out("*v"),
		If(true, Let(2).Out("*v"), Anchor("<a>")).Else(Let(3).Out("*v"), Anchor("<b>")),
		Unify("<a>", "<b>"), ops.Println("*v"))
	wantLines(t, "a variable that one branch rebinds", "1", Let(1).Out("*v"),
		If(true, Let(2).Out("*v"), Anchor("<a>")).Else(Anchor("<b>")),
		Unify("<a>", "<b>"), ops.Println("*v"))
	wantLines(t, "a variable that one chain rebinds", "1|1", Let(1).Out("*v"), Anchor("<a>"),
		Let(2).Out("*v"), Anchor("<b>"), Unify("<a>", "<b>"), ops.Println("*v"))
}

func TestAnchorsInBranchesMistakes(t *testing.T) {
	wantFailure(t, "*v is not bound here: not every branch that leads to the Unify binds it",
		If(true, Let(1).Out("*v"), Anchor("<a>")).Else(Anchor("<b>")), Unify("<a>", "<b>"), ops.Println("*v"))
	wantFailure(t, "*v is not bound here",
		Anchor("<a>"), Let(1).Out("*v"), If(true, Hook("<a>")), ops.Println("*v"))
	wantFailure(t, "anchor <a> is ambiguous because 2 branches define it",
		If(true, Anchor("<a>")).Else(Anchor("<a>")), Hook("<a>"))
	wantFailure(t, "do not cross the boundary of a Loop", Loop(In(), Anchor("<a>"), Emit()), Hook("<a>"))
	wantFailure(t, "do not cross the boundary of a Loop", Anchor("<a>"), Loop(In(), Hook("<a>"), Emit()))
	wantFailure(t, "<a> is not defined", LocalOp("%f", In(), Anchor("<a>")), Hook("<a>"))
}

// TestAnchorsInBranchesCrossTasks checks that *tag survives a hop inside an If branch. The branch itself does not use
// *tag, but the code after the Hook does.
func TestAnchorsInBranchesCrossTasks(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		launch(t, c, 4, Random, counts, Keys("*k", "*tag"),
			If(ops.IsEven("*k"), HashPartition("*k"), Let("even").Out("*s"), Anchor("<e>"),
				Filter(false)).
				Else(GlobalPartition(), Let("odd").Out("*s"), Anchor("<o>"), Unify("<e>", "<o>"), HashPartition("*s")),
			inc(ops.Str("*s", "*tag")),
			Hook("<e>"), HashPartition("*tag"), inc("*tag"))
		append1(t, c, M{"k": 2, "tag": "x"})
		append1(t, c, M{"k": 3, "tag": "y"})
		for k, want := range map[string]int64{"evenx": 1, "oddy": 1, "x": 1, "y": 0} {
			if got := total(t, c, 4, k); got != want {
				t.Errorf("%s: got %d, want %d", k, got, want)
			}
		}
	})
}
