//go:build exercise

package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const (
	tasks   = 4
	module  = "TodoAppModule"
	minute  = 60_000
	slowest = 19 * time.Second
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	for _, stop := range []int{0, 8} {
		a := &app{t: t, c: t.Cluster()}
		a.launched = NowMillis() / minute
		err := a.c.Launch(t.Context(), TodoAppModule, Launch{Tasks: tasks, Threads: 2})
		t.NoError("the module launches", err)
		if !a.listens() {
			return
		}
		home, work, milk, eggs, bread := id(1), id(2), id(3), id(4), id(5)
		a.users(newUser(id(6), "alice", "Alice"), newUser(id(7), "bob", "Bob"))
		a.lists(stop, createList(home, "alice", "home"), createList(work, "bob", "work"), addTodo(home, milk, "milk"),
			addTodo(home, eggs, "eggs"), moveTodo(home, eggs, 0), addTodo(work, bread, "bread"), moveTodo(home, milk, 0))
		// Check that a second microbatch in the same minute adds to the counts.
		a.lists(stop, addTodo(work, id(9), "tea"), moveTodo(home, milk, 1))
		a.users(shareList("alice", home, "bob"))
		// Advance the clock to ten seconds before the end of a minute.
		t.Pass(5*time.Minute - time.Duration(NowMillis()%minute-50_000)*time.Millisecond)
		a.lists(stop, moveTodo(home, milk, 1), editTodo(home, milk, "completed", true), deleteTodo(home, milk),
			editTodo(work, bread, "content", "rye bread"), moveTodo(home, eggs, 0), removeList(home, "bob"),
			removeList(home, "alice"), createList(id(8), "bob", "later"), removeList(work, "bob"))
		if a.failed {
			return
		}
		if stop > 0 {
			continue
		}
		for _, offset := range []int64{0, minute - 1} { // the first and the last millisecond of a minute
			t.Pass(time.Duration(2*minute-NowMillis()%minute+offset) * time.Millisecond)
			a.lists(0, createList(id(10+int(offset%2)), "alice", "on time"))
		}
		// Test a microbatch that crosses a minute boundary. To make that almost certain, run several microbatches just
		// before the end of a minute, on a slow network.
		a.slow = true
		for i := range 6 {
			t.Pass(2*time.Minute - time.Duration(NowMillis()%minute)*time.Millisecond - slowest)
			var commands []any
			for n := range 4 {
				commands = append(commands, createList(id(20+10*i+n), "alice", "more"))
			}
			if a.lists(0, commands...); a.failed {
				return
			}
		}
	}
	if t.Shares(tasks, "$$telemetry") && t.Separately(manyCommands) {
		ask(t)
	}
}

// ask checks the multiple-choice question, after the other checks have passed.
func ask(t *grade.T) {
	t.Check("the answer to AfterThePause is correct", func(k *grade.C) {
		k.Choose("AfterThePause", AfterThePause, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "Every command is counted. Now answer the question by setting AfterThePause."},
			{Name: "WhenTheyCame", Text: WhenTheyCame, Code: "time-of-the-command",
				Why: "ops.NowMillis() returns the time at which a command is processed. These commands are processed after the " +
					"pause. A command does not contain the time at which it was appended. To count commands by the time of the " +
					"append, the client would have to include a timestamp in each command."},
			{Name: "WhenCounted", Text: WhenCounted},
			{Name: "Nowhere", Text: Nowhere, Code: "lost-in-the-pause",
				Why: "A depot keeps its records. After the pause, the analytics topology resumes where it stopped and processes " +
					"all the waiting records."},
		})
	})
}

// listens reports whether "analytics" is a microbatch topology that consumes *listDepot.
func (a *app) listens() bool {
	info, err := a.c.MicrobatchInfo(a.t.Context(), module, "analytics")
	listens := false
	for _, p := range info.Partitions {
		listens = listens || p.Depot == "*listDepot"
	}
	a.t.Check("the analytics topology reads the list commands", func(k *grade.C) {
		if err != nil {
			k.Fail("not-a-microbatch", "The module no longer has a microbatch topology named analytics. A stream topology can "+
				"count a command twice after a crash. The lower latency of a stream topology does not help here, because no "+
				"client waits for the counts.")
		} else if !listens {
			k.Fail("other-depot", "The list commands are appended to *listDepot, but the analytics topology has no source for "+
				"that depot.")
		}
	})
	return listens
}

