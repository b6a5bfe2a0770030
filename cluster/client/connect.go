package client

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// connect connects to a module's workers and returns a new route table. prev is the previous table, or nil. If a worker
// process has not changed, connect reuses the connection from prev.
func (m *module) connect(ctx context.Context, place *Place, prev *routeTable) (*routeTable, error) {
	v := &routeTable{m: m, place: place}
	// Give up after a timeout, or as soon as the module's list of workers changes: the old workers may never respond.
	// The goroutine waits for such a change.
	ctx, cancel := context.WithTimeout(ctx, unavailableTimeout)
	defer cancel()
	go func() {
		defer cancel()
		for n := 0; ctx.Err() == nil; n++ { // retry, because the lookup fails while the node is down
			if _, err := m.c.locator.Place(ctx, m.name, place.Version); err == nil ||
				errors.Is(err, engine.ErrModuleNotFound) {
				return
			}
			backOff(ctx, n)
		}
	}()
	for i := range place.Workers {
		v.conns = append(v.conns, m.connTo(place, i, prev))
	}
	if prev != nil {
		for _, w := range prev.unresponsive {
			if w != nil && !slices.Contains(v.conns, w) {
				w.close(task.ErrCrashed)
			}
		}
	}
	m.awaitGreetings(ctx, v)
	if err := v.readCatalogs(ctx); err != nil {
		for _, w := range slices.Concat(v.conns, v.unresponsive) {
			// Close only the connections that this failed attempt has opened. Connections inherited from the previous
			// route table stay open for the next attempt.
			if w != nil && (prev == nil || !slices.Contains(prev.conns, w) && !slices.Contains(prev.unresponsive, w)) {
				w.close(err)
			}
		}
		return nil, err
	}
	for w := range v.available() {
		w.mu.Lock()
		w.table = v
		w.mu.Unlock()
	}
	return v, nil
}

// readCatalogs waits until every connected worker has sent the module's catalog, and saves the catalog in v.prog. At
// least one worker must be connected, because routing needs the catalog.
func (v *routeTable) readCatalogs(ctx context.Context) error {
	for w := range v.available() {
		if err := w.awaitCatalog(ctx); err != nil {
			return err
		}
		v.prog = w.prog
	}
	if v.prog == nil {
		return errors.New("no worker is reachable")
	}
	return nil
}

// connTo returns a connection to worker i, or nil if the worker is down.
func (m *module) connTo(place *Place, i int, prev *routeTable) *workerConn {
	instance, w := place.Instance, place.Workers[i]
	if prev != nil && i < len(prev.conns) {
		if s := prev.unresponsive[i]; s != nil && s.connectedTo(instance, w) {
			return s
		}
		if old := prev.conns[i]; old != nil && old.connectedTo(instance, w) {
			return old
		} else if old != nil && old.instance == instance { // the worker's old process is gone
			old.close(task.ErrCrashed)
		}
	}
	if w.Address == "" {
		return nil
	}
	return m.dial(place, i)
}

// stragglerTimeout is how long to wait for the remaining workers after the first one has responded.
const stragglerTimeout = time.Second

// awaitGreetings waits for the first message from each worker. Once one worker has responded, the others have
// stragglerTimeout to follow. A worker that stays silent may have crashed, so its connection moves from v.conns to
// v.unresponsive. If that worker responds later, the route table is rebuilt.
func (m *module) awaitGreetings(ctx context.Context, v *routeTable) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var wg sync.WaitGroup
	for w := range v.available() {
		wg.Go(func() {
			select {
			case <-w.responded:
				time.AfterFunc(stragglerTimeout, cancel)
			case <-ctx.Done():
			}
		})
	}
	wg.Wait()
	v.unresponsive = make([]*workerConn, len(v.conns))
	if !slices.ContainsFunc(v.conns, (*workerConn).responsive) {
		return // no worker has responded; readCatalogs will report that
	}
	for i, w := range v.conns {
		if w == nil || w.responsive() {
			continue
		}
		v.conns[i], v.unresponsive[i] = nil, w
		go func() {
			if <-w.responded; w.responsive() {
				m.invalidate(v)
			}
		}()
	}
}

func (m *module) dial(place *Place, i int) *workerConn {
	instance, worker := place.Instance, place.Workers[i]
	w := &workerConn{Worker: worker, instance: instance, catalog: make(chan []byte, 1), responded: make(chan struct{})}
	hello, _ := json.Marshal(Greeting{Module: m.name, Instance: instance, Identity: place.Identity}) // cannot fail
	w.link = m.c.host.Dial(worker.Address, WorkerID(instance, i), hello, w)
	return w
}
