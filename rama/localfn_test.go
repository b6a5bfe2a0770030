package rama_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// bindLocalFns binds the list *l and several local functions. Some of the functions capture the variable *n.
func bindLocalFns() Stmt {
	return Do(Let(3).Out("*n"), Let(L{1, 4, 5, 2}).Out("*l"),
		LocalFn("%scale", In("*v"), Emit(ops.Times("*v", "*n"))),
		LocalFn("%big", In("*v"), Emit(And(ops.IsA(Long, "*v"), ops.Gt("*v", "*n")))),
		LocalFn("%add", In("*a", "*b"), Emit(ops.Plus("*a", "*b", "*n"))),
		LocalFn("%from", In("*list"), Emit(1)),
		LocalFn("%to", In("*list", "*from"), Emit("*n")),
		LocalFn("%fail", In("*v"), Assert(false, "no luck"), Emit(0)),
		LocalOp("%many", In("*v"), Emit(1), Emit(2)))
}

func TestLocalFnInPaths(t *testing.T) {
	each := CustomNav{Name: "Each", Select: func(v any, args []any, next func(any)) {
		r, _ := args[0].(*Fn).Invoke(v)
		next(r)
	}}
	for _, c := range []struct {
		path []Nav
		want string
	}{
		{Path(First, View("%scale")), "3"},
		{Path(First, View("%add", 10)), "14"},
		{Path(All, Pred("%big")), "4|5"},
		{Path(Walker("%big")), "4|5"},
		{Path(ContinuousSubseqs("%big"), View(ops.Count)), "2"},
		{Path(Selected(All, Pred("%big")), Last), "2"},
		{Path(Transformed(All, Term("%scale")), Last), "6"},
		{Path(Transformed(PutVal(10), First, Term("%add")), First), "14"},
		{Path(First, View(func(v int, f func(int) int) int { return f(v) }, "%scale")), "3"},
		{Path(SRangeDynamic("%from", "%to"), All), "4|5"},
		{Path(SRangeDynamic(ops.First, "%to"), All), "4|5"},
		{Path(Last, each.Nav("%scale")), "6"},
	} {
		wantLines(t, c.want, c.want, bindLocalFns(), LocalSelect("*l", c.path...).Out("*r"), ops.Println("*r"))
	}
	wantLines(t, "any function in a variable, captured by another", "2", Let(ops.Inc).Out("%f"),
		LocalFn("%g", In("*v"), Emit(LocalSelect("*v", View("%f")))), ops.Println(Invoke("%g", 1)))
	wantFailure(t, "%none is not bound here", bindLocalFns(), LocalSelect("*l", View("%none")))
	wantFailure(t, "%many is an operation", bindLocalFns(), LocalSelect("*l", View("%many")))
	wantFailure(t, "path First, View(%add): %add takes 2 arguments", bindLocalFns(),
		LocalSelect("*l", First, View("%add")))
	wantFailure(t, "no luck", bindLocalFns(), LocalSelect("*l", View("%fail")))
}

func TestLocalFnInExpressions(t *testing.T) {
	wantLines(t, "Call", "6", bindLocalFns(), ops.Println(Call("%scale", 2)))
	wantLines(t, "ShadowIf", "9", bindLocalFns(), Let(4).Out("*x"), ShadowIf("*x", "%big", Invoke("%scale", 3)),
		ops.Println("*x"))
	wantLines(t, "Or is lazy", "true", bindLocalFns(), ops.Println(Or(Invoke("%big", 4), Invoke("%fail", 1))))
	wantLines(t, "Case", "big", bindLocalFns(), Cond(Case(Invoke("%big", 4), ops.Println("big"))))
	wantFailure(t, "must emit exactly once", bindLocalFns(), ops.Println(And(Invoke("%many", 1))))
}

func TestLocalFnInBatch(t *testing.T) {
	wantLines(t, "path and Go argument", "108", bindLocalFns(), Batch(
		LocalSelect("*l", All, View("%scale")).Out("*x"),
		Call(func(f func(int) int, v int) int { return f(v) }, "%scale", "*x").Out("*y"),
		aggs.Sum("*y").Out("*sum"), ops.Println("*sum")))
	wantFailure(t, "the fragment variable %add cannot be used here", bindLocalFns(),
		Batch(aggs.Combiner(0, "%add")(1).Out("*s")))
}

