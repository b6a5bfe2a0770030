package placement

import (
	"slices"
	"testing"
)

// TestAssignments checks that the assignment of tasks to threads and workers never changes, because stored data depends
// on it. The layout is chosen so that the incorrect formula task%Workers would fail the test.
func TestAssignments(t *testing.T) {
	l := Layout{Tasks: 8, Threads: 3, Workers: 2}
	threads, workers := []int{0, 1, 2, 0, 1, 2, 0, 1}, []int{0, 1, 0, 0, 1, 0, 0, 1}
	for task := range l.Tasks {
		if thread, worker := l.ThreadOf(task), l.WorkerOfTask(task); thread != threads[task] || worker != workers[task] {
			t.Errorf("task %d: thread %d in worker %d, want %d in %d", task, thread, worker, threads[task], workers[task])
		}
	}
	for thread, want := range [][]int{{0, 3, 6}, {1, 4, 7}, {2, 5}} {
		if got := slices.Collect(l.TasksOf(thread)); !slices.Equal(got, want) {
			t.Errorf("thread %d: tasks %v, want %v", thread, got, want)
		}
		for i, task := range want {
			if got := l.IndexInThread(task); got != i || got >= l.MaxTasksPerThread() {
				t.Errorf("task %d: index %d of at most %d tasks, want %d", task, got, l.MaxTasksPerThread(), i)
			}
		}
	}
}
