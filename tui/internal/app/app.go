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
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// Module is the name of the to-do module.
const Module = "TodoAppModule"

var users = [2]string{"alice", "bob"}

// A command is a type of record, with its depot.
type command struct{ name, fields, depot string }

var (
	createUser  = command{"CreateUser", "RegistrationID Username Name", "*userDepot"}
	editProfile = command{"EditProfileField", "Username Field Value", "*userDepot"}
	createList  = command{"CreateList", "ListID Username Name", "*listDepot"}
	shareList   = command{"ShareList", "Username ListID ToUsername", "*userDepot"}
	addTodo     = command{"AddTodo", "ListID TodoID Content", "*listDepot"}
	editTodo    = command{"EditTodo", "ListID TodoID Field Value", "*listDepot"}
	moveTodo    = command{"MoveTodo", "ListID TodoID Index", "*listDepot"}
	deleteTodo  = command{"DeleteTodo", "ListID TodoID", "*listDepot"}
	removeList  = command{"RemoveList", "ListID Username", "*listDepot"}

	commands = []command{
		createUser, editProfile, createList, shareList, addTodo, editTodo, moveTodo, deleteTodo, removeList,
	}
)

// emptyNote returns a message if the command's handler is empty, and otherwise "". p may be nil. exercise is the ID
// of the open exercise.
func (c command) emptyNote(p *task.Program, exercise string) string {
	if p == nil || !p.Ignores(c.depot, c.name) {
		return ""
	}
	for _, e := range exercises.All().Exercises {
		if e.Handler == c.name && e.ID != exercise {
			return "The " + c.name + " handler is still empty. Write it in the exercise " + e.ID + "."
		}
	}
	return "The " + c.name + " handler is still empty. Write it and save the file."
}

// An action appends a command. args has a value for each field, which may be a typed or a freshID.
type action struct {
	label string
	command
	args []any
	// newOwner is the user who gets a list, or "".
	newOwner string
}

type (
	// typed stands for text that the user enters. It is always the last argument.
	typed struct {
		label, initial string
		isStored       bool // initial is a value to edit, and not a suggestion that typing replaces
	}
	// freshID stands for a new UUID.
	freshID struct{}
)

func (c command) action(label string, args ...any) action {
	return action{label: label, command: c, args: args}
}

// request returns the action as an input of the prompt. The input names the fields, because the learner declares their
// order.
func (a action) request(f form, s *Snapshot, names *idnames.Table) *prompt.Request {
	keys, args := strings.Fields(a.fields), slices.Clone(a.args)
	for i, q := range f.questions {
		if given := slices.Index(keys, q.field); given >= 0 {
			args[given] = f.answers[i]
		} else {
			keys, args = append(keys, q.field), append(args, f.answers[i])
		}
	}
	var fields, short []string
	for i, field := range keys {
		arg := args[i]
		if _, ok := arg.(freshID); ok {
			arg = s.newID()
		}
		literal := names.Apply(fmt.Sprint(arg))
		if text, ok := arg.(string); ok {
			literal = strconv.Quote(text)
		}
		fields = append(fields, field+": "+literal)
		// A simulation names every ID once it is used, but a cluster only those in the other panes.
		if id, ok := arg.(uuid.UUID); ok && literal == id.String() && !s.simulated() {
			literal = "…" + literal[len(literal)-shortIDLength:]
		}
		if len(args) > len(a.args) { // an added field can be at any position
			literal = field + ": " + literal
		}
		short = append(short, literal)
	}
	return &prompt.Request{
		Text: "append " + a.depot + " " + a.name + "{" + strings.Join(fields, ", ") + "}",
		Echo: "append " + a.name + "{" + strings.Join(short, ", ") + "}",
	}
}

// shortIDLength is the number of final digits that stand for an ID without a name. The first digits are a timestamp.
const shortIDLength = 4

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
