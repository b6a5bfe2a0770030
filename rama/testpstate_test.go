package rama_test

import (
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestTestPStateAsArgument checks that a TestPState can be passed to an operation in place of a PState. It covers calls
// from Go, calls by Run, and nested calls.
func TestTestPStateAsArgument(t *testing.T) {
	entries := RamaOp("entries", In("$$p"), LocalSelect("$$p", All).Out(Elems("*k", "*v")), Emit("*v", "*k"))
	write := RamaFn("write", In("$$p", "*k", "*v"), LocalTransform("$$p", Key("*k"), TermVal("*v")), Emit("*v"))
	both := RamaOp("both", In("$$p"),
		write.Call("$$p", "c", 3), entries.Call("$$p").Out("*v", "*k"), Emit("*v", "*k"))
	p := NewTestPState(MapSchema(String, Long))
	defer p.Close()
	if v, err := write.Invoke(p, "a", 1); err != nil || v != int64(1) {
		t.Fatal(v, err)
	}
	var got L
	err := Run(
		write.Call(p, "b", 2),
		both.Call(p).Out("*v", "*k"),
		Call(func(k string, v int64) any { got = append(got, L{k, v}); return nil }, "*k", "*v"))
	if err != nil || !Equal(got, L{L{"a", 1}, L{"b", 2}, L{"c", 3}}) {
		t.Errorf("got %v, %v", got, err)
	}
	for what, err := range map[string]error{
		"no value":      Run(ops.Inc(p).Out("*x")),
		"no collection": Run(Let(L{p}).Out("*x")),
		"nil":           Run(write.Call((*TestPState)(nil), "a", 1)),
		"the schema":    Run(write.Call(p, 1, 1)),
	} {
		if err == nil || strings.Contains(err.Error(), "panic") {
			t.Errorf("%s: got %v", what, err)
		}
	}
	p.Close()
	if err := Run(write.Call(p, "b", 2)); err == nil || !strings.Contains(err.Error(), "the PState is closed") {
		t.Errorf("got %v", err)
	}
}

// TestTestPStateInFunctions checks that a TestPState has the same restrictions as a module's PState. For example, a
// function that is called from a path cannot write to the TestPState.
func TestTestPStateInFunctions(t *testing.T) {
	p := NewTestPState(MapSchema(String, Long))
	defer p.Close()
	run := func(body, use Stmt) error {
		return Run(RamaFn("f", In("$$p"), LocalFn("%f", In("*v"), body, Emit(1)), use, Emit(1)).Call(p))
	}
	write := func() Stmt { return LocalTransform("$$p", Key("z"), TermVal(9)) }
	read := func() Stmt { return LocalSelect("$$p", Key("z")).Out("*z") }
	term := func() Stmt { return LocalTransform("$$p", Key("a"), Term("%f")) }
	callback := func(_ any, f func(int) int) int { return f(1) }
	for name, err := range map[string]error{
		"Term":     run(write(), term()),
		"View":     run(write(), LocalSelect("$$p", Key("a"), View("%f")).Out("*r")),
		"clear":    run(LocalClear("$$p"), term()),
		"callback": run(write(), LocalSelect("$$p", Key("a"), View(callback, "%f")).Out("*r")),
	} {
		if err == nil || !strings.Contains(err.Error(), "cannot write to a PState") {
			t.Errorf("%s: got %v", name, err)
		}
	}
	var kept *Fn
	if err := run(read(), Call(func(f *Fn) any { kept = f; return nil }, "%f")); err != nil {
		t.Fatal(err)
	}
	if _, err := kept.Invoke(1); err == nil || !strings.Contains(err.Error(), "runs outside its event") {
		t.Errorf("a call after the event: got %v", err)
	}
	if got, err := p.Select(All); err != nil || len(got) != 0 {
		t.Errorf("after the refused writes: got %v, %v", got, err)
	}

	direct := func() error { return p.Transform(Key("go"), TermVal(2)) }
	for name, err := range map[string]error{
		"read in a path":       run(read(), term()),
		"write outside a path": run(write(), Invoke("%f", 1)),
		"write from Go":        run(Call(direct), LocalSelect("$$p", Key("a"), View("%f")).Out("*r")),
	} {
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if got, err := p.Select(All); err != nil || !Equal(got, L{L{"a", 1}, L{"go", 2}, L{"z", 9}}) {
		t.Errorf("got %v, %v", got, err)
	}
}
