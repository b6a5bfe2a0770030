// Package scenario records the calls of a program's Main, and finds out which of their results would be the same on
// another implementation of Rama.
package scenario

import (
	"cmp"
	"context"
	"errors"
	"io"
	"reflect"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// Kind is the name of a client's method in the DSL.
type Kind string

// The kinds of calls. A test repeats all but Proxy.
const (
	Launch  Kind = "Launch"
	Update  Kind = "Update"
	Destroy Kind = "Destroy"
	Append  Kind = "Append"
	Select  Kind = "Select"
	Invoke  Kind = "Invoke"
	Wait    Kind = "WaitForMicrobatch"
	Pause   Kind = "PauseMicrobatch"
	Resume  Kind = "ResumeMicrobatch"
	Proxy   Kind = "Proxy"
)

// Call is a call of Main.
type Call struct {
	Kind               Kind
	At, Module, Object string
	// Args holds the record, the arguments of the query, the PKey, the count to wait for, or the objects to delete.
	Args       []any
	Path       *path.Compiled
	Definition *engine.Module
	Layout     engine.Launch

	// Result is a List for a select, and a Map by topology for an append. It may be or contain Any.
	Result any
	Failed bool
	// Caveat says what a test leaves out, and why. If Omitted is set, that is the whole call.
	Caveat  string
	Omitted bool
}

func (c *Call) isRead() bool { return c.Kind == Select || c.Kind == Invoke }

func (c *Call) omit(why string) {
	c.Omitted, c.Caveat = true, c.String()+", "+why
}

// String names the call for a message.
func (c *Call) String() string {
	return string(c.Kind) + " of " + value.Brief(cmp.Or(c.Object, c.Module))
}

// Record runs main in a simulation, and returns its calls on each cluster and its error. where returns the position of
// the statement that main is executing.
func Record(ctx context.Context, main func(context.Context) error, where func() string) ([][]*Call, error) {
	var mu sync.Mutex
	var recorders []*recorder
	open := func(cfg engine.Config) (*engine.Cluster, engine.Client, error) {
		cfg.Dir = "" // an export leaves the program's data alone
		c, err := engine.New(cfg)
		if err != nil {
			return nil, nil, err
		}
		r := &recorder{Client: c, sim: cfg.Scheduler.(*sched.Sim), where: where}
		mu.Lock()
		defer mu.Unlock()
		recorders = append(recorders, r)
		return c, r, nil
	}
	defer runenv.Set(runenv.Set(runenv.Settings{
		Stdout: io.Discard, Seed: 1, Where: where, Record: open,
		Scheduler: func(seed uint64) sched.Scheduler { return sched.NewSim(seed) },
	}))
	err := main(ctx)
	mu.Lock()
	defer mu.Unlock()
	var clusters [][]*Call
	for _, r := range recorders {
		_ = r.Close() // the data is in memory, and no longer needed
		r.mu.Lock()
		clusters, r.calls = append(clusters, r.calls), nil
		r.mu.Unlock()
	}
	return clusters, err
}

// recorder is the client of one of Main's clusters.
type recorder struct {
	engine.Client
	sim   *sched.Sim
	where func() string

	mu    sync.Mutex
	calls []*Call
	// lastRead identifies the last call if it was a read.
	lastRead string
}

// add records a call that has returned err, and returns err. Of a read that Main polls, only the last result is kept.
func (r *recorder) add(c *Call, err error) error {
	c.At, c.Failed = r.where(), err != nil
	if c.Failed && !errors.As(err, new(*task.Failure)) {
		c.Definition = nil // it may not have compiled
		c.omit("which returned an error")
	}
	read := ""
	if c.isRead() {
		read = c.At + c.Module + c.Object + value.String(value.NewList(c.Args...))
	}
	if c.Kind == Select {
		read += path.String(c.Path.Nav())
	}
	r.mu.Lock()
	polls := read != "" && read == r.lastRead
	if polls && len(r.calls) > 0 {
		r.dropLastRead(c)
	}
	r.calls, r.lastRead = append(r.calls, c), read
	r.mu.Unlock()
	if polls && !r.sim.Held() { // a simulation runs only during calls
		r.sim.Advance(settleMillis)
	}
	return err
}

// dropLastRead removes the last call, which next repeats. If the results differ and the path has a Go function, the
// two may be different reads, so the call remains as an omission. r.mu must be held.
func (r *recorder) dropLastRead(next *Call) {
	last := r.calls[len(r.calls)-1]
	if !last.Omitted && last.Path != nil && hasGoFunction(last.Path.Nav()) &&
		!value.Equal(last.Result, next.Result) {
		last.omit("except the last time that Main repeats it: its Go function may capture other values each time")
		return
	}
	r.calls = r.calls[:len(r.calls)-1]
}

func hasGoFunction(navs []path.Nav) bool {
	isGo := func(f *path.Func) (ok bool) {
		if f != nil {
			_, ok = f.Origin.(*dataflow.GoFunc)
		}
		return ok
	}
	return slices.ContainsFunc(navs, func(n path.Nav) bool {
		return isGo(n.Fn) || isGo(n.Fn2) || slices.ContainsFunc(n.Paths, hasGoFunction)
	})
}

func (r *recorder) Launch(ctx context.Context, m *engine.Module, l engine.Launch) error {
	return r.add(&Call{Kind: Launch, Module: m.Name, Definition: m, Layout: l}, r.Client.Launch(ctx, m, l))
}

func (r *recorder) Update(ctx context.Context, m *engine.Module, del []string) error {
	c := &Call{Kind: Update, Module: m.Name, Definition: m}
	for _, name := range del {
		c.Args = append(c.Args, name)
	}
	return r.add(c, r.Client.Update(ctx, m, del))
}

func (r *recorder) Destroy(ctx context.Context, module string) error {
	return r.add(&Call{Kind: Destroy, Module: module}, r.Client.Destroy(ctx, module))
}

func (r *recorder) AppendContext(
	ctx context.Context, module, depot string, v any, level task.AckLevel,
) (engine.Pending, error) {
	p, err := r.Client.AppendContext(ctx, module, depot, v, level)
	c := &Call{Kind: Append, Module: module, Object: depot, Args: []any{v}, Result: Any}
	if r.add(c, err) != nil || level != task.FullAck {
		return p, err
	}
	return pendingAppend{p, c}, nil
}

type pendingAppend struct {
	engine.Pending
	call *Call
}

func (p pendingAppend) Wait(ctx context.Context) (any, error) {
	answer, err := p.Pending.Wait(ctx)
	if err == nil {
		p.call.Result = ackMap(answer)
	}
	return answer, err
}

func ackMap(answer any) *value.Map {
	m := value.EmptyMap
	acks, _ := answer.(task.Acks)
	for _, a := range acks {
		m = m.Set(a.Topology, a.V)
	}
	return m
}

func (r *recorder) Select(ctx context.Context, module, pstate string, p *path.Compiled, pkey *any) ([]any, error) {
	vs, err := r.Client.Select(ctx, module, pstate, p, pkey)
	c := &Call{Kind: Select, Module: module, Object: pstate, Path: p, Result: value.NewList(slices.Clone(vs)...)}
	if pkey != nil {
		c.Args = []any{*pkey}
	}
	return vs, r.add(c, err)
}

func (r *recorder) Invoke(ctx context.Context, module, query string, args []any) (any, error) {
	c := &Call{Kind: Invoke, Module: module, Object: query, Args: slices.Clone(args)}
	v, err := r.Client.Invoke(ctx, module, query, args)
	c.Result = v
	return v, r.add(c, err)
}

func (r *recorder) WaitForMicrobatch(ctx context.Context, module, topology string, records int64) error {
	c := &Call{Kind: Wait, Module: module, Object: topology, Args: []any{records}}
	return r.add(c, r.Client.WaitForMicrobatch(ctx, module, topology, records))
}

func (r *recorder) PauseMicrobatch(ctx context.Context, module, topology string, on bool) error {
	c := &Call{Kind: Resume, Module: module, Object: topology}
	if on {
		c.Kind = Pause
	}
	return r.add(c, r.Client.PauseMicrobatch(ctx, module, topology, on))
}

// skip records a call that a test does not repeat.
func (r *recorder) skip(kind Kind, object, why string) {
	c := &Call{Kind: kind, Object: object}
	c.omit(why)
	_ = r.add(c, nil)
}

func (r *recorder) Watch(
	ctx context.Context, module, pstate string, p *path.Compiled, pkey *any, feed task.Reply,
) (engine.Watching, error) {
	c := &Call{Kind: Proxy, Module: module, Object: pstate, Path: p}
	c.omit("because its callback is Go code")
	_ = r.add(c, nil)
	return r.Client.Watch(ctx, module, pstate, p, pkey, feed)
}

func (r *recorder) Read(ctx context.Context, module, depot string, partition int, from, to int64) ([]any, error) {
	r.skip("Read", depot, "because Rama can choose other partitions")
	return r.Client.Read(ctx, module, depot, partition, from, to)
}

func (r *recorder) PartitionInfo(ctx context.Context, module, depot string, partition int) (task.Offsets, error) {
	r.skip("PartitionInfo", depot, "because Rama can choose other partitions")
	return r.Client.PartitionInfo(ctx, module, depot, partition)
}

// Invariant, Assume and Misused implement ramabridge.Reviewed.
func (r *recorder) Invariant(_, name string, _ func(ramabridge.World) error) {
	_ = r.add(&Call{Omitted: true, Caveat: "the invariant " + value.Brief(name) + ", which only a review checks"}, nil)
}
func (*recorder) Assume(string, reflect.Type, func(reflect.Value, ramabridge.World) bool) {}
func (*recorder) Misused(_, _ string)                                                     {}
