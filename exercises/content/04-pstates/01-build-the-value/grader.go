//go:build exercise

package main

import (
	"errors"
	"maps"
	"slices"
	"strconv"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	n := int(t.Seed())
	// What is there already, in the same maps and beside them.
	other, nested := "z"+strconv.Itoa(n), "y"+strconv.Itoa(n)
	before := M{"a0": M{nested: L{n, "stays"}}, other: M{"a1": L{n}}}
	want := M{
		"a0":  M{"a1": L{9, 3, 6}, "b1": L{0, 8}, nested: L{n, "stays"}},
		"b0":  M{"c1": L{"x", "y"}},
		other: M{"a1": L{n}},
	}
	alone := M{"a0": M{"a1": L{9, 3, 6}, "b1": L{0, 8}}, "b0": M{"c1": L{"x", "y"}}}

	got, span, err := builtOn(t, M{})
	if err != nil {
		explainRefusal(t, err)
		t.NoError("Build returns no error", err)
	}
	t.Check("Build creates the value in an empty PState", func(k *grade.C) {
		k.During(span)
		recognise(k, got)
		k.Equal(got, alone, "Build did not create the expected value in an empty PState.")
	})
	if !Equal(got, alone) {
		return
	}

	got, span, err = builtOn(t, before)
	t.NoError("Build returns no error", err)
	if grade.Field(got, other) == nil {
		t.Diagnose("top-replaced", "The existing key %q is missing after Build. A write of the top-level value replaces "+
			"all of its keys. Navigate to the location of each list and write only the list.", other)
	} else if grade.Field(grade.Field(got, "a0"), nested) == nil {
		t.Diagnose("inner-map-replaced", `The existing key %q in the map at "a0" is missing after Build. A write of `+
			"that whole map replaces all of its keys. Navigate one key deeper, to the location of each list.", nested)
	}
	t.Check("Build preserves existing data", func(k *grade.C) {
		k.During(span)
		k.Equal(got, want, "Build must preserve the data that the PState already contained: %v", Value(before))
	})
	if !Equal(got, want) {
		return
	}
	besideEachList(t)
	old := M{"a0": M{"a1": L{1, 2, 3, 4}, "b1": L{0}}, "b0": M{"c1": L{"old"}}}
	got, span, err = builtOn(t, old)
	t.NoError("Build returns no error", err)
	t.Check("Build replaces existing lists", func(k *grade.C) {
		k.During(span)
		const why = "Each of the three locations already had a list. Build must replace those lists"
		for _, p := range places {
			if list := grade.Field(grade.Field(got, p.outer), p.inner); Equal(list, old[p.outer].(M)[p.inner]) {
				k.Fail("old-list-kept", "%s, but the list at Key(%q, %q) is unchanged.", why, p.outer, p.inner)
			}
		}
		if !Equal(got, alone) {
			k.Fail("not-replaced", "%s.", why)
			k.Equal(got, alone, "")
		}
	})
	if Equal(got, alone) {
		returnsErrors(t)
	}
}

// returnsErrors makes each of the three writes fail in turn.
func returnsErrors(t *grade.T) {
	t.Premise("The grader used a schema of its own instead of Tree, to make your writes fail: one list at a time " +
		"accepts only Bool elements.")
	t.Check("Build returns the error when a write is rejected", func(k *grade.C) {
		for _, refused := range places {
			p := NewTestPState(without(refused))
			defer p.Close()
			if err := Build(p); err == nil {
				k.Fail("error-dropped", "That schema rejects the list at the path Key(%q, %q), but Build returned no error. "+
					"Build must return the error from Transform.", refused.outer, refused.inner)
				return
			}
		}
	})
}

// besideEachList builds on a value that has other entries, some of them empty, in both inner maps.
func besideEachList(t *grade.T) {
	neighbours := func() M {
		return M{"a0": M{"c1": L{0}, "A1": L{}}, "b0": M{"a1": L{""}, "b1": L{}}, "A0": M{"a1": L{1}}, "": M{}}
	}
	want := neighbours()
	for _, p := range places {
		want[p.outer].(M)[p.inner] = p.list
	}
	got, span, err := builtOn(t, neighbours())
	t.NoError("Build returns no error", err)
	t.Check("Build preserves existing data", func(k *grade.C) {
		k.During(span)
		if !Equal(got, want) {
			k.Fail("neighbours-changed", "Build must write the three lists and change nothing else. Before Build, the PState "+
				"contained %v.", Value(neighbours()))
			k.Equal(got, want, "")
		}
	})
}

