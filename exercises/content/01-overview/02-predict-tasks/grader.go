//go:build exercise

package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	ctx := t.Context()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, Clicks, Size))
	clicks, settings := c.Depot("Clicks", "*clicks"), c.Depot("Clicks", "*settings")
	info, err := clicks.Info(ctx)
	t.NoError("*clicks exists", err)
	settingsInfo, err := settings.Info(ctx)
	t.NoError("*settings exists", err)

	// Enough records that every task gets one, to see which thread it has.
	thread, perThread := -1, map[int]map[int]bool{}
	for i := 0; i < 100; i++ {
		_, err := clicks.Append(ctx, M{"n": i})
		t.NoError("records can be appended", err)
	}
	for _, r := range t.Records("*clicks") {
		if r.Task == 6 {
			thread = r.Thread
		}
		if perThread[r.Thread] == nil {
			perThread[r.Thread] = map[int]bool{}
		}
		perThread[r.Thread][r.Task] = true
	}

	t.Check("the module is unchanged", func(k *grade.C) {
		if Size != (Launch{Tasks: 8, Threads: 4, Workers: 2}) || info.Partitions != 8 || settingsInfo.Partitions != 1 {
			k.Fail("program-changed", "The module or its launch options were changed.")
		}
	})
	if Size.Tasks != 8 || Size.Threads != 4 {
		return // what the findings say is true of the module as it was
	}
	t.Check("partitions of *clicks", func(k *grade.C) {
		predicted(k, PartitionsOfClicks, info.Partitions, "partitions-are-tasks",
			"*clicks has one partition on each task, and there are 8 tasks. Threads and workers only run the tasks; they do "+
				"not affect how data is partitioned.")
	})
	t.Check("partitions of *settings", func(k *grade.C) {
		predicted(k, PartitionsOfSettings, settingsInfo.Partitions, "global-is-one",
			"*settings is declared Global, so it has a single partition, on task 0.")
	})
	t.Check("the thread of task 6", func(k *grade.C) {
		predicted(k, ThreadOfTask6, thread, "thread-is-modulo",
			"Task i is assigned to thread (i modulo the number of threads). For task 6, that is 6 modulo 4 = 2. A thread does "+
				"not get consecutive tasks: thread 0 runs tasks 0 and 4.")
	})
	t.Check("tasks per thread", func(k *grade.C) {
		predicted(k, TasksOfAThread, len(perThread[0]), "tasks-per-thread",
			"The 8 tasks are divided among 4 threads. Workers are the processes that contain the threads, so the number of "+
				"workers does not affect the answer.")
	})
}

func predicted(k *grade.C, prediction, actual int, code, why string) {
	if prediction == -1 {
		k.Fail("unanswered", "You have not made a prediction yet.")
		return
	}
	if prediction != actual {
		k.Fail(code, "You predicted %d, but the answer is %d. %s", prediction, actual, why)
	}
}

var remedies = []grade.Advice{
	{Code: "program-changed", Text: "Undo the changes so that your predictions can be checked. Once you have " +
		"passed the exercise, it stays passed and you can change anything you like."},
	{Code: "unanswered", Text: "Replace the -1."},
}
