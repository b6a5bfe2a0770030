package client

import (
	"errors"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// This file keeps the appends to a partition in order when workers change. Within one route table, they all take the
// same path, on links that keep their order. A new table sends nothing until every append that went to a dropped
// connection has been answered or queued again, and then sends the queue in its original order.

// isOrdered reports whether m is an append that must keep its place.
func isOrdered(m task.Message) bool {
	a := task.AppendOf(m)
	return a != nil && a.Reply != nil
}

// admit counts an append in w.appends. It returns false if the connection has been dropped.
func (w *workerConn) admit() bool {
	w.appends.Add(1)
	if w.dropped.Load() {
		w.appends.Add(-1)
		return false
	}
	return true
}

// release is called after a message that was meant for w has been answered, queued again or sent to another worker.
func (w *workerConn) release(msg queuedMessage) {
	if msg.ordered {
		w.appends.Add(-1)
	}
}

// drainTimeout is how long the client waits for the next reply on a dropped connection.
const drainTimeout = time.Second

var errReplaced = errors.New("the worker was replaced")

// drain waits for the replies on the connections that the next route table drops.
//
// A link may be slow, and a replicated module's old leader may be hung or unreachable. On timeout, drain closes such
// connections, which forces a retry.
func (v *routeTable) drain(next *routeTable) {
	var dropped []*workerConn
	for w := range v.available() {
		if !slices.Contains(next.conns, w) {
			w.dropped.Store(true)
			dropped = append(dropped, w)
		}
	}
	var before int64
	for lastReply := time.Now(); ; {
		appends, waits := int64(0), false
		timedOut := time.Since(lastReply) >= drainTimeout
		for _, w := range dropped {
			w.releaseHeld()
			if timedOut && (v.place.Replicas != nil || w.appends.Load() > 0) {
				w.close(errReplaced)
			}
			appends, waits = appends+w.appends.Load(), waits || w.conn.Load().Waits()
		}
		if appends == 0 && (timedOut || !waits) {
			return
		}
		if appends != before {
			before, lastReply = appends, time.Now()
		}
		if !sleep.For(v.m.c.ctx, time.Millisecond) {
			v.close(task.ErrClosed)
			return
		}
	}
}

// redirect sends an append to the partition that a task has chosen for it. A task's answers arrive in order, so the
// appends to that partition keep theirs.
func (r *retryingReply) redirect(to task.Located) {
	w, m := r.msg, r.table.m
	a := task.ClientAppend(w.m)
	a.Task, a.Key, a.Reply = to.Task, to.Key, r.caller
	w.m = a
	m.mu.Lock()
	m.dispatch(&m.waiting, w, m.active)
}
