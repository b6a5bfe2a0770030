package rama_test

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// A transform must not read a moved collection after it has deleted or overwritten the original.
func TestMovedCollections(t *testing.T) {
	sets := ListSchema(SetSchema(Long).Subindexed())
	lists := ListSchema(Object).Subindexed()
	maps := MapSchema(String, MapSchema(String, Object).Subindexed())
	board := MapSchema(String, FixedKeys{"todo": sets, "done": sets})
	tasks := M{"u": M{"todo": L{Set{1}}, "done": L{Set{2}}}}
	nestEntry := Path(Subselect(PutVal(1)), SRange(0, 0), None) // turns an entry e into [[1] e]
	bThenA := Subselect(MultiPath(Path(Key("b")), Path(Submap("a"))))
	for name, c := range map[string]struct {
		schema  Schema
		data    M
		path    []Nav
		refused bool
	}{
		"a field is renamed": {board, tasks, Path(Key("u"), Term(func(m M) M { return M{"done": m["todo"]} })), false},
		"fields are swapped": {board, tasks,
			Path(Key("u"), Term(func(m M) M { return M{"todo": m["done"], "done": m["todo"]} })), false},
		"a key of a submap is renamed": {MapSchema(String, sets), M{"a": L{Set{1}}},
			Path(Submap("a"), Term(func(m M) M { return M{"b": m["a"]} })), false},
		"a sublist is reversed": {MapSchema(String, ListSchema(sets).Subindexed()), M{"k": L{L{Set{1}}, L{Set{2}}}},
			Path(Key("k"), SRange(0, 2), Term(ops.Reverse)), false},
		"elements shift across lists": {MapSchema(String, sets), M{"a": L{Set{1}, Set{2}}, "b": L{Set{3}}},
			Path(Subselect(MapVals, All), BeforeElem, TermVal(Set{0})), false},
		"each list is reversed": {MapSchema(String, sets), M{"a": L{Set{1}, Set{2}}, "b": L{Set{3}, Set{4}}},
			Path(All, Last, Term(ops.Reverse)), false},
		"an element is inserted again": {MapSchema(String, ListSchema(sets)), M{"k": L{L{Set{1}}, L{Set{2}}}},
			Path(Key("k"), CollectOne(Last), BeforeElem, Term(func(last, _ any) any { return last })), false},
		"a renamed entry contains its plain list": {MapSchema(Object, ListSchema(Object)), M{"a": L{1, 2}},
			append(Path(All), nestEntry...), false},
		"a renamed entry contains its subindexed list": {MapSchema(Object, lists), M{"a": L{1, 2}},
			append(Path(All), nestEntry...), true},
		"a function nests an entry": {MapSchema(Object, lists), M{"a": L{1, 2}},
			Path(All, Term(func(entry any) L { return L{"b", L{entry}} })), true},
		"a map moves into another, and is deleted": {maps, M{"a": M{"x": 1}, "b": M{"y": 2}},
			Path(Submap("a", "b"), bThenA, First, None), true},
		"a map moves into another, and is overwritten": {maps, M{"a": M{"x": 1}, "b": M{"y": 2}},
			Path(bThenA, MultiPath(Path(First, None), Path(AfterElem, TermVal(M{"a": nil})))), true},
		"the last list moves into the first": {MapSchema(String, ListSchema(lists).Subindexed()), M{"k": L{L{1, 2}, L{3}}},
			Path(Key("k"), IndexedVals, IfPath(Path(Last, First, PredEq(1)), Path(None), nestEntry)), true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStates(t, c.schema)
			s.set(TermVal(c.data))
			if c.refused {
				s.fails("a reference to", c.path...)
				s.get(L{c.data}, Whole(nil))
				return
			}
			want, err := TransformIn(c.data, c.path...)
			if err != nil || Equal(want, c.data) {
				t.Fatalf("on a plain value, the path gives %v, %v", want, err)
			}
			s.set(c.path...)
			s.get(L{want}, Whole(nil))
		})
	}
}

