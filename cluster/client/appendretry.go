package client

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// This file makes appends safe to retry. Each append gets an ID, and is resent with the same ID if its response is
// lost. A task that has already stored the record recognizes the ID, and does not store a duplicate.

// appendIDs numbers a client's appends to one module.
type appendIDs struct {
	mu           sync.Mutex
	client, last uint64
	// The open field lists the recent appends in ID order. Appends are removed from the front once they can no longer
	// be retried.
	open []*appendCall
}

// appendCall tracks one append across its retries, and passes the final answer to the caller.
type appendCall struct {
	to    task.Reply
	seq   uint64
	began time.Time
	done  atomic.Bool
	// The lost field is non-nil once an attempt has gone unanswered. It holds that attempt's error.
	lost error
}

// identify returns the deduplication ID for an attempt of an append, and the appendCall that tracks the append. Pass a
// nil appendCall for the first attempt, and the returned one for retries.
func (ids *appendIDs) identify(a *task.Append, call *appendCall) (depot.AppendID, *appendCall) {
	ids.mu.Lock()
	defer ids.mu.Unlock()
	now := time.Now()
	for len(ids.open) > 0 && (ids.open[0].done.Load() || now.Sub(ids.open[0].began) > 2*unavailableTimeout) {
		ids.open[0], ids.open = nil, ids.open[1:]
	}
	if call == nil {
		for ids.client == 0 {
			ids.client = rand.Uint64()
		}
		ids.last++
		call = &appendCall{to: a.Reply, seq: ids.last, began: now}
		a.Reply, ids.open = call, append(ids.open, call)
	}
	floor := ids.last + 1
	if len(ids.open) > 0 {
		floor = ids.open[0].seq
	}
	return depot.AppendID{Client: ids.client, Seq: call.seq, Floor: floor}, call
}

// retry reports whether the append may be sent again after an attempt got no answer. c may be nil.
func (c *appendCall) retry(why error) bool {
	if _, known := task.AppendOutcome(why); c == nil || known || time.Since(c.began) > unavailableTimeout {
		return false
	}
	if c.lost == nil {
		c.lost = why
	}
	return true
}

// Answer implements task.Reply. After an unanswered attempt, a retry's "not stored" error is reported as an unknown
// outcome, because the unanswered attempt may have stored the record.
func (c *appendCall) Answer(v any, err error) {
	c.done.Store(true)
	if err == nil || c.lost == nil {
		c.to.Answer(v, err)
		return
	}
	if kept, _ := task.AppendOutcome(err); !kept && !isOutcomeUnknown(err) {
		err = fmt.Errorf("%w; the retry failed: %s", c.lost, strings.TrimPrefix(err.Error(), task.ErrNotStored.Error()+": "))
	}
	c.to.Answer(v, err)
}

// GivenUp reports whether the caller has stopped waiting.
func (c *appendCall) GivenUp() bool { return task.Abandoned(c.to) }

// identify gives a client's append the ID with which workers detect duplicates. It leaves other messages unchanged. If
// the workers do not support deduplication, a first attempt gets no ID, and a retry fails with an error.
func (v *routeTable) identify(w *queuedMessage, to *workerConn) error {
	m, recognized := w.m, to.prog != nil && to.prog.Deduplicates
	if route, ok := m.(*task.Route); ok {
		m, recognized = route.Message, v.deduplicates
	}
	a, ok := m.(*task.Append)
	switch {
	case !ok || a.By != "" || a.Reply == nil:
	case recognized:
		a.ID, w.call = v.m.ids.identify(a, w.call)
	case w.call != nil && w.call.lost != nil:
		return w.call.lost
	default:
		a.ID, w.call = depot.AppendID{}, nil
	}
	return nil
}

// allDeduplicate reports whether all workers can deduplicate retried appends. During a rolling upgrade, workers of an
// earlier release may lack that feature.
func (v *routeTable) allDeduplicate(before *routeTable) bool {
	// An unavailable worker cannot report whether it deduplicates. Assume that it does in two cases: all workers did in
	// the previous route table, or the module is replicated (every release that supports replication deduplicates).
	assumed := v.place.Replicas != nil || before != nil && before.deduplicates
	for _, w := range v.conns {
		if w == nil && !assumed || w != nil && !w.prog.Deduplicates {
			return false
		}
	}
	return true
}
