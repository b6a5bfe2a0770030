package dataflow

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestExplainMapTemplate(t *testing.T) {
	m := &Template{Kind: value.KindMap, Items: []any{Const{V: "a"}, Var("*x"), Const{V: "b"}, Var("*x")}}
	d := &Def{Name: "wrap", In: []Bind{{Var: "*x"}}, Body: []Stmt{&Call{Op: EmitOp{}, Args: []any{m}}}}
	if plan, err := d.Explain(); err != nil || !strings.Contains(plan.String(), `M{"a": *x, "b": *x}`) {
		t.Errorf("got\n%s%v", plan, err)
	}
}

func TestExplainAnchorsInBranches(t *testing.T) {
	emit := func(v string) Stmt { return &Call{Op: EmitOp{}, Args: []any{Const{V: v}}} }
	d := &Def{Name: "split", In: []Bind{{Var: "*x"}}, Body: []Stmt{
		&If{At: "a.go:2", Cond: Var("*x"), Then: []Stmt{&Anchor{Name: "<yes>"}}, Else: []Stmt{&Anchor{Name: "<no>"}}},
		emit("after"),
		&Unify{Names: []string{"<yes>", "<no>"}},
		emit("both"),
	}}
	const want = `operation split(*x)
│  1 slot: *x
├─ If *x  a.go:2
│  ├─ then
│  │  └─ fork at <yes>
│  │     ├─ branch 1
│  │     │  └─ continues at the end of the branch  a.go:2
│  │     └─ branch 2
│  │        └─ continues at unified 1
│  └─ else
│     └─ fork at <no>
│        ├─ branch 1
│        │  └─ continues at the end of the branch  a.go:2
│        └─ branch 2
│           └─ continues at unified 1
├─ Emit("after")
└─ unified 1: runs for each incoming emit
   └─ Emit("both")
`
	if plan, err := d.Explain(); err != nil || plan.String() != want {
		t.Errorf("got\n%s%v\nwant\n%s", plan, err, want)
	}
}
