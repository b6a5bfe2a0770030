package sched

import (
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// stuck is how long a turn may take until somebody is told. Only a Go function in dataflow takes so long: the most
// common one asks the cluster, which waits for the thread that runs the function.
const stuck = 10 * time.Second

// ErrEndless is that of a Leave while a Go function in dataflow does not return: that ends only with its process.
var ErrEndless = errors.New("a Go function in dataflow has not returned")

// lookForStuck tells of threads whose turn has not ended since it looked before, once for each turn.
func (g *realPool) lookForStuck() {
	alive := false
	for _, w := range g.here {
		w.mu.Lock()
		alive = alive || !w.stopped
		tell := !w.waiting && !w.stopped && !w.stores() && w.seen == w.turns && w.told < w.turns
		if w.seen = w.turns; tell {
			w.told = w.turns
		}
		w.mu.Unlock()
		if tell && g.env.Print != nil {
			busy := w.th.Busy()
			do := "Calling the cluster from a function in dataflow causes a deadlock: read with Select instead, or run the " +
				"function with Async"
			if busy.Migrating != "" {
				do = "Fix the function and update the module; the migration resumes if its ID is unchanged"
			}
			g.env.Print(fmt.Sprintf("module %s: a Go function in dataflow has been running for %v and is blocking its task "+
				"thread (%v). %s\n", g.env.Program.Name, stuck, busy, do))
		}
	}
	if alive {
		g.watch.Reset(stuck)
	}
}

// Busy returns what holds the threads whose turn does not end within a time. It takes as long as the longest turn that
// runs, up to that time.
func (g *realPool) Busy(within time.Duration) []task.Busy {
	held := map[*threadLoop]int{} // with the turn that runs
	for _, w := range g.here {
		if turn := w.turn(); turn > 0 {
			held[w] = turn
		}
	}
	end := time.Now().Add(within)
	young := func() bool { // else all have run for so long already
		for w := range held {
			if w.th.TurnDuration() <= within {
				return true
			}
		}
		return false
	}
	for pause := time.Millisecond; young() && time.Now().Before(end); pause *= 2 {
		time.Sleep(min(pause, time.Until(end)))
		maps.DeleteFunc(held, func(w *threadLoop, turn int) bool { return w.turn() != turn })
	}
	var out []task.Busy
	for _, w := range g.here {
		if held[w] > 0 && !w.stores() {
			out = append(out, w.th.Busy())
		}
	}
	return out
}

// stores reports whether the dataflow of the turn has ended: what then takes time is the disk.
func (w *threadLoop) stores() bool { return w.fate.Load() == counts }

// turn is the number of the turn that runs, 0 for none.
func (w *threadLoop) turn() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.waiting || w.emptied {
		return 0
	}
	return w.turns
}