func id(n int) UUIDValue { return UUIDValue{15: byte(n)} }

// app holds the grader's state: the expected counts, and a test cluster that runs the to-do app.
type app struct {
	t *grade.T
	c *Cluster
	// begun marks the start of the current microbatch in the journal. It is the event ID of the preceding hop.
	begun int64
	// until is the minute (NowMillis() / minute) in which the module finished counting the latest commands.
	until int64
	// want maps each command type to its expected count, for the most recently appended commands.
	want   map[string]int
	slow   bool // whether the simulated network delays each hop
	failed bool

	launched int64 // the minute in which the module was launched
}

func (a *app) append(depot string, command any) {
	_, err := a.c.Depot(module, depot).Append(a.t.Context(), command)
	a.t.NoError("commands can be appended", err)
}

func (a *app) users(commands ...any) {
	for _, command := range commands {
		a.append("*userDepot", command)
	}
}

// The lists method appends commands to *listDepot, and has one microbatch process them all. If stop is not 0, a crash
// is injected before the event with that number.
func (a *app) lists(stop int, commands ...any) {
	if a.failed {
		return
	}
	ctx := a.t.Context()
	info, err := a.c.MicrobatchInfo(ctx, module, "analytics")
	a.t.NoError("the topology can be paused", errors.Join(err, a.c.PauseMicrobatch(ctx, module, "analytics")))
	from, want := NowMillis()/minute, map[string]int{}
	if from == a.until {
		want = a.want
	}
	for _, command := range commands {
		a.append("*listDepot", command)
		want[TypeName(command)]++
	}
	// Mark the current position in the journal, so that diagnoses ignore earlier hops. Those hops are not part of the
	// microbatch under test.
	if hops := a.t.Hops(); len(hops) > 0 {
		a.begun = hops[len(hops)-1].Event
	}
	from = NowMillis() / minute
	count := func() {
		err = errors.Join(a.c.ResumeMicrobatch(ctx, module, "analytics"),
			a.c.WaitForMicrobatch(ctx, module, "analytics", int(info.Records)+len(commands)))
	}
	if a.slow {
		a.t.Slow(slowest)
	}
	stopped := false
	if stop == 0 {
		count()
	} else {
		stopped = a.t.Interrupted(stop, count)
	}
	a.t.Slow(0)
	if err != nil {
		a.fails(err)
		a.t.NoError("the commands are counted", err)
	}
	a.until, a.want = NowMillis()/minute, want
	a.look(from, a.until, want, stopped)
}

// look checks the command counts in $$telemetry. For each command type, the total over the minutes in [from, to] must
// match want. The stopped argument is true if the grader injected a crash.
func (a *app) look(from, to int64, want map[string]int, stopped bool) {
	got := map[string]int{}
	for m := from; m <= to; m++ {
		v, err := a.c.PState(module, "$$telemetry").SelectOne(a.t.Context(), Key(m))
		a.t.NoError("$$telemetry can be read", err)
		types, _ := v.(map[any]any)
		for of, n := range types {
			count, _ := n.(int64)
			got[fmt.Sprint(of)] += int(count)
		}
	}
	name := "each command is counted in its minute"
	switch {
	case stopped:
		name += ", even after a crash"
	case a.slow:
		name += ", even if the minute changes"
	}
	if !Equal(got, want) {
		a.failed = true
		a.diagnose(from, to, got, want, stopped)
	}
	came := 0
	for _, n := range want {
		came += n
	}
	a.t.Check(name, func(k *grade.C) {
		k.Equal(got, want, "$$telemetry has the wrong counts for a minute in which %d commands arrived.", came)
	})
}

