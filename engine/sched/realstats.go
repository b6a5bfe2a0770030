package sched

import (
	"context"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// lastStats holds the Stats that a thread reported last.
type lastStats struct {
	mu    sync.Mutex
	last  task.Stats
	asked chan struct{} // closed on the next report; nil if no request is pending
}

func (t *lastStats) report(s task.Stats) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.last = s
	close(t.asked)
	t.asked = nil
}

// ask requests the thread's Stats, and returns a channel that is closed when they have arrived. At most one request is
// pending, however long the thread is blocked.
func (w *threadLoop) ask() <-chan struct{} {
	t := &w.stats
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.asked == nil {
		t.asked = make(chan struct{})
		defer w.push(&task.Measure{Task: w.th.ID, Report: t.report})
	}
	return t.asked
}

// Stats implements Pool. It does not wait for a thread whose turn has already lasted longer than the given duration.
func (g *realPool) Stats(within time.Duration) []task.Stats {
	var asked []<-chan struct{}
	for _, w := range g.here {
		asked = append(asked, w.ask())
	}
	out := make([]task.Stats, len(g.here))
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	for i, w := range g.here {
		over := ctx.Done()
		if w.th.TurnDuration() > within {
			over = expired
		}
		late := false
		select {
		case <-asked[i]:
		case <-over:
			select {
			case <-asked[i]:
			default:
				late = true
			}
		}
		w.stats.mu.Lock()
		out[i] = w.stats.last
		w.stats.mu.Unlock()
		w.mu.Lock()
		out[i].Waiting = len(w.in)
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

// addRunningTurn adds the turn in progress to t, the thread's last reported Stats. It is used when a long turn keeps
// the thread from reporting fresh Stats.
func (w *threadLoop) addRunningTurn(t *task.Stats) {
	if t.Storing, t.For = w.isCommitting(), w.th.TurnDuration(); t.Storing {
		t.Stored.Sum += t.For
		return
	}
	t.Ran.Sum += t.For
	doing := w.th.Busy()
	t.Doing = &doing
}
