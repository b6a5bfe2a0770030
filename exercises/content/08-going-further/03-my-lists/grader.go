//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

const module = "TodoAppModule"

func Grade(t *grade.T) {
	t.Advise(remedies...)
	// Start with a single task, to test the query's result independently of partitioning.
	for _, tasks := range []int{1, 16} {
		if !(&app{t: t, tasks: tasks}).right() {
			return
		}
	}
	if !t.Spread(16, "$$profiles", "$$lists") || !t.Separately(manyLists) {
		return
	}
	t.Check("the answer to Selects is correct", func(k *grade.C) {
		switch {
		case Selects == 21:
		case Selects == -1:
			k.Fail("unanswered", "The query is correct. Now answer the question by setting Selects.")
		case Selects == 20:
			k.Fail("profile-forgotten", "You answered 20, one select per list. But the client first needs one more select, to "+
				"read the list IDs from the user's profile.")
		case Selects == 1 || Selects == 2:
			k.Fail("one-partition-each", "You answered %d. A select reads only one partition, and 20 lists can be on up to 20 "+
				"tasks. The client needs one select for the profile and one for each list.", Selects)
		default:
			k.Fail("another-number", "You answered %d. The client needs one select to read the list IDs from the profile, and "+
				"then one for each list.", Selects)
		}
	})
}

// app holds a test cluster that runs the to-do app.
type app struct {
	t     *grade.T
	c     *Cluster
	tasks int
	ids   map[string]UUIDValue
}

// The "right" method creates to-do lists, and reports whether the myLists query returns the correct result for each
// list owner.
func (a *app) right() bool {
	a.c, a.ids = a.t.Cluster(), map[string]UUIDValue{}
	err := a.c.Launch(a.t.Context(), TodoAppModule, Launch{Tasks: a.tasks, Threads: 1})
	if grade.HasCode(err, "already-bound", "*lists") {
		a.t.Diagnose("line-left", `*lists is bound twice.`)
	} else if grade.HasCode(err, "no-origin") || grade.HasCode(err, "after-aggregation") {
		a.t.Diagnose("no-way-back", "%v", err)
	}
	if grade.HasCode(err, "aggregator-as-value") {
		a.t.Diagnose("aggregator-in-a-value", "An aggregator combines all rows, so it cannot be part of an expression.")
	}
	a.t.NoError("the module launches", err)
	home, work, done, gone := a.id("home"), a.id("work"), a.id("done"), a.id("gone")
	trip := a.id("trip")
	for _, name := range []string{"alice", "bob", "carol"} {
		a.do("*userDepot", CreateUser{a.id(name), name, name})
	}
	a.do("*listDepot", CreateList{home, "alice", "To do"}, CreateList{work, "alice", "To do"},
		CreateList{done, "bob", "Done"},
		AddTodo{home, a.id("milk"), "milk"}, AddTodo{home, a.id("eggs"), "eggs"}, AddTodo{home, a.id("bread"), "bread"},
		EditTodo{home, a.id("milk"), "completed", true},
		CreateList{trip, "alice", "Trip"}, AddTodo{trip, a.id("map"), "map"}, AddTodo{trip, a.id("tent"), "tent"},
		AddTodo{done, a.id("tea"), "tea"}, EditTodo{done, a.id("tea"), "completed", true})
	a.do("*userDepot", ShareList{"alice", home, "bob"})

	atHome, atWork := M{"name": "To do", "open": 2}, M{"name": "To do", "open": 0}
	forTrip := M{"name": "Trip", "open": 2}
	allDone := M{"name": "Done", "open": 0}
	if !a.page("alice", M{home: atHome, work: atWork, trip: forTrip}) || !a.page("bob", M{home: atHome, done: allDone}) ||
		!a.page("carol", nil) {
		return false
	}
	// Give carol's profile a reference to a list that does not exist. A query can see this state while a RemoveList is
	// in progress.
	a.do("*userDepot", ShareList{"bob", done, "carol"}, EditProfileField{"carol", "lists", Set{gone, done}})
	if !a.page("carol", M{done: allDone}) || !a.page("nobody", nil) {
		return false
	}
	// Check that bob's page is updated when items change, and when he leaves a shared list.
	a.do("*listDepot", EditTodo{done, a.id("tea"), "completed", false}, AddTodo{done, a.id("more tea"), "tea"},
		DeleteTodo{home, a.id("eggs")})
	reopened := M{"name": "Done", "open": 2}
	if !a.page("bob", M{home: M{"name": "To do", "open": 1}, done: reopened}) {
		return false
	}
	a.do("*listDepot", RemoveList{home, "bob"})
	return a.page("bob", M{done: reopened}) && !a.everywhere()
}

