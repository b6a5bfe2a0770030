package client

import (
	"context"
	"errors"
	"iter"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// routeTable routes a module's messages to the worker processes that currently serve the module. A change of workers
// creates a new routeTable.
type routeTable struct {
	m     *module
	place *Place
	prog  *task.Program
	// conns holds the connections, indexed by worker number. The entry of an unavailable worker is nil.
	conns []*workerConn
	// The silent slice holds the connections to workers that have not sent their first message yet. Messages for those
	// workers are queued.
	silent []*workerConn
	// The deduplicates flag is set if all workers can detect a retried append and avoid storing it twice.
	deduplicates bool
	// workerLeaving is set when a worker has reported that it is being replaced.
	workerLeaving atomic.Bool
}

var _ task.Sender = (*routeTable)(nil)

// available yields the connections to the available workers.
func (v *routeTable) available() iter.Seq[*workerConn] {
	return func(yield func(*workerConn) bool) {
		for _, w := range v.conns {
			if w != nil && !yield(w) {
				return
			}
		}
	}
}

func (v *routeTable) unusable() bool {
	if v.workerLeaving.Load() || slices.ContainsFunc(v.silent, (*workerConn).responsive) {
		return true
	}
	for w := range v.available() {
		w.mu.Lock()
		gone := w.closeErr
		w.mu.Unlock()
		if gone != nil {
			return true
		}
	}
	return false
}

// outdated reports whether the route table should be rebuilt. This is the case if the table is unusable, if a worker
// that never responded has disconnected, or if the module's workers have changed.
func (v *routeTable) outdated() bool {
	if v.unusable() || slices.ContainsFunc(v.silent,
		func(w *workerConn) bool { return w != nil && !w.connectedTo(w.instance, w.Worker) }) {
		return true
	}
	ctx, cancel := context.WithTimeout(v.m.c.alive, queueCheckInterval)
	defer cancel()
	place, err := v.m.c.locator.Place(ctx, v.m.name, 0)
	return err == nil && v.movedTo(place)
}

// movedTo reports whether the module has moved: p lists a different instance or different workers than this route
// table.
func (v *routeTable) movedTo(p *Place) bool {
	return p.Instance != v.place.Instance || !slices.Equal(p.Workers, v.place.Workers)
}

// follow watches the module's list of workers, and invalidates v when the list changes.
func (v *routeTable) follow() {
	version := v.place.Version
	for n := 0; v.m.c.alive.Err() == nil && !v.unusable(); n++ {
		place, err := v.m.c.locator.Place(v.m.c.alive, v.m.name, version)
		switch {
		case errors.Is(err, engine.ErrModuleNotFound):
			v.m.shutDown(err)
			return
		case err != nil:
			backOff(v.m.c.alive, n)
		case v.movedTo(place):
			v.m.invalidate(v)
			return
		default:
			version, n = place.Version, 0
		}
	}
}

// drain waits up to a second for pending responses on the connections that the next route table does not reuse. The old
// workers may reject requests, and waiting lets the client resend those requests in their original order.
//
// If the module is replicated, an old leader may be frozen or unreachable, and never respond. So after the timeout,
// drain closes the connections to the old instance, which makes the pending requests retry.
func (v *routeTable) drain(next *routeTable) {
	waits := func(w *workerConn) bool { return w != nil && !slices.Contains(next.conns, w) && w.conn.Load().Waits() }
	for end := time.Now().Add(time.Second); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if !slices.ContainsFunc(v.conns, waits) {
			return
		}
	}
	for _, w := range v.conns {
		if v.place.Replicas != nil && w != nil && w.instance != next.place.Instance {
			w.end(task.ErrCrashed)
		}
	}
}

// end closes all of the route table's worker connections with the given error.
func (v *routeTable) end(why error) {
	for _, w := range slices.Concat(v.conns, v.silent) {
		if w != nil {
			w.end(why)
		}
	}
}

// forward sends a message to its worker. If the message was built for another instance of the module, forward first
// translates its depot and PState numbers, which can differ between instances.
func (v *routeTable) forward(w queuedMessage) {
	if w.table.place.Instance != v.place.Instance {
		if err := task.Readdress(w.m, engine.HeirOf(v.m.name, w.table.prog, v.prog)); err != nil {
			task.Refuse(w.m, err)
			return
		}
		w.table = v
	}
	way := v.conns[v.prog.Layout(len(v.conns)).WorkerOfTask(w.m.Dest())]
	if way == nil {
		v.m.park(v, w)
		return
	}
	if err := v.identify(&w, way); err != nil {
		task.Refuse(w.m, err)
		return
	}
	if watch, ok := w.m.(*task.Watch); ok {
		if feed, ok := watch.Feed.(engine.RemoteFeed); ok {
			feed.SentOver(way.link.Connected)
		}
	}
	task.Redirect(w.m, func(was task.Reply) task.Reply { return &reply{v, w, was} })
	way.conn.Load().Send(w.m)
}

// reply wraps the caller's task.Reply to add retries. If a worker did not process the message, the wrapper resends it
// to that worker's replacement.
type reply struct {
	v  *routeTable
	w  queuedMessage
	to task.Reply
}

// Answer implements task.Reply.
func (r *reply) Answer(v any, err error) {
	if err == nil {
		r.to.Answer(v, nil)
		return
	}
	var at *task.Stored
	m := r.w.m
	switch {
	case errors.As(err, &at):
		depot := slices.IndexFunc(r.v.prog.Depots, func(d task.Depot) bool { return d.Name == at.Depot && d.Mirror == nil })
		r.v.workerLeaving.Store(true)
		r.v.m.resend(r.v, queuedMessage{table: r.v, seq: r.w.seq,
			m: &task.Await{Task: at.Partition, Depot: depot, Offset: at.Offset, Reply: r.to}})
	case errors.Is(err, task.ErrMoved), isOutcomeUnknown(err) && (!task.Stores(m) || r.w.call.retry(err)):
		if errors.Is(err, task.ErrMoved) {
			r.v.workerLeaving.Store(true)
		}
		task.Redirect(m, func(task.Reply) task.Reply { return r.to })
		r.v.m.resend(r.v, r.w)
	default:
		r.to.Answer(nil, err)
	}
}

// isOutcomeUnknown reports whether err means that the outcome of a request is unknown.
func isOutcomeUnknown(err error) bool {
	return errors.Is(err, task.ErrLost) || errors.Is(err, task.ErrCrashed)
}

// Send implements task.Sender.
func (v *routeTable) Send(m task.Message) { v.m.send(v, m) }
