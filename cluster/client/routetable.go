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
	// unresponsive holds the connections to workers that have not sent their first message yet. Messages for those
	// workers are queued.
	unresponsive []*workerConn
	// workerLeaving is set when a worker has reported that it is being replaced.
	workerLeaving atomic.Bool
	// searching is set if a search was running while this table was in use. The table then sends no more appends, and is
	// replaced when the last search ends.
	searching atomic.Bool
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
	if v.searching.Load() && v.m.searches.Load() == 0 {
		return true
	}
	if v.workerLeaving.Load() || slices.ContainsFunc(v.unresponsive, (*workerConn).responsive) {
		return true
	}
	for w := range v.available() {
		w.mu.Lock()
		closeErr := w.closeErr
		w.mu.Unlock()
		if closeErr != nil {
			return true
		}
	}
	return false
}

// outdated reports whether the route table needs rebuilding. A rebuild is needed when the module's workers or their
// connections have changed.
func (v *routeTable) outdated() bool {
	if v.unusable() || slices.ContainsFunc(v.unresponsive,
		func(w *workerConn) bool { return w != nil && !w.connectedTo(w.instance, w.Worker) }) {
		return true
	}
	ctx, cancel := context.WithTimeout(v.m.c.ctx, queueCheckInterval)
	defer cancel()
	place, err := v.m.c.locator.Place(ctx, v.m.name, 0)
	return err == nil && v.differsFrom(place)
}

// differsFrom reports whether p lists a different instance or different workers than the route table.
func (v *routeTable) differsFrom(p *Place) bool {
	return p.Instance != v.place.Instance || !slices.Equal(p.Workers, v.place.Workers)
}

// watchWorkers watches the module's list of workers, and invalidates v when the list changes.
func (v *routeTable) watchWorkers() {
	version := v.place.Version
	for n := 0; v.m.c.ctx.Err() == nil && !v.unusable(); n++ {
		place, err := v.m.c.locator.Place(v.m.c.ctx, v.m.name, version)
		switch {
		case errors.Is(err, engine.ErrModuleNotFound):
			v.m.shutDown(err)
			return
		case err != nil:
			backOff(v.m.c.ctx, n)
		case v.differsFrom(place):
			v.m.invalidate(v)
			return
		default:
			version, n = place.Version, 0
		}
	}
}

// close closes all of the route table's worker connections with the given error.
func (v *routeTable) close(cause error) {
	for _, w := range slices.Concat(v.conns, v.unresponsive) {
		if w != nil {
			w.close(cause)
		}
	}
}

// readdress translates a message that was built for another instance of the module, because depot and PState IDs can
// differ between instances. If that fails, it refuses the message and returns false.
func (v *routeTable) readdress(w *queuedMessage) bool {
	if err := task.Readdress(w.m, engine.HeirOf(v.m.name, w.table.prog, v.prog)); err != nil {
		task.Refuse(w.m, err)
		return false
	}
	w.table = v
	return true
}

// forward sends a message to its worker. An append that was built for another instance of the module gets its partition
// from the current partitioner, unless an earlier attempt may have stored the record.
func (v *routeTable) forward(w queuedMessage) {
	if w.table == nil {
		m, err := w.caller().(engine.AsyncReply).Address(v.prog)
		if err != nil {
			task.Refuse(w.m, withOutcome(w.m, err))
			return
		}
		w.m, w.table = m, v
	}
	if v.needsSearch(w) {
		v.search(w)
		return
	}
	if w.table.place.Instance != v.place.Instance {
		if !v.readdress(&w) {
			return
		}
		if !w.call.mayBeStored() {
			m, err := v.prog.Reroute(w.m)
			if err != nil {
				task.Refuse(w.m, err)
				return
			}
			w.m = m
		}
	}
	conn := v.conns[v.prog.Layout(len(v.conns)).WorkerOfTask(w.m.Dest())]
	w.ordered = isOrdered(w.m)
	switch {
	case conn == nil, v.awaitsSearch(w), w.ordered && !conn.admit():
		v.m.park(v, w)
	case !conn.hold(v, w):
		v.transmit(conn, w)
	}
}

// transmit hands a message to a connection, unless its caller has stopped waiting.
func (v *routeTable) transmit(conn *workerConn, w queuedMessage) {
	if !w.dequeue() {
		task.Refuse(w.m, withOutcome(w.m, engine.ErrAbandoned))
		conn.release(w)
		return
	}
	w.since = time.Time{} // a later wait in the queue belongs to another outage
	v.setAppendID(&w)
	if watch, ok := w.m.(*task.Watch); ok {
		if feed, ok := watch.Feed.(engine.RemoteFeed); ok {
			feed.SentOver(conn.link.Connected)
		}
	}
	task.Redirect(w.m, func(caller task.Reply) task.Reply { return &retryingReply{v, conn, w, caller} })
	conn.conn.Load().Send(w.m)
}

// retryingReply wraps the caller's task.Reply to add retries. If a worker did not process the message, the message is
// resent to that worker's replacement.
type retryingReply struct {
	table  *routeTable
	conn   *workerConn
	msg    queuedMessage
	caller task.Reply
}

// Answer implements task.Reply.
func (r *retryingReply) Answer(v any, err error) {
	defer r.conn.release(r.msg)
	if to, ok := v.(task.Located); ok {
		r.redirect(to)
		return
	}
	if err == nil {
		r.caller.Answer(v, nil)
		return
	}
	var stored *task.Stored
	m := r.msg.m
	switch {
	case errors.As(err, &stored):
		depot := slices.IndexFunc(r.table.prog.Depots, func(d task.Depot) bool {
			return d.Name == stored.Depot && d.Mirror == nil
		})
		r.table.workerLeaving.Store(true)
		r.table.m.resend(r.table, queuedMessage{table: r.table, seq: r.msg.seq, m: &task.Await{
			Task: stored.Partition, Depot: depot, Offset: stored.Offset, Earlier: &stored.Partial, Reply: r.caller,
		}})
	case errors.Is(err, task.ErrMoved), isOutcomeUnknown(err) && r.mayRepeat(err):
		if errors.Is(err, task.ErrMoved) {
			r.table.workerLeaving.Store(true)
			r.msg.call.noteMoved()
		}
		task.Redirect(m, func(task.Reply) task.Reply { return r.caller })
		r.table.m.resend(r.table, r.msg)
	default:
		r.caller.Answer(nil, err)
	}
}

// mayRepeat reports whether to resend a request that got no answer.
func (r *retryingReply) mayRepeat(err error) bool {
	return !task.Stores(r.msg.m) || r.msg.call.allowRetry(err, time.Now().Add(-r.conn.link.Downtime()))
}

// isOutcomeUnknown reports whether a request that failed with err may still have taken effect.
func isOutcomeUnknown(err error) bool {
	return errors.Is(err, task.ErrLost) || errors.Is(err, task.ErrCrashed)
}

// Send implements task.Sender.
func (v *routeTable) Send(m task.Message) { v.m.send(v, m) }
