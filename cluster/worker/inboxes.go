package worker

import (
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// requestBytes is the approximate memory overhead of a decoded request, beyond its encoded size.
const requestBytes = 256

// An inboxID identifies one queue of a task thread. Each has its own limit, so that a client's reads do not wait for
// another client's appends.
type inboxID struct {
	thread int
	queue  task.Queue
}

// inboxShares divides a thread's memory for requests among its queues, in eighths. Reads and queries are small.
var inboxShares = map[task.Queue]int{task.AppendQueue: 4, task.MirrorQueue: 2, task.ReadQueue: 1, task.QueryQueue: 1}

// inbox limits the total size of the client requests that wait in one queue of a task thread.
//
// To do so, it must know how far the thread has got, but tracking every request would be expensive. Instead, it puts an
// occasional marker in the queue. When the thread reaches a marker, all requests before it count as handled.
type inbox struct {
	queue task.Queue
	limit int64
	// received is the total size of all requests so far, in bytes. handled is the part of that total that the thread
	// has processed.
	received, handled atomic.Int64

	mu       sync.Mutex
	progress sync.Cond
	disabled bool
}

func newInbox(queue task.Queue, limit int) *inbox {
	i := &inbox{queue: queue, limit: int64(limit)}
	i.progress.L = &i.mu
	return i
}

// add counts a request of size bytes that was just delivered to a task. It blocks while the inbox is over its limit.
//
// To track the task's progress, add occasionally sends it a Measure message. The reply shows that all earlier requests
// have been handled.
func (i *inbox) add(size, taskID int, deliver func(task.Message)) {
	total, step := i.received.Add(int64(size)), i.limit/4
	if total/step != (total-int64(size))/step {
		deliver(&task.Measure{Task: taskID, Queue: i.queue, Report: func(task.Stats) { i.markHandled(total) }})
	}
	if total-i.handled.Load() <= i.limit {
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	for total-i.handled.Load() > i.limit && !i.disabled {
		i.progress.Wait()
	}
}

func (i *inbox) markHandled(total int64) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.handled.Store(max(total, i.handled.Load()))
	i.progress.Broadcast()
}

// disable turns off backpressure and unblocks waiting clients. It is called when the thread is about to stop.
func (i *inbox) disable() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.disabled = true
	i.progress.Broadcast()
}
