package worker

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// An outbox tracks the NoAck appends that topologies have sent to other workers, until those have stored them. It gives
// each an ID and a Reply, so that the worker's client resends it like an asynchronous append, in order.
type outbox struct {
	w       *Worker
	bytes   atomic.Int64 // the size of the unconfirmed appends
	dropped atomic.Int64
	full    atomic.Bool // throttleWhileFull is running

	mu           sync.Mutex
	lanes        map[partitionID]*lane
	lastPosition uint64
	// A stopped outbox sends nothing, and ignores answers.
	stopped bool
	// obsolete has the keys of the saved appends that are done.
	obsolete [][]byte
	// unlogged has the dropped appends that logDrops has yet to report, by target module.
	unlogged map[string]drops
}

type partitionID struct {
	module, depot string
	partition     int
}

// A lane holds the appends to one partition. It numbers them itself, so that a partition that is down does not keep
// the others from deleting their receipts.
type lane struct {
	nextID depot.AppendID
	// appends are in the order of sending. The first one is not done.
	appends      []*outgoing
	markedResent bool
}

// An outgoing is an append in the outbox, and its Reply. As an engine.AsyncReply, it has no time limit while unsent.
type outgoing struct {
	o                    *outbox
	to                   partitionID
	record, partitionKey any
	by                   string
	id                   depot.AppendID
	position             uint64 // orders the appends of the outbox
	size                 int64
	// sentBefore and sent are the Unix times in milliseconds at which an earlier worker and this one first made an
	// attempt that may have stored the record, or 0.
	sentBefore, sent int64
	// stored is set if the worker's store has the append, and asking if a task.FindAppend was sent in its place.
	stored, asking, done bool
}

var _ engine.AsyncReply = (*outgoing)(nil)

type drops struct {
	count int
	cause error
}

// outboxSender sends a topology's messages to a module, which p describes.
type outboxSender struct {
	o      *outbox
	module string
	p      *task.Program
	to     task.Sender
}

// Send implements task.Sender.
func (s outboxSender) Send(m task.Message) {
	if task.Unawaited(m) {
		s.o.add(task.AppendOf(m), s.module, s.p)
	}
	s.to.Send(m)
}

func (o *outbox) add(m *task.Append, module string, p *task.Program) {
	a := &outgoing{to: partitionID{module, p.Depots[m.Depot].Name, m.Task}, record: m.Value, partitionKey: m.Key, by: m.By}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lastPosition++
	a.position = o.lastPosition
	l := o.track(a)
	a.id = l.nextID
	l.nextID.Seq++
	if oldest := l.appends[0].id; oldest.Client == a.id.Client {
		a.id.Floor = oldest.Seq
	}
	m.ID, m.Reply = a.id, a
	if o.bytes.Load() > o.w.cfg.Memory.outboxLimit() && o.full.CompareAndSwap(false, true) {
		go o.throttleWhileFull(module)
	}
}

// track adds an append to its lane, and returns the lane. The caller holds o.mu.
func (o *outbox) track(a *outgoing) *lane {
	l := o.lanes[a.to]
	if l == nil {
		l = &lane{nextID: depot.AppendID{Client: 1 + rand.Uint64N(math.MaxUint64), Seq: 1}}
		o.lanes[a.to] = l
	}
	a.o, a.size = o, int64(value.Size(a.record)+engine.AppendOverhead)
	o.bytes.Add(a.size)
	l.appends = append(l.appends, a)
	return l
}

// unconfirmed returns the appends that are not done, in order. The caller holds o.mu.
func (o *outbox) unconfirmed() (appends []*outgoing) {
	for _, l := range o.lanes {
		appends = append(appends, l.appends...)
	}
	appends = slices.DeleteFunc(appends, func(a *outgoing) bool { return a.done })
	slices.SortFunc(appends, func(a, b *outgoing) int { return cmp.Compare(a.position, b.position) })
	return appends
}

// Queued implements engine.AsyncReply. No attempt of this worker has stored the record.
func (a *outgoing) Queued() {
	a.o.mu.Lock()
	defer a.o.mu.Unlock()
	if !a.o.stopped {
		a.sent = 0
	}
}

// Dequeue implements engine.AsyncReply.
func (a *outgoing) Dequeue() bool {
	o := a.o
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.stopped && a.stored && o.markResent(o.lanes[a.to]) != nil {
		o.stopped = true // a worker that cannot write is about to be closed
	}
	if o.stopped || !a.asking && a.receiptMayBeGone() {
		return false
	}
	if a.sent == 0 {
		a.sent = time.Now().UnixMilli()
	}
	return true
}

// Overdue implements engine.AsyncReply.
func (*outgoing) Overdue(func() error) {}

// Answer implements task.Reply.
func (a *outgoing) Answer(v any, err error) {
	o := a.o
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.stopped {
		return
	}
	if a.asking && err == nil && v == nil || errors.Is(err, engine.ErrAbandoned) {
		err = errSentLongAgo
	}
	if err != nil {
		o.drop(a.to.module, err)
	}
	if a.stored {
		o.deleteSoon(a)
	}
	a.done, a.record = true, nil
	o.bytes.Add(-a.size)
	for l := o.lanes[a.to]; len(l.appends) > 0 && l.appends[0].done; {
		l.appends[0], l.appends = nil, l.appends[1:]
	}
}

// disconnect stops the outbox, and closes the worker's connections to other modules.
func (w *Worker) disconnect() {
	w.outbox.mu.Lock()
	w.outbox.stopped = true
	w.outbox.mu.Unlock()
	w.others.Close()
}

// dropUnsaved empties a stopped outbox, and reports the appends that the next worker will not find.
func (o *outbox) dropUnsaved() {
	o.mu.Lock()
	for _, a := range o.unconfirmed() {
		if !a.stored {
			o.drop(a.to.module, errors.New("this worker has stopped or lost its leadership, and could not save them"))
		}
	}
	clear(o.lanes)
	o.mu.Unlock()
	o.logDrops()
}

// warnOfBackup reports that a backup lacks the unconfirmed appends. If it had them, a restore could repeat them.
func (o *outbox) warnOfBackup() {
	o.mu.Lock()
	n := len(o.unconfirmed())
	o.mu.Unlock()
	if n > 0 {
		o.w.warn(fmt.Sprintf("this backup of module %s omits %s that no depot has confirmed; a module that is restored "+
			"from it will not send them", o.w.module, plural.Count(n, "NoAck append")))
	}
}

// UsesOutbox reports whether the worker has sent NoAck appends to other workers. If so, it needs Leave to lose none.
func (w *Worker) UsesOutbox() bool {
	w.outbox.mu.Lock()
	defer w.outbox.mu.Unlock()
	return len(w.outbox.lanes) > 0
}

// dropLogInterval is how long dropped appends are collected for one line of the log.
const dropLogInterval = time.Second

// drop counts an append as lost. The caller holds o.mu.
func (o *outbox) drop(module string, cause error) {
	o.dropped.Add(1)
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
		o.w.warn(fmt.Sprintf("%s to module %s may be lost: %v; check its depots for missing records",
			plural.Count(d.count, "NoAck append"), module, d.cause))
	}
}
