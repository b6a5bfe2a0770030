package rama_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestIndexedValsMoves moves list elements with IndexedVals. It compares the result with a model that applies the moves
// one at a time.
func TestIndexedValsMoves(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	for range 300 {
		n := rng.IntN(12)
		list, to := L{}, map[int64]int64{}
		for i := range n {
			list = append(list, i)
			if rng.IntN(3) > 0 {
				to[int64(i)] = int64(rng.IntN(n+4) - 2)
			}
		}
		elems := slices.Clone(list)
		for i := range n {
			if k, ok := to[int64(i)]; ok {
				at := slices.Index(elems, any(i))
				elems = slices.Delete(elems, at, at+1)
				elems = slices.Insert(elems, int(max(0, min(k, int64(len(elems))))), any(i))
			}
		}
		want := Value(elems)
		got, err := TransformIn(list, IndexedVals, Term(func(p []any) any {
			if k, ok := to[p[1].(int64)]; ok {
				return L{k, p[1]}
			}
			return p
		}))
		if err != nil || !Equal(got, want) {
			t.Fatalf("%v moved to %v: got %v, %v, want %v", list, to, got, err, want)
		}
	}
}

// TestIndexNavMoves checks that IndexNav moves an element to another index, in both a plain list and a stored list.
func TestIndexNavMoves(t *testing.T) {
	for _, c := range []struct{ from, to int }{{0, 3}, {3, 0}, {1, 2}, {2, 2}, {4, 9}, {1, -5}} {
		list := L{"a", "b", "c", "d", "e"}
		want := slices.Delete(slices.Clone(list), c.from, c.from+1)
		want = slices.Insert(want, max(0, min(c.to, 4)), list[c.from])
		got, err := TransformIn(list, IndexNav(c.from), TermVal(c.to))
		if err != nil || !Equal(got, want) {
			t.Errorf("%v: got %v, %v", c, got, err)
		}
		p := NewTestPState(MapSchema(String, ListSchema(String).Subindexed()))
		if err := p.Transform(Key("k"), TermVal(list)); err != nil {
			t.Fatal(err)
		}
		if err := p.Transform(Key("k"), IndexNav(c.from), TermVal(c.to)); err != nil {
			t.Fatal(err)
		}
		if got, err := p.Select(Key("k"), All); err != nil || !Equal(got, want) {
			t.Errorf("%v, stored: got %v, %v", c, got, err)
		}
	}
}

func TestConcatAndMerge(t *testing.T) {
	long := ops.RangeList(0, 1000)
	for name, c := range map[string]struct{ got, want any }{
		"behind":     {ops.Concat(long, L{1000}, L{1001}), ops.RangeList(0, 1002)},
		"before":     {ops.Concat(L{-2}, L{-1}, long), ops.RangeList(-2, 1000)},
		"both":       {ops.Concat(nil, L{-1}, long, L{1000}), ops.RangeList(-1, 1001)},
		"none":       {ops.Concat(nil, L{}), L{}},
		"no lists":   {ops.Concat("ab", M{"k": 1}), L{"a", "b", L{"k", 1}}},
		"later wins": {ops.Merge(M{"a": 1, "b": 1}, M{"b": 2, "c": 2, "d": 2}), M{"a": 1, "b": 2, "c": 2, "d": 2}},
		"few less":   {ops.Difference(ops.ToSet(long), Set{0}), ops.ToSet(ops.RangeList(1, 1000))},
	} {
		if err := Run(Assert(ops.Eq(c.got, c.want), "another value")); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