// without is a schema for the three lists that refuses one of them.
func without(refused place) Schema {
	outer := FixedKeys{}
	for _, p := range places {
		inner, _ := outer[p.outer].(FixedKeys)
		if inner == nil {
			inner = FixedKeys{}
			outer[p.outer] = inner
		}
		inner[p.inner] = ListSchema(Object)
		if p.inner == refused.inner {
			inner[p.inner] = ListSchema(Bool)
		}
	}
	return outer
}

// builtOn returns the value that Build makes of another.
func builtOn(t *grade.T, before any) (v any, span grade.Span, err error) {
	p := t.TestPState(Tree)
	defer p.Close()
	t.NoError("the grader can write to a PState with the schema Tree", p.Transform(TermVal(before)))
	span = t.Span(func() { err = Build(p) })
	if err != nil {
		return nil, span, err
	}
	v, err = p.SelectOne(Stay)
	t.NoError("the PState can be read", err)
	return v, span, nil
}

// explainRefusal says what a schema error means.
func explainRefusal(t *grade.T, err error) {
	var se *SchemaError
	if !errors.As(err, &se) || !grade.HasCode(err, "schema-value") {
		return
	}
	switch {
	case len(se.Path) == 1:
		t.Diagnose("one-key-only", "The schema rejected the write at %v: it expected %s but got %s. The path to a list "+
			"needs two keys.", Value(se.Path), se.Want, se.Got)
	case len(se.Path) == 2:
		t.Diagnose("not-a-list", "The schema rejected the write at %v: it expected %s but got %s.",
			Value(se.Path), se.Want, se.Got)
	}
}

// recognise fails the check at the first list that is wrong in got, the value that Build created in an empty PState.
func recognise(k *grade.C, got any) {
	if Equal(got, M{}) {
		k.Fail("nothing-written", "Build left the PState empty.")
	}
	for i, p := range places {
		list := grade.Field(grade.Field(got, p.outer), p.inner)
		outer, inner := keysOfList(got, p.list)
		switch {
		case Equal(list, p.list):
		case list == nil && outer != nil:
			k.Fail("list-elsewhere", "The list %v is at Key(%q, %q), but it belongs at Key(%q, %q).",
				Value(p.list), outer, inner, p.outer, p.inner)
		case list == nil && i == 0:
			k.Fail("second-replaces-first", `After Build, the list at Key("a0", "a1") is missing.`)
		case list == nil:
			k.Fail("lists-missing", "After Build, the list at Key(%q, %q) is missing.", p.outer, p.inner)
		case Equal(list, L{p.list}):
			k.Fail("list-in-list", "Your list at Key(%q, %q) is nested inside another list.", p.outer, p.inner)
		case holdsSame(list, p.list):
			k.Fail("other-order", "The list at Key(%q, %q) has the correct elements in the wrong order.", p.outer, p.inner)
		default:
			k.Fail("other-elements", "The list at Key(%q, %q) is %v; expected %v.",
				p.outer, p.inner, Value(list), Value(p.list))
		}
	}
}

// place is where a list belongs.
type place struct {
	outer, inner string
	list         L
}

var places = []place{{"a0", "a1", L{9, 3, 6}}, {"a0", "b1", L{0, 8}}, {"b0", "c1", L{"x", "y"}}}

// keysOfList returns the keys at which got has the list, or nil.
func keysOfList(got any, list L) (outer, inner any) {
	m, _ := got.(map[any]any)
	for _, o := range slices.SortedFunc(maps.Keys(m), Compare) {
		in, _ := m[o].(map[any]any)
		for _, i := range slices.SortedFunc(maps.Keys(in), Compare) {
			if Equal(in[i], list) {
				return o, i
			}
		}
	}
	return nil, nil
}

// holdsSame reports whether two lists have the same elements.
func holdsSame(a any, b L) bool {
	x, ok := a.([]any)
	return ok && len(x) == len(b) && Equal(Set(x), Set(b))
}
