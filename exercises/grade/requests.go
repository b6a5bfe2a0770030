package grade

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// A request is an append, a select or a query that a call has made.
type request struct {
	call *call
	at   string
	text func() string

	// responses has the values that a select found, a query's result, or what the topologies returned for an append.
	responses []any
	err       error
	span      Span
	// fate is what the trace says about a request without a response.
	fate string
}

// interceptor lies between a *rama.Cluster and the engine, so it sees every request of the learner's functions,
// whichever handle and context they use.
type interceptor struct {
	engine.Client
	t     *T
	meter *cost.Meter // nil outside a workload
	// running is the call whose Go code runs. It is nil while the cluster works.
	running *call
	log     []*request
	// held has the appends that have not reached the engine. The simulation would process a record before any later
	// read, but Rama guarantees that only after a full ack. So an append is held until its function waits for that ack,
	// or makes another request. Even then, one read overtakes it.
	held []*heldAppend
	// overtaken is the held append that the latest read has missed, or nil.
	overtaken *request
	// refused is the first held append that the engine did not accept, or nil.
	refused *request
}

// interceptedCluster is like Cluster, but also returns the cluster's interceptor.
func (t *T) interceptedCluster() (*rama.Cluster, *interceptor) {
	x, env := &interceptor{t: t}, runenv.Get()
	env.Record = func(cfg engine.Config) (*engine.Cluster, engine.Client, error) {
		c, err := engine.New(cfg)
		x.Client, x.meter = c, cfg.Cost
		return c, x, err
	}
	runenv.Set(env)
	c := t.Cluster()
	env = runenv.Get() // which now has the cluster's simulation
	env.Record = nil
	runenv.Set(env)
	return c, x
}

// maxRequests ends a call that would make requests forever. It lets a function read each row of a workload.
const maxRequests = 2000

// begin records a request of the running call, and lets the scenario interrupt the call before it.
func (x *interceptor) begin(text func() string) *request {
	c := x.running
	r := &request{call: c, at: x.t.learnersPosition(), text: text, fate: "not sent"}
	if len(c.requests) == maxRequests {
		c.abort("endless", r.at, "%s has not returned after %d requests.", c.function.Name, maxRequests)
	}
	c.requests = append(c.requests, r)
	defer func() { x.log = append(x.log, r) }() // after the requests of an overlapping call, and also if this one dies
	r.err = c.reach(point{request: r})
	if x.meter != nil {
		x.meter.Request(r.at)
	}
	return r
}

// inCluster runs f, during which any Go code belongs to the module.
func (x *interceptor) inCluster(f func()) {
	if c := x.running; c != nil {
		x.running = nil
		c.server.exchange()
		defer func() {
			c.server.exchange()
			x.running = c
		}()
	}
	f()
}

// read makes a request that changes nothing.
func (x *interceptor) read(text func() string, send func() ([]any, error)) ([]any, error) {
	if x.running == nil {
		return send()
	}
	r := x.begin(text)
	if r.err != nil {
		return nil, r.err
	}
	x.inCluster(func() {
		r.span, r.fate = x.t.Span(func() { r.responses, r.err = send() }), ""
	})
	if i := slices.IndexFunc(x.held, func(a *heldAppend) bool { return a.call == r.call }); i >= 0 {
		x.overtaken = x.held[i].request
		x.release() // a function that polls must see its record
	} else if len(x.held) > 0 {
		x.overtaken = x.held[0].request
	}
	return r.responses, r.err
}

// release sends the held appends.
func (x *interceptor) release() {
	held := x.held
	x.held = nil
	for _, a := range held {
		x.inCluster(func() { a.pending, a.err = a.send() })
		if a.err != nil && x.refused == nil {
			x.refused = a.request
		}
	}
}

// Select implements engine.Client.
func (x *interceptor) Select(ctx context.Context, module, pstate string, p *path.Compiled, pkey *any) ([]any, error) {
	text := func() string { return "select " + pstate + " " + path.String(p.Nav()) }
	return x.read(text, func() ([]any, error) { return x.Client.Select(ctx, module, pstate, p, pkey) })
}

// Watch implements engine.Client. The first value of a proxy counts as a select.
func (x *interceptor) Watch(
	ctx context.Context, module, pstate string, p *path.Compiled, pkey *any, feed task.Reply,
) (engine.Watching, error) {
	if _, err := x.Select(ctx, module, pstate, p, pkey); err != nil {
		return nil, err
	}
	return x.Client.Watch(ctx, module, pstate, p, pkey, feed)
}

