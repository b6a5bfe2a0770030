package transfer

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Client is the part of a cluster's client that this package uses. *client.Opened implements it.
type Client interface {
	ProgramContext(ctx context.Context, module string) (*task.Program, error)
	AppendContext(ctx context.Context, module, depot string, v any, level task.AckLevel) (engine.Pending, error)
	DepotInfo(ctx context.Context, module, depot string) (partitions int, err error)
	PartitionInfo(ctx context.Context, module, depot string, partition int) (task.Offsets, error)
	DepotPage(ctx context.Context, module, depot string, partition int, from, to int64) (task.Followed, error)
	PStatePage(ctx context.Context, module, pstate string, partition int, after []any) (task.EntryPage, error)
}

// These constants limit the number and total size of in-flight records. A record is in flight until its outcome is
// reported. A record larger than windowBytes is sent alone.
const (
	windowRecords = 1024
	windowBytes   = 2 << 20 // bytes of JSON; the decoded values can be twenty times as large
)

// Depot is the destination of a series of appends.
type Depot struct {
	Client       Client
	Module, Name string
	Level        task.AckLevel
	// Grace is how long Send keeps waiting for in-flight records after its context is canceled.
	Grace time.Duration
	// KeepGoing makes Send continue if a record is invalid or if a topology fails to process it. If the cluster fails
	// to store a record, Send always stops.
	KeepGoing bool
	// ignoresAcks is set if the caller does not use Outcome.Acks, so that their loss is no failure.
	ignoresAcks bool
}

// Outcome is the result of one append. Its Err is nil after a success.
type Outcome struct {
	Record
	// Sent is true if the client may have sent the record. It does not prove that the record reached the depot.
	Sent bool
	// Acks holds the values that the topologies returned to the client after processing the record.
	Acks task.Acks
}

// Stored reports whether the record is in the depot. The second result is false if the outcome is unknown.
func (o *Outcome) Stored() (stored, known bool) {
	if o.Err == nil || !o.Sent {
		return o.Err == nil, true
	}
	return task.AppendOutcome(o.Err)
}

// Send appends the records that the next function returns, until that function returns false. It passes the outcome of
// each record to onOutcome, in order. After a failure or a cancellation, Send stops sending, but still reports the
// records in flight. It returns true if it reached the end of the records.
//
// The next function runs in a separate goroutine. It may block, and may still be running when Send returns.
func (d Depot) Send(ctx context.Context, next func() (Record, bool), onOutcome func(*Outcome)) (complete bool) {
	w := &window{queue: make(chan *pendingAppend, windowRecords)}
	w.changed.L = &w.mu
	if ctx.Err() != nil {
		return false
	}
	waitCtx, abandon := context.WithCancel(context.WithoutCancel(ctx))
	defer abandon()
	defer context.AfterFunc(ctx, func() {
		w.close(false)
		time.AfterFunc(d.Grace, abandon)
	})()
	go d.feed(ctx, w, next)
	for f := range w.queue {
		o := f.wait(waitCtx)
		if d.ignoresAcks && errors.Is(o.Err, task.ErrAcksLost) {
			o.Err = nil
		}
		if errors.Is(o.Err, context.Canceled) && ctx.Err() != nil {
			o.Sent = o.Sent && !errors.Is(o.Err, task.ErrNotStored)
			o.Err = context.Cause(ctx)
		}
		if stored, _ := o.Stored(); ctx.Err() != nil || o.Err != nil && (!d.KeepGoing || o.Sent && !stored) {
			w.close(false)
		}
		onOutcome(&o)
		w.release(f)
	}
	return w.complete
}

// feed sends each record that next() returns. It stops when there are no more records or w is closed.
func (d Depot) feed(ctx context.Context, w *window, next func() (Record, bool)) {
	for {
		r, ok := next()
		if !ok {
			w.close(true)
			return
		}
		f := &pendingAppend{record: r, err: r.Err, submitted: make(chan struct{})}
		if r.Err != nil {
			close(f.submitted)
		}
		if !w.admit(f) {
			return
		}
		if r.Err == nil {
			f.pending, f.err = d.Client.AppendContext(ctx, d.Module, d.Name, r.Value, d.Level)
			close(f.submitted)
		}
		if f.err != nil && (!d.KeepGoing || errors.Is(f.err, task.ErrNotStored) || errors.Is(f.err, task.ErrClosed)) {
			w.close(false)
			return
		}
	}
}

// A pendingAppend is an append whose outcome has not been reported yet.
type pendingAppend struct {
	record Record
	// submitted is closed once AppendContext has returned, and its results are in pending and err. It can block for
	// a long time if the module has no workers.
	submitted chan struct{}
	pending   engine.Pending
	err       error
}

func (f *pendingAppend) wait(ctx context.Context) Outcome {
	o := Outcome{Record: f.record, Sent: true}
	select {
	case <-f.submitted:
	case <-ctx.Done():
	}
	select {
	case <-f.submitted:
	default: // Append has not returned, so it might yet send the record
		o.Err = ctx.Err()
		return o
	}
	if f.err != nil {
		o.Sent, o.Err = false, f.err
		return o
	}
	answer, err := f.pending.Wait(ctx)
	if o.Err = err; err != nil {
		f.pending.GiveUp()
	}
	o.Acks, _ = answer.(task.Acks)
	return o
}

// window is the queue of the appends in flight.
type window struct {
	queue chan *pendingAppend

	mu               sync.Mutex
	changed          sync.Cond
	records, bytes   int
	closed, complete bool
}

// admit queues an append. If too many records or bytes are already in flight, it waits first. It returns false if the
// window is closed.
func (w *window) admit(f *pendingAppend) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.closed && w.records > 0 && (w.records >= windowRecords || w.bytes+f.record.Size > windowBytes) {
		w.changed.Wait()
	}
	if w.closed {
		return false
	}
	w.records, w.bytes = w.records+1, w.bytes+f.record.Size
	w.queue <- f
	return true
}

func (w *window) release(f *pendingAppend) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.records, w.bytes = w.records-1, w.bytes-f.record.Size
	w.changed.Signal()
}

// close stops the queue from accepting appends. Set atEOF if the whole input was read. Only the first call has an
// effect.
func (w *window) close(atEOF bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.closed {
		w.closed, w.complete = true, atEOF
		close(w.queue)
		w.changed.Signal()
	}
}
