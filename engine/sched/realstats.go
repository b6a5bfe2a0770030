package sched

import (
	"context"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// lastStats holds the most recent statistics of a task thread.
type lastStats struct {
	mu      sync.Mutex
	last    task.Stats
	pending chan struct{} // closed on the next report; nil if no request is pending
}

func (t *lastStats) report(s task.Stats) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.last = s
	close(t.pending)
	t.pending = nil
}

// requestStats requests the thread's Stats, and returns a channel that is closed when the Stats have arrived. If a
// request is already pending, the caller shares it, so requests do not pile up while the thread is blocked.
func (w *threadLoop) requestStats() <-chan struct{} {
	t := &w.stats
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.pending == nil {
		t.pending = make(chan struct{})
		defer w.push(&task.Measure{Task: w.th.ID, Report: t.report, Queue: task.ReadQueue})
	}
	return t.pending
}

// Stats implements Pool. It asks every thread for a new report, and waits for up to timeout. If a thread does not
// answer in time, or has already been blocked for that long, its previous report is used.
func (g *realPool) Stats(timeout time.Duration) []task.Stats {
	var pending []<-chan struct{}
	for _, w := range g.here {
		pending = append(pending, w.requestStats())
	}
	out := make([]task.Stats, len(g.here))
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	for i, w := range g.here {
		deadline := ctx.Done()
		if w.th.TurnDuration() > timeout {
			deadline = expired
		}
		late := false
		select {
		case <-pending[i]:
		case <-deadline:
			select {
			case <-pending[i]:
			default:
				late = true
			}
		}
		w.stats.mu.Lock()
		out[i] = w.stats.last
		w.stats.mu.Unlock()
		w.mu.Lock()
		out[i].Waiting += len(w.in)
		w.mu.Unlock()
		out[i].Thread, out[i].Late = w.th.ID, late
		if late {
			w.addRunningTurn(&out[i])
		}
	}
	return out
}

// expired is a closed channel, used as a deadline that has already expired.
var expired = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// addRunningTurn adds the elapsed time of the thread's current turn to stats. The thread cannot report this time itself
// until the turn ends.
func (w *threadLoop) addRunningTurn(stats *task.Stats) {
	if stats.Storing, stats.For = w.isCommitting(), w.th.TurnDuration(); stats.Storing {
		stats.Stored.Sum += stats.For
		return
	}
	stats.Ran.Sum += stats.For
	doing := w.th.Busy()
	stats.Doing = &doing
}
