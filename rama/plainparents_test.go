package rama_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func TestSubindexedInPlainMap(t *testing.T) {
	schema := MapSchema(String, MapSchema(String, MapSchema(String, SetSchema(Long).Subindexed())))
	if name := schema.Name(); strings.Count(name, "Subindexed") != 1 {
		t.Errorf("the schema prints as %s", name)
	}
	s := newStates(t, schema)
	s.set(Key("a", "x", "p"), NoneElem, TermVal(1))
	s.set(Key("a", "y"), TermVal(M{"q": Set{2, 3}}))
	s.get(L{1, 2, 3}, Key("a"), MapVals, MapVals, All)
	s.get(L{L{"x", "y"}}, Key("a"), View(ops.MapKeys))
	s.get(L{"x"}, Key("a"), View(ops.First), First)
	s.fails("the schema expects", Key("a", "x", "p"), NoneElem, TermVal("text"))
	for _, p := range [][]Nav{Path(Key("a")), Path(Key("a"), View(ops.Identity))} {
		_, err := s.p.Select(p...)
		if want := `subindexed set cannot be read as one value (at ["a" "x" "p"]`; !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v: got %v, want %q", p, err, want)
		}
	}

	// The map at key "a" is not subindexed, but contains subindexed sets. Check that a function can change this map,
	// provided that none of the sets moves to another key.
	s.set(Key("a"), Term(ops.Assoc, "z", M{"r": Set{4}}))
	s.set(Key("a"), Term(ops.Dissoc, "x"))
	s.get(L{2, 3, 4}, Key("a"), MapVals, MapVals, All)
	s.fails("is a reference to a top-level or subindexed structure", Key("a"), MapKey("y"), TermVal("w"))

	// Remove the map at "a" and create it again. Its old elements must not reappear. Then remove its only subindexed
	// set, after which the map can be read as one value.
	s.set(Key("a"), None)
	s.set(Key("a", "y", "q"), NoneElem, TermVal(9))
	s.get(L{9}, Key("a"), MapVals, MapVals, All)
	s.set(Key("a", "y", "q"), None)
	s.get(L{M{"y": M{}}}, Key("a"))
}

func TestSubindexedInPlainList(t *testing.T) {
	for _, c := range []struct {
		path []Nav
		want L
	}{
		{Path(First, None), L{L{2, 3}, L{4}}},
		{Path(BeforeIndex(1), TermVal(Set{7})), L{L{1}, L{7}, L{2, 3}, L{4}}},
		{Path(IndexNav(0), TermVal(2)), L{L{2, 3}, L{4}, L{1}}},
		{Path(SRange(0, 2), TermVal(L{Set{8}})), L{L{8}, L{4}}},
		{Path(All, Selected(View(ops.Count), PredEq(1)), None), L{L{2, 3}}},
		{Path(Filtered(SetElem(1)), TermVal(L{})), L{L{2, 3}, L{4}}},
		{Path(Term(ops.Reverse)), L{L{4}, L{2, 3}, L{1}}},
		{Path(Term(ops.Conj, Set{5})), L{L{1}, L{2, 3}, L{4}, L{5}}},
	} {
		t.Run(fmt.Sprint(c.path), func(t *testing.T) {
			s := newStates(t, MapSchema(String, ListSchema(SetSchema(Long).Subindexed())))
			s.set(Key("a"), TermVal(L{Set{1}, Set{2, 3}, Set{4}}))
			s.set(append(Path(Key("a")), c.path...)...)
			s.get(c.want, Key("a"), All, Subselect(All))
		})
	}
}

// TestPlainParentAtFixedKey checks that the field "m" still exists after being set to nil. The field is a "plain
// parent": it is not subindexed, but its values are.
func TestPlainParentAtFixedKey(t *testing.T) {
	s := newStates(t, MapSchema(String, FixedKeys{"m": MapSchema(Long, SetSchema(Long).Subindexed())}))
	s.set(Key("a"), TermVal(M{"m": nil}))
	s.set(Key("b", "m"), TermVal(nil))
	s.get(L{"m", "m"}, MapVals, MapKeys)
	s.set(Key("a", "m", 1), NoneElem, TermVal(2))
	s.get(L{2}, Key("a", "m"), MapVals, All)
	s.set(MapVals, Key("m"), None)
	s.get(L{}, MapVals, MapKeys)
}

