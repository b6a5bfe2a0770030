package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

// module is the client's state for one remote module. While the module is unavailable, messages are queued in order.
type module struct {
	c    *Cluster
	name string
	ids  appendIDs
	// searches counts the running appendSearches.
	searches atomic.Int64

	mu      sync.Mutex
	active  *routeTable // nil while the module is unavailable
	changed chan struct{}
	lastSeq uint64
	waiting []queuedMessage
	// parked holds messages for workers that the client is not connected to. They are retried when the client gets its
	// next route table.
	parked []queuedMessage
	latest *routeTable // the newest table, whether or not it is active
	// fallback is a placeholder table that describes the module's objects but has no connections. While the module is
	// unavailable, awaitTable returns it instead of blocking. Cluster.Assume sets it.
	fallback *routeTable
	// Queued messages expire if they wait too long. expiryScheduled is true while a timer is set to check for that.
	expiryScheduled bool
	closeErr        error
}

func newModule(c *Cluster, name string) *module {
	m := &module{c: c, name: name, changed: make(chan struct{})}
	go m.connectLoop(nil)
	return m
}

var errNotSent = errors.New("the request was not sent")

// awaitTable returns the module's route table: m.active if set, otherwise m.fallback. If both are nil, it waits up to
// unavailableTimeout for m.active to be set, or until ctx ends.
func (m *module) awaitTable(ctx context.Context) (*routeTable, error) {
	m.mu.Lock()
	v, closeErr := cmp.Or(m.active, m.fallback), m.closeErr
	m.mu.Unlock()
	if v != nil || closeErr != nil {
		return v, closeErr
	}
	timeout := time.NewTimer(unavailableTimeout)
	defer timeout.Stop()
	for {
		m.mu.Lock()
		v, closeErr, changed := m.active, m.closeErr, m.changed
		m.mu.Unlock()
		if v != nil || closeErr != nil {
			return v, closeErr
		}
		select {
		case <-changed:
		case <-ctx.Done():
		case <-m.c.ctx.Done():
			return nil, task.ErrClosed
		case <-timeout.C:
			return nil, m.unavailableError("none of its workers has responded")
		}
		if err := ctx.Err(); err != nil {
			return nil, fmt.Errorf("module %s is unavailable, so %w: %w", m.name, errNotSent, err)
		}
	}
}

// notify wakes the goroutines that wait on m.changed. The caller must hold m.mu.
func (m *module) notify() {
	close(m.changed)
	m.changed = make(chan struct{})
}

// send sends msg, or queues it while the module is unavailable.
//
// The table argument must be the route table that msg was built for. A message refers to depots and PStates by number,
// and those numbers can differ between instances of a module.
func (m *module) send(table *routeTable, msg task.Message) {
	m.mu.Lock()
	m.lastSeq++
	m.dispatch(&m.waiting, queuedMessage{table: table, m: msg, seq: m.lastSeq}, m.active)
}

// resend retries a message that could not be delivered. It invalidates the failed route table, and sends msg as soon as
// a newer table is active.
func (m *module) resend(failed *routeTable, msg queuedMessage) {
	msg.since = time.Time{}
	if msg.call.mayBeStored() {
		msg.since = msg.call.outage
	}
	m.mu.Lock()
	m.invalidateLocked(failed)
	m.dispatch(&m.waiting, msg, m.active)
}

// park queues a message because the given route table has no connection to the message's worker. If that table has
// already been replaced, park tries the new table instead.
func (m *module) park(table *routeTable, msg queuedMessage) {
	m.mu.Lock()
	if table == m.latest {
		m.dispatch(&m.parked, msg, nil)
	} else {
		m.dispatch(&m.waiting, msg, m.active)
	}
}

// dispatch sends msg using the given route table. If the table is nil, it adds msg to the queue instead. The caller
// must lock m.mu, and dispatch unlocks it.
func (m *module) dispatch(queue *[]queuedMessage, msg queuedMessage, table *routeTable) {
	closeErr := m.closeErr
	if table == nil && closeErr == nil {
		m.enqueue(queue, msg)
	}
	m.mu.Unlock()
	switch {
	case closeErr != nil:
		task.Refuse(msg.m, closeErr)
	case table != nil:
		table.forward(msg)
	}
}

// invalidate discards the route table v and starts building a new one. It does nothing unless v is the active table.
func (m *module) invalidate(v *routeTable) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.invalidateLocked(v)
}

func (m *module) invalidateLocked(v *routeTable) {
	if m.active == v && m.closeErr == nil {
		m.active = nil
		go m.connectLoop(v)
	}
}

// replacementPollInterval is how often the client looks for the successor of a worker that refuses requests.
const replacementPollInterval = 2 * time.Millisecond

// connectLoop locates and connects to the module's workers, retrying as necessary. It then sends the queued messages.
func (m *module) connectLoop(prev *routeTable) {
	ctx := m.c.ctx
	for n := 0; ctx.Err() == nil; n++ {
		place, err := m.c.locator.Place(ctx, m.name, 0)
		if err == nil {
			var v *routeTable
			if v, err = m.connect(ctx, place, prev); err == nil {
				if prev != nil {
					prev.drain(v)
				}
				if m.activate(v) {
					return
				}
				if v.workerLeaving.Load() {
					sleep.For(ctx, replacementPollInterval)
				}
				prev, n = v, -1
				continue
			}
		}
		_, assumed := m.c.assumed.Load(m.name)
		missing := errors.Is(err, engine.ErrModuleNotFound)
		// A mirror outwaits the restore or the update that brings its module back.
		expected := assumed && (missing || errors.Is(err, protocol.ErrMismatch))
		if isPermanent(err) && !expected {
			if !missing {
				err = fmt.Errorf("module %s: %w", m.name, err)
			}
			m.shutDown(err)
			return
		}
		backOff(ctx, n)
	}
}

// activate sends the queued messages through v, and then makes v the active route table. It returns false if v becomes
// unusable before then.
func (m *module) activate(v *routeTable) bool {
	m.mu.Lock()
	m.waiting = append(m.waiting, m.parked...)
	m.parked, m.latest = nil, v
	v.searching.Store(m.searches.Load() > 0)
	m.mu.Unlock()
	for {
		m.mu.Lock()
		if m.closeErr != nil {
			m.mu.Unlock()
			v.close(m.closeErr)
			return true
		}
		if v.unusable() {
			m.mu.Unlock()
			return false
		}
		ws := m.waiting
		m.waiting = nil
		if len(ws) == 0 {
			m.active = v
			m.notify()
			m.mu.Unlock()
			go v.watchWorkers()
			return true
		}
		m.mu.Unlock()
		slices.SortFunc(ws, func(a, b queuedMessage) int { return cmp.Compare(a.seq, b.seq) })
		for _, w := range ws {
			if task.Abandoned(task.ReplyOf(w.m)) {
				task.Refuse(w.m, withOutcome(w.m, engine.ErrAbandoned))
				continue
			}
			v.forward(w)
		}
	}
}

// shutDown closes the module's connections permanently and fails all queued messages.
func (m *module) shutDown(cause error) {
	m.mu.Lock()
	if m.closeErr != nil {
		m.mu.Unlock()
		return
	}
	ws, v := append(m.waiting, m.parked...), m.latest
	m.closeErr, m.active, m.waiting, m.parked = cause, nil, nil, nil
	m.notify()
	m.mu.Unlock()
	m.c.forget(m)
	for _, w := range ws {
		task.Refuse(w.m, cause)
	}
	if v != nil {
		v.close(cause)
	}
}
