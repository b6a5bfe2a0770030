package worker

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// An outbox tracks the NoAck appends that topologies have sent to other workers, until those have stored them. It gives
// each a Reply, so that the worker's client resends it like an asynchronous append: in order, and with an ID.
type outbox struct {
	w *Worker
	// bytes is the size of the unconfirmed appends, and lastProgress is when the wait for the next confirmation began,
	// in nanoseconds since Worker.began.
	bytes, lastProgress atomic.Int64
	dropped             atomic.Int64
	full                atomic.Bool // throttleWhileFull is running

	mu sync.Mutex
	// unlogged has the dropped appends that logDrops has yet to report, by target module.
	unlogged map[string]drops
}

type drops struct {
	count int
	cause error
}

// outboxSender sends a topology's messages to a module.
type outboxSender struct {
	o      *outbox
	module string
	to     task.Sender
}

// Send implements task.Sender.
func (s outboxSender) Send(m task.Message) {
	if task.Unawaited(m) {
		a, o := task.AppendOf(m), s.o
		size := int64(value.Size(a.Value) + engine.AppendOverhead)
		a.Reply = &confirmation{o, s.module, size}
		total := o.bytes.Add(size)
		if total == size {
			o.noteProgress()
		}
		if total > o.w.cfg.Memory.outboxLimit() && o.full.CompareAndSwap(false, true) {
			go o.throttleWhileFull(s.module)
		}
	}
	s.to.Send(m)
}

func (o *outbox) noteProgress() { o.lastProgress.Store(int64(time.Since(o.w.began))) }

// stalled returns for how long the outbox has been waiting for its next confirmation.
func (o *outbox) stalled() time.Duration {
	if o.bytes.Load() == 0 {
		return 0
	}
	return time.Since(o.w.began) - time.Duration(o.lastProgress.Load())
}

// A confirmation is the Reply of an append in the outbox. As an engine.AsyncReply, it has no time limit while unsent.
type confirmation struct {
	o      *outbox
	module string
	size   int64
}

var _ engine.AsyncReply = (*confirmation)(nil)

func (*confirmation) Queued()              {}
func (*confirmation) Dequeue() bool        { return true }
func (*confirmation) Overdue(func() error) {}

func (*confirmation) Address(*task.Program) (task.Message, error) {
	return nil, errors.New("a topology's append has no partition")
}

// Answer implements task.Reply.
func (c *confirmation) Answer(_ any, err error) {
	if err != nil {
		c.o.drop(c.module, err)
	}
	c.o.noteProgress()
	c.o.bytes.Add(-c.size)
}

// dropLogInterval is how long dropped appends are collected for one line of the log.
const dropLogInterval = time.Second

func (o *outbox) drop(module string, cause error) {
	o.dropped.Add(1)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.unlogged == nil {
		o.unlogged = map[string]drops{}
		time.AfterFunc(dropLogInterval, o.logDrops)
	}
	o.unlogged[module] = drops{o.unlogged[module].count + 1, cause}
}

func (o *outbox) logDrops() {
	o.mu.Lock()
	unlogged := o.unlogged
	o.unlogged = nil
	o.mu.Unlock()
	for _, module := range slices.Sorted(maps.Keys(unlogged)) {
		d := unlogged[module]
		if errors.Is(d.cause, task.ErrClosed) {
			d.cause = errors.New("this worker has stopped")
		}
		o.w.warn(fmt.Sprintf("dropped %s that module %s has not confirmed: %v; check its depots for missing records",
			plural.Count(d.count, "NoAck append"), module, d.cause))
	}
}

const (
	// A worker whose outbox is full renews the throttling at throttleInterval, and it lasts for throttleLease. It
	// therefore ends even if that worker crashes.
	throttleInterval = 50 * time.Millisecond
	throttleLease    = 3 * throttleInterval
	// throttleWarningDelay is how long the throttling must last to be logged.
	throttleWarningDelay = 5 * time.Second
)

// throttleWhileFull keeps the module from beginning records while the outbox is over its limit. That includes the other
// workers, because their records can hop to this one. module is the target of the append that filled the outbox.
func (o *outbox) throttleWhileFull(module string) {
	defer o.full.Store(false)
	w, limit := o.w, o.w.cfg.Memory.outboxLimit()
	warning := time.AfterFunc(throttleWarningDelay, func() {
		w.warn(fmt.Sprintf("module %s accepts no appends and begins no records, because %d MB of its NoAck appends are "+
			`waiting to be stored; run "ramaworkshop status %s"`, w.module, limit>>20, module))
	})
	defer warning.Stop()
	for o.bytes.Load() > limit && w.alive.Err() == nil {
		w.throttle()
		for _, p := range w.peers {
			if p != nil && p.connected() {
				p.conn.Throttle()
			}
		}
		time.Sleep(throttleInterval)
	}
}

// throttle keeps the worker's threads from beginning records for throttleLease.
func (w *Worker) throttle() {
	select {
	case <-w.launched:
		w.part.Throttle(throttleLease)
	default: // the next renewal has an effect
	}
}

// stalledAfter is far longer than a confirmation normally takes.
const stalledAfter = time.Second

// AwaitsOtherModule reports whether the worker has NoAck appends that another module is not confirming. They would be
// dropped if the worker stopped now.
func (w *Worker) AwaitsOtherModule() bool { return w.outbox.stalled() > stalledAfter }

// forwardingTransport passes the NoAck appends that a depot's migration moves to another worker through the outbox. The
// link between two workers would not resend them after a restart.
type forwardingTransport struct {
	task.Transport
	own task.Sender
}

// Send implements task.Transport.
func (t forwardingTransport) Send(thread int, ms []task.Message) {
	for i, m := range ms {
		if task.Unawaited(m) && task.ReplyOf(m) == nil {
			t.own.Send(m)
		} else {
			t.Transport.Send(thread, ms[i:i+1])
		}
	}
}
