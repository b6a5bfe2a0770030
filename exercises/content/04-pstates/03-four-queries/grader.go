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
	first := ""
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
		code, why := explainQuery(q, one, two)
		// One finding can be diagnosed for all checks, the one of the first mistake; the checks of
		// others name theirs.
		if code != "" && first == "" {
			first = code
			t.Diagnose(code, "%s", why)
		}
		for i, a := range []answer{one, two} {
			name := q.name
			if i == 1 {
				name += ", on a second value"
			}
			t.Check(name, func(k *grade.C) {
				k.During(a.span)
				if !a.right() && (a.err != nil || code != first) {
					k.Fail(code, "%s", why)
				}
				k.Equal(a.got, a.want, "The path did not select the expected values from %v.", Value(a.tree))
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

// explainQuery says what a query that is not right does; the second answer tells more, but an error is told of the value
// that the learner sees.
func explainQuery(q query, shown, other answer) (code, why string) {
	a := other
	if other.right() || shown.err != nil {
		a = shown
	}
	if a.right() {
		return "", ""
	}
	if s := fmt.Sprint(q.path); s == "[Stay]" || s == "[]" {
		return "unanswered", "The path is still Path(Stay), which visits the whole value without navigating into it."
	}
	code, why = q.known(q, a)
	switch {
	case code != "":
	case shown.right():
		return "only-the-shown", "The path works for the example value but not for another value with the same schema. " +
			"Compare the expected and the actual result for that value."
	case uses(q, "Key(\""):
		return "names-keys", "Your path hard-codes a key. It must " +
			"select " + q.asked + ", regardless of which keys the maps have. MapVals visits all values of a map."
	case a.err != nil:
		return "select-fails", "The select failed: " + a.err.Error()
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
	case a.err != nil && uses(q, "All All"):
		return "all-of-entries", "On a map, the navigator All visits [key value] pairs, and a second All visits both the " +
			"key and the value. The path therefore reaches a string (the key) where it needs a list. Use MapVals to visit " +
			"only the values. Error: " +
			a.err.Error()
	case a.rejected("MapVals", "List"):
		return "lists-have-no-keys", "Your path applies MapVals to a list, but MapVals works only on maps. Use All to " +
			"visit the elements of a list. Error: " + a.err.Error()
	case a.is(MapVals, MapVals, First), a.is(MapVals, MapVals, Last):
		return "one-of-each", "Your path selects only one element of each list. Use All to visit every element."
	case a.is(MapVals, All, All) && uses(q, "All All"):
		return "keys-among-them", "Your path selects both keys and lists. On a map, the navigator All visits [key value] " +
			"pairs, and a second All visits both parts of each pair. Use MapVals to visit only the values."
	case a.is(MapVals, MapVals) && uses(q, "Subselect"):
		return "one-list-each", "The elements are still grouped by list, because Subselect collects the results of its " +
			"path into one list. Remove Subselect to visit each element separately."
	case a.is(MapVals, MapVals):
		return "lists-not-leaves", "Your path stops at the lists, so it selects each list as a single value. Add one more " +
			"navigator to reach their elements."
	}
	return "", ""
}

func evenMistake(q query, a answer) (code, why string) {
	numbers := Path(MapVals, MapVals, All, Pred(func(v any) bool { _, ok := v.(int64); return ok }))
	lists := Path(MapVals, MapVals)
	even := Path(numbers[3], Pred(ops.IsEven))
	switch {
	case grade.HasCode(a.err, "wrong-type", "ops.IsEven"):
		if filters := strings.Split(fmt.Sprint(q.path), "Pred("); len(filters) > 2 {
			return "filter-too-late", "ops.IsEven failed, because it accepts only integers. Navigators run from left to " +
				"right, so a filter that rejects every other type must come before ops.IsEven. Error: " + a.err.Error()
		}
		return "strings-are-not-even", "ops.IsEven failed, because it accepts only integers. Before ops.IsEven, add a " +
			"filter that keeps only integers. Error: " + a.err.Error()
	case grade.HasCode(a.err, "panic") && strings.Contains(a.err.Error(), "int64"),
		a.err == nil && len(a.got) == 0 && len(a.want) > 0 && uses(q, "Pred("):
		if a.err == nil && !a.filtersReject(q, 6) {
			return "long-is-int64", "Your path selects nothing."
		}
		return "long-is-int64", "No number passes the filter. A Long is an int64 in Go, so a type assertion such as " +
			"v.(int) or v.(float64) would always fail. isNumber checks for int64."
	case a.err == nil && Equal(a.got, evenOrNegative(a.tree)):
		return "negative-odd", "Your result includes negative odd numbers. In Go, -3 % 2 is -1, not 1. ops.IsEven handles " +
			"negative numbers correctly."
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
		return "odd-ones-too", "Your path selects all numbers. Add a filter that keeps only the even ones."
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
	text := ""
	if a.err != nil {
		text = a.err.Error()
	}
	switch {
	case a.rejected("MapKeys", "List") && uses(q, "All MapKeys"):
		return "one-level-deep", "On a map, All visits [key value] pairs, which are lists and have no keys. Use MapVals to " +
			"reach the inner maps, and then MapKeys. Error: " + text
	case a.rejected("MapKeys", "List"):
		return "one-level-deep", "Your path goes one level too deep and applies MapKeys to lists, which have no keys. The " +
			"first MapVals already reaches the inner maps. Error: " + text
	case grade.Inspect(a.err, "wrong-type").Got == "String" && uses(q, "MapKeys"):
		return "through-the-keys", "MapKeys navigates to the keys, which are strings, so the path cannot go any deeper. To " +
			"reach the data nested in a map, navigate to its values. Error: " + text
	case a.is(MapKeys):
		return "outer-keys", "Your path selects the keys of the outer map. Navigate to the outer map's values first; those " +
			"values are the inner maps."
	case a.is(MapVals, All) && uses(q, "All"):
		return "entries-not-keys", "Your path selects [key list] pairs, because All visits the entries of a map. Use " +
			"MapKeys to visit the keys."
	case a.is(MapVals, Subselect(MapKeys)), a.is(MapVals, View(ops.MapKeys)):
		return "keys-in-lists", "Your path selects one list of keys per map. Use the navigator MapKeys directly to visit " +
			"each key separately."
	}
	return "", ""
}

func longListsMistake(q query, a answer) (code, why string) {
	lists := Path(MapVals, MapVals)
	switch {
	case grade.HasCode(a.err, "out-of-range") && uses(q, "Nth("):
		return "nth-has-to-be-there", "Nth fails on lists that are too short to have the given index. Either test the " +
			"list's size or use the navigator Must, which visits an element only if it exists. Error: " + a.err.Error()
	case grade.HasCode(a.err, "wrong-type", "ops.Gt", "ops.Ge", "ops.Lt", "ops.Le"):
		return "list-is-no-number", "Your path compares the list itself with a number, instead of comparing its size. " +
			"View(ops.Count) navigates from a list to its size. Error: " + a.err.Error()
	case a.is(append(lists, View(ops.Count), PredGt(2))...) && uses(q, "View(ops.Count)"):
		return "sizes-not-lists", "Your path selects sizes instead of lists, because View(ops.Count) navigates away from " +
			"the list. Put the size test inside Selected, so that the path stays at the list."
	case a.is(append(lists, Selected(View(ops.Count), PredGe(2)))...):
		return "two-is-not-more", "Your result includes lists with exactly two elements, but the path must select only " +
			"lists with more than two. Use PredGt(2), which does not accept 2."
	case a.is(append(lists, Selected(View(ops.Count), PredEq(3)))...):
		return "exactly-three", "Your path selects only lists with exactly three elements. It must select longer lists too."
	case a.is(lists...) && uses(q, "Key("):
		return "key-always-visits", "Your path selects every list. Selected keeps a list if the inner path visits any " +
			"value, even nil. Key(2) visits nil when a list has no element at index 2. Use the navigator Must instead, which " +
			"visits only elements that exist."
	case a.is(lists...) && uses(q, "Pred(ops.Count)"):
		return "every-size-is-true", "Your path selects every list. Pred keeps a value unless its function returns false " +
			"or nil. A function that returns the list's size therefore keeps every list, even if the size is 0."
	case a.is(MapVals, Selected(View(ops.Count), PredGt(2))):
		return "maps-not-lists", "Your path selects the inner maps that have more than two keys. It goes down only one " +
			"level, but the lists are two levels down."
	}
	return "", ""
}
