//go:build exercise

package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// edit is one of the four, with what it has to make of a tree.
type edit struct {
	name, asked string
	path        []Nav
	// want makes it; known recognises a mistake from what came instead.
	want  func(tree M) M
	known func(a edited) (code, why string)
}

func Grade(t *grade.T) {
	edits := []edit{
		{"remove 3", "every 3 to be removed and nothing else to change", RemoveThrees(), withoutThrees, threesMistake},
		{"append z", `"z" to be appended to the list at "b0" "c1"`, AppendZ(), withZ, zMistake},
		{"append !", `"!" to be appended to every list`, AppendBang(), withBangs, bangMistake},
		{"remove b1", `"b1" to be removed from every inner map`, RemoveB1(), withoutB1, b1Mistake},
	}
	shown := M{"a0": M{"a1": L{9, 3, 6}, "b1": L{0, 8}}, "b0": M{"c1": L{"x", "y"}}}
	for _, e := range edits {
		one, two := apply(t, t.TestPState(Tree), e, shown), apply(t, t.TestPState(Tree), e, anotherTree(int(t.Seed())))
		recorded := two.span
		for n := 0; n < 5 && two.right(); n++ {
			two = apply(t, NewTestPState(Tree), e, treeOfLength(n))
		}
		if two.right() {
			two = apply(t, NewTestPState(Tree), e, unusualTree())
		}
		if !two.right() && two.span != recorded { // repeat the edit with a journal, for the trace
			if again := apply(t, t.TestPState(Tree), e, two.tree); Equal(again.got, two.got) {
				two.span = again.span
			}
		}
		firstCode := "" // one edit has one finding code
		for i, a := range []edited{one, two} {
			name := e.name
			if i == 1 {
				name += ", on a second value"
			}
			t.Check(name, func(k *grade.C) {
				k.During(a.span)
				if a.right() {
					return
				}
				code, why := explainEdit(e, a, one.right())
				if a.err != nil && code != "unanswered" {
					why += " Error: " + a.err.Error()
				}
				firstCode = cmp.Or(firstCode, code)
				k.Fail(firstCode, "%s", why)
				k.Equal(a.got, a.want, "")
			})
		}
	}
}

// edited is what an edit makes of a tree.
type edited struct {
	path      string
	tree      M
	got, want any
	err       error
	span      grade.Span
}

func (a edited) right() bool { return a.err == nil && Equal(a.got, a.want) }

// made reports whether a path makes what came.
func (a edited) made(path ...Nav) bool {
	v, err := changed(NewTestPState(Tree), a.tree, path)
	return a.err == nil && err == nil && Equal(v, a.got)
}

// changed returns what a transform makes of a tree.
func changed(p *TestPState, tree M, path []Nav) (any, error) {
	defer p.Close()
	if err := p.Transform(TermVal(tree)); err != nil {
		return nil, err
	}
	err := p.Transform(path...)
	v, err2 := p.SelectOne(Stay)
	if err == nil {
		err = err2
	}
	return v, err
}

func apply(t *grade.T, p *TestPState, e edit, tree M) edited {
	a := edited{path: fmt.Sprint(e.path), tree: tree, want: e.want(tree)}
	a.span = t.Span(func() { a.got, a.err = changed(p, tree, e.path) })
	return a
}

// explainEdit describes a wrong result. worksForExample is whether the edit is right for the value in the task.
func explainEdit(e edit, a edited, worksForExample bool) (code, why string) {
	if a.path == "[Stay]" || a.path == "[]" {
		return "unanswered", "The path is still Path(Stay). Add navigators to reach the values that you want to change. " +
			"Then end the path with a terminal, such as TermVal."
	}
	code, why = e.known(a)
	switch {
	case code != "":
	case strings.Contains(a.path, "TermVal(33)"), strings.Contains(a.path, "TermVal(122)"): // '!' and 'z'
		return "rune-for-string", "Your path writes a number. In Go, a character in single quotes is a rune, which is " +
			"an integer. Use double quotes for a string."
	case grade.HasCode(a.err, "no-terminal"):
		return "no-terminal", "The transform was rejected, because the path does not end with a terminal."
	case a.err != nil:
		return "transform-fails", "The transform failed, so nothing was changed."
	case worksForExample:
		return "only-the-shown", fmt.Sprintf("The path works for the example value, but not for %v.", Value(a.tree))
	case Equal(a.got, a.tree):
		return "nothing-changed", "The value is unchanged. Expected " + e.asked + "."
	default:
		return "other-result", "The result is incorrect. Expected " + e.asked + "."
	}
	return code, why
}

