//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const module = "TodoAppModule"

func Grade(t *grade.T) {
	// On one task everything is in its place, so there it is about what the page says.
	for _, tasks := range []int{1, 16} {
		if !(&app{t: t, tasks: tasks}).right() {
			return
		}
	}
	if !t.Spread(16, "$$profiles", "$$lists") {
		return
	}
	t.Check("you know what a client would do", func(k *grade.C) {
		switch {
		case Selects == 21:
		case Selects == -1:
			k.Fail("unanswered", "myLists is right. One question is left: Selects is not answered yet.")
		case Selects == 20:
			k.Fail("profile-forgotten", "You said 20, one for each list. But which lists are hers? That stands in "+
				"her profile, and it is one select more, before all others.")
		case Selects == 1 || Selects == 2:
			k.Fail("one-partition-each", "You said %d. A select reads one partition, and 20 lists are on up to 20 "+
				"tasks: so it takes one for the profile, and one for each list.", Selects)
		default:
			k.Fail("another-number", "You said %d. One select reads the profile, which names the lists, and then "+
				"there is one for each list.", Selects)
		}
	})
}

// app is a cluster with lists.
type app struct {
	t     *grade.T
	c     *Cluster
	tasks int
	ids   map[string]UUIDValue
}

// right makes lists, asks for the pages of their owners, and reports whether all of them are right.
func (a *app) right() bool {
	a.c, a.ids = a.t.Cluster(), map[string]UUIDValue{}
	err := a.c.Launch(a.t.Context(), TodoAppModule, Launch{Tasks: a.tasks, Threads: 1})
	if err != nil && strings.Contains(err.Error(), "*lists is bound already") {
		a.t.Diagnose("line-left", "*lists is bound twice. Let(M{}).Out(\"*lists\") was only there until there is an "+
			"aggregator: take it out.")
	} else if err != nil && strings.Contains(err.Error(), "OriginPartition") {
		a.t.Diagnose("no-way-back", "A query comes back with what it has found: OriginPartition() is its last "+
			"partitioner, and the aggregator stands below it.")
	}
	if err != nil && strings.Contains(err.Error(), "has no value for one") {
		a.t.Diagnose("aggregator-in-a-value", "An aggregator takes all rows at once, and here stands something that is "+
			"made for each list. How many items of a list are open is known where the list is: there Subselect and "+
			"View(ops.Count) count them.")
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
	// Between two events of RemoveList a profile names a list that is not there any more.
	a.do("*userDepot", ShareList{"bob", done, "carol"}, EditProfileField{"carol", "lists", Set{gone, done}})
	return a.page("carol", M{done: allDone}) && !a.everywhere()
}

// everywhere reports whether the pages were looked for on all tasks.
func (a *app) everywhere() bool {
	all := false
	for _, h := range a.t.Hops() {
		all = all || h.Why == "AllPartition"
	}
	a.t.Check("only her lists are asked", func(k *grade.C) {
		if all {
			k.Fail("asks-everybody", "The pages are right. But AllPartition asks every task, and goes through the lists of "+
				"all users, for each page. Her profile names her lists: so ask the task of the profile, and then those "+
				"of the lists.")
		}
	})
	return all
}

// id is an id that is the same in each run, by the name that it has here.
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
		a.t.NoError("lists are made", err)
	}
}

// page holds the page of a user against what has to be on it.
func (a *app) page(user string, want any) bool {
	before := len(a.t.Hops())
	got, err := a.c.Query(module, "myLists").Invoke(a.t.Context(), user)
	if severalResults(err) {
		a.t.Diagnose("result-for-each-list", "myLists has a result for each list, and whoever asks wants one page. "+
			"An aggregator makes one value of all rows: aggs.MapAgg makes a Map.")
	}
	a.t.NoError("myLists answers", err)
	if Equal(got, want) || want == nil && Equal(got, M{}) {
		a.t.Check("the lists of a user", func(*grade.C) {})
		return true
	}
	if a.tasks == 1 {
		expected, _ := want.(M)
		a.incomplete(got, expected)
	} else {
		a.elsewhere(user, a.t.Hops()[before:])
	}
	a.t.Check("the lists of a user", func(k *grade.C) {
		k.Equal(got, want, "this is what %q has to see, %s", user, onTasks(a.tasks))
	})
	return false
}

