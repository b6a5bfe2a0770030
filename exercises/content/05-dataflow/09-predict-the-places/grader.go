//go:build exercise

package main

import (
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// question is one of the predictions.
type question struct {
	name      string
	predicted int
	actual    int
	// original is what it is in the program as it was given out.
	original  int
	code, why string
}

func Grade(t *grade.T) {
	t.Quiet()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Notices, Size))
	run := func(n Notice) (delivered, counted int) {
		before := len(t.Printed())
		if _, err := c.Depot("Notices", "*notices").Append(t.Context(), n); err != nil {
			t.NoError("notices can be appended", err)
		}
		text := t.Printed()[before:]
		return strings.Count(text, "delivered on"), strings.Count(text, "counted on")
	}
	everyone, everyoneCounted := run(Notice{To: "everyone"})
	some, someCounted := run(Notice{To: "some", N: 3})
	none, noneCounted := run(Notice{To: "some", N: 0})
	alice, aliceCounted := run(Notice{To: "alice"})
	tasks := countingTasks(t.Printed())
	without := countingTasksWithout(t)
	for _, q := range []question{
		{"everyone: delivered", EveryoneDelivered, everyone, 8, "all-is-every-task",
			"AllPartition emits on each of the 8 tasks, so the statements after it run on every task."},
		{"everyone: counted", EveryoneCounted, everyoneCounted, 8, "global-gathers-nothing",
			"8 events reach GlobalPartition, one from each task, and each continues separately on task 0. A partitioner only " +
				"moves execution; it does not wait for other events or merge them."},
		{"some, 3: delivered", SomeDelivered, some, 3, "loop-emits-each-turn",
			"The loop emits when *i is 3, 2 and 1, and the statements after the loop run once for each emit. When *i is 0, " +
				"the loop ends without emitting."},
		{"some, 3: counted", SomeCounted, someCounted, 3, "each-emit-is-counted",
			"Each time the loop emits, all the statements after the loop run: the notice is delivered on the current task and " +
				"then counted on task 0."},
		{"some, 0: delivered", NoneDelivered, none, 0, "no-emit-nothing-below",
			"With N = 0, the loop ends in its first iteration without emitting, so the statements after it do not run."},
		{"some, 0: counted", NoneCounted, noneCounted, 0, "nothing-to-count",
			`The loop does not emit, so none of the statements after it run, including the one that prints "counted".`},
		{"alice: delivered", AliceDelivered, alice, 1, "hash-is-one-task",
			`No Case matches "alice", so the Default runs. HashPartition emits once, on the task that the name hashes to.`},
		{"alice: counted", AliceCounted, aliceCounted, 1, "one-hop-more",
			"The notice is delivered once. Execution then hops to task 0, where it is counted once."},
		{"tasks that count", CountingTasks, tasks, 1, "counts-on-task-0",
			"The statements after GlobalPartition always run on task 0, regardless of which task the event came from."},
		{"tasks that count without GlobalPartition", CountingTasksWithout, without, 8, "stays-where-it-is",
			"Without a partitioner, a statement runs on the same task as the previous statement, so each of the 8 tasks would " +
				"count its own delivery."},
	} {
		t.Check(q.name, func(k *grade.C) {
			switch {
			case q.actual != q.original:
				k.Fail("program-changed", "The program was changed and now behaves differently. Restore it so that your "+
					"predictions can be checked. After you pass the exercise, you can change anything without losing your progress.")
			case q.predicted == -1:
				k.Fail("unanswered", "You have not made a prediction yet. Replace the -1.")
			case q.predicted != q.actual:
				k.Fail(q.code, "You predicted %d, but the answer is %d. %s", q.predicted, q.actual, q.why)
			}
		})
	}
}

// countingTasks is on how many tasks a line "counted" was printed.
func countingTasks(printed string) int {
	tasks := map[string]bool{}
	for _, l := range strings.Split(printed, "\n") {
		if strings.HasPrefix(l, "counted on") {
			tasks[l] = true
		}
	}
	return len(tasks)
}

// countingTasksWithout runs what is left of the program for "everyone" without its last hop.
func countingTasksWithout(t *grade.T) int {
	m := Module("Without", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*notices", Random)
		topologies.Stream("notices").Source("*notices", "_",
			AllPartition(),
			ops.Println("counted on task", ops.CurrentTaskID()),
		)
	})
	c := t.Cluster()
	before := len(t.Printed())
	if err := c.Launch(t.Context(), m, Size); err != nil {
		t.NoError("a module without GlobalPartition launches", err)
	}
	if _, err := c.Depot("Without", "*notices").Append(t.Context(), 1); err != nil {
		t.NoError("a module without GlobalPartition runs", err)
	}
	return countingTasks(t.Printed()[before:])
}