func TestPlainParentForClients(t *testing.T) {
	clusters(t, func(t *testing.T, c *Cluster) {
		launch(t, c, 2, HashBy("k"), func(s *StreamTopology) {
			s.DeclarePState("$$p", MapSchema(String, MapSchema(String, MapSchema(Long, Long).Subindexed())))
		}, Keys("*k", "*t"), If("*t", LocalTransform("$$p", Key("*k", "m", "*t"), TermVal(1))).Else(
			LocalTransform("$$p", Key("*k"), Term(ops.Dissoc, "m"))))
		p := c.PState("M", "$$p")
		proxy, err := p.Proxy(t.Context(), Path(Key("a", "m"), SortedMapRangeFrom(2)), nil)
		if err != nil {
			t.Fatal(err)
		}
		defer proxy.Close()
		expect := func(want M) {
			t.Helper()
			if got, err := p.SelectOne(t.Context(), Key("a", "m"), SortedMapRangeFrom(2)); err != nil || !Equal(got, want) {
				t.Errorf("got %v, %v, want %v", got, err, want)
			}
			eventually(t, func() error {
				if got := proxy.Get(); !Equal(got, want) {
					return fmt.Errorf("the proxy has %v, want %v", got, want)
				}
				return nil
			})
		}
		for i := range 4 {
			append1(t, c, M{"k": "a", "t": i})
		}
		expect(M{2: 1, 3: 1})
		append1(t, c, M{"k": "a"})
		expect(M{})
	})
}

func TestPlainParentUpdates(t *testing.T) {
	plain, sub := MapSchema(Long, Long), MapSchema(Long, Long).Subindexed()
	mapOf := func(s Schema) CollSchema { return MapSchema(String, s) }
	keep := func(m map[any]any) any { return m }
	for _, c := range []struct {
		before, after Schema
		want          any // the value at ["a" "m" 1] afterwards, or the expected error text
	}{
		{mapOf(sub), mapOf(sub.WithoutSize()), 5},
		{mapOf(sub), mapOf(sub).Subindexed(), 5},
		{mapOf(sub), Migrated(mapOf(sub).Subindexed(), "id", ops.Identity, MigrateToSubindexed), 5},
		{mapOf(sub), mapOf(MapSchema(Long, Migrated(Long, "id", func(int64) int64 { return 1 })).Subindexed()), 1},
		{mapOf(plain), Migrated(mapOf(sub), "id", ops.Identity, MigrateToSubindexed), 5},
		{mapOf(plain), mapOf(sub), `wrap the schema of each value in Migrated(schema, "id", fn, MigrateToSubindexed)`},
		{mapOf(sub), mapOf(plain), "add Subindexed() back"},
		{mapOf(sub), Object, "stored values may not match"},
		{mapOf(sub), Migrated(Object, "id", ops.Identity), "cannot be converted to one value"},
		{mapOf(sub), Migrated(mapOf(sub), "id", ops.Identity), "cannot be migrated as a whole"},
		{mapOf(sub), Migrated(mapOf(sub), "id", keep, MigrateToSubindexed), "would never run"},
		{FixedKeys{"m": sub}, Object, "stored values may not match"},
		{FixedKeys{"m": sub}, Migrated(FixedKeys{"m": plain}, "id", ops.Identity), "between plain and subindexed"},
	} {
		t.Run(c.before.Name()+" to "+c.after.Name(), func(t *testing.T) {
			moduleWith := func(s Schema) *ModuleDef {
				return version(in, state("$$p", MapSchema(String, s)), func(_ *Setup, s *StreamTopology) {
					s.Source("*in", Keys("*k", "*i"), LocalTransform("$$p", Key("*k", "m", "*i"), TermVal(5)))
				})
			}
			cl := NewCluster()
			defer cl.Close()
			if err := cl.Launch(t.Context(), moduleWith(c.before), Launch{Tasks: 1}); err != nil {
				t.Fatal(err)
			}
			append1(t, cl, M{"k": "a", "i": 1})
			append1(t, cl, M{"k": "b", "i": 1})
			err := cl.Update(t.Context(), moduleWith(c.after))
			if text, refused := c.want.(string); refused {
				if !strings.Contains(fmt.Sprint(err), text) {
					t.Errorf("got %v, want %q", err, text)
				}
				c.want = 5
			} else if err != nil {
				t.Fatal(err)
			}
			append1(t, cl, M{"k": "a", "i": 2})
			for _, k := range []string{"a", "b"} {
				if got, err := cl.PState("M", "$$p").SelectOne(t.Context(), Key(k, "m", 1)); err != nil || !Equal(got, c.want) {
					t.Errorf("%s has %v, %v, want %v", k, got, err, c.want)
				}
			}
		})
	}
}
