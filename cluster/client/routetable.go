package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/remote"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// routeTable routes a module's messages to the worker processes that currently serve the module. A change of workers
// creates a new routeTable.
type routeTable struct {
	m     *module
	place *Place
	prog  *task.Program
	// conns are the connections by worker number; nil for a worker that is unavailable.
	conns []*workerConn
	// silent are the connections to workers that have not responded yet. Messages for them wait.
	silent []*workerConn
	// leaves is set when one of the workers has said that another takes its place.
	leaves atomic.Bool
}

var _ task.Sender = (*routeTable)(nil)

// workerConn is the connection to one worker. It can outlive a routeTable and be reused by the next one.
type workerConn struct {
	Worker
	instance uint64
	link     *link.Link
	catalog  chan []byte   // the first message
	said     chan struct{} // closed when that has come, or never will
	hush     sync.Once     // closes it
	conn     atomic.Pointer[remote.Conn]
	prog     *task.Program

	// taking is held while messages are taken. early are those that came behind the catalog before it was read.
	taking sync.Mutex
	early  [][]byte
	begun  bool

	mu    sync.Mutex
	table *routeTable
	gone  error
}

// connect opens the links to the workers of a place. Those to processes that served before go on.
func (m *module) connect(ctx context.Context, place *Place, before *routeTable) (*routeTable, error) {
	v := &routeTable{m: m, place: place}
	// When the module moves meanwhile, nobody may ever answer here.
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	go func() {
		defer cancel()
		for n := 0; ctx.Err() == nil; n++ { // the node that is asked may be gone for a while, too
			if _, err := m.c.where.Place(ctx, m.name, place.Version); err == nil || errors.Is(err, engine.ErrModuleNotFound) {
				return
			}
			pause(ctx, n)
		}
	}()
	for i, w := range place.Workers {
		v.conns = append(v.conns, m.way(place.Instance, i, w, before))
	}
	if before != nil {
		for _, w := range before.silent {
			if w != nil && !slices.Contains(v.conns, w) {
				w.end(task.ErrCrashed)
			}
		}
	}
	m.hear(ctx, v)
	for w := range v.there() {
		if err := w.greeted(ctx); err != nil {
			for _, w := range slices.Concat(v.conns, v.silent) {
				if w != nil && (before == nil || !slices.Contains(before.conns, w)) {
					w.link.Close()
				}
			}
			return nil, err
		}
		v.prog = w.prog
	}
	for w := range v.there() {
		w.mu.Lock()
		w.table = v
		w.mu.Unlock()
	}
	return v, nil
}

// way is the way to a worker, nil where it is not there.
func (m *module) way(instance uint64, i int, w Worker, before *routeTable) *workerConn {
	if before != nil && i < len(before.conns) {
		if s := before.silent[i]; s != nil && s.is(instance, w) {
			return s
		}
		if was := before.conns[i]; was != nil && was.is(instance, w) {
			return was
		} else if was != nil && was.instance == instance { // it has died, and another process is in its place
			was.end(task.ErrCrashed)
		}
	}
	if w.Address == "" {
		return nil
	}
	return m.dial(instance, i, w)
}

// soon is how long the others are waited for when one worker has answered.
const soon = time.Second

// hear waits for the first words of the workers. One that is silent while others speak may be dead, and nobody has
// noticed yet: others go on without it. When it speaks after all, the view is made anew.
func (m *module) hear(ctx context.Context, v *routeTable) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var hearing sync.WaitGroup
	for w := range v.there() {
		hearing.Go(func() {
			select {
			case <-w.said:
				time.AfterFunc(soon, cancel)
			case <-ctx.Done():
			}
		})
	}
	hearing.Wait()
	v.silent = make([]*workerConn, len(v.conns))
	if !slices.ContainsFunc(v.conns, (*workerConn).speaks) {
		return // whoever asks them first says why
	}
	for i, w := range v.conns {
		if w == nil || w.speaks() {
			continue
		}
		v.conns[i], v.silent[i] = nil, w
		go func() {
			if <-w.said; w.speaks() {
				m.lost(v)
			}
		}()
	}
}

