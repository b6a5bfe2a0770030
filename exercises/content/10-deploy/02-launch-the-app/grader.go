//go:build exercise

package main

import "github.com/ramaworkshop/ramaworkshop/exercises/grade"

func Grade(t *grade.T) {
	d, ok := look(t)
	if !ok {
		return
	}
	ok = false
	t.Check("the app has the requested tasks, threads and workers", func(k *grade.C) {
		m := d.app
		if w := d.away(); w != nil {
			k.Fail("worker-away", "A worker on %s is not running (its state is %s). To restart the stopped nodes, run:%s",
				w.Node, w.State, up)
			return
		}
		// A later exercise scales the app to 4 threads and 3 workers. Accept that too, so that this exercise still
		// passes afterward.
		if d.scaled() && m.Tasks == 4 && m.Threads == 4 && len(m.Workers) == 3 {
			ok = true
			return
		}
		if m.Tasks != 4 || m.Threads != 2 || len(m.Workers) != 2 {
			keep := ""
			if m.Tasks == 4 {
				keep = "\nTo keep its data instead, run:\n  ramaworkshop scale --module TodoAppModule --threads 2 --workers 2"
			}
			k.Fail("other-numbers", "The app's task, thread and worker counts are %d, %d and %d; expected 4, 2 and 2. Without "+
				"flags, a launch uses 4 tasks, 1 thread and 1 worker. If the app has no data yet, destroy it and launch it "+
				"again:%s%s%s",
				m.Tasks, m.Threads, len(m.Workers), destroy, launch, keep)
			return
		}
		ok = true
	})
	// Check that the cluster runs the learner's file from the remove-list exercise. Skip this check if the module has
	// been updated, because later exercises deploy other versions.
	if updated, _ := d.updated(); !ok || !updated && !d.runsFile("06-todo-app/remove-list") {
		return
	}
	t.Check("you know which number cannot be changed", func(k *grade.C) {
		k.Choose("Fixed", Fixed, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The app is running. To finish, answer the question in your file by setting Fixed."},
			{Name: "Tasks", Text: Tasks},
			{Name: "Threads", Text: Threads, Code: "threads-change",
				Why: "The number of threads can be changed, because threads only run tasks. With more threads, each thread runs " +
					"fewer tasks, and no data moves to a different partition."},
			{Name: "Workers", Text: Workers, Code: "workers-change",
				Why: "Workers are the processes that run the threads. The number of workers can be changed, because a thread can " +
					"move to another worker. When a thread moves, its tasks and their data move with it."},
		})
	})
}
