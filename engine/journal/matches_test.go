package journal

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func nav(name string, args ...any) path.Nav { return path.Nav{Name: name, Args: args} }

func around(name string, inner ...path.Nav) path.Nav {
	return path.Nav{Name: name, Paths: [][]path.Nav{inner}}
}

var isLong = &path.Func{Name: "isLong", Call: func(_ *path.Env, args []any) (any, error) {
	_, ok := args[0].(int64)
	return ok, nil
}}

func match(t testing.TB, root any, maxVisits int, navs ...path.Nav) (*Matches, error) {
	t.Helper()
	p, err := path.Compile(navs)
	if err != nil {
		t.Fatal(err)
	}
	f := At([]*Entry{
		{Kind: Launch, Module: "M", To: 1, Vals: []any{"$$p"}}, {Kind: Write, Module: "M", Object: "$$p", New: root},
	}, 2)
	return f.Match("M", "$$p", 0, p, maxVisits)
}

// matchData has each number once, so a selected number determines its location.
var matchData = value.MapOf(
	"a", value.NewList(int64(101), int64(102), value.MapOf("a", int64(103))),
	"b", value.MapOf("a", value.NewSet(int64(104), int64(105)), "b", value.NewList(int64(106), int64(107))),
)

func TestMatchLocations(t *testing.T) {
	for want, navs := range map[string][]path.Nav{
		"[[]]":          nil,
		"[]":            {nav("Key", "missing"), nav("NilToVal", int64(0))},
		"[[a] [b]]":     {nav("MapKeys")},
		"[[b]]":         {nav("SortedMapRangeFrom", "b")},
		"[[b a]]":       {nav("Key", "b", "a"), {Name: "View", Fn: isLong}},
		"[[a 1] [a 2]]": {nav("Key", "a"), nav("SRange", int64(1), int64(3))},
	} {
		m, err := match(t, matchData, 100, navs...)
		if err != nil || fmt.Sprint(m.Locations) != want {
			t.Errorf("%s: got %v, %v; want %s", path.String(navs), m, err, want)
		}
	}
}

func randomPath(rng *rand.Rand, depth int) (p []path.Nav) {
	simple := []path.Nav{
		nav("Key", "a"), nav("Key", "b"), nav("Must", "b", "a"), nav("Nth", int64(1)), nav("First"), nav("Last"),
		nav("All"), nav("All"), nav("MapVals"), nav("MapKeys"), nav("SetElem", int64(104)), nav("Submap", "b", "z"),
		nav("Subset", int64(105)), nav("SRange", int64(1), int64(2)), nav("SortedMapRangeFrom", "b"), nav("NilToList"),
	}
	for range 1 + rng.IntN(3) {
		n := simple[rng.IntN(len(simple))]
		if depth > 0 && rng.IntN(3) == 0 {
			names := []string{"Subselect", "Filtered", "Selected", "NotSelected", "StayThenContinue", "MultiPath"}
			n = around(names[rng.IntN(len(names))], randomPath(rng, depth-1)...)
		}
		p = append(p, n)
	}
	return p
}

func TestMatchAgreesWithSelect(t *testing.T) {
	rng, located := rand.New(rand.NewPCG(1, 2)), 0
	for range 5000 {
		navs := append(randomPath(rng, 2), path.Nav{Name: "Walker", Fn: isLong})
		m, err := match(t, matchData, 1e6, navs...)
		p, _ := path.Compile(navs)
		want, wantErr := p.SelectAll(new(path.Env), matchData)
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("%s: got error %v, want %v", path.String(navs), err, wantErr)
		}
		if err != nil {
			continue
		}
		var got []any
		for _, location := range m.Locations {
			var v any = matchData
			for _, key := range location {
				switch c := v.(type) {
				case *value.Map:
					v, _ = c.Get(key)
				case *value.List:
					v = c.At(int(key.(int64)))
				case *value.Set:
					v = key
				}
			}
			got = append(got, v)
		}
		located += len(got)
		if fmt.Sprint(got) != fmt.Sprint(want) || m.Steps[len(navs)-1].Visited != len(want) {
			t.Fatalf("%s: %v leads to %v, want %v", path.String(navs), m.Locations, got, want)
		}
	}
	if located < 1000 {
		t.Errorf("only %d values were located", located)
	}
}

func largeMap() (m *value.Map) {
	for i := range int64(10_000) {
		m = m.Set(i, i)
	}
	return m
}

func TestMatchStopsAtTheLimit(t *testing.T) {
	root := largeMap()
	for _, n := range []path.Nav{
		nav("MapVals"), around("Selected", nav("MapVals"), nav("Stop")), around("Subselect", nav("All")),
		around("RecursivePath", nav("Self")), around("Transformed", nav("MapVals"), nav("TermVal", nil)),
		{Name: "Walker", Fn: isLong},
	} {
		if m, err := match(t, root, 100, n); err != nil || !m.Truncated || len(m.Locations) > 100 {
			t.Errorf("%s: got %v, %v", n, m, err)
		}
	}
}

func BenchmarkMatch(b *testing.B) {
	root := largeMap()
	for b.Loop() {
		if _, err := match(b, root, 1e6, nav("MapVals"), nav("PredGt", int64(5))); err != nil {
			b.Fatal(err)
		}
	}
}
