package client

import (
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// queuedMessage is a message that waits to be sent. Messages refer to depots and PStates by number, so it also records
// the route table whose catalog defines those numbers.
type queuedMessage struct {
	table *routeTable
	m     task.Message
	seq   uint64 // sequence number, in send order
	since time.Time
	call  *appendCall // set once an append has been sent with an ID
}

// queueCheckInterval is the interval at which queued messages are checked.
const queueCheckInterval = time.Second

// enqueue queues a message and starts the expiry timer if necessary. m.mu is held.
func (m *module) enqueue(list *[]queuedMessage, w queuedMessage) {
	if w.since.IsZero() {
		w.since = time.Now()
	}
	*list = append(*list, w)
	if !m.expiryScheduled {
		m.expiryScheduled = true
		time.AfterFunc(queueCheckInterval, m.expireQueued)
	}
}

// expireQueued fails the queued requests that have timed out. Messages that expect no reply stay queued. It also
// retries parked messages whose workers may be back, and reschedules itself while any messages remain.
func (m *module) expireQueued() {
	m.mu.Lock()
	var late []queuedMessage
	tired := func(w queuedMessage) bool {
		reply := task.ReplyOf(w.m)
		if reply == nil || time.Since(w.since) < unavailableTimeout {
			return false
		}
		if feed, ok := reply.(engine.RemoteFeed); ok && feed.Established() {
			// The watch of an established proxy never times out, however long the outage lasts.
			return false
		}
		late = append(late, w)
		return true
	}
	m.waiting = slices.DeleteFunc(m.waiting, tired)
	m.parked = slices.DeleteFunc(m.parked, tired)
	if m.expiryScheduled = len(m.waiting)+len(m.parked) > 0 && m.c.alive.Err() == nil; m.expiryScheduled {
		time.AfterFunc(queueCheckInterval, m.expireQueued)
	}
	v, parked := m.active, len(m.parked) > 0
	m.mu.Unlock()
	for _, w := range late {
		task.Refuse(w.m, m.undeliveredError(w.m))
	}
	if v != nil && parked && v.outdated() {
		m.invalidate(v)
	}
}

// unavailableError returns the error for a call that has waited too long for workers. If no node is reachable, the
// client cannot know whether the workers are running.
func (m *module) unavailableError(symptom string) error {
	if err := m.c.outage(); err != nil {
		return fmt.Errorf("module %s: cannot locate its workers: %w", m.name, err)
	}
	return fmt.Errorf(`module %s: %s (waited %v); run "ramaworkshop status %[1]s" for details`,
		m.name, symptom, unavailableTimeout)
}

// undeliveredError returns the error for a message that never reached a worker.
func (m *module) undeliveredError(msg task.Message) error {
	err := m.unavailableError(fmt.Sprintf("the worker for task %d is unavailable", msg.Dest()))
	if _, ok := msg.(*task.Await); ok {
		return fmt.Errorf("%w, but it may not have been processed: %w", task.ErrStored, err)
	} else if task.Stores(msg) {
		return fmt.Errorf("%w: %w", task.ErrNotStored, err)
	}
	return err
}