func (a *app) diagnose(from, to int64, got, want map[string]int, stopped bool) {
	var ws []grade.Write
	for _, w := range a.t.Writes("$$telemetry") {
		if w.Event > a.begun && len(w.Path) > 0 {
			ws = append(ws, w)
		}
	}
	if len(ws) == 0 {
		a.t.Diagnose("nothing-counted", "The latest commands did not change any minute in $$telemetry.")
		return
	}
	if a.t.DiagnoseSign("name", "location", "createdAtMillis", "registrationID", "lists", "items", "owners", "content",
		"completed") {
		return
	}
	if key, ok := ws[0].Path[0].(int64); ok && (key < from || key > to) {
		a.t.DiagnoseAt(ws[0].At, ws[0].Event, a.wrongMinute(key, from, to), "Your code writes to $$telemetry[%d], but the "+
			"commands arrived in minute %d. The minute is ops.NowMillis() divided by 60,000, rounded down. That operation "+
			"reads the grader's simulated clock each time the statement runs.", key, from)
		return
	}
	for m := from; m <= to; m++ {
		if diagnoseWrongTask(a.t, "$$telemetry", m, a.begun, func(h grade.Hop) string { return a.strayed(m, h) }) {
			return
		}
	}
	if stopped {
		a.t.Diagnose("not-dropped", "%s", notDropped)
		return
	}
	if diagnoseNestedInvoke(a.t, a.begun, 1) {
		return
	}
	for _, of := range slices.Sorted(maps.Keys(want)) {
		if got[of] == want[of] {
			continue
		}
		fact := fmt.Sprintf("The count for %s in this minute must be %d, but it is %d.", of, want[of], got[of])
		for _, w := range ws {
			before, _ := grade.Field(w.Old, of).(int64)
			if after, _ := grade.Field(w.New, of).(int64); before > 1 && after < before {
				a.t.DiagnoseAt(w.At, w.Event, "replaced", "%s A write lowered it from %d.", fact, before)
			}
		}
		switch _, counted := got[of]; {
		case got["nil"] > 0:
			a.t.Diagnose("taken-apart", `Your code counts commands under "nil" instead of the name of their type.`)
		case !counted:
			a.t.Diagnose("a-type-missing", "$$telemetry has no count for %s in this minute.", of)
		case got[of] > want[of]:
			a.t.Diagnose("another-step", "%s", fact)
		case got[of] == 1:
			a.t.Diagnose("not-added-up", "%s", fact)
		}
		return
	}
}

// wrongMinute returns the code for a key of $$telemetry that is outside the range [from, to].
func (a *app) wrongMinute(key, from, to int64) string {
	switch {
	case key/minute >= from && key/minute <= to:
		return "each-millisecond"
	case key < from/2 || key > 2*to:
		return "another-unit"
	case key == a.launched:
		return "time-of-definition"
	case key == to+1 || key == from-1:
		return "next-minute"
	}
	return "another-minute"
}

// strayed returns the code for a count of the minute m that was written on the wrong task, after the given hop.
func (a *app) strayed(m int64, hop grade.Hop) string {
	key, _ := hop.Key.(string)
	switch {
	case hop.Why == "GlobalPartition":
		return "on-task-0"
	case a.want[key] > 0:
		return "hashed-by-type"
	case a.slow && Equal(hop.Key, m-1):
		return "minute-turned"
	case !isInvokeHop(hop):
		return "hashed-by-another"
	case hopsBeforeInvoke(a.t, a.begun):
		return "hop-before-invoke"
	}
	return "counted-at-the-list"
}

// The fails method diagnoses a microbatch that keeps failing.
func (a *app) fails(err error) {
	const shape = "$$telemetry maps each minute (a Long) to a map from type name (a String) to count (a Long)."
	switch e := grade.Inspect(err); {
	case e.Code == "schema-key" && e.Got == "Double":
		a.t.Diagnose("no-whole-number", shape)
	case e.Code == "schema-key" && e.Want == "Long" && e.Got == "String":
		a.t.Diagnose("keys-swapped", shape)
	case e.Want == "MapSchema(String, Long)":
		a.t.Diagnose("no-types", shape)
	case e.Code == "schema-key" && e.Want == "String":
		a.t.Diagnose("whole-command", shape)
	}
}

