//go:build exercise

package main

import (
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// checkEdges tests the to-do app with edge cases. A failure shows the learner the expected and the actual value,
// without diagnosing the cause.
func checkEdges(t *grade.T, level int) {
	for _, scenario := range []func(r *run){func(r *run) { r.edges() }, func(r *run) { r.overlaps() }} {
		r := launch(t, 4, level, once)
		r.plain = true
		if scenario(r); r.failed {
			return
		}
	}
	if level >= 3 {
		existingLists(t, level)
	}
	if level >= 4 && level < len(handlers) {
		r := newRun(t, 4, level, unchecked)
		r.plain, r.supplied, r.note = true, true, " (with the grader's RemoveList handler)"
		m := grade.Extend(TodoAppModule, "$$lists", removeLists)
		t.NoError("the module launches", r.c.Launch(t.Context(), m, Launch{Tasks: r.tasks, Threads: 2}))
		r.signUp("alice signup", "alice", "Alice")
		r.signUp("bob signup", "bob", "Bob")
		r.sharesWhileRemoved()
	}
}

// removeLists adds the grader's own RemoveList handler to a module, for the exercises in which the learner has not yet
// written that handler.
func removeLists(setup *Setup, s *StreamTopology) {
	setup.DeclareDepot("*graderDepot", HashBy("listID"))
	s.Source("*graderDepot", Keys("*listID", "*username"),
		LocalTransform("$$lists", Must("*listID"), Key("owners"), SetElem("*username"), None),
		LocalSelect("$$lists", Key("*listID", "owners"), View(ops.Count)).Out("*left"),
		If(ops.Eq("*left", 0), LocalTransform("$$lists", Key("*listID"), None)),
		HashPartition("*username"),
		LocalTransform("$$profiles", Key("*username", "lists"), SetElem("*listID"), None),
	)
}

// The edges method tests zero values, items with equal contents, and keys that differ only in case. It also repeats
// earlier commands. For example, it resends an AddTodo after the item has been edited.
func (r *run) edges() {
	// Advance the clock by 1.234 seconds, to detect a module that rounds timestamps to whole seconds.
	r.t.Pass(1234 * time.Millisecond)
	r.signUp("alice signup", "alice", "")
	r.signUp("Alice signup", "Alice", "")
	r.signUp("bob signup", "bob", "alice")
	r.signUp("somebody signup", "alice", "Somebody")
	for _, value := range []string{"Oslo", "oslo", "", " Oslo ", "Oslo"} {
		r.do(EditProfileField{"Alice", "location", value})
		r.do(EditProfileField{"bob", "name", value})
	}
	r.do(EditProfileField{"ALICE", "location", "Oslo"})
	r.do(EditProfileField{"bob", "name", ""})
	r.signUp("another Bob signup", "bob", "Bob")
	r.signUp("bob signup", "bob", "alice")

	home, twin := r.id("home"), r.id("twin")
	r.do(CreateList{home, "alice", ""})
	r.do(CreateList{twin, "alice", ""})
	r.do(CreateList{home, "Alice", "Taken"})
	r.do(CreateList{home, "alice", "Renamed"})
	r.do(ShareList{"Alice", home, "bob"})
	r.do(ShareList{"alice", home, "alice"})
	r.do(ShareList{"alice", home, "Alice"})
	r.do(CreateList{home, "alice", ""})
	r.itemEdges(home, twin)
	r.large(twin)
	r.do(RemoveList{home, "Alice"})
	r.do(ShareList{"Alice", home, "bob"})
	r.do(ShareList{"alice", home, "Alice"})
	r.do(RemoveList{home, "alice"})
	r.do(RemoveList{home, "Alice"})
	r.do(AddTodo{home, r.id("milk"), "milk"})
	r.do(CreateList{home, "bob", "New"})
}

func (r *run) itemEdges(home, twin UUIDValue) {
	first, second, blank := r.id("milk"), r.id("more milk"), r.id("blank item")
	for _, command := range []any{
		AddTodo{home, first, "milk"}, AddTodo{home, second, "milk"}, AddTodo{home, blank, ""}, AddTodo{home, blank, ""},
		AddTodo{twin, first, "milk"}, AddTodo{home, first, "oat milk"},
		EditTodo{home, second, "completed", true}, EditTodo{home, second, "completed", true},
		AddTodo{home, second, "milk"}, EditTodo{home, second, "content", ""}, AddTodo{home, second, "milk"},
		EditTodo{home, second, "content", "milk"}, MoveTodo{home, second, 0}, AddTodo{home, second, "milk"},
		EditTodo{home, second, "completed", false}, EditTodo{home, first, "completed", false},
		MoveTodo{home, first, 2}, MoveTodo{home, blank, 0}, EditTodo{home, blank, "completed", true},
		DeleteTodo{home, first}, EditTodo{home, first, "content", "milk"}, DeleteTodo{home, blank},
		DeleteTodo{home, second}, DeleteTodo{home, second}, MoveTodo{home, second, 0}, AddTodo{home, r.id("tea"), " Tea "},
	} {
		r.do(command)
	}
}

// The large method tests a list with many owners and items, and a user with many lists.
func (r *run) large(list UUIDValue) {
	item := func(i int) UUIDValue { return r.id(fmt.Sprint("item ", i)) }
	r.way = unchecked
	for i := 0; i < 12 && r.level >= 3; i++ {
		user := fmt.Sprint("user ", i)
		r.signUp(user+" signup", user, "User")
		r.do(CreateList{r.id(fmt.Sprint("list ", i)), "bob", "List"})
	}
	for i := range 12 {
		r.do(ShareList{"alice", list, fmt.Sprint("user ", i)})
	}
	for i := range 24 {
		r.do(AddTodo{list, item(i), "item"})
	}
	r.way = once
	for _, command := range []any{
		CreateList{r.id("list 12"), "bob", "List"}, ShareList{"user 9", list, "bob"},
		AddTodo{list, item(0), "item"}, AddTodo{list, item(23), "item"}, EditTodo{list, item(22), "completed", true},
		MoveTodo{list, item(1), 23}, MoveTodo{list, item(22), 1}, DeleteTodo{list, item(23)}, RemoveList{list, "user 9"},
	} {
		r.do(command)
	}
}

// The overlaps method tests pairs of concurrent commands. In each pair, the result depends on which command runs first,
// and either order is accepted.
func (r *run) overlaps() {
	r.way = unchecked
	r.signUp("alice signup", "alice", "Alice")
	r.signUp("bob signup", "bob", "Bob")
	home, milk, eggs, tea := r.id("home"), r.id("milk"), r.id("eggs"), r.id("tea")
	r.eitherOrder(0, CreateList{home, "alice", "Of Alice"}, CreateList{home, "bob", "Of Bob"})
	r.eitherOrder(0, AddTodo{home, milk, "milk"}, AddTodo{home, eggs, "eggs"})
	r.do(AddTodo{home, tea, "tea"})
	r.eitherOrder(0, EditTodo{home, tea, "content", "green tea"}, EditTodo{home, tea, "completed", true})
	r.eitherOrder(0, EditTodo{home, tea, "content", "black tea"}, MoveTodo{home, tea, 0})
	r.eitherOrder(0, MoveTodo{home, milk, 0}, MoveTodo{home, eggs, 0})
	r.eitherOrder(0, DeleteTodo{home, tea}, MoveTodo{home, tea, 0})
	r.eitherOrder(0, MoveTodo{home, milk, 0}, DeleteTodo{home, milk})
	if r.level == len(handlers) {
		r.sharesWhileRemoved()
	}
}

// sharesWhileRemoved tests a race between ShareList and RemoveList, both sent by a list's only owner.
func (r *run) sharesWhileRemoved() {
	for i := range 12 {
		list := r.id(fmt.Sprint("list ", i))
		r.do(CreateList{list, "alice", "List"})
		gap := time.Duration(i+2) * 100 * time.Millisecond
		r.eitherOrder(gap, ShareList{"alice", list, "bob"}, RemoveList{list, "alice"})
	}
}

// eitherOrder tests a race between two commands for the same to-do list. It appends a, waits for gap, and appends b.
// The learner's module may apply them in either order.
func (r *run) eitherOrder(gap time.Duration, a, b any) {
	if !r.describeAll(a, b) {
		return
	}
	r.gap = gap
	r.appendAll(a, b)
	id := grade.Field(a, "listID")
	name := r.names[id]
	lists, _ := r.t.Partitions("TodoAppModule", "$$lists")[r.home("$$lists", name)].(map[any]any)
	got := r.readable(lists[id])
	trial, want := r.want.copied(), M{}
	trial.apply(b, r.names)
	trial.apply(a, r.names)
	if l := trial.lists[name]; l != nil {
		want = l.list()
	}
	if Equal(got, want) {
		a, b = b, a
	}
	r.want.apply(a, r.names)
	r.want.apply(b, r.names)
	r.command = b
	r.compareConcurrent()
}

// listLoader is a module that takes whole to-do lists and stores them as they are. The grader uses it to set up states
// that the learner's handlers cannot produce yet.
var listLoader = Module("TodoAppModule", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*listDepot", HashBy("listID"))
	s := topologies.Stream("core")
	s.DeclarePState("$$lists", MapSchema(UUID, FixedKeys{
		"name": String, "createdAtMillis": Long,
		"items":  ListSchema(ClassOf(TodoItem{})),
		"owners": SetSchema(String).Subindexed(),
	}))
	s.Source("*listDepot", Keys("*listID", "*list"), LocalTransform("$$lists", Key("*listID"), TermVal("*list")))
})

