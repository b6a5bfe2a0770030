package sched

import (
	"errors"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// simWatch is a simulated client's subscription to a PState value. If the value's thread crashes, the subscription is
// renewed when the thread restarts. As in a real cluster, the client does not notice the crash.
type simWatch struct {
	g     *simPool
	watch task.Watch // watch.Feed points to this simWatch
	reply task.Reply
	lost  bool // the watch was lost in a crash
	// After a change of leader, a new simWatch takes over. The old simWatch is marked as replaced, and ignores all
	// further answers.
	replaced bool
}

// Answer implements Reply.
func (w *simWatch) Answer(v any, err error) {
	if w.replaced {
		return
	}
	if errors.Is(err, task.ErrCrashed) {
		w.lost = true
		return
	}
	if err != nil {
		delete(w.g.watches, w.watch.ID)
	}
	w.reply.Answer(v, err)
}

// trackWatch records which watches are open, so that they can be restored after a simulated crash. The caller must send
// the returned message instead of m. The two differ only for a Watch, whose answers the simulator must intercept.
func (g *simPool) trackWatch(m task.Message) task.Message {
	switch m := m.(type) {
	case *task.Watch:
		w := &simWatch{g: g, watch: *m, reply: m.Feed}
		// After a module update, the watch already has a simWatch around its reply. Do not wrap it twice.
		if old, ok := m.Feed.(*simWatch); ok {
			w.reply = old.reply
		}
		w.watch.Feed = w
		g.watches[m.ID] = w
		return &w.watch
	case *task.Unwatch:
		if !m.Resync {
			delete(g.watches, m.ID)
		}
	}
	return m
}

// rewatch restores the watches that thread th lost in a crash.
//
// It calls th directly, because a message might never arrive. Messages are delivered only when the program advances the
// simulation, and reading a proxy does not advance it.
func (g *simPool) rewatch(th *task.Thread) {
	for _, id := range slices.Sorted(maps.Keys(g.watches)) {
		if w := g.watches[id]; w.lost && g.env.Program.ThreadOf(w.watch.Task) == th.ID {
			w.lost = false
			// The thread modifies its Watch during a module update, so give it a copy.
			watch := w.watch
			th.Inspect(&watch)
		}
	}
}
