package browse

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"
)

// ErrSilent is the error of a task that has not answered in time.
var ErrSilent = errors.New("no answer")

const (
	// maxWait is the time after which a request is abandoned.
	maxWait = 5 * time.Second
	// slowMemory is how long quick answers leave the timeout of a task long, because cheap and costly reads alternate.
	slowMemory         = 15 * time.Second
	maxConcurrentReads = 256
)

// Timeouts keeps an unavailable task from delaying every read, and still lets a slow one answer. A request that is late
// continues in the background, and its task gets no other until it ends. If it succeeds, the next one gets more time.
// A nil *Timeouts waits until the context ends.
type Timeouts struct {
	// Usual is how long to wait for a task that has not been slow. If it is 0, no request is sent.
	Usual time.Duration

	mu    sync.Mutex
	tasks map[int]*taskTimes
}

type taskTimes struct {
	pending int
	since   time.Time     // from when requests have been pending without an answer
	latency time.Duration // of the slowest recent answer, which arrived at slowAt
	slowAt  time.Time
}

// begin returns how long to wait for a new request to a task. If that is positive, the caller must call end.
func (t *Timeouts) begin(task int) (wait time.Duration, end func(error)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.tasks == nil {
		t.tasks = map[int]*taskTimes{}
	}
	times, began := cmp.Or(t.tasks[task], &taskTimes{}), time.Now()
	t.tasks[task] = times
	if times.pending == 0 {
		times.since = began
	}
	if wait = max(t.Usual, 2*times.latency) - began.Sub(times.since); wait > 0 {
		times.pending++
	}
	return wait, func(err error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		times.pending--
		if err != nil {
			times.latency = 0
			return
		}
		times.since = time.Now()
		if took := time.Since(began); took > times.latency/2 || time.Since(times.slowAt) > slowMemory {
			times.latency, times.slowAt = took, times.since
		}
	}
}

// An answer is the result of a request to a task.
type answer[T any] struct {
	task  int
	value T
	err   error
}

// ask sends a request to one task.
func ask[T any](ctx context.Context, t *Timeouts, task int, request func(context.Context, int) (T, error)) answer[T] {
	silent := answer[T]{task: task, err: ErrSilent}
	run := func(ctx context.Context) answer[T] {
		v, err := request(ctx, task)
		if err != nil && ctx.Err() != nil {
			return silent
		}
		return answer[T]{task, v, err}
	}
	if ctx.Err() != nil {
		return silent
	} else if t == nil {
		return run(ctx)
	}
	wait, end := t.begin(task)
	if wait <= 0 {
		return silent
	}
	done := make(chan answer[T], 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), max(maxWait, t.Usual))
		defer cancel()
		a := run(ctx)
		end(a.err)
		done <- a
	}()
	select {
	case a := <-done:
		return a
	case <-ctx.Done():
	case <-time.After(wait):
	}
	return silent
}

// askAll sends a request to each task concurrently.
func askAll[T any](
	ctx context.Context, t *Timeouts, tasks []int, request func(context.Context, int) (T, error),
) []answer[T] {
	answers, slots := make([]answer[T], len(tasks)), make(chan struct{}, maxConcurrentReads)
	var wg sync.WaitGroup
	for i, task := range tasks {
		slots <- struct{}{}
		wg.Go(func() {
			answers[i] = ask(ctx, t, task, request)
			<-slots
		})
	}
	wg.Wait()
	return answers
}