// existingLists tests commands that a client resends after the to-do list has changed.
//
// The helper module listLoader sets up the changed lists, because the learner's module may not support changes yet. The
// learner's module then replaces listLoader.
func existingLists(t *grade.T, level int) {
	const loading = "the grader can store lists"
	r := newRun(t, 4, level, unchecked)
	r.plain = true
	if err := r.c.Launch(t.Context(), listLoader, Launch{Tasks: r.tasks, Threads: 2}); err != nil {
		t.NoError(loading, err)
	}
	milk := r.id("milk")
	load := func(name string, owners ...string) UUIDValue {
		l := &list{name, L{M{"todoID": "milk", "content": "oat milk", "completed": true}}, map[string]bool{}}
		for _, owner := range owners {
			l.owners[owner] = true
		}
		r.want.lists[name], r.created["$$lists "+name] = l, int64(1_500_000_000_000)
		if _, err := r.c.Depot("TodoAppModule", "*listDepot").Append(t.Context(), M{"listID": r.id(name), "list": M{
			"name": name, "createdAtMillis": int64(1_500_000_000_000), "owners": setOf(l.owners),
			"items": L{TodoItem{TodoID: milk, Content: "oat milk", Completed: true}},
		}}); err != nil {
			t.NoError(loading, err)
		}
		return r.id(name)
	}
	kitchen, office := load("kitchen", "alice", "bob"), load("office", "bob")
	if r.c.Update(t.Context(), TodoAppModule) != nil {
		// The update fails if the learner has changed the schema of $$lists. The exercise allows such a change, so skip
		// this scenario.
		return
	}
	r.signUp("alice signup", "alice", "Alice")
	r.signUp("bob signup", "bob", "Bob")
	r.way = once
	r.note = " (a retry: the first attempt did not update the profile, and the list has since gained an owner and an item)"
	r.do(CreateList{kitchen, "alice", "kitchen"})
	r.note = " (a resend: alice has since left the list)"
	r.do(CreateList{office, "alice", "office"})
	if level >= 4 {
		r.note = " (a retry: the first attempt made bob an owner but did not update his profile, and alice has since " +
			"left the list)"
		r.want.users["bob"].lists["office"] = true
		r.do(ShareList{"alice", office, "bob"})
	}
	r.note = " (a resend: the item has since been edited and completed)"
	r.do(AddTodo{kitchen, milk, "milk"})
}

// details describes one field of a command, for use in an error message. An example result is ` with the name "Home"`.
func details(command any) string {
	for _, field := range []string{"name", "content", "value"} {
		if v := grade.Field(command, field); v != nil {
			return fmt.Sprintf(" with the %s %#v", field, v)
		}
	}
	return ""
}
