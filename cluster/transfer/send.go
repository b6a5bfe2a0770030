package transfer

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Client is the part of a cluster's client that this package uses. *client.Opened implements it.
type Client interface {
	ProgramContext(ctx context.Context, module string) (*task.Program, error)
	AppendContext(ctx context.Context, module, depot string, v any, level task.AckLevel) (engine.Pending, error)
	AppendGroups(ctx context.Context, module, depot string, records []any, level task.AckLevel) ([]engine.Pending, error)
	DepotInfo(ctx context.Context, module, depot string) (partitions int, err error)
	PartitionInfo(ctx context.Context, module, depot string, partition int) (task.Offsets, error)
	DepotPage(ctx context.Context, module, depot string, partition int, from, to int64) (task.Followed, error)
	PStatePages(ctx context.Context, module, name string, partition int) iter.Seq2[[]pstate.Entry, error]
}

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
	// Grouped makes Send combine records into groups. Set it to the result of task.Program.TakesGroups.
	Grouped bool
	// ChecksFirst makes Import fail with an UnhandledMap if the first record is a Map that no topology handles.
	// If the module has struct types, it also sends no further record until any other first Map has succeeded.
	ChecksFirst bool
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
// The next function runs in a separate goroutine. It may block, and may still be running when Send returns. onOutcome
// must not keep its argument.
func (d Depot) Send(ctx context.Context, next func() (Record, bool), onOutcome func(*Outcome)) (complete bool) {
	w := newWindow(d.Grouped)
	if ctx.Err() != nil {
		return false
	}
	waitCtx, abandon := context.WithCancel(context.WithoutCancel(ctx))
	defer abandon()
	defer context.AfterFunc(ctx, func() {
		w.close()
		time.AfterFunc(d.Grace, abandon)
	})()
	go w.fill(next)
	go d.submitAll(ctx, w)
	var o Outcome
	for b := range w.queue {
		<-b.submitted
		for i, r := range b.records {
			if o = (Outcome{Record: r}); r.Err == nil {
				b.attempts[i].wait(waitCtx, &o)
			}
			if d.ignoresAcks && errors.Is(o.Err, task.ErrAcksLost) {
				o.Err = nil
			}
			if errors.Is(o.Err, context.Canceled) && ctx.Err() != nil {
				o.Sent = o.Sent && !errors.Is(o.Err, task.ErrNotStored)
				o.Err = context.Cause(ctx)
			}
			if stored, _ := o.Stored(); ctx.Err() != nil || o.Err != nil && (!d.KeepGoing || o.Sent && !stored) {
				w.close()
			}
			onOutcome(&o)
		}
		w.release(b)
	}
	return w.complete
}

// A batch holds the records that were read while the previous batch was being submitted.
type batch struct {
	records []Record
	bytes   int
	// submitted is closed once attempts has an element for each record. That can take a long time if the module has no
	// workers, but the client stops waiting when the context of Send ends.
	submitted chan struct{}
	attempts  []attempt
}

// An attempt is an append that has been sent, or the reason why it has not.
type attempt struct {
	pending engine.Pending
	err     error
}

// wait stores the result of the append in o.
func (a attempt) wait(ctx context.Context, o *Outcome) {
	if o.Err = a.err; a.err != nil {
		return
	}
	answer, err := a.pending.Wait(ctx)
	if o.Sent, o.Err = true, err; err != nil {
		a.pending.GiveUp()
	}
	o.Acks, _ = answer.(task.Acks)
}

// submitAll sends batches until w is closed.
func (d Depot) submitAll(ctx context.Context, w *window) {
	for b := w.take(); b != nil; b = w.take() {
		if !d.submit(ctx, b) {
			w.close()
		}
		close(b.submitted)
	}
}

// ErrNotSent is the error of a record that Send has held back.
var ErrNotSent = errors.New("the record was not sent, because the cluster failed to store an earlier one")

// submit starts the appends of a batch, and reports whether further records may be sent.
func (d Depot) submit(ctx context.Context, b *batch) bool {
	b.attempts = make([]attempt, len(b.records))
	var stop error // the reason to send no further record
	if d.Grouped {
		values := make([]any, 0, len(b.records))
		for _, r := range b.records {
			if r.Err != nil {
				break
			}
			values = append(values, r.Value)
		}
		var groups []engine.Pending
		groups, stop = d.Client.AppendGroups(ctx, d.Module, d.Name, values, d.Level)
		for i, g := range groups {
			b.attempts[i].pending = g
		}
	}
	for i, r := range b.records {
		a := &b.attempts[i]
		switch {
		case a.pending != nil:
		case stop != nil:
			a.err = stop
		case r.Err != nil:
			a.err = r.Err
		default:
			a.pending, a.err = d.Client.AppendContext(ctx, d.Module, d.Name, r.Value, d.Level)
		}
		isFatal := !d.KeepGoing || errors.Is(a.err, task.ErrNotStored) || errors.Is(a.err, task.ErrClosed)
		if a.err != nil && isFatal {
			stop = cmp.Or(context.Cause(ctx), ErrNotSent)
		}
	}
	return stop == nil
}
