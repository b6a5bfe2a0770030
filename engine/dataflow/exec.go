package dataflow

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// Host is the task that dataflow runs on.
type Host interface {
	op.Place
	// Print writes what a statement prints.
	Print(at Pos, text string)
	// Select and SelectOne read a PState's partition on this task; SelectOne takes a path that
	// visits exactly one place.
	Select(ref Ref, p *path.Compiled, e *path.Env, visit func(v any) error) error
	SelectOne(ref Ref, p *path.Compiled, e *path.Env) (any, error)
	// SelectPaged is Select over several events: what was found arrives with m, page by page. e
	// is the host's from then on.
	SelectPaged(at Pos, ref Ref, p *path.Compiled, e *path.Env, m *Message) error
	Transform(at Pos, ref Ref, p *path.Compiled, e *path.Env) error
	Clear(at Pos, ref Ref) error
	// TaskOf returns the task whose partition of a PState holds a key.
	TaskOf(ref Ref, key any) (int, error)
	// Partitions returns how many partitions an object has; PartitionOf, which one of a mirror holds a key. Where only
	// the other module can tell, it is not known.
	Partitions(o Object) (int, error)
	PartitionOf(o Object, key any) (partition int, known bool, err error)
	// HopToKey asks the other module for the partition of why.Key, tells found, and sends m as Hop does.
	HopToKey(at Pos, o Object, why Why, m *Message, found func(partition int)) error
	// TaskGlobal returns the task's instance of a task global.
	TaskGlobal(o Object) any
	// DepotAppend appends to the task's partition of a depot, or to a partition of a mirror; with m,
	// that goes on with what the append returned.
	DepotAppend(at Pos, o Object, partition int, v any, level AckLevel, m *Message) error
	// SelectMirror reads a partition of a mirror; m goes on for each value.
	SelectMirror(at Pos, o Object, partition int, p *path.Compiled, m *Message) error
	// Shuffle returns a task at random, and Origin the one where the query began.
	Shuffle() int
	Origin() int
	// Batch runs a Block over all tasks, and then goes on with m.
	Batch(at Pos, b *Block, outer []any, m *Message) error
	// Result gives the value of a query, and InvokeQuery asks one: m goes on with what it answers.
	Result(at Pos, v any) error
	InvokeQuery(at Pos, o Object, args []any, m *Message) error
	// Temp returns what the task has of a PState that belongs to the running query or microbatch, and TempID names
	// another one.
	Temp(id uint64) State
	TempID() uint64
	// Put hands a row to a buffer of the running Block on a task, here when that is below 0.
	Put(at Pos, b *Block, put, task int, row []any) error
	// Async calls f away from the thread; when it returns, m goes on with what it gave.
	Async(at Pos, f func(ctx context.Context) (any, error), m *Message) error
	// Overtime reports whether the event has run so long that others should come first.
	Overtime() bool
	// Records goes on with m for each record that a Handle stands for, on the task that has it.
	Records(at Pos, h Handle, m *Message) error
	// Hop sends a message to a task.
	Hop(at Pos, task int, why Why, m *Message) error
	AckReturn(at Pos, v any) error
	// Bound tells the journal what a statement bound; only traced programs do.
	Bound(at Pos, names []string, vals []any)
}

// Why is the reason of a hop: the partitioner, and the key whose hash chose the task.
type Why struct {
	Kind Partitioner
	Key  any
	// Starts is set for a hop that the planner adds to start a source of a Batch on every task.
	Starts bool
}

// Exec runs programs on one task thread. It keeps what can be used again from event to event
// and serves one event at a time.
type Exec struct {
	host  Host
	at    Pos // of the operation that asks for its context
	free  []*frame
	envs  []*path.Env
	stack int // of the calls that are running, in estimated bytes
	turns int
	loops uint  // turns of loops, in all events
	emits uint  // emits of built-in operations, in all events
	alone *Rows // of the Block that runs where there are no tasks
	spare []any // memory for a row that nobody keeps

	invocation uint64 // the Invocation of the message that is running
}

// frame holds the variables of one run of a program.
type frame struct {
	s      []any
	x      *Exec
	prog   *prog
	parent *frame // the caller of an operation
	site   *point // where in the caller
	loops  []loopFlags
	emits  int   // of a function
	rets   []any // what it emitted, after the first
	ret    any
}

type loopFlags struct{ active, again bool }

// NewExec returns an Exec.
func NewExec() *Exec { return &Exec{} }

func (x *Exec) frame(p *prog) *frame {
	var f *frame
	if n := len(x.free); n > 0 {
		f = x.free[n-1]
		x.free = x.free[:n-1]
	} else {
		f = &frame{x: x}
	}
	f.prog = p
	f.s = sized(f.s, len(p.names))
	f.loops = sized(f.loops, p.loops)
	return f
}

// sized returns s with n zero elements.
func sized[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n, n+n/2+2)
	}
	s = s[:n]
	clear(s)
	return s
}

func (x *Exec) release(f *frame) {
	clear(f.s)
	f.parent, f.site, f.ret, f.rets, f.emits = nil, nil, nil, nil, 0
	x.free = append(x.free, f)
}

