//go:build exercise

package main

import (
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const atomicity = "Other events can run at every partitioner, even one that leads to the same task. A read and the " +
	"write that depends on it must be in the same event."

// The races method tests concurrent commands. When two clients register the same username, either may win. All the
// other cases have the same expected result in any order.
func (r *run) races() {
	for _, user := range []string{"alice", "bob", "carol"} {
		r.registerTwice(user)
	}
	home, work, garden := r.id("home"), r.id("work"), r.id("garden")
	milk, eggs, bread := r.id("milk"), r.id("eggs"), r.id("bread")
	r.together(
		EditProfileField{Username: "alice", Field: "location", Value: "Oslo"},
		EditProfileField{Username: "alice", Field: "name", Value: "Alice Jones"})
	r.together(
		CreateList{ListID: home, Username: "alice", Name: "At home"},
		CreateList{ListID: work, Username: "alice", Name: "At work"})
	r.together(
		ShareList{Username: "alice", ListID: home, ToUsername: "bob"},
		ShareList{Username: "alice", ListID: home, ToUsername: "carol"})
	r.together(
		AddTodo{ListID: home, TodoID: milk, Content: "milk"},
		AddTodo{ListID: home, TodoID: milk, Content: "milk"})
	r.do(AddTodo{ListID: home, TodoID: eggs, Content: "eggs"})
	r.together(
		EditTodo{ListID: home, TodoID: milk, Field: "completed", Value: true},
		AddTodo{ListID: home, TodoID: bread, Content: "bread"})
	r.together(
		MoveTodo{ListID: home, TodoID: bread, Index: 0},
		EditTodo{ListID: home, TodoID: bread, Field: "content", Value: "rye bread"})
	r.together(DeleteTodo{ListID: home, TodoID: milk}, DeleteTodo{ListID: home, TodoID: eggs})
	r.together(
		RemoveList{ListID: home, Username: "alice"},
		RemoveList{ListID: home, Username: "bob"},
		RemoveList{ListID: home, Username: "carol"})
	r.together(
		RemoveList{ListID: garden, Username: "alice"},
		CreateList{ListID: garden, Username: "bob", Name: "Fresh"})
}

// appendAll appends records concurrently over a slow network. The appends start r.gap apart, without waiting for
// earlier responses. appendAll returns the responses in the order of the records.
func (r *run) appendAll(records ...any) []any {
	r.t.Slow(time.Second)
	var futures []*Future
	for _, record := range records {
		r.depot = r.depotOf(record)
		futures = append(futures, r.c.Depot("TodoAppModule", r.depot).AppendAsync(r.t.Context(), record))
		if r.gap > 0 {
			r.t.Pass(r.gap)
		}
	}
	var responses []any
	for _, f := range futures {
		acks, err := f.Wait(r.t.Context())
		r.t.NoError(concurrentCheck, err)
		responses = append(responses, acks["core"])
	}
	r.t.Slow(0)
	return responses
}

// The together method appends commands concurrently, and then checks the PStates. It skips the test if the learner has
// not yet been asked to implement all of these commands.
func (r *run) together(commands ...any) {
	if !r.describeAll(commands...) {
		return
	}
	r.appendAll(commands...)
	for _, c := range commands {
		r.command = c
		r.want.apply(c, r.names)
	}
	r.compareConcurrent()
}

// describeAll stores a description of the commands in r.what, for use in error messages.
//
// It returns false if an earlier check has failed, or if the current exercise does not cover one of the commands.
func (r *run) describeAll(commands ...any) bool {
	var described []string
	for _, c := range commands {
		if r.handler, r.what = describe(c, r.names); r.failed || !r.written() {
			return false
		}
		described = append(described, r.what)
	}
	r.what = strings.Join(described, " and ") + " were appended concurrently" + r.note
	return true
}

// registerTwice lets two people register one username concurrently. Either may win.
func (r *run) registerTwice(username string) {
	if r.failed {
		return
	}
	names := []string{"first " + username, "second " + username}
	responses := r.appendAll(r.registration(names[0], username, names[0]), r.registration(names[1], username, names[1]))
	r.handler, r.what = "CreateUser", "two people registered the username "+username+" concurrently"
	if responses[0] == nil && responses[1] == nil {
		r.failed = true
		r.t.Check(concurrentCheck, func(k *grade.C) {
			k.Fail("both-registered", "After %s, neither of them got an error. %s", r.what, atomicity)
		})
		return
	}
	winner := names[0]
	if responses[0] != nil {
		winner = names[1]
	}
	r.registration(winner, username, winner)
	r.command = CreateUser{Username: username, Name: winner}
	r.want.apply(r.command, r.names)
	r.compareConcurrent()
}

func (r *run) compareConcurrent() {
	r.way = concurrent
	r.compare("")
	r.way = unchecked
}
