package client

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// This file makes appends safe to retry. Each append gets an ID, and is resent with the same ID if its response is
// lost. A task that has already stored the record recognizes the ID, and does not store a duplicate.

// appendIDs numbers a client's appends to one module.
type appendIDs struct {
	mu                sync.Mutex
	clientID, lastSeq uint64
	// pending lists the recent appends in ID order. Appends are removed from the front once they can no longer be
	// retried.
	pending []*appendCall
}

// appendCall tracks one append across its retries, and passes the final answer to the caller.
type appendCall struct {
	reply task.Reply
	seq   uint64
	began time.Time
	done  atomic.Bool
	// dropped is set if the append has left appendIDs.pending, so that tasks may delete its receipt.
	dropped atomic.Bool
	// outage is when the worker became unavailable, and losses counts the unanswered attempts.
	outage time.Time
	losses int
	// noReplyErr is the error of the first unanswered attempt. That attempt may have stored the record, so only a
	// search of all partitions clears this field.
	noReplyErr error
}

// assign returns an append's ID, which tasks use to detect duplicates. On the first attempt, the call argument is nil,
// and assign returns a new appendCall. Pass that appendCall back on each retry to get the same ID.
func (ids *appendIDs) assign(a *task.Append, call *appendCall) (depot.AppendID, *appendCall) {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	now := time.Now()
	for len(ids.pending) > 0 && ids.mayDropOldest(now) {
		ids.pending[0].dropped.Store(true)
		ids.pending[0], ids.pending = nil, ids.pending[1:]
	}
	if call != nil && !call.mayBeStored() && now.Sub(call.began) > unavailableTimeout {
		// No attempt has stored the record, and tasks may refuse so old an ID.
		call.done.Store(true)
		a.Reply, call = call.reply, nil
	}
	if call == nil {
		for ids.clientID == 0 {
			ids.clientID = rand.Uint64()
		}
		ids.lastSeq++
		call = &appendCall{reply: a.Reply, seq: ids.lastSeq, began: now}
		a.Reply, ids.pending = call, append(ids.pending, call)
	}
	floor := ids.lastSeq + 1
	if len(ids.pending) > 0 {
		floor = ids.pending[0].seq
	}
	return depot.AppendID{Client: ids.clientID, Seq: call.seq, Floor: floor}, call
}

const (
	// asyncRetryLimit is how long an asynchronous append is retried.
	asyncRetryLimit = 2 * time.Minute
	// maxAppendAge is how long after its first attempt an append may be resent. The other half of a receipt's life is
	// left for the retry's wait in the worker's queue.
	maxAppendAge = depot.ReceiptLife / 2
	// maxOutages is how many unanswered attempts restart the retry limit. Without it, a record that crashes its worker
	// would be resent until maxAppendAge.
	maxOutages = 3
	// maxPendingIDs limits the receipts that one slow append keeps alive. It is several times the number of appends that
	// a client can have in flight.
	maxPendingIDs = 1 << 20
)

// mayDropOldest reports whether the first pending append no longer needs its receipt.
func (ids *appendIDs) mayDropOldest(now time.Time) bool {
	oldest := ids.pending[0]
	blocksTooMany := len(ids.pending) > maxPendingIDs && now.Sub(oldest.began) > 2*oldest.retryLimit()
	return oldest.done.Load() || oldest.forgotten(now) || blocksTooMany
}

// retryLimit returns how long after the start of an outage the append may be resent.
func (c *appendCall) retryLimit() time.Duration {
	if _, ok := c.reply.(engine.AsyncReply); ok {
		return asyncRetryLimit
	}
	return unavailableTimeout
}

func (c *appendCall) retryable() bool {
	return time.Since(c.outage) <= c.retryLimit() && !c.forgotten(time.Now())
}

// forgotten reports whether tasks may have been allowed to delete the append's receipt.
func (c *appendCall) forgotten(now time.Time) bool {
	return c.dropped.Load() || now.Sub(c.began) > maxAppendAge
}

// noteMoved restarts the retry limit, because a worker that is shutting down has refused the append. c may be nil.
func (c *appendCall) noteMoved() {
	if c.mayBeStored() && !c.forgotten(time.Now()) {
		c.outage = time.Now()
	}
}

// mayBeStored reports whether an unanswered attempt may have stored the record. If c is nil, the result is false.
func (c *appendCall) mayBeStored() bool { return c != nil && c.noReplyErr != nil }

// allowRetry reports whether to resend an append that failed with err. Only an append with an unknown outcome is
// resent, and only within its retryLimit. outage is when the worker became unavailable. If c is nil, the result is
// false.
func (c *appendCall) allowRetry(err error, outage time.Time) bool {
	if _, known := task.AppendOutcome(err); c == nil || known {
		return false
	}
	c.losses++
	if c.losses <= maxOutages {
		c.outage = outage
	}
	if !c.retryable() {
		return false
	}
	if c.noReplyErr == nil {
		c.noReplyErr = err
	}
	if a, ok := c.reply.(engine.AsyncReply); ok && time.Since(c.outage) > unavailableTimeout {
		a.Overdue(func() error { return c.noReplyErr }) // a caller that waits is not kept longer than a blocking call
	}
	return true
}

// Answer implements task.Reply.
func (c *appendCall) Answer(v any, err error) {
	c.done.Store(true)
	c.reply.Answer(v, c.outcome(err))
}

// outcome returns the error of the whole append, given that of its last attempt. c may be nil.
//
// Suppose that the first attempt got no reply, and the retry fails with "not stored". The first attempt may still have
// stored the record, so the outcome is unknown. A group, however, is refused only after its receipt has been looked up.
func (c *appendCall) outcome(err error) error {
	if err == nil || !c.mayBeStored() || errors.Is(err, task.ErrUngrouped) {
		return err
	}
	if stored, _ := task.AppendOutcome(err); stored || isOutcomeUnknown(err) {
		return err
	}
	return fmt.Errorf("%w; the retry failed: %s", c.noReplyErr,
		strings.TrimPrefix(err.Error(), task.ErrNotStored.Error()+": "))
}

// GivenUp reports whether the caller has stopped waiting.
func (c *appendCall) GivenUp() bool { return task.Abandoned(c.reply) }

// setAppendID gives an append an ID, so that workers can detect duplicates. It ignores other messages.
func (v *routeTable) setAppendID(w *queuedMessage) {
	if a := task.AppendOf(w.m); a != nil && a.Reply != nil {
		var id depot.AppendID
		id, w.call = v.m.ids.assign(a, w.call)
		if !task.Unawaited(a) { // a worker's outbox has its own IDs
			a.ID = id
		}
	}
}