// incomplete says why a page is wrong where everything is on one task.
func (a *app) incomplete(got any, want M) {
	page, isMap := got.(map[any]any)
	if !isMap && got != nil {
		a.t.Diagnose("no-map", "The page is a Map from the ids of the lists to what is known of them. aggs.MapAgg "+
			"makes one: its arguments are a key and a value.")
		return
	}
	if len(page) == 0 {
		a.t.Diagnose("no-lists", "There are no lists on the page yet. $$profiles names the lists of a user, and "+
			"$$lists has what is known of them.")
		return
	}
	for _, id := range slices.SortedFunc(maps.Keys(page), Compare) {
		v := page[id]
		switch {
		case grade.Field(v, "name") == nil && Equal(id, a.id("gone")):
			a.t.Diagnose("list-that-is-gone", "There is a list without a name: it was removed, and the profile names "+
				"it still. That happens for a moment, between the two events of RemoveList. Key visits nil where "+
				"nothing is; Must lets only pass what is there.")
			return
		case want[id] == nil && a.isList(id):
			a.t.Diagnose("of-somebody-else", "There is a list on the page that is not in the profile of who asks. "+
				"Key(\"*username\", \"lists\"), All in $$profiles emits the ids of their lists.")
			return
		case want[id] == nil:
			a.t.Diagnose("not-by-id", "The keys of the Map are the ids of the lists. Two lists may have the same "+
				"name, and of such two one would be missing.")
			return
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(page), Compare) {
		v := page[id]
		entry, _ := v.(map[any]any)
		if _, ok := entry["name"]; ok {
			if _, ok := entry["open"]; ok {
				continue
			}
		}
		a.t.Diagnose("not-both", "What belongs to a list is a Map of two: its name, and how many of its items are "+
			"open. M{\"name\": \"*name\", \"open\": \"*open\"} makes one, and is the second argument of aggs.MapAgg.")
		return
	}
	for _, name := range []string{"trip", "home"} {
		if id := a.id(name); want[id] != nil && page[id] == nil {
			a.t.Diagnose("not-all-lists", "The page has %d lists, and the profile names %d. All behind the key \"lists\" emits "+
				"each of them.", len(page), len(want))
			return
		}
	}
	if len(page) < len(want) {
		a.t.Diagnose("nothing-open-not-there", "A list without open items is missing. A select that goes through "+
			"items emits once for each, and without one nothing that follows runs. Subselect makes one List of "+
			"all that a path visits, also of nothing.")
		return
	}
	open := func(list string) any { return grade.Field(page[a.id(list)], "open") }
	if want[a.id("trip")] == nil {
		return
	}
	text, isText := open("home").(string)
	switch { // at home are three items, one of them done; for the trip two
	case Equal(open("home"), 2) && Equal(open("trip"), 2) && Equal(open("work"), 0):
	case Equal(open("home"), 3) && Equal(open("trip"), 2):
		a.t.Diagnose("counts-all-items", "\"open\" counts all items, also those that are done. PredEq(false) "+
			"behind Key(\"completed\") lets only the open ones pass.")
	case Equal(open("home"), 1) && Equal(open("trip"), 0):
		a.t.Diagnose("counts-done-items", "\"open\" counts the items that are done. Open are those whose "+
			"\"completed\" is false.")
	case isText:
		a.t.Diagnose("open-is-a-text", "\"open\" is the text %q, and is to be a number.", text)
	default:
		a.t.Diagnose("open-is-another-number", "Two items of the list \"To do\" are open, and \"open\" is %v. Subselect "+
			"makes one List of the items that a path visits, All of them whose \"completed\" is false, and View(ops.Count) "+
			"behind it says how many they are.", Value(open("home")))
	}
}

// isList reports whether an id is that of a list.
func (a *app) isList(id any) bool {
	return Equal(id, a.id("home")) || Equal(id, a.id("work")) || Equal(id, a.id("done")) || Equal(id, a.id("trip"))
}

// elsewhere says why a page is wrong on many tasks that is right on one.
func (a *app) elsewhere(user string, hops []grade.Hop) {
	home := grade.TaskOf(user, a.tasks)
	if hops[0].To != home {
		a.t.Diagnose("not-at-the-profile", "myLists looked for the profile of %q on task %d, and it is on task %d. "+
			"HashPartition(\"*username\") comes first.", user,
			hops[0].To, home)
		return
	}
	for _, h := range hops[1:] {
		if strings.HasSuffix(h.Why, "Partition") && h.Why != "OriginPartition" && !a.isList(h.Key) {
			a.t.DiagnoseAt(h.At, h.Event, "lists-elsewhere", "myLists looked for a list on task %d. Each list is on the task "+
				"that its id hashes to: HashPartition(\"*listID\") goes there.", h.To)
			return
		}
	}
	a.t.Diagnose("not-at-the-lists", "myLists stays on task %d, where the profile of %q is. But each list is on the "+
		"task that its id hashes to: between the two selects there is a hop.", home, user)
}
