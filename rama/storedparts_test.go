package rama_test

import (
	"errors"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestPartsOfStoredStructures uses a map whose values are subindexed. It checks that a path can select a submap or an
// entry of this map, and then navigate further.
func TestPartsOfStoredStructures(t *testing.T) {
	s := newStates(t, MapSchema(String, MapSchema(Long, String).Subindexed()))
	s.set(TermVal(M{"a": M{1: "x", 2: "y"}, "b": M{3: "z"}, "c": M{}}))
	s.get(L{"b", "c"}, SortedMapRangeFrom("a", RangeOptions{Max: 2, ExcludeStart: true}), MapKeys)
	s.get(L{2}, SortedMapRange("a", "c"), View(ops.Count))
	s.get(L{"z"}, Submap("b", "c"), MapVals, MapVals)
	s.get(L{"a"}, All, Selected(Last, View(ops.Count), PredGt(1)), First)
	s.get(L{"x", "y"}, First, Last, MapVals)
	s.get(L{2}, SortedMapRange("a", "c"), Transformed(MapVals, View(ops.Count), Term(ops.Inc)), Key("b"))
	s.get(L{L{L{3, "z"}}}, Key("b"), Filtered(Last, PredEq("z")))
	s.get(L{"b"}, All, Selected(Last, PredEq(M{3: "z"})), First)
	if vs, err := s.p.Select(Submap("b")); err == nil {
		t.Errorf("a stored structure came out as a value: %v", vs)
	}
}

// TestTransformsOfStoredParts uses a map of subindexed sets. A transform may remove a set or change its elements, but
// must fail if it moves a set to another key.
func TestTransformsOfStoredParts(t *testing.T) {
	for _, c := range []struct {
		name string
		want L // the remaining keys of the map, followed by the elements of their sets
		path []Nav
	}{
		{"a range removed", L{"c", 3}, Path(SortedMapRange("a", "c"), TermVal(nil))},
		{"a Submap removed", L{"a", "c", 1, 3}, Path(Submap("b"), TermVal(M{}))},
		{"a key removed", L{"b", "c", 2, 3}, Path(MapKeys, PredEq("a"), None)},
		{"an entry removed", L{"a", "b", 1, 2}, Path(All, Selected(First, PredEq("c")), None)},
		{"no such key", L{"a", "b", "c", 1, 2, 3}, Path(MapKeys, PredEq("z"), TermVal("y"))},
		{"inside of a range", L{"a", "b", "c", 1, 9, 2, 9, 3}, Path(SortedMapRange("a", "c"), MapVals, NoneElem, TermVal(9))},
		{"inside of entries", L{"a", "b", "c", 1, 4, 2, 4, 3, 4}, Path(All, Last, NoneElem, TermVal(4))},
		{"selected and removed", L{"a", "b", "c", 1, 2}, Path(Subselect(MapVals, All), Nth(2), None)},
	} {
		s := newStates(t, MapSchema(String, SetSchema(Long).Subindexed()))
		s.set(TermVal(M{"a": Set{1}, "b": Set{2}, "c": Set{3}}))
		s.set(c.path...)
		s.get(c.want, MultiPath(Path(MapKeys), Path(MapVals, All)))
		s.fails("is a reference to a top-level or subindexed structure", MapKeys, TermVal("y"))
	}
}

// TestNoIndexRemovesNothing checks that a removal at an invalid index leaves a subindexed list unchanged.
func TestNoIndexRemovesNothing(t *testing.T) {
	s := newStates(t, MapSchema(String, ListSchema(Long).Subindexed()))
	s.set(Key("a"), TermVal(L{1, 2}))
	for _, k := range []any{"x", -1, 2, nil, 0.0} {
		s.set(Key("a", k), None)
	}
	s.get(L{1, 2}, Key("a"), All)
}

// TestNoIndexTakesNothing checks that a subindexed list rejects a write at an invalid or out-of-range index.
func TestNoIndexTakesNothing(t *testing.T) {
	p := NewTestPState(MapSchema(String, ListSchema(MapSchema(String, Long).Subindexed()).Subindexed()))
	defer p.Close()
	for _, k := range []any{"x", 1, -1} {
		if err := p.Transform(Key("a", k, "n"), TermVal(1)); err == nil {
			t.Errorf("a write below %v is taken", k)
		}
	}
	if err := p.Transform(Key("a", 0, "n"), TermVal(1)); err != nil {
		t.Error(err)
	}
	if got, err := p.Select(Key("a"), View(ops.Count)); err != nil || !Equal(L(got), L{1}) {
		t.Errorf("the list has %v elements, %v", got, err)
	}
}

// TestSubselectVisitsAPlaceTwice checks transforms through a Subselect that selects overlapping locations, such as the
// same key twice. Each selected value is an independent copy. When the copies are written back, the last write wins.
// Plain values and PStates must behave alike.
func TestSubselectVisitsAPlaceTwice(t *testing.T) {
	twice := Subselect(MultiPath(Path(Key("a")), Path(Key("a"))))
	inner := MapSchema(String, Long).Subindexed()
	initial := M{"a": M{"m": M{"x": 1}}}
	for _, c := range []struct {
		name string
		want M
		path []Nav
	}{
		{"both change", M{"a": M{"m": M{"x": 2}}}, Path(twice, All, Key("m", "x"), Term(ops.Inc))},
		{"the first changes", initial, Path(twice, First, Key("m", "y"), TermVal(5))},
		{"the last changes", M{"a": M{"m": M{"x": 1, "y": 5}}}, Path(twice, Last, Key("m", "y"), TermVal(5))},
		{"the first is replaced", initial, Path(twice, First, TermVal(M{}))},
		{"the first loses a key", initial, Path(twice, First, Key("m"), None)},
		{"the inner place comes last", M{"a": M{"m": M{"x": 1}, "n": M{"y": 5}}}, Path(
			Subselect(Key("a"), StayThenContinue(Key("m"))), First, MultiPath(Path(Key("m")), Path(Key("n"))), Key("y"),
			TermVal(5))},
		{"the outer place comes last", initial, Path(
			Subselect(Key("a"), ContinueThenStay(Key("m"))), First, Key("y"), TermVal(5))},
		{"an unchanged list is dealt back", M{"a": M{"m": M{"x": 1}}, "b": nil}, Path(
			Subselect(MultiPath(Path(Key("a")), Path(Key("b")))), Last, TermVal(nil))},
		{"nested", M{"a": M{"m": M{"x": 2}}}, Path(
			twice, Subselect(MultiPath(Path(All), Path(All))), All, Key("m", "x"), Term(ops.Inc))},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got, err := TransformIn(initial, c.path...); err != nil || !Equal(got, c.want) {
				t.Errorf("on the value: got %v, %v, want %v", got, err, c.want)
			}
			s := newStates(t, MapSchema(String, MapSchema(String, inner).Subindexed()))
			s.set(TermVal(initial))
			s.set(c.path...)
			s.get(L{c.want}, Whole(nil))
		})
	}
}