// A reference cannot stand for elements that an earlier write has deleted, replaced or shifted.
func TestStaleReferencesAreRefused(t *testing.T) {
	const deleted, replaced, moved = "has been deleted", "has been replaced or moved", "cannot be sent or stored"
	data := M{"a": L{Set{1}, Set{2}}, "b": L{Set{3}}}
	collected := Term(func(v, _ any) any { return v })
	for name, c := range map[string]struct {
		source, change, write []Nav
		want                  string
	}{
		"the list is deleted": {Path(Key("a")), Path(Key("a"), None), Path(Key("b"), collected), deleted},
		"the list is replaced": {
			Path(Key("a")), Path(Key("a"), TermVal(L{Set{8}, Set{9}})), Path(Key("b"), collected), replaced},
		"the list is replaced, and the target is in a subselect": {
			Path(Key("a")), Path(Key("a"), TermVal(L{Set{8}, Set{9}})),
			Path(Subselect(Key("b")), First, collected), replaced},
		"an element is deleted": {Path(Key("a")), Path(Key("a"), Last, None), Path(Key("a"), collected), deleted},
		"an element is deleted, and written back alone": {
			Path(Key("b", 0)), Path(Key("b", 0), TermVal(nil)), Path(Key("b", 0), collected), deleted},
		"the list is replaced, and its references are selected": {
			Path(Key("a")), Path(Key("a"), TermVal(L{Set{8}, Set{9}})),
			Path(Submap("b"), Key("b"), MultiPath(Path(collected), Path(Subselect(All), Dispense, Term(ops.Reverse)))),
			replaced},
		"an element has shifted, and is spliced in": {
			Path(Key("a"), SRange(1, 2)), Path(Key("a"), BeforeElem, TermVal(Set{0})),
			Path(Key("a"), SRange(1, 1), collected), replaced},
		"an element has shifted": {
			Path(Key("a"), Last), Path(Key("a"), BeforeElem, TermVal(Set{0})),
			Path(Key("a"), BeforeIndex(1), collected), replaced},
		"the list has shifted, and is written back": {
			Path(Key("a")), Path(Key("a"), BeforeElem, TermVal(Set{0})), Path(Key("a"), collected), replaced},
		"the list is replaced, and written back": {
			Path(Key("a")), Path(Key("a"), TermVal(L{Set{8}, Set{9}})), Path(Key("a"), collected), replaced},
		"another list is written": {
			Path(Key("a")), Path(Key("b"), TermVal(L{Set{9}})), Path(Key("b"), collected), moved},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStates(t, MapSchema(String, ListSchema(SetSchema(Long).Subindexed())))
			s.set(TermVal(data))
			s.fails(c.want, CollectOne(c.source...), MultiPath(c.change, c.write))
			s.get(L{data}, Whole(nil))
		})
	}
}

// A write-back restores a list after any change, or is refused. It must be accepted if its collections are untouched.
func TestRandomWriteBacksAgree(t *testing.T) {
	states := sharedStates{}
	defer states.close()
	set := &shape{kind: setKind, indexed: true, elem: aLeaf}
	elems := []struct {
		shape *shape
		of    func(n int) any
	}{
		{set, func(n int) any { return Set{n} }},
		{&shape{kind: listKind, elem: set}, func(n int) any { return L{Set{n}} }},
		{&shape{kind: mapKind, elem: set}, func(n int) any { return M{"x": Set{n}} }},
		{&shape{kind: fixedKind, fields: map[string]*shape{"a": set}}, func(n int) any { return M{"a": Set{n}} }},
	}
	seeded(t, 500, func(t *rapid.T) {
		d := drawer{t}
		elem := elems[d.n(len(elems)-1)]
		put, replace := TermVal(elem.of(9)), TermVal(L{elem.of(7), elem.of(8), elem.of(9)})
		changes := [][]Nav{
			{AfterElem, put}, {End, replace}, {BeforeElem, put}, {BeforeIndex(1), put}, {First, put}, {Last, put},
			{First, None}, {Last, None}, {Dispense, Term(ops.Reverse)}, {replace}, {None}, {SRange(0, 1), replace},
		}
		const appends = 2 // the first changes leave the other elements alone
		var steps [][]Nav
		untouched := true
		for range 1 + d.n(2) {
			key, change := []string{"a", "b"}[d.n(1)], d.n(len(changes)-1)
			untouched = untouched && (key == "b" || change < appends)
			steps = append(steps, append(Path(Key(key), NilToVal(L{})), changes[change]...))
		}
		data := M{"a": L{elem.of(1), elem.of(2)}, "b": L{elem.of(3), elem.of(4)}}
		if _, err := TransformIn(data, MultiPath(steps...)); err != nil {
			return // an index is out of range
		}
		steps = append(steps, Path(Key("a"), Term(func(v, _ any) any { return v })))
		nav := Path(CollectOne(Key("a")), MultiPath(steps...))
		states.renew(t)
		p := states.empty(&shape{kind: mapKind, elem: &shape{kind: listKind, elem: elem.shape}})
		if err := p.Transform(TermVal(data)); err != nil {
			t.Fatal(err)
		}
		if err := p.Transform(nav...); err != nil {
			if untouched || !strings.Contains(err.Error(), "cannot be written back") {
				t.Fatalf("transform %v of %v: %v", nav, data, err)
			}
			return
		}
		if got, err := p.Select(Whole(nil), Key("a")); err != nil || !Equal(got, L{data["a"]}) {
			t.Fatalf("transform %v of %v leaves %v, %v", nav, data, got, err)
		}
	})
}

