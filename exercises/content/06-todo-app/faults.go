//go:build exercise

package main

import (
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// searchFaults tests the command handlers by injecting a single fault at every possible point in turn. It starts with
// the current exercise's handler, and works back to the first exercise's.
func searchFaults(t *grade.T, level int) {
	for i := level - 1; i >= 0; i-- {
		searchHandler(t, level, handlers[i], "stop; lose; double; delay")
	}
}

// searchReruns tests the current exercise's handler with the fault "rerun", which makes the topology process records a
// second time. Call searchReruns last, because the other checks explain most mistakes better.
func searchReruns(t *grade.T, level int) { searchHandler(t, level, handlers[level-1], "rerun") }

func searchHandler(t *grade.T, level int, handler, faults string) {
	searchCommand(t, level, handler, faults, false)
	if handler == "RemoveList" {
		searchCommand(t, level, handler, faults, true)
	}
}

// searchCommand tests one command with each of the given faults. If the shared argument is true, the command's to-do
// list has two owners instead of one.
func searchCommand(t *grade.T, level int, handler, faults string, shared bool) {
	t.Explore(faults, 1, func(t *grade.T) {
		var r *run
		var command any
		t.WithoutFaults(func() {
			r = launch(t, 4, level, unchecked)
			command = r.prepare(handler, shared)
			t.Pass(time.Second)
		})
		if r.way = searched; handler == "CreateUser" {
			r.signUp("carol signup", "carol", "Carol")
		} else {
			r.do(command)
		}
	})
}

// prepare returns a command for testing the given handler, such as "AddTodo". It first creates the users, list and
// to-dos that the command needs. For "CreateUser", it does nothing and returns nil.
func (r *run) prepare(handler string, shared bool) any {
	if handler == "CreateUser" {
		return nil
	}
	home, milk, eggs := r.id("home"), r.id("milk"), r.id("eggs")
	r.signUp("alice signup", "alice", "Alice")
	switch handler {
	case "EditProfileField":
		return EditProfileField{Username: "alice", Field: "location", Value: "Oslo"}
	case "CreateList":
		return CreateList{ListID: home, Username: "alice", Name: "At home"}
	}
	r.do(CreateList{ListID: home, Username: "alice", Name: "At home"})
	if handler == "ShareList" || shared {
		r.signUp("bob signup", "bob", "Bob")
	}
	if shared {
		r.do(ShareList{Username: "alice", ListID: home, ToUsername: "bob"})
	}
	switch handler {
	case "ShareList":
		return ShareList{Username: "alice", ListID: home, ToUsername: "bob"}
	case "RemoveList":
		return RemoveList{ListID: home, Username: "alice"}
	}
	r.do(AddTodo{ListID: home, TodoID: milk, Content: "milk"})
	if handler == "AddTodo" {
		return AddTodo{ListID: home, TodoID: eggs, Content: "eggs"}
	}
	r.do(AddTodo{ListID: home, TodoID: eggs, Content: "eggs"})
	switch handler {
	case "EditTodo":
		return EditTodo{ListID: home, TodoID: eggs, Field: "completed", Value: true}
	case "MoveTodo":
		return MoveTodo{ListID: home, TodoID: eggs, Index: 0}
	}
	return DeleteTodo{ListID: home, TodoID: milk}
}

// underFault appends a record while T.Explore injects a fault. It waits for all retries, and then checks that the
// PStates have the expected contents.
func (r *run) underFault(record any) {
	how := "after a crash"
	if r.t.Faults() == "" { // the first run of a search
		how = ""
	}
	acks, err := r.t.Deliver(r.c.Depot("TodoAppModule", r.depot), record)
	if !r.t.Settle() {
		r.check(how, func(k *grade.C) { k.True(false, "%s is still not processed after three minutes.", r.what) })
		return
	}
	// Check the response only if the command has a registration ID. Without the ID, even a correct module may reject a
	// retried CreateUser as a duplicate username.
	if err == nil && r.want.registration != "" {
		r.settle(acks, nil, how)
		return
	}
	r.want.apply(r.command, r.names)
	r.compare(how)
}
