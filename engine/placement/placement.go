// Package placement determines which thread runs a task, and which worker runs a thread.
//
// Tasks, threads and workers are numbered from 0, and both assignments are round-robin. With 8 tasks, 4 threads and 2
// workers, task 7 runs on thread 3, which runs in worker 1.
//
// Do not change the formulas: they are part of the wire protocol and of the stored format. Clients, workers and
// conductors each compute the placement independently, and a worker's store contains only the data of its own tasks.
package placement

import "iter"

// Layout holds a module's numbers of tasks, threads and workers. Fields that a method does not need may be zero. For
// example, ThreadOf needs only Threads.
type Layout struct {
	Tasks, Threads, Workers int
}

// ThreadOf returns the thread that runs a task.
func (l Layout) ThreadOf(task int) int { return task % l.Threads }

// TasksOf yields the tasks of a thread in ascending order.
func (l Layout) TasksOf(thread int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for task := thread; task < l.Tasks; task += l.Threads {
			if !yield(task) {
				return
			}
		}
	}
}

// IndexInThread returns a task's position among the tasks of its thread, from 0.
func (l Layout) IndexInThread(task int) int { return task / l.Threads }

// MaxTasksPerThread returns the largest number of tasks that one thread runs.
func (l Layout) MaxTasksPerThread() int { return (l.Tasks + l.Threads - 1) / l.Threads }

// WorkerOf returns the worker that runs a thread.
func (l Layout) WorkerOf(thread int) int { return thread % l.Workers }

// WorkerOfTask returns the worker that runs a task.
func (l Layout) WorkerOfTask(task int) int { return l.WorkerOf(l.ThreadOf(task)) }