// env returns the surroundings of a path at a place with n arguments to fill; drop gives it back.
func (x *Exec) env(at Pos, n int) *path.Env {
	var e *path.Env
	if k := len(x.envs); k > 0 {
		e = x.envs[k-1]
		x.envs = x.envs[:k-1]
	} else {
		e = &path.Env{}
	}
	e.Host, e.At = x, string(at)
	e.Args = sized(e.Args, n)
	return e
}

func (x *Exec) drop(e *path.Env) {
	clear(e.Args)
	x.envs = append(x.envs, e)
}

// start runs f's program from the beginning.
func (x *Exec) start(f *frame) error {
	p := f.prog
	if x.stack += p.stack; x.stack > maxStack {
		x.stack -= p.stack
		return ErrDepth
	}
	err := p.run(f)
	x.stack -= p.stack
	return err
}

// callFn runs a function and returns its frame, which holds what it emitted.
func (x *Exec) callFn(p *prog, args []any, captured []any) (*frame, error) {
	f := x.frame(p)
	copy(f.s, captured)
	for i, b := range p.in {
		if err := f.bind(b, args[i]); err != nil {
			return nil, failAt(p.at, err)
		}
	}
	if err := x.start(f); err != nil {
		return nil, err
	}
	if f.emits == 0 {
		return nil, noEmit(p)
	}
	return f, nil
}

func noEmit(p *prog) error {
	return &RunError{p.at, errcode.MissingEmit.Errorf(
		"%s finished without emitting, but a RamaFn must emit exactly once: check that every branch ends with Emit", p.name)}
}

// bind puts a value where a binder says.
func (f *frame) bind(b binder, v any) error {
	if b.slot >= 0 {
		f.s[b.slot] = v
	}
	if len(b.keys) == 0 && len(b.elems) == 0 {
		return nil
	}
	return f.takeApart(b, v)
}

// takeApart binds parts of a value; what is not there is nil.
func (f *frame) takeApart(b binder, v any) error {
	for _, k := range b.keys {
		var e any
		switch c := v.(type) {
		case nil:
		case *value.Map:
			e, _ = c.Get(k.key)
			value.NoteLookup(string(k.at), c, k.key)
		case *value.Record:
			if s, ok := k.key.(string); ok {
				e = value.Asked(c, string(k.at), s)
			}
		case path.Struct:
			var err error
			if e, err = op.Get("Get").Fn2(c, k.key); err != nil {
				return err
			}
		case *value.List:
			return errcode.WrongType.About("Keys").Found(v).Errorf(
				"destructuring by key requires a Map or a record, but got a List: %s; to destructure by position, use Elems",
				value.Brief(v))
		default:
			return errcode.WrongType.About("Keys").Found(v).Errorf(
				"destructuring by key requires a Map or a record, but got %s: %s", value.Describe(v), value.Brief(v))
		}
		if err := f.bind(k.bind, e); err != nil {
			return err
		}
	}
	if len(b.elems) == 0 {
		return nil
	}
	es, err := op.FirstElems("Elems", v, len(b.elems))
	if err != nil {
		return errcode.WrongType.About("Elems").Found(v).Errorf(
			"destructuring with Elems requires a sequence, but got %s: %s", value.Describe(v), value.Brief(v))
	}
	for i, eb := range b.elems {
		var e any
		if i < len(es) {
			e = es[i]
		}
		if err := f.bind(eb, e); err != nil {
			return err
		}
	}
	return nil
}

// Within runs f as a part of an event: with h as the host of functions, and a panic as an error.
func (x *Exec) Within(h Host, at Pos, f func() error) error { return x.run(h, at, f) }

// run runs one event: it gives x its host and turns a panic into an error.
func (x *Exec) run(h Host, at Pos, f func() error) (err error) {
	x.host, x.stack, x.turns = h, 0, 0
	if o := flowObserver(); o != nil {
		o.Entered(EventScope, nil, at)
		defer o.Left(EventScope)
	}
	defer func() {
		if r := recover(); r != nil {
			err = failAt(at, PanicError(r))
			x.free, x.envs = nil, nil
		}
		x.host = nil
	}()
	return f()
}

// Closure is a function or operation together with the variables it captured.
type Closure struct {
	prog     *prog
	captured []any
	detached bool // it runs away from its task, in the path of a mirror's select
}

// String prints the closure.
func (c *Closure) String() string { return "<" + c.prog.name + ">" }

// String prints the definition.
func (d *Def) String() string { return "<" + d.Name + ">" }

// String prints the operation.
func (b Builtin) String() string { return "<ops." + b.Name + ">" }

// For returns x with h as its host, for functions that run outside of an event: in the path
// of a client's select. begin prepares h.
func (x *Exec) For(h Host, begin func()) *Exec {
	begin()
	if o := flowObserver(); o != nil {
		o.Entered(EventScope, nil, "")
		o.Left(EventScope) // the Go calls so far do not belong to this path
	}
	x.host, x.stack, x.turns = h, 0, 0
	return x
}
