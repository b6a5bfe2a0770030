package sandbox

import (
	"runtime"
	"runtime/metrics"
	"strings"
	"sync/atomic"
	"time"
)

// lastMoments are how a program was just before its deadline.
type lastMoments struct {
	Mark   int64  // where it was last
	GoesOn bool   // it went from statement to statement
	Sleeps bool   // it was in time.Sleep
	Waits  string // the compiled function that it had called and that had not returned, "" for none
}

// look watches the program for a time. It takes the mark away: a statement that runs sets it again.
func (l *Link) look(during time.Duration) (m lastMoments) {
	m.Sleeps, m.Waits = jobWaits()
	m.Mark = atomic.SwapInt64(l.mark, 0)
	went := [2]bool{} // in each half of the time
	for begin := time.Now(); ; {
		time.Sleep(during / 40)
		half := int(2 * time.Since(begin) / max(during, 1))
		if half > 1 {
			break
		}
		if n := atomic.SwapInt64(l.mark, 0); n != 0 {
			m.Mark, went[half] = n, true
		}
	}
	atomic.CompareAndSwapInt64(l.mark, 0, m.Mark)
	m.GoesOn = went[0] && went[1]
	return m
}

// jobWaits tells of the job itself, which has the first goroutine.
func jobWaits() (sleeps bool, in string) {
	stacks := make([]byte, 1<<20)
	for g := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		if strings.HasPrefix(g, "goroutine 1 ") {
			return strings.HasPrefix(g, "goroutine 1 [sleep"), calledIn(g)
		}
	}
	return false, ""
}

// calledIn is the compiled function that interpreted code has called last, which it does by reflection.
func calledIn(stack string) (name string) {
	for l := range strings.Lines(stack) {
		if strings.HasPrefix(l, "reflect.Value.call(") {
			if strings.Contains(name, "/yaegi/") { // compiled code has called interpreted code, which is blocked itself
				return ""
			}
			return name
		}
		if i := strings.LastIndexByte(l, '('); i > 0 && !strings.HasPrefix(l, "\t") {
			name = l[:i]
		}
	}
	return ""
}

// busy reports whether another goroutine runs or could run, or writes to the parent, which may be slow to take
// it; otherwise all of them wait.
func busy(f *frames) bool {
	samples := []metrics.Sample{
		{Name: "/sched/goroutines/running:goroutines"},
		{Name: "/sched/goroutines/runnable:goroutines"},
	}
	const looks = 5
	n := 0
	for range looks {
		before := f.ended.Load()
		time.Sleep(2 * time.Millisecond)
		metrics.Read(samples)
		runs := samples[0].Value.Uint64()+samples[1].Value.Uint64() > 1 // one is this
		if runs || f.begun.Load() != before {
			n++
		}
	}
	return n > looks/2
}