// Invoke implements engine.Client.
func (x *interceptor) Invoke(ctx context.Context, module, query string, args []any) (any, error) {
	text := func() string { return "query " + query + " " + lists.Join(args, ", ", govalue.ForPrompt) }
	results, err := x.read(text, func() ([]any, error) {
		result, err := x.Client.Invoke(ctx, module, query, args)
		return []any{result}, err
	})
	if err != nil {
		return nil, err
	}
	return results[0], nil
}

// Read implements engine.Client. The records count as rows.
func (x *interceptor) Read(ctx context.Context, module, depot string, partition int, from, to int64) ([]any, error) {
	x.release()
	text := func() string { return fmt.Sprintf("read %s, partition %d, from %d to %d", depot, partition, from, to) }
	return x.read(text, func() ([]any, error) {
		records, err := x.Client.Read(ctx, module, depot, partition, from, to)
		if x.meter != nil {
			x.meter.Scanned(depot, records)
		}
		return records, err
	})
}

// PartitionInfo implements engine.Client.
func (x *interceptor) PartitionInfo(ctx context.Context, module, depot string, partition int) (task.Offsets, error) {
	x.release()
	var offsets task.Offsets
	text := func() string { return fmt.Sprintf("offsets of %s, partition %d", depot, partition) }
	_, err := x.read(text, func() (_ []any, err error) {
		offsets, err = x.Client.PartitionInfo(ctx, module, depot, partition)
		return []any{offsets.Start, offsets.End}, err
	})
	return offsets, err
}

// WaitForMicrobatch implements engine.Client.
func (x *interceptor) WaitForMicrobatch(ctx context.Context, module, topology string, records int64) error {
	x.release()
	text := func() string { return fmt.Sprintf("wait for %d records in %s", records, topology) }
	_, err := x.read(text, func() ([]any, error) {
		return nil, x.Client.WaitForMicrobatch(ctx, module, topology, records)
	})
	return err
}

// AppendContext implements engine.Client.
func (x *interceptor) AppendContext(
	ctx context.Context, module, depot string, v any, level task.AckLevel,
) (engine.Pending, error) {
	if x.running == nil {
		return x.Client.AppendContext(ctx, module, depot, v, level)
	}
	r := x.begin(func() string { return "append " + depot + " " + brief.Printer{}.Record(v, maxRecordText) })
	a := &heldAppend{request: r, x: x, level: level}
	a.send = func() (engine.Pending, error) {
		return x.Client.AppendContext(context.WithoutCancel(ctx), module, depot, v, level)
	}
	if r.err == nil {
		r.fate, x.held = "not waited for", append(x.held, a)
	}
	return a, nil
}

// heldAppend implements engine.Pending for the append of a call.
type heldAppend struct {
	*request
	x       *interceptor
	level   task.AckLevel
	send    func() (engine.Pending, error)
	pending engine.Pending // nil until the append is released
}

func (a *heldAppend) GiveUp() {}

func (a *heldAppend) Wait(ctx context.Context) (response any, err error) {
	if a.level != task.FullAck && a.err == nil {
		a.fate = "stored, but not processed yet"
		return task.Acks{}, nil
	}
	x, from := a.x, int64(a.x.t.journal.Len())
	x.release()
	if x.refused == a.request { // the function gets the error after all
		x.refused = nil
	}
	if a.err == nil {
		a.err = a.call.reach(point{request: a.request, inFlight: true})
	}
	if a.err == nil {
		x.inCluster(func() { response, a.err = a.pending.Wait(ctx) })
	}
	a.span, a.fate, a.responses = Span{x.t.journal, from, int64(x.t.journal.Len())}, "no ack return", nil
	acks, _ := response.(task.Acks)
	for _, ack := range acks {
		a.fate, a.responses = "", append(a.responses, ack.V)
	}
	return response, a.err
}

// errConnection is the error of a request that a scenario makes fail.
var errConnection = fmt.Errorf("the grader cut the connection: %w", task.ErrUnanswered)

// outcome describes the response to a request.
func (r *request) outcome() string {
	switch {
	case errors.Is(r.err, errConnection):
		return "failed: the connection was cut"
	case r.err != nil:
		return "failed"
	case r.fate != "":
		return r.fate
	case len(r.responses) == 0:
		return "no value"
	case len(r.responses) == 1:
		return brief.Value(r.responses[0], maxRecordText)
	}
	return brief.Value(value.NewList(r.responses...), maxRecordText)
}

// learnersPosition returns the position of the learner's statement that is running, or "" if it is not known.
func (t *T) learnersPosition() string {
	if where := t.options.Where; where != nil && own(where()) {
		return where()
	}
	return ""
}