// everywhere reports whether the query was sent to all tasks. In that case, it also records a failed check.
func (a *app) everywhere() bool {
	all := false
	for _, h := range a.t.Hops() {
		all = all || h.Why == "AllPartition"
	}
	if all {
		a.t.Check("the query reads only the user's lists", func(k *grade.C) {
			k.Fail("asks-everybody", "The results are correct, but AllPartition sends each query to every task. The "+
				"profile contains the user's list IDs, so hop to the profile's task and then to each list's task.")
		})
	}
	return all
}

// id returns a deterministic ID for a name.
func (a *app) id(name string) UUIDValue {
	if id, ok := a.ids[name]; ok {
		return id
	}
	id, err := parse.Invoke(fmt.Sprintf("0194f000-0000-7000-8000-%012d", 1000*len(a.ids)+int(a.t.Seed()%1000)))
	if err != nil {
		panic(err)
	}
	a.ids[name] = id.(UUIDValue)
	return a.ids[name]
}

var parse = RamaFn("parse", In("*text"), Emit(ops.ParseUUID("*text")))

func (a *app) do(depot string, commands ...any) {
	for _, c := range commands {
		_, err := a.c.Depot(module, depot).Append(a.t.Context(), c)
		a.t.NoError("commands can be appended", err)
	}
}

// The page method invokes the query myLists for a user, and reports whether the result is correct.
func (a *app) page(user string, want any) bool {
	before, binds := len(a.t.Hops()), len(a.t.Binds())
	got, err := a.c.Query(module, "myLists").Invoke(a.t.Context(), user)
	if severalResults(err) {
		a.t.Diagnose("result-for-each-list", "Your query emits several results, but it must return a single one.")
	}
	a.t.NoError("the query myLists returns a result", err)
	if Equal(got, want) || want == nil && Equal(got, M{}) {
		a.t.Check("each user's lists are correct", func(*grade.C) {})
		return true
	}
	if a.tasks == 1 {
		expected, _ := want.(M)
		a.incomplete(user, got, expected, a.t.Binds()[binds:])
	} else {
		a.elsewhere(user, want, a.t.Hops()[before:])
	}
	a.t.Check("each user's lists are correct", func(k *grade.C) {
		k.Equal(got, want, "Your query returned the wrong home page for user %q. The grader ran the module "+
			"%s.", user, onTasks(a.tasks))
	})
	return false
}

// incomplete explains a query result that is wrong even when the module has only one task.
func (a *app) incomplete(user string, got any, want M, binds []grade.Bind) {
	page, isMap := got.(map[any]any)
	if !isMap && got != nil {
		a.t.Diagnose("no-map", "The result must be a map from each list ID to that list's details.")
		return
	}
	if len(page) == 0 {
		a.t.Diagnose("no-lists", "The result for %q contains no lists.", user)
		return
	}
	for _, id := range slices.SortedFunc(maps.Keys(page), Compare) {
		entry, _ := page[id].(map[any]any)
		_, hasName := entry["name"]
		_, hasOpen := entry["open"]
		switch {
		case Equal(id, a.id("gone")):
			a.t.Diagnose("list-that-is-gone", "The profile of %q refers to a list that is not in $$lists, as happens "+
				"briefly during a RemoveList. The result must omit that list.", user)
		case want[id] == nil && a.isList(id):
			a.t.Diagnose("of-somebody-else", "The result for %q contains a list that this user does not own.", user)
		case want[id] == nil:
			a.t.Diagnose("not-by-id", "The result must be keyed by list ID, but it has the key %v.", quoted(id))
		case !hasName || !hasOpen:
			a.t.Diagnose("not-both", `Each value in the result must be a map with the keys "name" and "open".`)
		}
	}
	fewer := fmt.Sprintf("The result for %q contains only %d of that user's %d lists.", user, len(page), len(want))
	for _, id := range []UUIDValue{a.id("trip"), a.id("home")} {
		if want[id] == nil || page[id] != nil {
			continue
		}
		if slices.ContainsFunc(binds, func(b grade.Bind) bool {
			return slices.ContainsFunc(b.Values, func(v any) bool { return Equal(v, id) })
		}) {
			a.t.Diagnose("list-dropped", "%s", fewer)
		} else {
			a.t.Diagnose("not-all-lists", "%s", fewer)
		}
	}
	open := func(list string) any { return grade.Field(page[a.id(list)], "open") }
	text, isText := open("home").(string)
	// Alice's lists "home" and "trip" each have 2 open items. Only "home" also has a completed item.
	switch {
	case len(page) < len(want):
		a.t.Diagnose("nothing-open-not-there", "%s It must also include lists without open items.", fewer)
	case user != "alice":
	case Equal(open("home"), 3) && Equal(open("trip"), 2):
		a.t.Diagnose("counts-all-items", `In your result, "open" is the number of all items, including completed ones.`)
	case Equal(open("home"), 1) && Equal(open("trip"), 0):
		a.t.Diagnose("counts-done-items", `A list has two open items and one completed item, but its "open" is 1.`)
	case isText:
		a.t.Diagnose("open-is-a-text", `"open" is the string %q, but it must be a number.`, text)
	case !Equal(open("home"), 2):
		a.t.Diagnose("open-is-another-number", `A list has two open items, but its "open" is %v.`, quoted(open("home")))
	}
}

