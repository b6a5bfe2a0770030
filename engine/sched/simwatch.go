package sched

import (
	"errors"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// simWatch is a simulated client's subscription to a PState value. If the thread that serves it crashes, it subscribes
// again after the restart. The client does not notice the crash, just as in a real cluster.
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

// trackWatch keeps track of the open watches, so that they can be restored after a simulated crash. It returns the
// message to send in place of m. For a Watch, that is a copy whose answers pass through a simWatch. For any other
// message, it is m itself.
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
// It calls th directly instead of sending a message. A program that only reads its proxy never advances the simulation,
// so a message would stay undelivered.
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
