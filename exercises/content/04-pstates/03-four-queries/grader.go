//go:build exercise

package main

import (
	"errors"
	"fmt"
	"sort"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// query is one of the four, with what it has to select.
type query struct {
	name, asked string
	path        []Nav
	// want returns it from a tree; known recognises a mistake from what came instead.
	want  func(tree M) L
	known func(q query, a answer) (code, why string)
}

func Grade(t *grade.T) {
	queries := []query{
		{"leaves", "every element of every list", Leaves(), leavesOf, leavesMistake},
		{"even numbers", "the leaves that are even numbers", EvenNumbers(), evenOf, evenMistake},
		{"inner keys", "the keys of the inner maps", InnerKeys(), innerKeysOf, innerKeysMistake},
		{"long lists", "the lists that have more than two elements", LongLists(), longListsOf, longListsMistake},
	}
	shown := M{"a0": M{"a1": L{9, 3, 6}, "b1": L{0, 8}}, "b0": M{"c1": L{"x", "y"}}}
	other := otherTree(int(t.Seed()))
	for _, q := range queries {
		one, two := ask(t, q, shown), ask(t, q, other)
		if two.right() {
			two.p.Close()
			two = askOf(t, NewTestPState(Tree), q, unusualTree())
			if !two.right() {
				two.span = recordAgain(t, q, two)
			}
		}
		defer one.p.Close()
		defer two.p.Close()
		for i, a := range []answer{one, two} {
			name := q.name
			if i == 1 {
				name += ", on a second value"
			}
			t.Check(name, func(k *grade.C) {
				k.During(a.span)
				if a.right() {
					return
				}
				code, why := explainQuery(q, a, one.right())
				if a.err != nil {
					k.Fail(code, "%s Error: %v", why, a.err)
					return
				}
				k.Fail(code, "%s", why)
				k.Equal(a.got, a.want, "")
			})
		}
	}
}

// answer is what a query selects from a tree.
type answer struct {
	tree M
	p    *TestPState
	got  []any
	want L
	err  error
	span grade.Span
}

func (a answer) right() bool { return a.err == nil && Equal(a.got, a.want) }

func ask(t *grade.T, q query, tree M) answer { return askOf(t, t.TestPState(Tree), q, tree) }

// recordAgain repeats a query that was not recorded. It returns the zero Span if the result differs.
func recordAgain(t *grade.T, q query, a answer) grade.Span {
	again := ask(t, q, a.tree)
	defer again.p.Close()
	if !Equal(again.got, a.got) {
		return grade.Span{}
	}
	return again.span
}

// askOf writes a tree to the PState seen, runs a query on it, and closes it.
func askOf(t *grade.T, seen *TestPState, q query, tree M) answer {
	// Paths to compare with are tried on a PState of their own, which leaves no trace.
	p := NewTestPState(Tree)
	defer seen.Close()
	t.NoError("the value can be written", errors.Join(p.Transform(TermVal(tree)), seen.Transform(TermVal(tree))))
	a := answer{tree: tree, p: p, want: q.want(tree)}
	a.span = t.Span(func() { a.got, a.err = seen.Select(q.path...) })
	return a
}

// explainQuery describes a wrong answer. worksForExample is whether the query is right for the value in the task.
func explainQuery(q query, a answer, worksForExample bool) (code, why string) {
	if s := fmt.Sprint(q.path); s == "[Stay]" || s == "[]" {
		return "unanswered", "The path is still Path(Stay), which visits the whole value without navigating into it."
	}
	code, why = q.known(q, a)
	switch {
	case code != "":
	case worksForExample:
		return "only-the-shown", fmt.Sprintf("The path works for the example value, but not for %v.", Value(a.tree))
	case uses(q, "Key(\""):
		return "names-keys", "Your path hard-codes a key. Select " + q.asked + ", whichever keys the maps have."
	case a.err != nil:
		return "select-fails", "The select failed."
	default:
		return "other-answer", "The result is incorrect. Expected " + q.asked + "."
	}
	return code, why
}

// eachList calls f for each list of a tree, in order.
func eachList(tree M, f func(key string, list L)) {
	for _, k := range keysOf(tree) {
		inner := tree[k].(M)
		for _, k2 := range keysOf(inner) {
			f(k2, inner[k2].(L))
		}
	}
}

func keysOf(m M) []string {
	var out []string
	for k := range m {
		out = append(out, k.(string))
	}
	sort.Strings(out)
	return out
}

func leavesOf(tree M) L {
	out := L{}
	eachList(tree, func(_ string, list L) { out = append(out, list...) })
	return out
}

func evenOf(tree M) L {
	out := L{}
	for _, v := range leavesOf(tree) {
		if n, ok := v.(int); ok && n%2 == 0 {
			out = append(out, n)
		}
	}
	return out
}

// evenOrNegative is what n%2 != 1 is true of.
func evenOrNegative(tree M) L {
	out := L{}
	for _, v := range leavesOf(tree) {
		if n, ok := v.(int); ok && n%2 != 1 {
			out = append(out, n)
		}
	}
	return out
}

func innerKeysOf(tree M) L {
	out := L{}
	eachList(tree, func(key string, _ L) { out = append(out, key) })
	return out
}

func longListsOf(tree M) L {
	out := L{}
	eachList(tree, func(_ string, list L) {
		if len(list) > 2 {
			out = append(out, list)
		}
	})
	return out
}

// otherTree is a tree with other keys, with lists of every length, and numbers that depend on n.
func otherTree(n int) M {
	return M{
		"k":    M{"a1": L{n, n + 1, "2", n + 2}, "empty": L{}, "two": L{n, "x"}},
		"l":    M{},
		"m":    M{"c1": L{"p", "q", "r"}, "d1": L{-2 * n}, "e1": L{n, n, n + 7}, "f1": L{7, 5}},
		"zeta": M{"a1": L{0, -3, "4", ""}},
	}
}

// unusualTree has a long list, equal lists, zero values, a large number, and keys that differ only in case.
func unusualTree() M {
	long := L{}
	for i := range 24 {
		long = append(long, i%5)
	}
	return M{
		"":  M{"": L{false, "", 0}, "A": long, "a": L{2, 2, 2}},
		"a": M{"a": L{2, 2, 2}, "b": L{1 << 40, 1<<53 + 1}, "c": L{true}},
		"b": M{"maps": L{nil, M{"k": 2}}, "nested": L{L{2, 4, 6}}},
	}
}

// uses reports whether a query's path, as it prints, has a text in it.
func uses(q query, text string) bool { return strings.Contains(fmt.Sprint(q.path), text) }

// is reports whether a path selects what came.
func (a answer) is(path ...Nav) bool {
	vs, err := a.p.Select(path...)
	return a.err == nil && err == nil && Equal(vs, a.got)
}

func leavesMistake(q query, a answer) (code, why string) {
	switch {
	case a.rejected("All", "String") && uses(q, "All All") && !uses(q, "MapVals MapVals"):
		return "all-of-entries", "On a map, the navigator All visits [key value] pairs, and a second All visits both the " +
			"key and the value. The path therefore reaches a string (the key) where it needs a list."
	case a.rejected("MapVals", "List"):
		return "lists-have-no-keys", "Your path applies MapVals to a list, but MapVals works only on maps."
	case a.is(MapVals, MapVals, First), a.is(MapVals, MapVals, Last):
		return "one-of-each", "Your path selects only one element of each list."
	case a.is(MapVals, All, All) && uses(q, "All All"):
		return "keys-among-them", "Your path selects both keys and lists. On a map, the navigator All visits [key value] " +
			"pairs, and a second All visits both parts of each pair."
	case a.is(MapVals, MapVals) && uses(q, "Subselect"):
		return "one-list-each", "The elements are still grouped by list, because Subselect collects the results of its " +
			"path into one list. Remove Subselect to visit each element separately."
	case a.is(MapVals, MapVals):
		return "lists-not-leaves", "Your path selects each list as a single value, but it must select their elements."
	}
	return "", ""
}

func evenMistake(q query, a answer) (code, why string) {
	numbers := Path(MapVals, MapVals, All, Pred(func(v any) bool { _, ok := v.(int64); return ok }))
	lists := Path(MapVals, MapVals)
	even := Path(numbers[3], Pred(ops.IsEven))
	switch {
	case a.rejected("ops.IsEven", "String"):
		if filters := strings.Split(fmt.Sprint(q.path), "Pred("); len(filters) > 2 {
			return "filter-too-late", "ops.IsEven accepts only integers. Navigators run from left to right, and none " +
				"before it has rejected this string."
		}
		return "strings-are-not-even", "ops.IsEven accepts only integers, so a filter must reject the strings first."
	case a.err == nil && len(a.got) == 0 && a.filtersReject(q, 6):
		return "long-is-int64", "Your path selects nothing. The path's filters reject the even number int64(6)."
	case a.err == nil && Equal(a.got, evenOrNegative(a.tree)):
		return "negative-odd", "Your result includes negative odd numbers. In Go, -3 % 2 is -1, not 1."
	case a.is(append(numbers, View(ops.IsEven))...) && uses(q, "View("):
		return "answers-not-numbers", "Your path selects true and false instead of numbers. View navigates to a function's " +
			"result, whereas Pred keeps the current value if the function returns true."
	case a.is(append(lists, Selected(All, even[0], even[1]))...) && uses(q, "Selected("):
		return "lists-with-even", "Your path selects whole lists instead of the even numbers in them. Selected tests each " +
			"list, but the path stays at the list. Navigate to the numbers themselves."
	case a.is(append(lists, Subselect(All, even[0], even[1]))...) && uses(q, "Subselect("):
		return "even-in-lists", "The numbers are still grouped by list, because Subselect collects the results of its path " +
			"into one list. Remove Subselect to visit each number separately."
	case a.is(numbers...):
		return "odd-ones-too", "Your path selects all numbers, including the odd ones."
	}
	return "", ""
}

// filtersReject reports whether the query's Pred navigators reject a number when they are applied directly to it.
func (a answer) filtersReject(q query, n int) bool {
	path := Path(Key("no such key"), NilToVal(n))
	for _, nav := range q.path {
		if strings.HasPrefix(fmt.Sprint(nav), "Pred(") {
			path = append(path, nav)
		}
	}
	vs, err := a.p.Select(path...)
	return err == nil && len(vs) == 0
}

// rejected reports whether a navigator failed on a value of the given kind.
func (a answer) rejected(navigator, kind string) bool {
	e := grade.Inspect(a.err, "wrong-type")
	return e.Name == navigator && e.Got == kind
}

func innerKeysMistake(q query, a answer) (code, why string) {
	switch {
	case a.rejected("MapKeys", "List"):
		return "one-level-deep", "Your path applies MapKeys to a list, instead of to the inner maps."
	case grade.Inspect(a.err, "wrong-type").Got == "String" && uses(q, "MapKeys "):
		return "through-the-keys", "MapKeys navigates to the keys, which are strings, so the path cannot go any deeper."
	case a.is(MapKeys):
		return "outer-keys", "Your path selects the keys of the outer map. Navigate to the outer map's values first; those " +
			"values are the inner maps."
	case a.is(MapVals, All) && uses(q, "All"):
		return "entries-not-keys", "Your path selects [key list] pairs, because All visits the entries of a map. Use " +
			"MapKeys to visit the keys."
	case a.is(MapVals, Subselect(MapKeys)), a.is(MapVals, View(ops.MapKeys)):
		return "keys-in-lists", "Your path selects one list of keys per map, but it must select each key separately."
	}
	return "", ""
}

func longListsMistake(q query, a answer) (code, why string) {
	lists := Path(MapVals, MapVals)
	switch {
	case grade.HasCode(a.err, "out-of-range") && uses(q, "Nth("):
		return "nth-has-to-be-there", "Nth fails on lists that are too short to have the given index. Either test the " +
			"list's size or use the navigator Must, which visits an element only if it exists."
	case grade.HasCode(a.err, "wrong-type", "ops.Gt", "ops.Ge", "ops.Lt", "ops.Le"):
		return "list-is-no-number", "A comparison in your path failed. Compare the size of a list with a number."
	case a.is(append(lists, View(ops.Count), PredGt(2))...) && uses(q, "View(ops.Count)"):
		return "sizes-not-lists", "Your path selects sizes instead of lists, because View(ops.Count) navigates away from " +
			"the list. Put the size test inside Selected, so that the path stays at the list."
	case a.is(lists...) && uses(q, "Selected(Key("):
		return "key-always-visits", "Your path selects every list. Selected keeps a list if the inner path visits any " +
			"value, even nil, and Key visits nil if a list has no element at the index."
	case a.is(lists...) && uses(q, "Pred(ops.Count)"):
		return "every-size-is-true", "Your path selects every list. Pred keeps a value unless its function returns false " +
			"or nil. A function that returns the list's size therefore keeps every list, even if the size is 0."
	case uses(q, "[MapVals Selected(View(ops.Count)"):
		return "maps-not-lists", "Your path tests the size of the inner maps. The lists are one level deeper."
	case a.is(append(lists, Selected(View(ops.Count), PredGe(2)))...):
		return "two-is-not-more", "Your result includes lists with exactly two elements, but the path must select only " +
			"lists with more than two."
	case a.is(append(lists, Selected(View(ops.Count), PredEq(3)))...):
		return "exactly-three", "Your path selects only lists with exactly three elements. Select longer lists too."
	}
	return "", ""
}
