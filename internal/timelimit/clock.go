package timelimit

import (
	"context"
	"runtime/metrics"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// sampleInterval is how often the limits and the state of the goroutines are checked.
const sampleInterval = 25 * time.Millisecond

var (
	// idleTime estimates how long all goroutines have been blocked, in nanoseconds. It grows only while a limit exists.
	idleTime atomic.Int64
	// active holds the limits of this process. One goroutine runs sample as long as there are any.
	active struct {
		sync.Mutex
		limits []*limit
	}
)

// A reading is the state of the clocks at one moment.
type reading struct {
	wall time.Time
	used time.Duration // CPU time plus idle time
}

func read() reading { return reading{time.Now(), cpuTime() + time.Duration(idleTime.Load())} }

// since returns the time charged between two readings. Parallel work, such as garbage collection, can make the CPU time
// exceed the wall-clock time.
func (r reading) since(start reading) time.Duration {
	return min(r.wall.Sub(start.wall), r.used-start.used)
}

func watch(l *limit) {
	active.Lock()
	defer active.Unlock()
	if active.limits = append(active.limits, l); len(active.limits) == 1 {
		go sample()
	}
}

func sample() {
	for more := true; more; more = expire() {
		start := time.Now()
		time.Sleep(sampleInterval)
		if idle() {
			// If the sleep took much longer than requested, the process was suspended or had no CPU.
			idleTime.Add(int64(min(time.Since(start), 2*sampleInterval)))
		}
	}
}

// expire cancels the limits that are used up, and reports whether any limit remains.
func expire() bool {
	active.Lock()
	defer active.Unlock()
	active.limits = slices.DeleteFunc(active.limits, func(l *limit) bool {
		if l.remaining() <= 0 {
			l.stop(context.DeadlineExceeded)
		}
		return l.Err() != nil
	})
	return len(active.limits) > 0
}

// idle reports whether the caller is the only goroutine that can run. It checks several times, because the runtime also
// counts a thread that is briefly looking for work as running.
func idle() bool {
	samples := []metrics.Sample{
		{Name: "/sched/goroutines/running:goroutines"},
		{Name: "/sched/goroutines/runnable:goroutines"},
	}
	for range 3 {
		if metrics.Read(samples); samples[0].Value.Uint64()+samples[1].Value.Uint64() <= 1 {
			return true
		}
		time.Sleep(time.Millisecond)
	}
	return false
}
