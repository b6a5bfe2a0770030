package sched

import (
	"errors"
	"maps"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// simWatch is a client's watch in a simulation. If the watched thread crashes, the watch is registered again after the
// restart. This imitates a real cluster, which also hides the crash from the client's proxy.
type simWatch struct {
	g     *simPool
	watch task.Watch // watch.Feed points to this simWatch
	reply task.Reply
	lost  bool // the watch was lost in a crash
	// replaced is set when a new simWatch has been registered with a new leader in place of this one. This simWatch
	// then ignores all answers.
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

// trackWatch updates g.watches if m is a Watch or an Unwatch, and returns the message to send. A Watch is replaced by a
// copy, which sends its answers through a simWatch. Any other message is returned unchanged.
func (g *simPool) trackWatch(m task.Message) task.Message {
	switch m := m.(type) {
	case *task.Watch:
		w := &simWatch{g: g, watch: *m, reply: m.Feed}
		if old, ok := m.Feed.(*simWatch); ok { // unwrap a watch that was tracked before a module update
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

// rewatch restores the watches that thread th lost in a crash. It calls th directly, because a message might never
// arrive: messages are delivered only while the simulation runs, and reading a proxy does not run the simulation.
func (g *simPool) rewatch(th *task.Thread) {
	for _, id := range slices.Sorted(maps.Keys(g.watches)) {
		if w := g.watches[id]; w.lost && g.env.Program.ThreadOf(w.watch.Task) == th.ID {
			w.lost = false
			// Give the thread a copy, so that w.watch stays unchanged. A module update modifies the PState index in the
			// Watch that the thread holds.
			watch := w.watch
			th.Inspect(&watch)
		}
	}
}
