//go:build exercise

package main

import (
	"fmt"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// The handlers, in the order in which they are written.
var handlers = []string{
	"CreateUser", "EditProfileField", "CreateList", "ShareList",
	"AddTodo", "EditTodo", "MoveTodo", "DeleteTodo", "RemoveList",
}

// way is how the commands of a story are delivered.
type way int

const (
	once way = iota
	again
	interrupted2 // before the second event of each command, interrupted3 before the third
	interrupted3
	unchecked  // once, as a preparation: the next comparison covers the command
	searched   // in a run of the fault search
	concurrent // together with other commands
)

const concurrentCheck = "concurrent commands"

// run is a story on a cluster of its own, compared with what has to be after each command.
type run struct {
	t       *grade.T
	c       *Cluster
	tasks   int
	level   int // how many handlers are there
	way     way
	want    *world
	names   map[any]string // of ids
	ids     map[string]UUIDValue
	created map[string]any   // the times that were seen first, by PState and key
	fine    map[string][]any // what was in the partitions of a PState when they were compared
	failed  bool
	plain   bool          // findings name no cause
	note    string        // added to the description of the next commands
	gap     time.Duration // between concurrent appends
	// supplied is set if the grader supplies the RemoveList handler.
	supplied bool

	// The command that is looked at.
	command   any
	meanwhile any // another command, done before a failed one is tried again
	record    any // what is appended, when it is more than the command
	depot     string
	handler   string
	what      string
	sent      int64 // the time of the first command since the last comparison, or 0
	resent    bool  // its first delivery had the correct result
}

// gradeUpTo checks the first handlers, as many as there are up to the named one.
func gradeUpTo(t *grade.T, last string) {
	level := 0
	for i, h := range handlers {
		if h == last {
			level = i + 1
		}
	}
	var runs []*run
	for _, o := range []struct {
		tasks int
		way   way
	}{{4, once}, {8, again}} {
		r := launch(t, o.tasks, level, o.way)
		r.story()
		if r.failed {
			return
		}
		runs = append(runs, r)
	}
	if !timesDiffer(runs) {
		return
	}
	searchFaults(t, level)
	r := launch(t, 8, level, interrupted3)
	r.leaving()
	if r.failed {
		return
	}
	r = launch(t, 16, level, unchecked)
	r.races()
	if r.failed {
		return
	}
	r = launch(t, 2, level, once)
	if r.chance(int(t.Seed())); !r.failed {
		checkEdges(t, level)
		searchReruns(t, level)
	}
}

func newRun(t *grade.T, tasks, level int, w way) *run {
	t.Advise(remedies...)
	return &run{
		t: t, c: t.Cluster(), tasks: tasks, level: level, way: w, want: newWorld(),
		names: map[any]string{}, ids: map[string]UUIDValue{}, created: map[string]any{},
		fine: map[string][]any{},
	}
}

func launch(t *grade.T, tasks, level int, w way) *run {
	r := newRun(t, tasks, level, w)
	t.NoError("the module launches", r.c.Launch(t.Context(), TodoAppModule, Launch{Tasks: tasks, Threads: 2}))
	return r
}

// id is the id of a list or an item, by the name that it has here. Those of lists hash to another
// task than alice, so that no command can be right by chance.
func (r *run) id(name string) UUIDValue {
	if id, ok := r.ids[name]; ok {
		return id
	}
	n := 1000*(len(r.ids)+1) + int(r.t.Seed())%1000
	id := newID(n)
	for grade.TaskOf(id, r.tasks) == grade.TaskOf("alice", r.tasks) {
		n += 100_000
		id = newID(n)
	}
	r.ids[name], r.names[id] = id, name
	r.t.NameID(id, name)
	return id
}

// story is what is checked of each handler, the same with every seed.
func (r *run) story() {
	home, work, unknown := r.id("home"), r.id("work"), r.id("unknown list")
	r.signUp("alice signup", "alice", "Alice Smith")
	r.signUp("bob signup", "bob", "Bob")
	r.signUp("somebody signup", "alice", "Somebody else")
	for _, u := range []string{"carol", "dave"} {
		r.signUp(u+" signup", u, u)
	}
	r.do(EditProfileField{Username: "alice", Field: "location", Value: "Oslo"})
	r.do(EditProfileField{Username: "alice", Field: "name", Value: "Alice Jones"})
	r.do(EditProfileField{Username: "bob", Field: "location", Value: "Rome"})
	r.do(EditProfileField{Username: "nobody", Field: "location", Value: "Paris"})
	r.signUp("alice signup", "alice", "Alice Smith")
	r.signUp("another Alice signup", "alice", "Alice Smith")
	r.do(CreateList{ListID: home, Username: "alice", Name: "At home"})
	r.do(CreateList{ListID: work, Username: "alice", Name: "At work"})
	r.do(CreateList{ListID: r.id("garage"), Username: "bob", Name: "Of Bob"})
	if r.way == again { // what a list made over again does is told by its own maker first
		r.do(CreateList{ListID: home, Username: "carol", Name: "At home"})
	}
	r.do(ShareList{Username: "alice", ListID: home, ToUsername: "bob"})
	r.do(ShareList{Username: "bob", ListID: work, ToUsername: "carol"})
	r.do(ShareList{Username: "bob", ListID: home, ToUsername: "carol"})
	r.do(ShareList{Username: "alice", ListID: r.id("missing list"), ToUsername: "carol"})
	if r.level >= 4 && !r.failed {
		r.arrange("EditProfileField", EditProfileField{Username: "dave", Field: "lists", Value: Set{unknown}})
		r.do(ShareList{Username: "dave", ListID: unknown, ToUsername: "carol"})
	}
	for _, item := range []string{"milk", "eggs", "bread"} {
		r.do(AddTodo{ListID: home, TodoID: r.id(item), Content: item})
	}
	r.do(AddTodo{ListID: home, TodoID: r.id("more milk"), Content: "milk"})
	r.do(AddTodo{ListID: unknown, TodoID: r.id("unknown item"), Content: "lost"})
	r.do(EditTodo{ListID: home, TodoID: r.id("eggs"), Field: "completed", Value: true})
	r.do(EditTodo{ListID: home, TodoID: r.id("bread"), Field: "content", Value: "rye bread"})
	r.do(EditTodo{ListID: home, TodoID: r.id("unknown item"), Field: "content", Value: "found"})
	r.do(EditTodo{ListID: unknown, TodoID: r.id("unknown item"), Field: "content", Value: "found"})
	for _, i := range []int{0, 2, 2, 9, 4, -1, 3} {
		r.do(MoveTodo{ListID: home, TodoID: r.id("bread"), Index: i})
	}
	r.do(MoveTodo{ListID: home, TodoID: r.id("unknown item"), Index: 0})
	r.do(MoveTodo{ListID: unknown, TodoID: r.id("unknown item"), Index: 0})
	r.do(MoveTodo{ListID: work, TodoID: r.id("milk"), Index: 0})
	r.do(DeleteTodo{ListID: home, TodoID: r.id("eggs")})
	r.do(DeleteTodo{ListID: home, TodoID: r.id("unknown item")})
	r.do(DeleteTodo{ListID: unknown, TodoID: r.id("unknown item")})
	// Each of these commands is for the first or the last item, which an off-by-one error misses.
	r.do(MoveTodo{ListID: home, TodoID: r.id("bread"), Index: 1})
	r.do(EditTodo{ListID: home, TodoID: r.id("milk"), Field: "completed", Value: true})
	r.do(EditTodo{ListID: home, TodoID: r.id("more milk"), Field: "content", Value: "oat milk"})
	r.do(DeleteTodo{ListID: home, TodoID: r.id("more milk")})
	r.do(DeleteTodo{ListID: home, TodoID: r.id("milk")})
	r.do(ShareList{Username: "nobody", ListID: home, ToUsername: "dave"})
	r.do(RemoveList{ListID: work, Username: "bob"})
	r.do(RemoveList{ListID: work, Username: "nobody"})
	r.do(RemoveList{ListID: home, Username: "bob"})
	r.do(RemoveList{ListID: work, Username: "alice"})
	r.do(RemoveList{ListID: unknown, Username: "alice"})
	r.do(RemoveList{ListID: home, Username: "alice"})
	r.do(CreateList{ListID: home, Username: "alice", Name: "At home"})
	r.do(RemoveList{ListID: home, Username: "carol"})
}

// leaving is the story of somebody who shares a list, and leaves it before a machine that stopped has told
// whom it was shared with. Until there is a RemoveList, the profile alone forgets the list.
func (r *run) leaving() {
	home := r.id("home")
	r.signUp("alice signup", "alice", "Alice")
	r.signUp("bob signup", "bob", "Bob")
	r.do(CreateList{ListID: home, Username: "alice", Name: "At home"})
	r.meanwhile = EditProfileField{Username: "alice", Field: "lists", Value: Set{}}
	if r.level == len(handlers) {
		r.meanwhile = RemoveList{ListID: home, Username: "alice"}
	}
	r.do(ShareList{Username: "alice", ListID: home, ToUsername: "bob"})
}

// bobIsOwner reports whether the interrupted ShareList of leaving has reached the list. If it has not, a retry after
// alice has left is right to do nothing.
func (r *run) bobIsOwner() bool {
	lists := r.c.PState("TodoAppModule", "$$lists")
	owners, err := lists.Select(r.t.Context(), Key(r.id("home"), "owners"), SetElem("bob"))
	return err == nil && len(owners) > 0
}

// chance is a story that the seed decides, with every way of delivery.
func (r *run) chance(seed int) {
	users := []string{"alice", "bob", "carol"}
	lists := []string{"school", "kitchen", "garden"}
	items := []string{"apples", "beans", "cheese", "lemons", "rice"}
	for _, u := range users {
		r.signUp(u+" signup", u, u)
	}
	for i, l := range lists {
		r.do(CreateList{ListID: r.id(l), Username: users[i], Name: l})
	}
	state := uint32(seed)*2654435761 + 12345
	pick := func(n int) int {
		state = state*1664525 + 1013904223
		return int(state>>16) % n
	}
	for i := 0; i < 40 && !r.failed; i++ {
		r.way = []way{once, once, again, interrupted2, interrupted3}[pick(5)]
		l, item := r.id(lists[pick(3)]), r.id(items[pick(5)])
		user, other := users[pick(3)], users[pick(3)]
		// The handlers up to the present one, the latest more often.
		h := pick(r.level + 2)
		if h >= r.level {
			h = r.level - 1
		}
		switch handlers[h] {
		case "CreateUser":
			r.signUp(other+" signup", user, "another "+other)
		case "EditProfileField":
			r.do(EditProfileField{Username: user, Field: []string{"name", "location"}[pick(2)], Value: items[pick(5)]})
		case "CreateList":
			if name := r.names[l]; r.want.lists[name] != nil {
				r.do(CreateList{ListID: l, Username: user, Name: name})
			}
		case "ShareList":
			r.do(ShareList{Username: user, ListID: l, ToUsername: other})
		case "AddTodo":
			r.do(AddTodo{ListID: l, TodoID: item, Content: r.names[item]})
		case "EditTodo":
			r.do(EditTodo{ListID: l, TodoID: item, Field: "content", Value: items[pick(5)]})
		case "MoveTodo":
			r.do(AddTodo{ListID: l, TodoID: item, Content: r.names[item]})
			r.do(MoveTodo{ListID: l, TodoID: r.id(items[pick(5)]), Index: pick(6) - 1})
		case "DeleteTodo":
			r.do(AddTodo{ListID: l, TodoID: item, Content: r.names[item]})
			r.do(DeleteTodo{ListID: l, TodoID: r.id(items[pick(5)])})
		case "RemoveList":
			if pick(4) == 0 {
				r.do(RemoveList{ListID: l, Username: user})
			}
		}
	}
}

// signUp does a CreateUser whose id has that name here. Files from before registrations had an id go on
// without one, and then nobody can tell who sends it again.
func (r *run) signUp(registration, username, name string) {
	r.record = r.registration(registration, username, name)
	r.do(CreateUser{Username: username, Name: name})
	r.record = nil
}

// registration returns the record of a CreateUser, and tells the model the name of its ID.
func (r *run) registration(id, username, name string) any {
	c := CreateUser{Username: username, Name: name}
	r.want.registration = ""
	if has, err := SelectIn(c, Must("registrationID")); err != nil || len(has) != 1 {
		return c
	}
	r.want.registration = id
	with, err := TransformIn(c, Key("registrationID"), TermVal(r.id(id)))
	if err != nil {
		panic(err)
	}
	return with
}

// do has a command done, as often as the run's way of delivery says, and compares.
func (r *run) do(command any) {
	r.handler, r.what = describe(command, r.names)
	if r.failed || !r.written() {
		return
	}
	r.command, r.depot, r.resent = command, r.depotOf(command), false
	if r.plain {
		r.what += details(command) + r.note
	}
	if r.sent == 0 {
		r.sent = NowMillis()
	}
	d := r.c.Depot("TodoAppModule", r.depot)
	var acks Acks
	var err error
	record := command
	if r.record != nil {
		record = r.record
	}
	deliver := func() { acks, err = d.Append(r.t.Context(), record) }
	switch r.way {
	case searched:
		r.underFault(record)
		return
	case unchecked:
		deliver()
		r.t.NoError(r.handler, err)
		r.want.apply(command, r.names)
		return
	}
	if r.way != interrupted2 && r.way != interrupted3 {
		deliver()
	} else if r.t.Interrupted(int(r.way-interrupted2)+2, deliver) {
		r.what += " (retried after a crash between two of its events)"
		r.want.apply(command, r.names)
		if r.meanwhile != nil && r.bobIsOwner() {
			r.arrange("another command is processed before a retry", r.meanwhile)
		}
		r.t.Pass(time.Second)
		r.compare("after a crash")
		return
	}
	r.settle(acks, err, "")
	if r.way == again && !r.failed {
		r.t.Pass(50 * time.Millisecond)
		deliver()
		r.what, r.resent = r.what+" (delivered a second time)", true
		r.settle(acks, err, "delivered twice")
	}
}

// arrange sends a command that only sets up the next comparison. If it is an EditProfileField, it replaces the user's
// lists, which a careful answer may decline to do. check names the check that the append succeeds.
func (r *run) arrange(check string, command any) {
	_, err := r.c.Depot("TodoAppModule", r.depotOf(command)).Append(r.t.Context(), command)
	r.t.NoError(check, err)
	if edit, ok := command.(EditProfileField); ok {
		lists, err := r.c.PState("TodoAppModule", "$$profiles").Select(r.t.Context(), Key(edit.Username, "lists"), All)
		if err != nil || !Equal(Set(lists), edit.Value) {
			return
		}
	}
	r.want.apply(command, r.names)
}

func (r *run) depotOf(command any) string {
	if _, ok := command.(RemoveList); ok && r.supplied {
		return "*graderDepot"
	}
	switch command.(type) {
	case CreateList, AddTodo, EditTodo, MoveTodo, DeleteTodo, RemoveList:
		return "*listDepot"
	}
	return "*userDepot"
}

// settle checks what came of a delivery that was not interrupted.
func (r *run) settle(acks Acks, err error, how string) {
	if err != nil {
		text, at := r.eventFails(err)
		r.t.DiagnoseAt(at, 0, "event-fails", "%s", text)
		r.check(how, func(k *grade.C) { k.NoError(err) })
		return
	}
	c, signsUp := r.command.(CreateUser)
	known := signsUp && r.want.users[c.Username] != nil
	ack := r.want.apply(r.command, r.names)
	r.compare(how)
	if signsUp && !r.failed && !Equal(acks["core"], ack) {
		code, text := r.wrongAck(acks["core"], ack, known)
		if r.plain {
			code, text = "unexpected-response", fmt.Sprintf("After %s, the append returned the wrong value.", r.what)
		}
		r.t.Diagnose(code, "%s", text)
		r.check(how, func(k *grade.C) { k.Equal(acks["core"], ack, "%s", text) })
	}
}

// check is the check of a handler that failed.
func (r *run) check(how string, f func(k *grade.C)) {
	r.failed = true
	r.t.Check(r.checkName(how), f)
}

func (r *run) checkName(how string) string {
	if r.way == concurrent {
		return concurrentCheck
	}
	if how == "" {
		return r.handler
	}
	return r.handler + ", " + how
}

// written reports whether the handler of a command is among those that are graded.
func (r *run) written() bool {
	for _, h := range handlers[:r.level] {
		if h == r.handler {
			return true
		}
	}
	return r.supplied && r.handler == "RemoveList"
}

// describe is a command's handler, and the command in words.
func describe(command any, names map[any]string) (handler, what string) {
	switch c := command.(type) {
	case CreateUser:
		return "CreateUser", fmt.Sprintf("CreateUser %q", c.Username)
	case EditProfileField:
		return "EditProfileField", fmt.Sprintf("EditProfileField %q of %q", c.Field, c.Username)
	case CreateList:
		return "CreateList", fmt.Sprintf("CreateList <%s> by %q", names[c.ListID], c.Username)
	case ShareList:
		return "ShareList", fmt.Sprintf("ShareList <%s> by %q with %q", names[c.ListID], c.Username, c.ToUsername)
	case AddTodo:
		return "AddTodo", fmt.Sprintf("AddTodo <%s> to <%s>", names[c.TodoID], names[c.ListID])
	case EditTodo:
		return "EditTodo", fmt.Sprintf("EditTodo %q of <%s> in <%s>", c.Field, names[c.TodoID], names[c.ListID])
	case MoveTodo:
		return "MoveTodo", fmt.Sprintf("MoveTodo <%s> in <%s> to %d", names[c.TodoID], names[c.ListID], c.Index)
	case DeleteTodo:
		return "DeleteTodo", fmt.Sprintf("DeleteTodo <%s> from <%s>", names[c.TodoID], names[c.ListID])
	case RemoveList:
		return "RemoveList", fmt.Sprintf("RemoveList <%s> by %q", names[c.ListID], c.Username)
	}
	return "", ""
}

var remedies = []grade.Advice{
	{Code: "ghost-user", Unless: "Must", Text: "Use the Must navigator instead, which continues only if the key exists."},
	{Code: "ghost-list", Unless: "Must", Text: "Use the Must navigator instead, which continues only if the key exists."},
	{Code: "lists-removed", Unless: "SetElem", Text: "Use SetElem to navigate to the list that you want to remove."},
	{Code: "owners-replaced", Unless: "NoneElem", Text: "Use NoneElem to add an element to the existing set."},
	{Code: "lists-replaced", Unless: "NoneElem", Text: "Use NoneElem to add an element to the existing set."},
	{Code: "missing-list-shared", Unless: "Must", Text: "Use Must in the LocalSelect that reads the list, because " +
		"Must does not emit for a missing key."},
	{Code: "all-removed", Unless: "Selected", Text: "Use Selected to delete only the item with the command's todoID."},
	{Code: "items-replaced", Unless: "AfterElem", Text: "Use AfterElem to navigate to the position after the last " +
		"element."},
	{Code: "all-edited", Unless: "Selected", Text: "Use Selected, which tests the ID while the path stays at the item."},
	{Code: "nil-for-item", Text: "Use None to remove the element."},
	{Code: "todo-twice", Unless: "NotSelected", Text: "Use NotSelected to add the item only if no existing item has " +
		"that ID."},
	{Code: "another-id", Text: "Use the ID that the client generated."},
	{Code: "registered-over", Text: "If the profile already exists, write nothing."},
	{Code: "registration-refused", Text: "Return the error only if another registrationID created the profile."},
	{Code: "ack-for-new", Text: "Return a value only if the user already exists."},
	{Code: "other-time", Text: "Store ops.NowMillis() unchanged."},
	{Code: "no-time", Text: "Set the field to the creation time, ops.NowMillis()."},
	{Code: "time-not-millis", Text: "Use ops.NowMillis()."},
	{Code: "time-changed", Text: "If the user already exists, write nothing."},
	{Code: "not-an-owner", Text: "Before you hop to the profile's task, check that the user is an owner."},
	{Code: "empty-list-stays", Text: "Delete the list when its last owner leaves."},
	{Code: "profile-removed", Text: `Remove only this one list from the profile's "lists".`},
	{Code: "deleted-for-others", Text: "Delete a list only when its last owner leaves."},
	{Code: "registration-id-changed", Text: "If the profile already exists, write nothing."},
	{Code: "profile-replaced", Text: "Navigate to the field, and replace only its value."},
	{Code: "others-removed", Text: "Remove only the user who sent the command."},
	{Code: "retry-stops-early", Text: "A retry must skip the completed steps and run the remaining steps."},
	{Code: "time-of-definition", Text: "Use ops.NowMillis() to get the time of the event."},
}
