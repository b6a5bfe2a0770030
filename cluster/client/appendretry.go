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
	// lost is the error of the first attempt that got no response, or nil if there was no such attempt.
	lost error
}

// identify returns the ID of an append, which tasks use to detect duplicates. For the first attempt, pass a nil
// *appendCall. For each retry, pass the *appendCall that identify returned the first time.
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

// retry reports whether the append may be sent again. The "why" argument is the error of the attempt that got no
// answer. If c is nil, the result is false.
func (c *appendCall) retry(why error) bool {
	if _, known := task.AppendOutcome(why); c == nil || known || time.Since(c.began) > unavailableTimeout {
		return false
	}
	if c.lost == nil {
		c.lost = why
	}
	return true
}

// Answer implements task.Reply. If a retry fails with "not stored", Answer reports "outcome unknown" instead. An
// earlier attempt got no response (see c.lost), so that attempt may have stored the record.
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

// identify gives a client's append an ID, so that the workers can detect duplicates. It ignores other messages. If the
// workers do not support these IDs, a first attempt is sent without an ID, and a retry fails.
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
	// An unavailable worker (w == nil) cannot report whether it deduplicates appends. Count it as deduplicating if the
	// module is replicated, because every release with replication deduplicates. Do the same if all workers in the
	// previous route table deduplicated.
	assumed := v.place.Replicas != nil || before != nil && before.deduplicates
	for _, w := range v.conns {
		if w == nil && !assumed || w != nil && !w.prog.Deduplicates {
			return false
		}
	}
	return true
}