// isList reports whether id identifies one of the test lists.
func (a *app) isList(id any) bool {
	return Equal(id, a.id("home")) || Equal(id, a.id("work")) || Equal(id, a.id("done")) || Equal(id, a.id("trip"))
}

// elsewhere diagnoses a partitioning mistake: the query result is correct with one task, but wrong with several.
func (a *app) elsewhere(user string, want any, hops []grade.Hop) {
	if home := grade.TaskOf(user, a.tasks); !reachesTask(hops, home) {
		a.t.Diagnose("not-at-the-profile", "The query never reached task %d, the task for the profile of %q.", home, user)
		return
	}
	code := "not-at-the-lists"
	if slices.ContainsFunc(hops[1:], func(h grade.Hop) bool {
		return strings.HasSuffix(h.Why, "Partition") && h.Why != "OriginPartition"
	}) {
		code = "lists-elsewhere"
	}
	lists, _ := want.(M)
	for _, id := range slices.SortedFunc(maps.Keys(lists), Compare) {
		if home := grade.TaskOf(id, a.tasks); !reachesTask(hops, home) {
			a.t.Diagnose(code, "The query never reached task %d, the task for the ID of a list that %q owns.", home, user)
		}
	}
}

// manyLists tests a user with many lists, a list with many items, and empty or similar names.
func manyLists(t *grade.T) {
	a := &app{t: t, c: t.Cluster()}
	t.NoError("the module launches", a.c.Launch(t.Context(), TodoAppModule, Launch{Tasks: 2, Threads: 1}))
	id := func(kind, n int) UUIDValue { return UUIDValue{14: byte(kind), 15: byte(n)} }
	a.do("*userDepot", CreateUser{id(0, 1), "ann", ""}, CreateUser{id(0, 2), "Ann", ""})
	want, lists := M{}, a.c.Depot(module, "*listDepot")
	for i := range plenty {
		name := []string{"", "Home", "home "}[i%3]
		feed(t, lists, CreateList{id(1, i), "ann", name}, AddTodo{id(1, 0), id(2, i), name})
		want[id(1, i)] = M{"name": name, "open": 0}
	}
	a.do("*listDepot", EditTodo{id(1, 0), id(2, 50), "completed", true}, CreateList{id(3, 0), "Ann", "Work"})
	want[id(1, 0)] = M{"name": "", "open": plenty - 1}
	m := comparison{t, "large pages and unnamed lists are correct",
		`The user "ann" has over 100 lists, some with an empty name and one with over 100 items. "Ann" has one list.`}
	for i, user := range []string{"ann", "Ann"} {
		got, err := a.c.Query(module, "myLists").Invoke(t.Context(), user)
		t.NoError("the query myLists returns a result", err)
		m.entries(got, []M{want, {id(3, 0): M{"name": "Work", "open": 0}}}[i], fmt.Sprintf("The page of %q", user))
	}
}

var remedies = []grade.Advice{
	{Code: "list-that-is-gone", Unless: "Must", Text: "For a missing key, Key selects nil, and Must selects nothing."},
	{Code: "line-left", Text: `Remove the placeholder Let(M{}).Out("*lists") if it is still there.`},
}
