package sched

import (
	"errors"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// simWatch is a simulated client's subscription to a PState value. It resubscribes automatically after a thread crash,
// so that the client notices nothing, as in a real cluster.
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

// trackWatch updates g.watches if m opens or closes a watch, so that open watches can be restored after a crash. The
// caller must send the returned message in place of m.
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

// rewatch restores the watches that thread th lost in a crash. It calls th directly, because the simulator delivers no
// messages while the program is only reading a watched value.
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