// manyCommands checks that the module also counts duplicate commands and commands that have no effect. It sends them
// over several simulated days.
func manyCommands(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), TodoAppModule, Launch{Tasks: tasks, Threads: 2}))
	commands := []any{
		createList(id(1), "alice", ""), addTodo(id(1), id(2), ""), editTodo(id(1), id(2), "completed", false),
		moveTodo(id(1), id(2), -1), removeList(id(3), "nobody"), addTodo(id(3), id(4), "no such list"),
	}
	deletions := []int{plenty, 1, 2, 3, 4}
	var minutes []int64
	for day, n := range deletions {
		t.Together(c, TodoAppModule, func() {
			t.Pass(24*time.Hour + time.Duration(day)*time.Minute - time.Duration(NowMillis()%minute)*time.Millisecond)
			minutes = append(minutes, NowMillis()/minute)
			feed(t, c.Depot(module, "*listDepot"), slices.Concat(commands, commands)...)
			for range n {
				feed(t, c.Depot(module, "*listDepot"), deleteTodo(id(1), id(2)))
			}
		})
		t.Settle()
	}
	m := comparison{t, "every command is counted, and old minutes are kept",
		"Commands arrived on five days. Some were repeated, and some had no effect on the lists."}
	for day, n := range deletions {
		m.stored(c.PState(module, "$$telemetry"), "$$telemetry", minutes[day],
			M{"CreateList": 2, "AddTodo": 4, "EditTodo": 2, "MoveTodo": 2, "RemoveList": 2, "DeleteTodo": n})
	}
}

var remedies = []grade.Advice{
	{Code: "time-of-definition", Text: "The stored key is the minute of the launch. ops.NowMillis() reads the " +
		"clock each time a statement runs."},
	{Code: "taken-apart", Text: "The type belongs to the whole command, and is not one of its fields."},
	{Code: "on-task-0", Text: "Either hop to the minute's task with HashPartition, or declare $$telemetry as Global " +
		"so that task 0 stores all minutes."},
	{Code: "minute-turned", Text: "The command hopped to the task of the previous minute. Compute the minute once, and " +
		"use it for both the hop and the key."},
	{Code: "hashed-by-another", Text: "Partition by the minute alone, which is the top-level key."},
	{Code: "hop-before-invoke", Text: "Invoke emits each command on the task that stores it, so a partitioner must " +
		"come between Invoke and the write."},
	{Code: "no-whole-number", Text: "ops.Quot divides two integers and discards the remainder."},
	{Code: "hashed-by-type", Text: "The write runs on the task of the command's type. Partition by the minute instead."},
}

// newUser returns a CreateUser. In an app from an early release, that type has no registration ID.
func newUser(registration UUIDValue, username, name string) any {
	command := CreateUser{Username: username, Name: name}
	if with, err := TransformIn(command, Must("registrationID"), TermVal(registration)); err == nil {
		return with
	}
	return command
}

var (
	createList = constructor(CreateList{}, "listID", "username", "name")
	shareList  = constructor(ShareList{}, "username", "listID", "toUsername")
	addTodo    = constructor(AddTodo{}, "listID", "todoID", "content")
	editTodo   = constructor(EditTodo{}, "listID", "todoID", "field", "value")
	moveTodo   = constructor(MoveTodo{}, "listID", "todoID", "index")
	deleteTodo = constructor(DeleteTodo{}, "listID", "todoID")
	removeList = constructor(RemoveList{}, "listID", "username")
)

// constructor returns a function that creates a command from the values of its given fields. The learner may have
// added fields, which stay zero, or renamed one, which is then found by its position.
func constructor(zero any, given ...string) func(values ...any) any {
	return func(values ...any) any {
		declared, err := SelectIn(zero, MapKeys)
		command := zero
		for i := 0; i < len(given) && err == nil; i++ {
			var key any = given[i]
			if !slices.Contains(declared, key) && len(declared) == len(given) {
				key = declared[i]
			}
			command, err = TransformIn(command, Must(key), TermVal(values[i]))
		}
		if err != nil {
			panic(err)
		}
		return command
	}
}
