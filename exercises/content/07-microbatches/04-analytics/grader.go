//go:build exercise

package main

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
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
		a.lists(stop, CreateList{home, "alice", "home"}, CreateList{work, "bob", "work"}, AddTodo{home, milk, "milk"},
			AddTodo{home, eggs, "eggs"}, MoveTodo{home, eggs, 0}, AddTodo{work, bread, "bread"}, MoveTodo{home, milk, 0})
		// Check that a second microbatch in the same minute adds to the counts.
		a.lists(stop, AddTodo{work, id(9), "tea"}, MoveTodo{home, milk, 1})
		a.users(ShareList{"alice", home, "bob"})
		// Advance the clock to ten seconds before the end of a minute.
		t.Pass(5*time.Minute - time.Duration(NowMillis()%minute-50_000)*time.Millisecond)
		a.lists(stop, MoveTodo{home, milk, 1}, EditTodo{home, milk, "completed", true}, DeleteTodo{home, milk},
			EditTodo{work, bread, "content", "rye bread"}, MoveTodo{home, eggs, 0}, RemoveList{home, "bob"},
			RemoveList{home, "alice"}, CreateList{id(8), "bob", "later"}, RemoveList{work, "bob"})
		if a.failed {
			return
		}
		if stop > 0 {
			continue
		}
		for _, offset := range []int64{0, minute - 1} { // the first and the last millisecond of a minute
			t.Pass(time.Duration(2*minute-NowMillis()%minute+offset) * time.Millisecond)
			a.lists(0, CreateList{id(10 + int(offset%2)), "alice", "on time"})
		}
		// Test a microbatch that crosses a minute boundary. To make that almost certain, run several microbatches just
		// before the end of a minute, on a slow network.
		a.slow = true
		for i := range 6 {
			t.Pass(2*time.Minute - time.Duration(NowMillis()%minute)*time.Millisecond - slowest)
			var commands []any
			for n := range 4 {
				commands = append(commands, CreateList{id(20 + 10*i + n), "alice", "more"})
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
	// replaced is the minute and the command type of a count that was overwritten, or nil.
	replaced []any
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
	hops := a.t.Hops()
	a.begun = hops[len(hops)-1].Event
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
	}
	a.t.NoError("the commands are counted", err)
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
		if a.replaced != nil {
			k.About(module, "$$telemetry", grade.TaskOf(a.replaced[0], tasks), a.replaced...)
		}
		k.Equal(got, want, "$$telemetry has the wrong counts for a minute in which %d commands arrived.", came)
	})
}