// TestSubselectDealsAStructureToAValue checks that removing an element of a Subselect can shift a subindexed map into
// its place. The removed element may be a plain value or a submap.
func TestSubselectDealsAStructureToAValue(t *testing.T) {
	s := newStates(t, MapSchema(String, MapSchema(String, Long).Subindexed()))
	s.set(TermVal(M{"a": M{"x": 1}}))
	s.get(L{1}, Transformed(Subselect(MultiPath(Path(), Path())), First, TermVal(nil)), Key("a", "x"))
	s.get(L{M{"x": 1}}, Transformed(Subselect(MultiPath(Path(Submap("b")), Path(Key("a")))), First, None),
		Whole(nil))
	s.set(Subselect(MultiPath(Path(Key("b")), Path(Key("a")))), First, None)
	s.get(L{M{"b": M{"x": 1}}}, Whole(nil))
}

// TestReplacementEqualsALaterElement increments all elements of a stored set, and all keys of a stored map. {1 2 3}
// must become {2 3 4}, although the new 2 collides with the old 2 along the way.
func TestReplacementEqualsALaterElement(t *testing.T) {
	set := newStates(t, MapSchema(String, SetSchema(Long).Subindexed()))
	set.set(Key("a"), TermVal(Set{1, 2, 3}))
	set.set(Key("a"), All, Term(ops.Inc))
	set.get(L{2, 3, 4}, Key("a"), All)
	set.set(Key("a"), Subselect(All), Nth(0), None)
	set.get(L{3, 4}, Key("a"), All)
	set.get(L{2}, Key("a"), View(ops.Count))

	m := newStates(t, MapSchema(Long, String))
	m.set(TermVal(map[int]string{1: "x", 2: "y"}))
	m.set(MapKeys, Term(ops.Inc))
	m.get(L{L{2, "x"}, L{3, "y"}}, All)
	m.set(All, First, Term(ops.Inc))
	m.get(L{L{3, "x"}, L{4, "y"}}, All)
}

// TestNilSubindexedFieldIsAbsent sets two fields to nil. The ordinary field "b" must remain, with the value nil. The
// subindexed field "a" must disappear at once, so that even the next branch of the same MultiPath does not see it.
func TestNilSubindexedFieldIsAbsent(t *testing.T) {
	s := newStates(t, MapSchema(String, FixedKeys{"a": SetSchema(Long).Subindexed(), "b": Long}))
	s.set(Key("x"), TermVal(M{"a": Set{1}, "b": 1}))
	s.set(Key("x"), MultiPath(Path(Key("a")), Path(NotSelected(Must("a")), Key("b"))), TermVal(nil))
	s.get(L{M{"b": nil}}, Key("x"), Whole(nil))
}

// A path can move a subindexed structure to the place of its own key. The error must not name an internal type.
func TestSubindexedStructureIsNoKey(t *testing.T) {
	const refusal = "a reference to a top-level or subindexed structure"
	s := newStates(t, MapSchema(Object, SetSchema(Object).Subindexed()))
	s.set(Key("a"), TermVal(Set{1}))
	err := s.p.Transform(All, Transformed(First, None), Key(1), TermVal(nil))
	if e, ok := errors.AsType[*SchemaError](err); !ok || e.Got != refusal {
		t.Errorf("got %#v, want a SchemaError", err)
	}
	s.fails(refusal+". Select", All, MultiPath(Path(First, None), Path(Key(1), TermVal(nil))))
	s.get(L{1}, Key("a"), All)

	s = newStates(t, MapSchema(String, FixedKeys{"a": SetSchema(Object).Subindexed()}))
	s.set(Key("u"), TermVal(M{"a": Set{1}}))
	s.fails(refusal+">. Select", Key("u"), All, Transformed(First, None), Key(1), TermVal(nil))
}
