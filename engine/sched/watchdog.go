package sched

import (
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// The watchdog prints a warning if a thread is still blocked when its event has run for this long.
const stuck = 10 * time.Second

// ErrEndless is the error from Pool.Leave if dataflow is stuck in a call to a Go function. The only way to stop such a
// call is to exit the process.
var ErrEndless = errors.New("a Go function in dataflow has not returned")

// lookForStuck warns about threads that have been stuck in dataflow code for too long, once per incident. It
// reschedules itself until all threads have stopped, so it also works during shutdown.
func (g *realPool) lookForStuck() {
	alive, next := false, stuck
	for _, w := range g.here {
		w.mu.Lock()
		elapsed := w.th.TurnDuration()
		alive = alive || !w.stopped || elapsed > 0 && !w.emptied
		warn := elapsed >= stuck && !w.isCommitting() && w.told < w.turns
		if warn {
			w.told = w.turns
		}
		w.mu.Unlock()
		if elapsed < stuck {
			next = min(next, stuck-elapsed)
		} else {
			g.clock.raiseAlarm()
		}
		if warn && g.env.Print != nil {
			busy := w.th.Busy()
			advice := "Run slow functions with Async. If the function calls a cluster, the call may be waiting for " +
				"this thread: use DepotAppend or Select in the dataflow instead, or give the call's context a deadline"
			if busy.Migrating != "" {
				advice = "Fix the function and update the module; the migration resumes if its ID is unchanged"
			}
			g.env.Print(fmt.Sprintf("module %s: dataflow has been running for more than %v and is blocking its task "+
				"thread (%v). %s\n", g.env.Program.Name, stuck, busy, advice))
		}
	}
	if alive {
		g.watch.Reset(next)
	}
}

// Busy returns the events that have been running for longer than threshold. The call itself can take up to
// threshold, because it waits to see whether recently started events finish in time.
func (g *realPool) Busy(threshold time.Duration) []task.Busy {
	turns := map[*threadLoop]int{} // each thread's current turn
	for _, w := range g.here {
		if turn := w.currentTurn(); turn > 0 {
			turns[w] = turn
		}
	}
	deadline := time.Now().Add(threshold)
	anyBelowThreshold := func() bool {
		for w := range turns {
			if w.th.TurnDuration() <= threshold {
				return true
			}
		}
		return false
	}
	for pause := time.Millisecond; anyBelowThreshold() && time.Now().Before(deadline); pause *= 2 {
		time.Sleep(min(pause, time.Until(deadline)))
		maps.DeleteFunc(turns, func(w *threadLoop, turn int) bool { return w.currentTurn() != turn })
	}
	var out []task.Busy
	for _, w := range g.here {
		if turns[w] > 0 && !w.isCommitting() {
			out = append(out, w.th.Busy())
		}
	}
	return out
}

// isCommitting reports whether the thread has finished running its current events, and is now waiting for their writes
// to be stored.
func (w *threadLoop) isCommitting() bool { return w.fate.Load() == counts }

// currentTurn returns the sequence number of the turn (the group of events) that the thread is processing, or 0 if
// there is none.
func (w *threadLoop) currentTurn() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waiting || w.emptied {
		return 0
	}
	return w.turns
}
