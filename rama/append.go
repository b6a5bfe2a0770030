package rama

import (
	"context"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Acks is what topologies returned to an appender with AckReturn, by the topologies' names.
type Acks map[string]any

// Future is an append on its way.
type Future struct {
	p   engine.Pending
	err error
}

// Wait waits for the append and returns what topologies returned. The record can be stored, and even processed,
// despite an error: see [Depot.Stored].
func (f *Future) Wait(ctx context.Context) (Acks, error) {
	if f.err != nil {
		if f.p != nil {
			_, _ = f.p.Wait(ctx) // returns at once, and records that the caller has the error
		}
		return nil, f.err
	}
	if f.p == nil { // NoAck
		return Acks{}, nil
	}
	v, err := f.p.Wait(ctx)
	if errors.Is(err, task.ErrNotStored) {
		return nil, notStoredError{err}
	} else if err != nil {
		return nil, err
	}
	out := Acks{}
	acks, _ := v.(task.Acks)
	for _, a := range acks {
		out[a.Topology] = value.ToGo(a.V)
	}
	return out, nil
}

// AppendAsync appends without waiting. What is wrong before the record leaves, such as a value
// that cannot be one, is the error of Wait at every level of acknowledgement. Appends of one
// client to one partition keep their order. The record is sent even if ctx ends afterwards, unless
// Wait reports a failure. While the client's queue is full, the call blocks; if ctx ends first,
// the append fails. [Cluster.Close] reports a failure that no Wait has returned.
func (d *Depot) AppendAsync(ctx context.Context, v any, opts ...Option) *Future {
	f := d.start(ctx, v, opts, true)
	if router, ok := d.c.c.(asyncAppender); ok && f.err != nil && f.p == nil && router.Scheduler().RealTime() {
		f.p = router.RejectAsync(d.module, d.name, f.err)
	}
	return &f
}

// asyncAppender is the part of engine.Router that is not in engine.Client.
type asyncAppender interface {
	AppendAsync(ctx context.Context, module, depot string, v any, level task.AckLevel) (engine.Pending, error)
	RejectAsync(module, depot string, err error) engine.Pending
	Scheduler() sched.Scheduler
}

// start starts an append. If async is set, or with NoAck, the append outlives ctx.
func (d *Depot) start(ctx context.Context, v any, opts []Option, async bool) Future {
	if err := d.c.changeable(); err != nil {
		return unsent(err)
	} else if err := ctx.Err(); err != nil {
		return Future{err: err} // not wrapped, because programs compare it with ==
	}
	level := task.FullAck
	for _, o := range opts {
		l, ok := o.(ackLevel)
		if !ok {
			return unsent(fmt.Errorf("append to %s: %s", d.name, noOption(o, "an append")))
		}
		level = task.AckLevel(l)
	}
	rec, err := value.From(v)
	if err != nil {
		return unsent(fmt.Errorf("append to %s: invalid record: %w", d.name, err))
	}
	var p engine.Pending
	router, isRouter := d.c.c.(asyncAppender)
	switch {
	case !async && level != task.NoAck:
		p, err = d.c.c.AppendContext(ctx, d.module, d.name, rec, level)
	case isRouter && router.Scheduler().RealTime():
		p, err = router.AppendAsync(ctx, d.module, d.name, rec, level)
	default: // a simulation runs only during a wait, so its queue cannot be bounded
		p, err = d.c.c.AppendContext(context.Background(), d.module, d.name, rec, level)
		if level == task.NoAck {
			p = nil
		}
	}
	if err != nil {
		return Future{p: p, err: notStoredError{err}}
	}
	return Future{p: p}
}

// Append appends a record and waits as the options say, by default for FullAck. A *TopologyError
// says that the first attempt to process the record failed: the depot has it, and it is tried
// again. For any error, [Depot.Stored] reports whether the depot has the record.
//
//	_, err := cluster.Depot("Words", "*words").Append(ctx, "hello")
func (d *Depot) Append(ctx context.Context, v any, opts ...Option) (Acks, error) {
	f := d.start(ctx, v, opts, false)
	return f.Wait(ctx)
}