// A select can move a subindexed collection within its own result, because it writes nothing.
func TestTransformedRenamesAnEntry(t *testing.T) {
	s := newStates(t, MapSchema(String, FixedKeys{"n": Long, "s": SetSchema(Long).Subindexed()}))
	s.set(Key("a"), TermVal(M{"n": 1, "s": Set{1}}))
	s.get(L{1}, Transformed(All, Term(func(entry L) L { return L{"b", entry[1]} })), Key("b", "n"))
}

// rotate moves each element of a List, and each value of a Map, to the previous position. With drop, it also removes
// the last position.
func rotate(v any, drop bool) any {
	switch c := v.(type) {
	case *value.List:
		if c.Len() == 0 {
			return v
		}
		elems := append(value.ElemsOf(c)[1:c.Len():c.Len()], c.At(0))
		if drop {
			elems = elems[:len(elems)-1]
		}
		return value.NewList(elems...)
	case *value.Map:
		var keys, values []any
		for k, x := range c.All() {
			keys, values = append(keys, k), append(values, x)
		}
		rotated := value.EmptyMap
		for i, x := range value.ElemsOf(rotate(value.NewList(values...), drop).(*value.List)) {
			rotated = rotated.Set(keys[i], x)
		}
		return rotated
	}
	return v
}

// A function that rearranges references either has the same effect as on a plain value, or is refused.
func TestRandomMovesAgree(t *testing.T) {
	states := sharedStates{}
	defer states.close()
	seeded(t, 500, func(t *rapid.T) {
		d := drawer{t}
		s := &shape{kind: setKind, indexed: true, elem: aLeaf}
		for range 1 + d.n(2) {
			outer := []*shape{
				{kind: listKind, elem: s},
				{kind: listKind, elem: s, indexed: true},
				{kind: mapKind, elem: s},
				{kind: fixedKind, fields: map[string]*shape{"a": s, "b": s}},
			}
			s = outer[d.n(3)]
		}
		s = &shape{kind: mapKind, elem: s}
		v, err := value.From(d.fitting(s))
		if err != nil {
			t.Fatal(err)
		}
		v = s.atTop(v)
		drop := d.n(1) == 0
		steps := []Nav{MapVals, MapVals, All, Submap("a", "b", 0), SRange(0, 2), Subselect(MapVals), Subselect(All),
			Subselect(MapVals, All), Subselect(MapVals, MapVals)}
		var nav []Nav
		for range 1 + d.n(2) {
			nav = append(nav, steps[d.n(len(steps)-1)])
		}
		nav = append(nav, RawTerm(func(v any) any { return rotate(v, drop) }))
		states.renew(t)
		p := states.empty(s)
		if err := p.Transform(TermVal(v)); err != nil {
			t.Fatal(err)
		}
		want, wantErr := TransformIn(v, nav...)
		if err := p.Transform(nav...); err != nil {
			return // TestMovedCollections has moves that must be accepted
		}
		after, _ := value.From(want)
		got := printed(p.Select(Whole(nil)))
		if want := printed([]any{s.atTop(after)}, wantErr); got != want {
			t.Fatalf("transform %v\nof %s\nin %s\nmakes %s\nof the value %s", nav, show(v), s.schema().Name(), got, want)
		}
	})
}
