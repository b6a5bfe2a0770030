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
		r.do(EditProfileField{Username: "Alice", Field: "location", Value: value})
		r.do(EditProfileField{Username: "bob", Field: "name", Value: value})
	}
	r.do(EditProfileField{Username: "ALICE", Field: "location", Value: "Oslo"})
	r.do(EditProfileField{Username: "bob", Field: "name", Value: ""})
	r.signUp("another Bob signup", "bob", "Bob")
	r.signUp("bob signup", "bob", "alice")

	home, twin := r.id("home"), r.id("twin")
	r.do(CreateList{ListID: home, Username: "alice", Name: ""})
	r.do(CreateList{ListID: twin, Username: "alice", Name: ""})
	r.do(CreateList{ListID: home, Username: "Alice", Name: "Taken"})
	r.do(CreateList{ListID: home, Username: "alice", Name: "Renamed"})
	r.do(ShareList{Username: "Alice", ListID: home, ToUsername: "bob"})
	r.do(ShareList{Username: "alice", ListID: home, ToUsername: "alice"})
	r.do(ShareList{Username: "alice", ListID: home, ToUsername: "Alice"})
	r.do(CreateList{ListID: home, Username: "alice", Name: ""})
	r.itemEdges(home, twin)
	r.large(twin)
	r.do(RemoveList{ListID: home, Username: "Alice"})
	r.do(ShareList{Username: "Alice", ListID: home, ToUsername: "bob"})
	r.do(ShareList{Username: "alice", ListID: home, ToUsername: "Alice"})
	r.do(RemoveList{ListID: home, Username: "alice"})
	r.do(RemoveList{ListID: home, Username: "Alice"})
	r.do(AddTodo{ListID: home, TodoID: r.id("milk"), Content: "milk"})
	r.do(CreateList{ListID: home, Username: "bob", Name: "New"})
}