// speaks reports whether the worker has said something, and has not gone since.
func (w *workerConn) speaks() bool {
	if w == nil {
		return false
	}
	select {
	case <-w.said:
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.gone == nil
	default:
		return false
	}
}

// there are the ways to workers that are there.
func (v *routeTable) there() iter.Seq[*workerConn] {
	return func(yield func(*workerConn) bool) {
		for _, w := range v.conns {
			if w != nil && !yield(w) {
				return
			}
		}
	}
}

func (m *module) dial(instance uint64, i int, worker Worker) *workerConn {
	w := &workerConn{Worker: worker, instance: instance, catalog: make(chan []byte, 1), said: make(chan struct{})}
	hello, _ := json.Marshal(Greeting{ // of plain fields
		Wire: task.WireVersion, Catalog: task.CatalogVersion, Module: m.name, Instance: instance,
	})
	w.link = m.c.host.Dial(worker.Address, WorkerID(instance, i), hello, w)
	return w
}

// is reports whether the way leads to that process, and is open.
func (w *workerConn) is(instance uint64, worker Worker) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.gone == nil && w.instance == instance && w.Worker == worker
}

// greeted waits for the catalog, which is the first that a worker says.
func (w *workerConn) greeted(ctx context.Context) error {
	if w.conn.Load() != nil {
		return nil
	}
	select {
	case <-w.said:
	case <-ctx.Done():
		return fmt.Errorf("the worker at %s did not respond: %w", w.Address, ctx.Err())
	}
	select {
	case b := <-w.catalog:
		p, err := task.DecodeCatalog(b)
		if err != nil {
			return fmt.Errorf("worker at %s: %w", w.Address, err)
		}
		w.prog = p
		conn := remote.NewConn(p, w.send, func(task.Message) {})
		w.taking.Lock()
		defer w.taking.Unlock()
		w.conn.Store(conn)
		for _, b := range w.early {
			if err := conn.Receive(b); err != nil {
				return err
			}
		}
		w.early = nil
		return nil
	default:
		return w.gone
	}
}

// send sends what the worker gets in any case, or is told that it is too long.
func (w *workerConn) send(b []byte) error {
	err := w.link.Send(b)
	if err != nil && len(b) <= link.Longest {
		return fmt.Errorf("%w (%w)", task.ErrMoved, err)
	}
	return err
}

// Receive implements link.Handler.
func (w *workerConn) Receive(l *link.Link, messages [][]byte) {
	if err := w.take(messages); err != nil {
		l.Close()
		w.Gone(l, err)
	}
}

func (w *workerConn) take(messages [][]byte) error {
	w.taking.Lock()
	defer w.taking.Unlock()
	for _, b := range messages {
		conn := w.conn.Load()
		switch {
		case !w.begun:
			w.begun = true
			w.catalog <- b
			w.hush.Do(func() { close(w.said) })
		case conn == nil:
			w.early = append(w.early, b)
		default:
			if err := conn.Receive(b); err != nil {
				return err
			}
		}
	}
	return nil
}

// Gone implements link.Handler.
func (w *workerConn) Gone(_ *link.Link, why error) {
	w.mu.Lock()
	if w.gone != nil {
		w.mu.Unlock()
		return
	}
	w.gone = why
	v := w.table
	w.mu.Unlock()
	w.hush.Do(func() { close(w.said) })
	if v != nil {
		v.m.lost(v)
	}
	if conn := w.conn.Load(); conn != nil {
		if !errors.Is(why, task.ErrCrashed) {
			why = fmt.Errorf("%w (%w)", task.ErrLost, why)
		}
		conn.Gone(why)
	}
}

// isOver reports whether the view cannot serve any more.
func (v *routeTable) isOver() bool {
	if v.leaves.Load() || slices.ContainsFunc(v.silent, (*workerConn).speaks) {
		return true
	}
	for w := range v.there() {
		w.mu.Lock()
		gone := w.gone
		w.mu.Unlock()
		if gone != nil {
			return true
		}
	}
	return false
}

