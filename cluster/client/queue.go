package client

import (
	"fmt"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// queuedMessage is a message that waits to be sent.
//
// Messages refer to depots and PStates by number, and a module update can change the numbers during the wait. The table
// field records which numbering the message uses. It is nil for an append that has no address yet.
type queuedMessage struct {
	table *routeTable
	m     task.Message
	seq   uint64 // sequence number, in send order
	since time.Time
	// call tracks an append across its retries. It is nil until the append has been sent with an ID.
	call *appendCall
	// ordered is the result of isOrdered when the message was last given to a connection.
	ordered bool
}

// queueCheckInterval is how often queued messages are checked for a timeout or a retry.
const queueCheckInterval = time.Second

// enqueue queues a message and starts the expiry timer if necessary. The caller must hold m.mu.
func (m *module) enqueue(list *[]queuedMessage, w queuedMessage) {
	if w.since.IsZero() {
		w.since = time.Now()
	}
	w.markQueued()
	*list = append(*list, w)
	if !m.expiryScheduled {
		m.expiryScheduled = true
		time.AfterFunc(queueCheckInterval, m.expireQueued)
	}
}

// expireQueued runs periodically while messages are queued. It fails the requests that have timed out, and retries the
// messages whose workers may be available again. Messages that expect no reply never time out, and an asynchronous
// append fails only if its caller will learn of it.
func (m *module) expireQueued() {
	m.mu.Lock()
	var expired, abandoned []queuedMessage
	expire := func(w queuedMessage) bool {
		reply := task.ReplyOf(w.m)
		if task.Abandoned(reply) {
			abandoned = append(abandoned, w)
			return true
		}
		if reply == nil || time.Since(w.since) < unavailableTimeout {
			return false
		}
		if feed, ok := reply.(engine.RemoteFeed); ok && feed.Established() {
			// The request belongs to an established subscription. Keep it queued, so that the subscription survives a
			// long outage.
			return false
		}
		if a, ok := w.caller().(engine.AsyncReply); ok && (!w.call.mayBeStored() || w.call.retryable()) {
			// Do this under the lock, because afterwards the append may be sent at any moment.
			a.Overdue(func() error { return w.call.outcome(m.undeliveredError(w.m)) })
			return false
		}
		expired = append(expired, w)
		return true
	}
	m.waiting = slices.DeleteFunc(m.waiting, expire)
	m.parked = slices.DeleteFunc(m.parked, expire)
	if m.expiryScheduled = len(m.waiting)+len(m.parked) > 0 && m.c.ctx.Err() == nil; m.expiryScheduled {
		time.AfterFunc(queueCheckInterval, m.expireQueued)
	}
	v, parked := m.active, len(m.parked) > 0
	m.mu.Unlock()
	for _, w := range abandoned {
		task.Refuse(w.m, withOutcome(w.m, engine.ErrAbandoned))
	}
	for _, w := range expired {
		task.Refuse(w.m, m.undeliveredError(w.m))
	}
	if v != nil && parked && v.outdated() {
		m.invalidate(v)
	}
}

// unavailableError returns the error for a call that timed out waiting for workers. If all nodes are unreachable, the
// workers may not be at fault, so the error reports the outage instead of the given symptom.
func (m *module) unavailableError(symptom string) error {
	if err := m.c.outage(); err != nil {
		return fmt.Errorf("module %s: cannot locate its workers: %w", m.name, err)
	}
	return fmt.Errorf(`module %s: %s (waited %v); run "ramaworkshop status %[1]s" for details`,
		m.name, symptom, unavailableTimeout)
}

// undeliveredError returns the error for a message that never reached a worker.
func (m *module) undeliveredError(msg task.Message) error {
	return withOutcome(msg, m.unavailableError(fmt.Sprintf("the worker for task %d is unavailable", msg.Dest())))
}

// withOutcome adds to err what it means for a record that msg was not sent.
func withOutcome(msg task.Message, err error) error {
	if _, ok := msg.(*task.Await); ok {
		return fmt.Errorf("%w, but it may not have been processed: %w", task.ErrStored, err)
	} else if task.Stores(msg) {
		return fmt.Errorf("%w: %w", task.ErrNotStored, err)
	}
	return err
}