func (a *app) diagnose(from, to int64, got, want map[string]int, stopped bool) {
	var ws []grade.Write
	for _, w := range a.t.Writes("$$telemetry") {
		if w.Event > a.begun {
			ws = append(ws, w)
		}
	}
	if len(ws) == 0 {
		a.t.Diagnose("nothing-counted", "Nothing was written to $$telemetry. For each command, get its type, compute the "+
			"minute, hop to that minute's task and increment the count.")
		return
	}
	if a.t.DiagnoseSign("name", "location", "createdAtMillis", "registrationID", "lists", "items", "owners", "content",
		"completed") {
		return
	}
	w := ws[0]
	switch key, _ := w.Path[0].(int64); {
	case key > 1_000_000_000_000:
		a.t.DiagnoseAt(w.At, w.Event, "each-millisecond", "Your code counts the commands under the key %d, which is a time "+
			"in milliseconds, so almost every command gets its own count.", key)
		return
	case key < from/2 || key > 2*to:
		a.t.DiagnoseAt(w.At, w.Event, "another-unit", "Your code counts the commands under the key %d, but the current "+
			"minute is %d. A minute is 60,000 milliseconds.", key, to)
		return
	case key == to+1 || key == from-1 && key != a.launched:
		a.t.DiagnoseAt(w.At, w.Event, "next-minute", "Your code counts the commands in minute %d, but they arrived in "+
			"minute %d.",
			key, to)
		return
	case (key < from || key > to) && key != a.launched:
		a.t.DiagnoseAt(w.At, w.Event, "another-minute", "Your code counts the commands under the key %d, but they arrived "+
			"in minute %d. The minute is the time in milliseconds divided by 60,000, rounded down.", key, to)
		return
	case key < from || key > to:
		a.t.DiagnoseAt(w.At, w.Event, "time-of-definition", "Your code counts the commands in minute %d, but they arrived "+
			"in minute %d. A Go function such as NowMillis() is called only once, when the module is defined.", key, to)
		return
	}
	for _, w := range ws {
		if home := grade.TaskOf(w.Path[0], tasks); w.Task != home {
			a.strayed(w, home)
			return
		}
	}
	if stopped {
		a.t.Diagnose("not-dropped", "%s", notDropped)
		return
	}
	if at, event := invokedInside(a.t, a.begun, 1); event > 0 {
		a.t.DiagnoseAt(at, event, "invoked-inside", "Your code counts commands more than once. This Invoke runs more "+
			"than once per microbatch, and emits all the commands each time.")
		return
	}
	for _, w := range ws {
		for _, of := range sorted(want) {
			before, _ := grade.Field(w.Old, of).(int64)
			if after, _ := grade.Field(w.New, of).(int64); before > 1 && after < before {
				a.replaced = L{w.Path[0], of}
				a.t.DiagnoseAt(w.At, w.Event, "replaced", "The count for command type %s in this minute was %d, and later "+
					"commands overwrote it with %d.", of, before, after)
				return
			}
		}
	}
	most := 0
	for _, n := range got {
		most = max(most, n)
	}
	for _, of := range sorted(want) {
		switch {
		case got["nil"] > 0:
			a.t.Diagnose("taken-apart", "Your code counts the commands under the key nil instead of their type. The type "+
				"is not a field of a command.")
		case got[of] > want[of]:
			a.t.Diagnose("another-step", "The count for %s should be %d, but it is %d. Each command must add 1 to the "+
				"existing count.", of, want[of], got[of])
		case got[of] == 0:
			a.t.Diagnose("a-type-missing", "The command type %s was not counted; expected a count of %d.", of, want[of])
		case most == 1:
			a.t.Diagnose("not-added-up", "Every command type has a count of 1. Each command must add to the existing count.")
		}
	}
}

func sorted(m map[string]int) []string {
	var out []string
	for k := range m {
		out = append(out, k)
	}
	sort.Strings(out)
	return out
}

// strayed tells the learner why the write w stored a count on the wrong task. The home argument is the correct task.
func (a *app) strayed(w grade.Write, home int) {
	// Set "last" to the latest hop to w.Task. Set "above" to the latest hop before the Invoke statement.
	var last, above grade.Hop
	invoked := false
	for _, h := range a.t.Hops() {
		if h.Event <= a.begun || h.Event > w.Event {
			continue
		}
		invoked = invoked || strings.HasPrefix(h.Why, "records of")
		if !invoked {
			above = h
		} else if h.To == w.Task {
			last = h
		}
	}
	key, isText := last.Key.(string)
	hashed, isNumber := last.Key.(int64)
	switch {
	case last.Why == "GlobalPartition":
		a.t.DiagnoseAt(w.At, w.Event, "on-task-0", "Your code writes the count on task 0, but clients read it from task "+
			"%d, the task for that minute.", home)
	case last.Why == "HashPartition" && isText && strings.Contains("CreateList AddTodo EditTodo MoveTodo DeleteTodo "+
		"RemoveList", key):
		a.t.DiagnoseAt(w.At, w.Event, "hashed-by-type", "Your code writes the count on task %d, the task for the command "+
			"type, but clients read the count from task %d. The top-level key of $$telemetry is the minute, so partition by "+
			"the minute.", w.Task, home)
	case last.Why == "HashPartition" && isNumber && a.slow:
		a.t.DiagnoseAt(last.At, last.Event, "minute-turned", "The minute changed during a hop. The command hopped to the "+
			"task for minute %d but was counted in minute %v. Clients read this count from task %d. Each call of "+
			`ops.NowMillis() reads the clock again, so compute the minute only once.`, hashed, w.Path[0], home)
	case last.Event > 0 && !strings.HasPrefix(last.Why, "records of"):
		a.t.DiagnoseAt(last.At, last.Event, "hashed-by-another", "This hop goes to task %d, but clients read the count "+
			"from task %d, the task for that minute.", w.Task, home)
	case above.Event > 0:
		a.t.DiagnoseAt(above.At, above.Event, "hop-before-invoke", "Your code writes the count on task %d, where the "+
			"command was appended, but clients read it from task %d. The hop before Invoke has no effect, because Invoke "+
			"always emits each command on the task that stores the command.", w.Task, home)
	default:
		a.t.DiagnoseAt(w.At, w.Event, "counted-at-the-list", "Your code writes the count on task %d, where the command was "+
			"appended. But clients read the count from task %d, the task for that minute.", w.Task, home)
	}
}