// anotherTree is a tree with several 3s and b1s, and lists of every length.
func anotherTree(n int) M {
	return M{
		"a0": M{"a1": L{3, n, 33, 3}, "d1": L{"3", 3.0}},
		"b0": M{"b1": L{3, "b1"}, "c1": L{n, L{3}}},
		"k0": M{"b1": L{}, "e1": L{3}},
		"z0": M{},
	}
}

// unusualTree has a long list, zero values, elements that the edits add, and keys that resemble those in the task.
func unusualTree() M {
	long := L{}
	for i := range 24 {
		long = append(long, i%4)
	}
	return M{
		"":   M{"": L{"", false, nil, -3, 3, 3}, "B1": L{"!"}, "b10": L{"!", "!"}},
		"b0": M{"C1": L{}, "c1": L{"z", "z"}},
		"b1": M{"a1": long, "b1": L{1}},
		"c0": M{"b1": L{0}},
	}
}

// treeOfLength is a tree with lists of n elements at "b0" "c1" and beside it.
func treeOfLength(n int) M {
	list := L{}
	for i := 0; i < n; i++ {
		list = append(list, 3+i%2)
	}
	return M{"a0": M{"b1": list, "c1": L{"other"}}, "b0": M{"c1": list}}
}

// eachOf makes a tree whose lists are what f returns for them; nil leaves a list out.
func eachOf(tree M, f func(outer, inner string, list L) any) M {
	out := M{}
	for k, v := range tree {
		m := M{}
		for k2, list := range v.(M) {
			if l := f(k.(string), k2.(string), list.(L)); l != nil {
				m[k2] = l
			}
		}
		out[k] = m
	}
	return out
}

func plus(list L, v any) L { return append(append(L{}, list...), v) }

func withoutThrees(tree M) M {
	return eachOf(tree, func(_, _ string, list L) any {
		out := L{}
		for _, v := range list {
			if !Equal(v, 3) {
				out = append(out, v)
			}
		}
		return out
	})
}

func withZ(tree M) M {
	return eachOf(tree, func(outer, inner string, list L) any {
		if outer == "b0" && inner == "c1" {
			return plus(list, "z")
		}
		return list
	})
}

func withBangs(tree M) M {
	return eachOf(tree, func(_, _ string, list L) any { return plus(list, "!") })
}

func withoutB1(tree M) M {
	return eachOf(tree, func(_, inner string, list L) any {
		if inner == "b1" {
			return nil
		}
		return list
	})
}

func threesMistake(a edited) (code, why string) {
	threes := Path(MapVals, MapVals, All, PredEq(3))
	switch {
	case strings.Contains(a.path, `PredEq("3")`):
		return "three-in-quotes", `Your path matches the string "3". To match the number 3, remove the quotes.`
	case a.err == nil && Equal(a.got, a.tree) && a.uses("MapVals MapVals All Pred("):
		return "three-is-int64", "No 3 was removed. The path must remove each element that Pred receives as int64(3)."
	case a.made(append(threes, TermVal(nil))...):
		return "nil-for-three", "Your path replaced each 3 with nil, so the lists still have the same length. Use None to " +
			"remove an element."
	case a.made(MapVals, MapVals, Selected(All, PredEq(3)), None) && a.uses("Selected("):
		return "lists-removed", "Your path removed every list that contains a 3, along with its key. Selected tests the " +
			"elements, but the path stays at the list, so None removes the whole list. Navigate to the elements instead."
	case a.made(MapVals, MapVals, First, None), a.made(MapVals, MapVals, Last, None):
		return "by-place", "Your path removed an element from one end of each list, but it must remove only the 3s."
	case a.made(MapVals, MapVals, All, None):
		return "all-removed", "Your path removed every element, but it must remove only the 3s."
	}
	return "", ""
}

func zMistake(a edited) (code, why string) {
	list := Key("b0", "c1")
	switch {
	case grade.HasCode(a.err, "out-of-range"):
		return "counted-elements", "Your path uses an index that the list does not have. Lists can have any length."
	case a.made(list, Last, TermVal("z")) && a.uses("Last"):
		return "z-for-last", `"z" replaced the last element, because Last visits an existing element. AfterElem visits the ` +
			"position after it."
	case a.made(MapVals, Key("c1"), AfterElem, TermVal("z")):
		return "every-c1", `"z" was appended at "c1" in every inner map. Append only to the list at Key("b0", "c1").`
	case grade.Inspect(a.err, "schema-value").Value == `"z"`:
		return "string-for-list", `Your path writes "z" in place of a collection, instead of as a new element of the list.`
	case grade.Inspect(a.err, "schema-value").Value == `["z"]` && a.uses(`[Key("c1")`):
		return "top-level-c1", `Your path uses "c1" as a key of the outer map. That key does not exist, so the transform ` +
			`creates a list where the schema requires a map. The list that you want is in the map at "b0".`
	case grade.HasCode(a.err, "wrong-type", "AfterElem"):
		return "inside-the-elements", "Your path applies AfterElem to a value that is not a list."
	case grade.HasCode(a.err, "wrong-type", "NoneElem"):
		return "list-is-no-set", `NoneElem adds an element to a set, but "z" must be appended to a list.`
	case a.made(list, TermVal(L{"z"})):
		return "list-replaced", `The list now contains only "z", but it must keep its elements.`
	case a.made(list, AfterElem, TermVal(L{"z"})):
		return "list-as-element", `Your path appended the nested list ["z"], instead of the string "z".`
	case a.made(list, BeforeElem, TermVal("z")):
		return "at-the-front", `"z" was prepended instead of appended.`
	}
	return "", ""
}

