package client

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// module is the client's state for one remote module. While the module is unavailable, messages are queued in order.
type module struct {
	c    *Cluster
	name string
	ids  appendIDs

	mu      sync.Mutex
	active  *routeTable // nil while the module is unavailable
	changed chan struct{}
	sent    uint64
	waiting []queuedMessage
	// parked holds the messages whose target worker is not connected in the latest route table. The messages are
	// retried with the next table.
	parked []queuedMessage
	latest *routeTable // the newest table, whether or not it is active
	// The assumed table is a fallback route table, set by Cluster.Assume. It describes the module's objects, but has no
	// connections. If no table is active, awaitTable returns this one instead of blocking.
	assumed *routeTable
	// expiryScheduled is set while the timer that expires queued messages is running.
	expiryScheduled bool
	closeErr        error
}

func newModule(c *Cluster, name string) *module {
	m := &module{c: c, name: name, changed: make(chan struct{})}
	go m.find(nil)
	return m
}

// awaitTable returns the active route table. It blocks until there is one.
func (m *module) awaitTable() (*routeTable, error) {
	m.mu.Lock()
	v, gone := cmp.Or(m.active, m.assumed), m.closeErr
	m.mu.Unlock()
	if v != nil || gone != nil {
		return v, gone
	}
	late := time.NewTimer(unavailableTimeout)
	defer late.Stop()
	for {
		m.mu.Lock()
		v, gone, changed := m.active, m.closeErr, m.changed
		m.mu.Unlock()
		if v != nil || gone != nil {
			return v, gone
		}
		select {
		case <-changed:
		case <-late.C:
			return nil, m.unavailableError("none of its workers has responded")
		}
	}
}

// notify wakes the goroutines that wait on m.changed. The caller must hold m.mu.
func (m *module) notify() {
	close(m.changed)
	m.changed = make(chan struct{})
}

// send sends a message, or queues it while the module is unavailable. Pass the route table for which the message was
// built, because the message uses that table's numbering of depots and PStates.
func (m *module) send(of *routeTable, msg task.Message) {
	m.mu.Lock()
	m.sent++
	m.dispatch(&m.waiting, queuedMessage{table: of, m: msg, seq: m.sent}, m.active)
}

// resend retries a message that could not be delivered through the route table v. It invalidates v, and sends the
// message as soon as a newer table is active.
func (m *module) resend(v *routeTable, w queuedMessage) {
	if w.since = (time.Time{}); w.call != nil && w.call.lost != nil {
		w.since = w.call.began
	}
	m.mu.Lock()
	m.invalidateLocked(v)
	m.dispatch(&m.waiting, w, m.active)
}

// park queues a message because the route table v has no connection to the target worker. If a newer table has already
// replaced v, the message is dispatched through the newer table instead.
func (m *module) park(v *routeTable, w queuedMessage) {
	m.mu.Lock()
	if v == m.latest {
		m.dispatch(&m.parked, w, nil)
	} else {
		m.dispatch(&m.waiting, w, m.active)
	}
}

// dispatch sends a message through the given route table. If the table is nil, it adds the message to the given queue.
// The caller must hold m.mu, and dispatch unlocks it.
func (m *module) dispatch(list *[]queuedMessage, w queuedMessage, to *routeTable) {
	gone := m.closeErr
	if to == nil && gone == nil {
		m.enqueue(list, w)
	}
	m.mu.Unlock()
	switch {
	case gone != nil:
		task.Refuse(w.m, gone)
	case to != nil:
		to.forward(w)
	}
}

// invalidate deactivates an unusable route table and starts to look up the workers again. It does nothing unless v is
// the active table.
func (m *module) invalidate(v *routeTable) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.invalidateLocked(v)
}

func (m *module) invalidateLocked(v *routeTable) {
	if m.active == v && m.closeErr == nil {
		m.active = nil
		go m.find(v)
	}
}

// find locates and connects to the module's workers, retrying as necessary. It then sends the queued messages.
func (m *module) find(before *routeTable) {
	ctx := m.c.alive
	for n := 0; ctx.Err() == nil; n++ {
		place, err := m.c.locator.Place(ctx, m.name, 0)
		if err == nil {
			var v *routeTable
			if v, err = m.connect(ctx, place, before); err == nil {
				if before != nil {
					before.drain(v)
				}
				if m.activate(v) {
					return
				}
				before, n = v, -1
				continue
			}
		}
		if isPermanent(err) {
			if !errors.Is(err, engine.ErrModuleNotFound) {
				err = fmt.Errorf("module %s: %w", m.name, err)
			}
			m.shutDown(err)
			return
		}
		backOff(ctx, n)
	}
}

// activate sends the queued messages through v and makes v the active route table. It returns false if v becomes
// unusable first.
func (m *module) activate(v *routeTable) bool {
	m.mu.Lock()
	m.waiting = append(m.waiting, m.parked...)
	m.parked, m.latest = nil, v
	m.mu.Unlock()
	for {
		m.mu.Lock()
		if m.closeErr != nil {
			m.mu.Unlock()
			v.end(m.closeErr)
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
			go v.follow()
			return true
		}
		m.mu.Unlock()
		slices.SortFunc(ws, func(a, b queuedMessage) int { return cmp.Compare(a.seq, b.seq) })
		for _, w := range ws {
			if task.Abandoned(task.ReplyOf(w.m)) {
				task.Refuse(w.m, fmt.Errorf("%w: the caller stopped waiting before a worker became available", task.ErrNotStored))
				continue
			}
			v.forward(w)
		}
	}
}

// shutDown closes the module's connections permanently and fails all queued messages.
func (m *module) shutDown(why error) {
	m.mu.Lock()
	if m.closeErr != nil {
		m.mu.Unlock()
		return
	}
	ws, v := append(m.waiting, m.parked...), m.active
	m.closeErr, m.active, m.waiting, m.parked = why, nil, nil, nil
	m.notify()
	m.mu.Unlock()
	m.c.forget(m)
	for _, w := range ws {
		task.Refuse(w.m, why)
	}
	if v != nil {
		v.end(why)
	}
}
