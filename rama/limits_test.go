package rama_test

import (
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// wantShortError checks that err contains all of the given strings and is short enough to read.
func wantShortError(t *testing.T, name string, err error, texts ...string) {
	t.Helper()
	if err == nil {
		t.Errorf("%s: want an error", name)
		return
	}
	for _, text := range texts {
		if !strings.Contains(err.Error(), text) {
			t.Errorf("%s: want ...%s..., got %.600v", name, text, err)
		}
	}
	if n := len(err.Error()); n > 1000 {
		t.Errorf("%s: the error has %d bytes", name, n)
	}
}

func TestPathWithoutEnd(t *testing.T) {
	recurse := func(before ...Nav) Nav {
		return RecursivePath(func(self Nav) []Nav { return append(before, self) })
	}
	for name, p := range map[string][]Nav{
		"keys":      {Key("a"), recurse(Key("next"))},
		"itself":    {recurse()},
		"a list":    {Subselect(recurse(Key("next")))},
		"in itself": {recurse(Selected(recurse(Key("next"))))},
		"after it":  {RecursivePath(func(self Nav) []Nav { return Path(Key("next"), self, Key("b")) })},
		"both":      {RecursivePath(func(self Nav) []Nav { return Path(IfPath(Path(Stay), Path(Key("next"), self))) })},
		"custom": {recurse(CustomNav{
			Name:      "Same",
			Select:    func(v any, _ []any, next func(any)) { next(v) },
			Transform: func(v any, _ []any, next func(any) (any, bool)) any { nv, _ := next(v); return nv },
		}.Nav())},
	} {
		_, err := SelectIn(M{"a": M{"next": M{}}}, p...)
		wantShortError(t, name, err, "RecursivePath(", "50000 navigator steps", "check for infinite recursion")
		_, err = TransformIn(M{"a": M{"next": M{}}}, append(p[:len(p):len(p)], TermVal(1))...)
		wantShortError(t, name+" in a transform", err, "RecursivePath(", "50000 navigator steps")
	}
}

// TestDeepRecursion checks that a recursive path can reach the bottom of a value nested 999 levels deep. It also checks
// that a path can recurse 10,000 times, by counting a number down to 0.
func TestDeepRecursion(t *testing.T) {
	var v any = "end"
	for range 999 {
		v = M{"next": v}
	}
	end := RecursivePath(func(self Nav) []Nav { return Path(IfPath(Path(Pred(ops.IsMap)), Path(Must("next"), self), Path(Stay))) })
	if got, err := SelectIn(v, end); err != nil || !Equal(got, L{"end"}) {
		t.Errorf("got %v, %v", got, err)
	}
	down := RecursivePath(func(self Nav) []Nav { return Path(IfPath(Path(PredGt(0)), Path(View(ops.Dec), self), Path(Stay))) })
	if got, err := SelectIn(10_000, down); err != nil || !Equal(got, L{0}) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestLongPaths(t *testing.T) {
	deep, long := Path(Stay), []Nav{}
	for range 1000 {
		deep = Path(Selected(deep...))
	}
	_, err := SelectIn(1, deep...)
	wantShortError(t, "nested", err, "Selected(Selected(", "paths are nested more than 300 levels deep")
	for range 50_001 {
		long = append(long, Key("a"))
	}
	_, err = SelectIn(M{}, long...)
	wantShortError(t, "long", err, `Key("a"), Key("a")`, "50001 navigators", "the limit is 50000")
}

func TestErrorsQuoteLittle(t *testing.T) {
	large := strings.Repeat("long ", 1_000_000)
	_, err := SelectIn(M{large: 1}, Key(large, "a", "b"))
	wantShortError(t, "a key", err, `Key("long long`, "...")
	_, err = SelectIn(L{1}, Nth(L{large, 1}))
	wantShortError(t, "an index", err, `Nth(["long long`, "...")
	wantShortError(t, "an operation", Run(ops.Plus(1, large).Out("*x")), "a String: ")
}

func TestTooLargeToSend(t *testing.T) {
	m := Module("Large", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		setup.DeclareDepot("*out", Random)
		s := topologies.Stream("t")
		s.DeclarePState("$$p", MapSchema(String, Long))
		s.Source("*in", "*n", DepotAppend("*out", ops.Repeat(strings.Repeat("x", 1000), "*n"), NoAck))
	})
	c := NewCluster()
	defer c.Close()
	ctx := t.Context()
	if err := c.Launch(ctx, m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	large := strings.Repeat("x", 128<<20)
	const limit = "the value exceeds the size limit of 128 MB"
	_, err := c.Depot("Large", "*in").Append(ctx, large)
	wantShortError(t, "a record", err, "append to *in", limit)
	_, err = c.Depot("Large", "*in").Append(ctx, M{"a": L{1, large}})
	wantShortError(t, "a record with such a part", err, limit)
	_, err = c.PState("Large", "$$p").Select(ctx, Key(large))
	wantShortError(t, "a key", err, "select from $$p", `Key("xxx`, limit)
	_, err = c.PState("Large", "$$p").Select(ctx, Key("a"), Selected(PredEq(large)))
	wantShortError(t, "an argument inside", err, `PredEq("xxx`, limit)
	if _, err = c.Depot("Large", "*in").Append(ctx, 20); err != nil {
		t.Error(err)
	}
	// Keep this case last. Its record is retried forever, and would make other records in the same batch fail.
	_, err = c.Depot("Large", "*in").Append(ctx, 200_000)
	wantShortError(t, "an append in a topology", err, "limits_test.go", "append to *out", limit)
}
