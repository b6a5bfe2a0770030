package task

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

// Async is a Go function that a scheduler calls away from the thread of the task. What it gives goes on
// as an event of the task; its error fails the record. It never travels.
type Async struct {
	call func(ctx context.Context) (any, error)
	back *back
	from *Thread
	// TimeoutMillis is how long the function may run, and Option is the name of the option that sets it.
	TimeoutMillis int64
	Option        string
}

// Dest implements Message.
func (m *Async) Dest() int { return m.back.page.Task }

func (m *Async) run(*Task) { panic("an Async must be handled by the scheduler, not by a task") }

// Run calls the function. The scheduler passes the result to Complete.
func (m *Async) Run(ctx context.Context) (any, error) { return m.call(ctx) }

// Thread returns the thread that is waiting for the result.
func (m *Async) Thread() *Thread { return m.from }

// Complete sends the function's result to the waiting task.
func (m *Async) Complete(v any, err error) { m.back.Answer([]any{v}, err) }

// Async implements dataflow.Host: the function is called when the batch is durable.
func (h *host) Async(
	at dataflow.Pos, f func(ctx context.Context) (any, error), m *dataflow.Message,
) error {
	a := &Async{call: f, back: h.later(at, "Async", m), from: h.th}
	switch t, i := h.t, h.p.index; {
	case i < len(t.streams):
		a.TimeoutMillis, a.Option = t.streams[i].opt.AsyncMillis, streamAsyncTimeout
	case i < len(t.streams)+len(t.batches):
		a.TimeoutMillis, a.Option = t.batches[i-len(t.streams)].opt.AsyncMillis, microbatchAsyncTimeout
	default:
		a.TimeoutMillis, a.Option = t.parts[i].(*query).opt.AsyncMillis, queryAsyncTimeout
	}
	h.p.hops = append(h.p.hops, a)
	h.marks |= markAsync
	return nil
}

// overtimeNanos is how long an event may take before YieldIfOvertime ends it.
const overtimeNanos = 5_000_000

// Overtime implements dataflow.Host.
func (h *host) Overtime() bool {
	if h.flow != nil && h.flow.overtime {
		return true
	}
	if h.th.cost != nil {
		return h.th.cost.Overtime()
	}
	if h.th.env.Driver != nil {
		return h.th.env.Driver.Overtime()
	}
	if h.th.env.Overtime != nil {
		return h.th.env.Overtime()
	}
	return h.th.env.Nanos != nil && h.th.env.Nanos()-h.th.turnBegan > overtimeNanos
}
