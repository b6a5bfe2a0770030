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

// An append whose answer is lost is sent again with the same ID. The task recognizes the ID if it has stored the record
// already, so the retry creates no duplicate.

// appendIDs numbers a client's appends to one module.
type appendIDs struct {
	mu           sync.Mutex
	client, last uint64
	// open lists the appends in order, starting with the oldest one that may still be retried.
	open []*appendCall
}

// appendCall is an append that has an ID. It passes the final answer to the caller.
type appendCall struct {
	to    task.Reply
	seq   uint64
	began time.Time
	done  atomic.Bool
	// lost is the error of an earlier attempt that got no response.
	lost error
}

// identify returns the ID for the next attempt of an append. It creates the call if there is none yet.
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

// Answer implements task.Reply. If a retry fails without storing the record, the outcome is still unknown, because an
// earlier attempt may have stored it.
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

// identify assigns an ID to w's message if it is a client append and the target workers deduplicate retries. It
// returns an error if the message is a retry and the workers cannot deduplicate it.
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

// allDeduplicate reports whether every worker is known to recognize retries. During a rolling upgrade some may not.
func (v *routeTable) allDeduplicate(before *routeTable) bool {
	// An unavailable worker cannot be asked. Assume that it deduplicates if all workers of the previous table did.
	// Assume so for a replicated module too, because every release with replication deduplicates.
	assumed := v.place.Replicas != nil || before != nil && before.deduplicates
	for _, w := range v.conns {
		if w == nil && !assumed || w != nil && !w.prog.Deduplicates {
			return false
		}
	}
	return true
}
