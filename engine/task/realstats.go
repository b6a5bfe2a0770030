package task

import (
	"context"
	"sync"
	"time"
)

// lastStats is the last Tally of a thread, for those who ask.
type lastStats struct {
	mu    sync.Mutex
	last  Stats
	asked chan struct{} // closed with the next answer; nil when nobody has asked for it
}

// ask returns what is closed when the thread of the worker has answered.
func (w *threadLoop) ask() <-chan struct{} {
	t := &w.stats
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.asked == nil {
		t.asked = make(chan struct{})
		defer w.push(&measure{w.th.ID, t})
	}
	return t.asked
}

// Stats returns what the threads of this process have counted. One that does not answer within a time is Late; it is
// not waited for when that has passed already.
func (g *realPool) Stats(within time.Duration) []Stats {
	var asked []<-chan struct{}
	for _, w := range g.here {
		asked = append(asked, w.ask())
	}
	out := make([]Stats, len(g.here))
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	for i, w := range g.here {
		over := ctx.Done()
		if w.th.TurnDuration() > within {
			over = passed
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
			out[i].late(w)
		}
	}
	return out
}

// passed is a time that is over.
var passed = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// late completes what a thread that does not answer had counted with what it does.
func (t *Stats) late(w *threadLoop) {
	if t.Storing, t.For = w.stores(), w.th.TurnDuration(); t.Storing {
		t.Stored.Sum += t.For
		return
	}
	t.Ran.Sum += t.For
	doing := w.th.Busy()
	t.Doing = &doing
}