func (r *run) itemEdges(home, twin UUIDValue) {
	first, second, blank := r.id("milk"), r.id("more milk"), r.id("blank item")
	for _, command := range []any{
		AddTodo{ListID: home, TodoID: first, Content: "milk"},
		AddTodo{ListID: home, TodoID: second, Content: "milk"},
		AddTodo{ListID: home, TodoID: blank, Content: ""},
		AddTodo{ListID: home, TodoID: blank, Content: ""},
		AddTodo{ListID: twin, TodoID: first, Content: "milk"},
		AddTodo{ListID: home, TodoID: first, Content: "oat milk"},
		EditTodo{ListID: home, TodoID: second, Field: "completed", Value: true},
		EditTodo{ListID: home, TodoID: second, Field: "completed", Value: true},
		AddTodo{ListID: home, TodoID: second, Content: "milk"},
		EditTodo{ListID: home, TodoID: second, Field: "content", Value: ""},
		AddTodo{ListID: home, TodoID: second, Content: "milk"},
		EditTodo{ListID: home, TodoID: second, Field: "content", Value: "milk"},
		MoveTodo{ListID: home, TodoID: second, Index: 0},
		AddTodo{ListID: home, TodoID: second, Content: "milk"},
		EditTodo{ListID: home, TodoID: second, Field: "completed", Value: false},
		EditTodo{ListID: home, TodoID: first, Field: "completed", Value: false},
		MoveTodo{ListID: home, TodoID: first, Index: 2},
		MoveTodo{ListID: home, TodoID: blank, Index: 0},
		EditTodo{ListID: home, TodoID: blank, Field: "completed", Value: true},
		DeleteTodo{ListID: home, TodoID: first},
		EditTodo{ListID: home, TodoID: first, Field: "content", Value: "milk"},
		DeleteTodo{ListID: home, TodoID: blank},
		DeleteTodo{ListID: home, TodoID: second},
		DeleteTodo{ListID: home, TodoID: second},
		MoveTodo{ListID: home, TodoID: second, Index: 0},
		AddTodo{ListID: home, TodoID: r.id("tea"), Content: " Tea "},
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
		r.do(CreateList{ListID: r.id(fmt.Sprint("list ", i)), Username: "bob", Name: "List"})
	}
	for i := range 12 {
		r.do(ShareList{Username: "alice", ListID: list, ToUsername: fmt.Sprint("user ", i)})
	}
	for i := range 24 {
		r.do(AddTodo{ListID: list, TodoID: item(i), Content: "item"})
	}
	r.way = once
	for _, command := range []any{
		CreateList{ListID: r.id("list 12"), Username: "bob", Name: "List"},
		ShareList{Username: "user 9", ListID: list, ToUsername: "bob"},
		AddTodo{ListID: list, TodoID: item(0), Content: "item"},
		AddTodo{ListID: list, TodoID: item(23), Content: "item"},
		EditTodo{ListID: list, TodoID: item(22), Field: "completed", Value: true},
		MoveTodo{ListID: list, TodoID: item(1), Index: 23},
		MoveTodo{ListID: list, TodoID: item(22), Index: 1},
		DeleteTodo{ListID: list, TodoID: item(23)},
		RemoveList{ListID: list, Username: "user 9"},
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
	r.eitherOrder(0,
		CreateList{ListID: home, Username: "alice", Name: "Of Alice"},
		CreateList{ListID: home, Username: "bob", Name: "Of Bob"})
	r.eitherOrder(0,
		AddTodo{ListID: home, TodoID: milk, Content: "milk"},
		AddTodo{ListID: home, TodoID: eggs, Content: "eggs"})
	r.do(AddTodo{ListID: home, TodoID: tea, Content: "tea"})
	r.eitherOrder(0,
		EditTodo{ListID: home, TodoID: tea, Field: "content", Value: "green tea"},
		EditTodo{ListID: home, TodoID: tea, Field: "completed", Value: true})
	r.eitherOrder(0,
		EditTodo{ListID: home, TodoID: tea, Field: "content", Value: "black tea"},
		MoveTodo{ListID: home, TodoID: tea, Index: 0})
	r.eitherOrder(0, MoveTodo{ListID: home, TodoID: milk, Index: 0}, MoveTodo{ListID: home, TodoID: eggs, Index: 0})
	r.eitherOrder(0, DeleteTodo{ListID: home, TodoID: tea}, MoveTodo{ListID: home, TodoID: tea, Index: 0})
	r.eitherOrder(0, MoveTodo{ListID: home, TodoID: milk, Index: 0}, DeleteTodo{ListID: home, TodoID: milk})
	if r.level == len(handlers) {
		r.sharesWhileRemoved()
	}
}

// sharesWhileRemoved tests a race between ShareList and RemoveList, both sent by a list's only owner.
func (r *run) sharesWhileRemoved() {
	for i := range 12 {
		list := r.id(fmt.Sprint("list ", i))
		r.do(CreateList{ListID: list, Username: "alice", Name: "List"})
		gap := time.Duration(i+2) * 100 * time.Millisecond
		r.eitherOrder(gap,
			ShareList{Username: "alice", ListID: list, ToUsername: "bob"},
			RemoveList{ListID: list, Username: "alice"})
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
	if r.inValue(got, want).kind == fine { // the list may have more fields than the model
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
	r.do(CreateList{ListID: kitchen, Username: "alice", Name: "kitchen"})
	r.note = " (a resend: alice has since left the list)"
	r.do(CreateList{ListID: office, Username: "alice", Name: "office"})
	if level >= 4 {
		r.note = " (a retry: the first attempt made bob an owner but did not update his profile, and alice has since " +
			"left the list)"
		r.want.users["bob"].lists["office"] = true
		r.do(ShareList{Username: "alice", ListID: office, ToUsername: "bob"})
	}
	r.note = " (a resend: the item has since been edited and completed)"
	r.do(AddTodo{ListID: kitchen, TodoID: milk, Content: "milk"})
}

// details describes one field of a command, for use in an error message. An example result is ` with the name "Home"`.
func details(command any) string {
	var field string
	switch command.(type) {
	case CreateUser, CreateList:
		field = "name"
	case AddTodo:
		field = "content"
	case EditProfileField, EditTodo:
		field = "value"
	default:
		return ""
	}
	return fmt.Sprintf(" with the %s %#v", field, grade.Field(command, field))
}