func bangMistake(a edited) (code, why string) {
	lists := Path(MapVals, MapVals)
	switch {
	case grade.HasCode(a.err, "out-of-range"), a.uses("MapVals MapVals Key(2)"):
		return "counted-in-each", "Your path uses a fixed index, but it must work for lists of any length."
	case a.made(append(lists, BeforeElem, TermVal("!"))...):
		return "bang-in-front", `"!" was prepended instead of appended.`
	case a.made(append(lists, AfterElem, TermVal(L{"!"}))...):
		return "bang-in-a-list", `Your path appended the nested list ["!"] to each list, instead of the string "!".`
	case grade.HasCode(a.err, "wrong-type", "AfterElem") && grade.Inspect(a.err).Got == "Map":
		return "maps-not-lists", "AfterElem was applied to a map. The lists are the values of the inner maps."
	case grade.HasCode(a.err, "wrong-type", "AfterElem"):
		return "elements-not-lists", "Your path applies AfterElem to a value that is not a list."
	case a.made(append(lists, Last, TermVal("!"))...) && a.uses("Last"):
		return "last-replaced", `"!" replaced the last element, because Last visits an existing element. AfterElem visits ` +
			"the empty position after it."
	case !Equal(a.got, a.tree) && a.made(append(lists, Selected(All), AfterElem, TermVal("!"))...):
		return "empty-lists-skipped", `"!" was appended only to the lists that have elements. Empty lists must get it too.`
	case a.made(append(lists, TermVal(L{"!"}))...):
		return "lists-replaced", `Each list now contains only "!", but it must keep its elements.`
	case a.made(append(lists, All, TermVal("!"))...):
		return "elements-replaced", `Your path replaced every element with "!", instead of appending one "!" to each list.`
	}
	return "", ""
}

func b1Mistake(a edited) (code, why string) {
	switch {
	case a.uses(`[MapVals MapVals Key("b1")`):
		return "below-the-lists", `Your path goes one level too deep and looks for "b1" inside the lists. The first ` +
			"MapVals already reaches the inner maps, which contain that key."
	case grade.HasCode(a.err, "navigator-as-value"):
		return "none-is-no-value", "A navigator or a terminal is part of a path, not a value that you can write."
	case a.made(MapVals, Key("b1"), TermVal(nil)):
		return "nil-at-b1", `The key "b1" was set to nil, even in maps that did not have that key. A map stores nil like ` +
			"any other value. Use None to remove the key."
	case a.made(MapVals, Must("b1"), TermVal(nil)):
		return "nil-where-b1-was", `The key "b1" still exists, with the value nil. A map stores nil like any other value. ` +
			"Use None to remove the key."
	case a.made(MapVals, Selected(Must("b1")), None) && a.uses("Selected("):
		return "outer-keys-removed", `Your path removed every inner map that contains "b1". Selected tests for the key, ` +
			`but the path stays at the map, so None removes the whole map. Navigate to "b1" instead.`
	case a.made(MapVals, Must("b1"), All, None) && a.uses("All"):
		return "emptied-not-removed", `The lists at "b1" are now empty, but the key still exists. The navigator All visits ` +
			"the list's elements, so None removes each element. Stop the path at the list."
	case a.made(Key("a0", "b1"), None) && strings.Contains(a.path, "a0"):
		return "only-below-a0", `"b1" was removed only from the map at "a0", but other inner maps can contain it too. Use ` +
			"MapVals to visit all of them."
	case a.made(Key("b1"), None) && a.uses(`[Key("b1")`):
		return "outer-b1", `The path looks for "b1" in the outer map. Navigate to the inner maps first.`
	}
	return "", ""
}

// uses reports whether the printed path contains a text. Different paths can have the same result, so a finding that
// blames a navigator must check that the path has it.
func (a edited) uses(text string) bool { return strings.Contains(a.path, text) }