// outdated reports whether a new view could reach workers that this one does not: the module has moved, or the link to
// a silent worker has come up or has ended.
func (v *routeTable) outdated() bool {
	if v.isOver() || slices.ContainsFunc(v.silent,
		func(w *workerConn) bool { return w != nil && !w.is(w.instance, w.Worker) }) {
		return true
	}
	ctx, cancel := context.WithTimeout(v.m.c.alive, retryParked)
	defer cancel()
	place, err := v.m.c.where.Place(ctx, v.m.name, 0)
	return err == nil && v.movedTo(place)
}

// movedTo reports whether other processes serve a place than this view.
func (v *routeTable) movedTo(p *Place) bool {
	return p.Instance != v.place.Instance || !slices.Equal(p.Workers, v.place.Workers)
}

// follow looks whether the module moves.
func (v *routeTable) follow() {
	version := v.place.Version
	for n := 0; v.m.c.alive.Err() == nil && !v.isOver(); n++ {
		place, err := v.m.c.where.Place(v.m.c.alive, v.m.name, version)
		switch {
		case errors.Is(err, engine.ErrModuleNotFound):
			v.m.over(err)
			return
		case err != nil:
			pause(v.m.c.alive, n)
		case v.movedTo(place):
			v.m.lost(v)
			return
		default:
			version, n = place.Version, 0
		}
	}
}

// drained waits a while for the answers of workers that serve in the next view no more: what they have not done goes
// there in the order in which it was sent.
func (v *routeTable) drained(next *routeTable) {
	for end := time.Now().Add(time.Second); time.Now().Before(end); time.Sleep(time.Millisecond) {
		waits := func(w *workerConn) bool { return w != nil && !slices.Contains(next.conns, w) && w.conn.Load().Waits() }
		if !slices.ContainsFunc(v.conns, waits) {
			return
		}
	}
}

// end closes the links.
func (v *routeTable) end(why error) {
	for _, w := range slices.Concat(v.conns, v.silent) {
		if w != nil {
			w.end(why)
		}
	}
}

func (w *workerConn) end(why error) {
	w.link.Close()
	w.Gone(w.link, why)
}

// pass sends a message, which may have the numbers of another view.
func (v *routeTable) pass(w waiting) {
	if w.of.place.Instance != v.place.Instance {
		if err := task.Readdress(w.m, engine.HeirOf(v.m.name, w.of.prog, v.prog)); err != nil {
			task.Refuse(w.m, err)
			return
		}
		w.of = v
	}
	way := v.conns[v.prog.Layout(len(v.conns)).WorkerOfTask(w.m.Dest())]
	if way == nil {
		v.m.park(v, w)
		return
	}
	task.Redirect(w.m, func(was task.Reply) task.Reply { return &reply{v, w, was} })
	way.conn.Load().Send(w.m)
}

// reply takes the answer to a message. When the worker has not served it, its successor is asked.
type reply struct {
	v  *routeTable
	w  waiting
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
		r.v.leaves.Store(true)
		r.v.m.again(r.v, waiting{of: r.v, n: r.w.n,
			m: &task.Await{Task: at.Partition, Depot: depot, Offset: at.Offset, Reply: r.to}})
	case errors.Is(err, task.ErrMoved), unanswered(err) && !task.Stores(m):
		if errors.Is(err, task.ErrMoved) {
			r.v.leaves.Store(true)
		}
		task.Redirect(m, func(task.Reply) task.Reply { return r.to })
		r.v.m.again(r.v, r.w)
	default:
		r.to.Answer(nil, err)
	}
}

// unanswered reports whether an error leaves open what the answer would have been.
func unanswered(err error) bool {
	return errors.Is(err, task.ErrLost) || errors.Is(err, task.ErrCrashed)
}

// Send implements task.Sender.
func (v *routeTable) Send(m task.Message) { v.m.send(v, m) }