func TestLocalFnAsGoArgument(t *testing.T) {
	type unary func(int) int
	for name, fn := range map[string]any{
		"*Fn":          func(f *Fn) (any, error) { return f.Invoke(2) },
		"any":          func(f any) (any, error) { return f.(*Fn).Invoke(2) },
		"func":         func(f func(int) int) int { return f(2) },
		"named func":   func(f unary) int { return f(2) },
		"error result": func(f func(int) (int, error)) (int, error) { return f(2) },
		"variadic":     func(fs ...func(...int) int) int { return fs[0](2) },
	} {
		wantLines(t, name, "6", bindLocalFns(), Call(fn, "%scale").Out("*r"), ops.Println("*r"))
		wantLines(t, name+" in a * variable", "6", bindLocalFns(), Let("%scale").Out("*f"), Call(fn, "*f").Out("*r"),
			ops.Println("*r"))
		wantLines(t, name+" through Invoke", "6", bindLocalFns(), Let(fn).Out("%go"),
			ops.Println(Invoke("%go", "%scale")))
		wantLines(t, name+" with a built-in", "3", ops.Println(Call(fn, ops.Inc)))
		wantLines(t, name+" with a RamaFn", "2", ops.Println(Call(fn, RamaFn("same", In("*v"), Emit("*v")))))
		wantFailure(t, "no luck", bindLocalFns(), Call(fn, "%fail"))
		wantFailure(t, "%many is an operation", bindLocalFns(), Call(fn, "%many"))
	}
	wantLines(t, "a library function", "1", bindLocalFns(), ops.Println(Call(slices.IndexFunc[[]int], "*l", "%big")))
	wantLines(t, "several results", "2 1", LocalFn("%swap", In("*a", "*b"), Emit("*b", "*a")),
		Call(func(f func(a, b int) (int, int)) (int, int) { return f(1, 2) }, "%swap").Out("*a", "*b"),
		ops.Println("*a", "*b"))
	both := GoOp("both", func(emit Emitter, f func(int) int) { emit("", f(1)); emit("", f(2)) })
	wantLines(t, "GoOp", "3|6", bindLocalFns(), ops.Println(both.Call("%scale")))
	wantFailure(t, "must have type *Fn, any, or a function type", bindLocalFns(), Call(func(int) {}, "%scale"))
	wantFailure(t, "result 1 of the function <%scale>: cannot convert a Long to Go type string", bindLocalFns(),
		Call(func(f func(int) string) { f(1) }, "%scale"))
	if _, err := new(Fn).Invoke(); err == nil {
		t.Error("a zero Fn was invoked")
	}
}

func TestLocalFnOnTasks(t *testing.T) {
	call := func(f func(string) int, k string) int { return f(k) }
	clusters(t, func(t *testing.T, c *Cluster) {
		launch(t, c, 4, Random, counts, Keys("*k", "*n"),
			LocalFn("%task", In("*tasks"), Emit(ops.Minus("*tasks", "*n"))),
			LocalFn("%add", In("*v"), Emit(ops.Plus(Or("*v", 0), "*n"))),
			LocalFn("%read", In("*key"), Emit(LocalSelect("$$n", Key("*key")))),
			GlobalPartition(), CustomPartition("%task"),
			LocalTransform("$$n", Key("*k"), Term("%add")),
			LocalSelect("$$n", MapKeys, View("%read")).AllowYield().Out("*viewed"),
			Async(func(_ context.Context, f func(int) int) int { return f(10) }, "%add").Out("*later"),
			AckReturn(L{ops.CurrentTaskID(), "*viewed", Call(call, "%read", "*k"), "*later"}))
		for _, want := range []L{{3, 1, 1, 11}, {3, 2, 2, 11}} {
			if acks := append1(t, c, M{"k": "a", "n": 1}); !Equal(acks["t"], want) {
				t.Errorf("got %v, want %v", acks["t"], want)
			}
		}
	})
}

func TestLocalFnLimitsOnTasks(t *testing.T) {
	for want, s := range map[string]Stmt{
		"cannot write to a PState": LocalSelect("$$n", Key("a"), View("%write")),
		"runs outside its event":   Async(func(_ context.Context, f func(int)) { f(1) }, "%write"),
	} {
		c := NewCluster(Seed(1))
		launch(t, c, 1, Random, counts, "*r", LocalFn("%write", In("*v"), inc("a"), Emit(1)), s)
		if _, err := c.Depot("M", "*in").Append(t.Context(), 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
		c.Close()
	}
}

func TestLocalFnInMirrorPath(t *testing.T) {
	t.Parallel()
	clusters(t, func(t *testing.T, c *Cluster) {
		launched(t, c, people, 2)
		launched(t, c, Module("M", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*in", Random)
			setup.MirrorPState("$$people", "People", "$$people")
			topologies.Stream("t").Source("*in", "*years",
				LocalFn("%older", In("*age"), Emit(ops.Plus("*age", "*years"))),
				Select("$$people", Key("ann", "age"), View("%older")).Out("*age"),
				AckReturn("*age"))
		}), 2)
		if _, err := c.Depot("People", "*people").Append(t.Context(), person("ann", 30)); err != nil {
			t.Fatal(err)
		}
		if acks := append1(t, c, 5); !Equal(acks["t"], 35) {
			t.Errorf("got %v, want 35", acks)
		}
	})
}