// The fails method diagnoses a microbatch that keeps failing.
func (a *app) fails(err error) {
	e := grade.Inspect(err)
	for _, m := range []struct {
		matches   bool
		code, why string
	}{
		{e.Got == "Double", "no-whole-number",
			"The minute must be an integer (a Long), but it is a Double."},
		{e.Code == "schema-key" && e.Want == "Long" && e.Got == "String", "keys-swapped",
			"The keys in your template are swapped. The top-level key of $$telemetry must be the minute, and the types must " +
				"be nested under it."},
		{e.Want == "MapSchema(String, Long)", "no-types",
			"Each minute must have a map from command type to count, not a single number."},
		{e.Code == "schema-key" && e.Want == "String", "whole-command",
			"The keys under each minute must be type names, but this key is something else, such as the whole command. " +
				`ops.TypeName("*command") returns the name of the type.`},
	} {
		if m.matches {
			a.t.Diagnose(m.code, "%s", m.why)
			return
		}
	}
}

// manyCommands checks that the module also counts duplicate commands and commands that have no effect. It sends them
// over several simulated days.
func manyCommands(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), TodoAppModule, Launch{Tasks: tasks, Threads: 2}))
	commands := []any{
		CreateList{id(1), "alice", ""}, AddTodo{id(1), id(2), ""}, EditTodo{id(1), id(2), "completed", false},
		MoveTodo{id(1), id(2), -1}, RemoveList{id(3), "nobody"}, AddTodo{id(3), id(4), "no such list"},
	}
	deletions := []int{plenty, 1, 2, 3, 4}
	var minutes []int64
	for day, n := range deletions {
		t.Together(c, TodoAppModule, func() {
			t.Pass(24*time.Hour + time.Duration(day)*time.Minute - time.Duration(NowMillis()%minute)*time.Millisecond)
			minutes = append(minutes, NowMillis()/minute)
			feed(t, c.Depot(module, "*listDepot"), slices.Concat(commands, commands)...)
			for range n {
				feed(t, c.Depot(module, "*listDepot"), DeleteTodo{id(1), id(2)})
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
	{Code: "each-millisecond", Text: "Divide by 60,000 to get the minute."},
	{Code: "next-minute", Text: "Divide the time by 60,000 and discard the remainder. Do not round up or add an offset."},
	{Code: "time-of-definition", Text: "Use ops.NowMillis() instead, which reads the clock each time the statement " +
		"runs."},
	{Code: "replaced", Text: "Increment the existing count instead of replacing it."},
	{Code: "taken-apart", Text: `Use Out("*command") to bind the whole command.`},
	{Code: "another-step", Text: "Use aggs.Count."},
	{Code: "a-type-missing", Text: "Use ops.TypeName, which returns the type name of any command, even if that type " +
		"is added to the app later."},
	{Code: "not-added-up", Text: "Use aggs.Count to increment it."},
	{Code: "on-task-0", Text: "Either hop to the minute's task with HashPartition, or declare $$telemetry as Global " +
		"so that task 0 stores all minutes."},
	{Code: "minute-turned", Text: `Bind the minute with Out("*minute"), and use that variable for both the hop and ` +
		"the key."},
	{Code: "hashed-by-another", Text: "Pass the minute to HashPartition."},
	{Code: "hop-before-invoke", Text: "Put the hop after Invoke instead."},
	{Code: "no-whole-number", Text: "Use ops.Quot, which discards the remainder."},
	{Code: "no-types", Text: "Nest another M in the template."},
}

// newUser returns a CreateUser. In an app from an early release, that type has no registration ID.
func newUser(registration UUIDValue, username, name string) any {
	command := CreateUser{Username: username, Name: name}
	if with, err := TransformIn(command, Must("registrationID"), TermVal(registration)); err == nil {
		return with
	}
	return command
}
