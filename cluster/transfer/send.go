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
	Program(module string) (*task.Program, error)
	Append(module, depot string, v any, level task.AckLevel) (engine.Pending, error)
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
	// KeepGoing makes Send continue after a record that is invalid, or that a topology fails to process. Send always
	// stops when the cluster fails to store a record.
	KeepGoing bool
}

// Outcome is the result of one append. Its Err is nil after a success.
type Outcome struct {
	Record
	// Sent reports whether the record may have left the client.
	Sent bool
	// Acks are the topologies' return values.
	Acks task.Acks
}

// Stored reports whether the record is in the depot. The second result is false if the outcome is unknown.
func (o *Outcome) Stored() (stored, known bool) {
	if o.Err == nil || !o.Sent {
		return o.Err == nil, true
	}
	return task.AppendOutcome(o.Err)
}

// Send appends records to the depot. It gets each record by calling next(), and calls report() with each outcome, in
// the same order. After a failure or a cancellation, Send stops sending, but still reports the records in flight. It
// returns true if it reached the end of the records.
//
// Send calls next() in a separate goroutine. That call may block, and may still be running when Send returns.
func (d Depot) Send(ctx context.Context, next func() (Record, bool), report func(*Outcome)) (complete bool) {
	w := &window{flights: make(chan *flight, windowRecords)}
	w.changed.L = &w.mu
	if ctx.Err() != nil {
		return false
	}
	waiting, abandon := context.WithCancel(context.WithoutCancel(ctx))
	defer abandon()
	defer context.AfterFunc(ctx, func() {
		w.close(false)
		time.AfterFunc(d.Grace, abandon)
	})()
	go d.feed(w, next)
	for f := range w.flights {
		o := f.wait(waiting)
		if errors.Is(o.Err, context.Canceled) && ctx.Err() != nil {
			o.Err = context.Cause(ctx)
		}
		if stored, _ := o.Stored(); ctx.Err() != nil || o.Err != nil && (!d.KeepGoing || o.Sent && !stored) {
			w.close(false)
		}
		report(&o)
		w.release(f)
	}
	return w.complete
}

// feed sends each record that next() returns. It stops when there are no more records or w is closed.
func (d Depot) feed(w *window, next func() (Record, bool)) {
	for {
		r, ok := next()
		if !ok {
			w.close(true)
			return
		}
		f := &flight{record: r, err: r.Err, started: make(chan struct{})}
		if r.Err != nil {
			close(f.started)
		}
		if !w.admit(f) {
			return
		}
		if r.Err == nil {
			f.pending, f.err = d.Client.Append(d.Module, d.Name, r.Value, d.Level)
			close(f.started)
		}
		if f.err != nil && (!d.KeepGoing || errors.Is(f.err, task.ErrNotStored) || errors.Is(f.err, task.ErrClosed)) {
			w.close(false)
			return
		}
	}
}

// A flight is one append whose outcome has not been reported yet.
type flight struct {
	record Record
	// The started channel is closed after the results of Client.Append have been stored in pending and err. That can
	// take a long time, because Client.Append blocks while the module has no workers.
	started chan struct{}
	pending engine.Pending
	err     error
}

func (f *flight) wait(ctx context.Context) Outcome {
	o := Outcome{Record: f.record, Sent: true}
	select {
	case <-f.started:
	case <-ctx.Done():
	}
	select {
	case <-f.started:
	default: // Append has not returned, so the record may still be sent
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
	flights chan *flight

	mu               sync.Mutex
	changed          sync.Cond
	records, bytes   int
	closed, complete bool
}

// admit waits until the window has space, and then queues an append. It returns false if the window is closed.
func (w *window) admit(f *flight) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for !w.closed && w.records > 0 && (w.records >= windowRecords || w.bytes+f.record.Size > windowBytes) {
		w.changed.Wait()
	}
	if w.closed {
		return false
	}
	w.records, w.bytes = w.records+1, w.bytes+f.record.Size
	w.flights <- f
	return true
}

func (w *window) release(f *flight) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.records, w.bytes = w.records-1, w.bytes-f.record.Size
	w.changed.Signal()
}

// close makes the window refuse further appends. The argument is true if the end of the records was reached. Only the
// first call has an effect.
func (w *window) close(complete bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.closed {
		w.closed, w.complete = true, complete
		close(w.flights)
		w.changed.Signal()
	}
}
