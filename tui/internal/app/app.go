// Package app presents the learner's to-do module as an app that two people use.
//
// [Read] takes a [Snapshot] with the bounded selects of an ordinary client, so data on the wrong task is as invisible
// as it would be to a customer. A [View] draws the snapshot and offers actions. The package never writes: an action is
// the text of an append, which the caller enters at the prompt.
package app

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Module is the name of the to-do module.
const Module = "TodoAppModule"

var users = [2]string{"alice", "bob"}

// A command is a type of record, with its depot and the exercise in which the learner writes its handler.
type command struct{ name, fields, depot, exercise string }

var (
	createUser  = command{"CreateUser", "RegistrationID Username Name", "*userDepot", "create-user"}
	editProfile = command{"EditProfileField", "Username Field Value", "*userDepot", "edit-profile-field"}
	createList  = command{"CreateList", "ListID Username Name", "*listDepot", "create-list"}
	shareList   = command{"ShareList", "Username ListID ToUsername", "*userDepot", "share-list"}
	addTodo     = command{"AddTodo", "ListID TodoID Content", "*listDepot", "add-todo"}
	editTodo    = command{"EditTodo", "ListID TodoID Field Value", "*listDepot", "edit-todo"}
	moveTodo    = command{"MoveTodo", "ListID TodoID Index", "*listDepot", "move-todo"}
	deleteTodo  = command{"DeleteTodo", "ListID TodoID", "*listDepot", "delete-todo"}
	removeList  = command{"RemoveList", "ListID Username", "*listDepot", "remove-list"}

	commands = []command{
		createUser, editProfile, createList, shareList, addTodo, editTodo, moveTodo, deleteTodo, removeList,
	}
)

// laterExercises extend the finished app, or run it on a cluster.
var laterExercises = []string{
	"analytics", "my-lists",
	"launch-the-app", "sign-up", "shopping", "lose-a-node", "first-update", "places", "more-workers",
	"replicate", "kill-the-leader", "partition-a-node", "replace-a-disk", "back-up",
}

// RunsIn reports whether an exercise runs the to-do module.
func RunsIn(e *exercises.Exercise) bool {
	isHandler := slices.ContainsFunc(commands, func(c command) bool { return c.exercise == e.ID })
	return !e.ThirdParty && (isHandler || slices.Contains(laterExercises, e.ID))
}

// emptyNote returns a message if the command's handler is empty, and otherwise "". p may be nil. exercise is the ID
// of the open exercise.
func (c command) emptyNote(p *task.Program, exercise string) string {
	if p == nil || !p.Ignores(c.depot, c.name) {
		return ""
	}
	if exercise == c.exercise {
		return "The " + c.name + " handler is still empty. Write it and save the file."
	}
	return "The " + c.name + " handler is still empty. Write it in the exercise " + c.exercise + "."
}

// An action appends a command. args has a value for each field, which may be a typed or a freshID.
type action struct {
	label string
	command
	args []any
}

type (
	// typed stands for text that the user enters. It is always the last argument.
	typed struct{ label, initial string }
	// freshID stands for a new UUID.
	freshID struct{}
)

func (c command) action(label string, args ...any) action { return action{label, c, args} }

// input returns the action as an input of the prompt. It names the fields, because the learner declares their order.
func (a action) input(text string, s *Snapshot) string {
	fields := strings.Fields(a.fields)
	for i, arg := range a.args {
		switch arg := arg.(type) {
		case typed:
			fields[i] += fmt.Sprintf(": %q", text)
		case string:
			fields[i] += fmt.Sprintf(": %q", arg)
		case freshID:
			fields[i] += ": " + s.newID().String()
		default:
			fields[i] += fmt.Sprint(": ", arg)
		}
	}
	return "append " + a.depot + " " + a.name + "{" + strings.Join(fields, ", ") + "}"
}

// idOffset grows with each ID for a simulation. Its steps are tiny beside the gap between two results of NewUUID().
var idOffset atomic.Uint64

const maxIDStep = 1 << 16

// newID returns an ID that belongs to neither user's task if possible, so that luck does not hide a missing hop. The
// input has the ID itself, because NewUUID() can return another one in a replay on changed code.
func (s *Snapshot) newID() uuid.UUID {
	tasks := s.program.Tasks
	for {
		id := uuid.Must(uuid.NewV7())
		if s.simulated() { // sort between the previous result of NewUUID() and the next
			id = s.lastID
			binary.BigEndian.PutUint64(id[8:], binary.BigEndian.Uint64(id[8:])+idOffset.Add(1+rand.Uint64N(maxIDStep)))
		}
		sharesTask := func(user string) bool { return value.TaskOf(user, tasks) == value.TaskOf(id, tasks) }
		if tasks <= len(users) || !slices.ContainsFunc(users[:], sharesTask) {
			return id
		}
	}
}
