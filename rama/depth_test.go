package rama_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type box struct{ In any }

// TestValuesWithoutEnd checks that the depth limit stops a loop that keeps nesting a value. It tries every operation
// that can nest values.
func TestValuesWithoutEnd(t *testing.T) {
	suite.OnlyMedium(t)
	for name, next := range map[string]any{
		"Tuple":       ops.Tuple("*v"),
		"Conj":        ops.Conj(L{}, "*v"),
		"Assoc":       ops.Assoc(M{}, "k", "*v"),
		"AssocIn":     ops.AssocIn(M{}, L{"a", "b"}, "*v"),
		"Prepend":     ops.Prepend(nil, "*v"),
		"Zip":         ops.Zip(ops.Conj(L{}, "*v"), L{1}),
		"Chunks":      ops.Chunks("*v", 1),
		"Seq":         ops.Seq(M{"k": "*v"}),
		"Shuffle":     ops.Shuffle(M{"k": "*v"}),
		"a template":  L{"*v"},
		"a map":       M{"k": "*v"},
		"a key":       M{"*v": "k"},
		"a set":       Set{"*v"},
		"a record":    Make(box{}, M{"in": "*v"}),
		"a function":  Call(func(v any) any { return L{v} }, "*v"),
		"a path":      Path(Subselect(Stay)),
		"Val":         Path(Val),
		"Transformed": Path(Transformed(Term(func(v any) any { return M{"k": v} }))),
		"TermVal":     Path(Transformed(Key(0), TermVal("*v"))),
	} {
		step := Do(Let(next).Out("*next"))
		if p, ok := next.([]Nav); ok {
			step = LocalSelect("*v", p...).Out("*next")
		}
		err := Run(Loop(In("*v", L{1}, "*i", 0),
			If(ops.Eq("*i", 5000), Emit("*v")).Else(step, Continue("*next", ops.Inc("*i")))).Out("*deep"))
		wantShortError(t, name, err, "depth_test.go", "1000 levels")
	}
}

// The entries of a map become pairs, so a conversion reaches the limit before the map does.
func TestConversionsCheckDepth(t *testing.T) {
	for name, converted := range map[string]any{"ops.ToList": ops.ToList("*v"), "ops.ToSet": ops.ToSet("*v")} {
		err := Run(Loop(In("*v", M{}), Let(converted).Out("*pairs"), Continue(M{"k": "*v"})))
		wantShortError(t, name, err, name, "1000 levels")
	}
}

type ring struct {
	Next *ring
	In   []any
}

type pointer *pointer

// TestCyclicGoData checks that cyclic Go data causes a short error instead of infinite recursion.
func TestCyclicGoData(t *testing.T) {
	r := &ring{}
	r.Next = r
	m, l := M{}, L{0}
	m["self"], l[0] = m, l
	inKey := &ring{In: []any{l}}
	var p pointer
	p = &p
	for name, v := range map[string]any{"a pointer": r, "a map": m, "a list": l, "a key": M{inKey: 1}, "a type": p} {
		wantShortError(t, name, Run(Let(v).Out("*v")), "nested more than 1000 levels deep")
		wantShortError(t, name+" from a function", Run(Let(Call(func() any { return v })).Out("*v")),
			"nested more than 1000 levels deep")
		wantShortError(t, name+" in a panic", Run(Let(Call(func() any { panic(v) })).Out("*v")), "panic: a ")
	}
	wantShortError(t, "into such a type", Run(Let(Call(func(p pointer) any { return p }, 1)).Out("*v")),
		"cannot convert")
	if ClassOf(pointer(nil)).Name() != "nil" {
		t.Error("want the class of nil")
	}
}

// TestExpressionsWithoutEnd checks the nesting limit for expressions and statements. Code within the limit must run,
// and deeper code must fail with a short error message.
func TestExpressionsWithoutEnd(t *testing.T) {
	suite.OnlyMedium(t)
	deep := func(n int) (*Expr, Stmt) {
		e, s := ops.Inc(1), Stmt(ops.Println())
		for range n {
			e, s = ops.Inc(e), If(true, s)
		}
		return e, s
	}
	e, s := deep(5000)
	if err := Run(Let(e).Out("*v"), s); err != nil {
		t.Error(err)
	}
	e, s = deep(suite.Size(20_000, 200_000))
	wantShortError(t, "expressions", Run(Let(e).Out("*v")), "depth_test.go", "10000 levels")
	wantShortError(t, "statements", Run(s), "depth_test.go", "10000 levels")
	wantShortError(t, "a function", Run(LocalFn("%f", In(), Emit(e))), "depth_test.go", "10000 levels")
}
