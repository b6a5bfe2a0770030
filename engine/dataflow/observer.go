package dataflow

import "sync/atomic"

// Observer receives the calls of Go functions.
type Observer interface {
	// Called is called on the goroutine of a Go function, before it starts, and returned as soon as it has ended.
	// results is nil if the function failed. Neither may keep its slice.
	Called(fn *GoFunc, args []any) (returned func(results []any))
}

// FlowObserver also receives what else a journal lacks to explain a value: the code, and the row, call or iteration for
// which each statement of a traced program runs.
type FlowObserver interface {
	Observer
	// Compiled receives the statements of a source or a query.
	Compiled(body []Stmt)
	// Started reports that a statement is about to run. id is the same for all of its executions.
	Started(id any, at Pos)
	// Evaluated receives each value of a statement that has no journal entry of its own: an Emit, a Continue, a
	// DepotAppend, or a call without Out. statement is one of those names, or "" for a call.
	Evaluated(statement string, v any)
	// Aggregated receives the result of the aggregator that has just started, after the keys of its group.
	Aggregated(names []string, vals []any)
	// WroteTemp receives the whole value of a temporary PState, before and after a write.
	WroteTemp(name string, old, now any)
	// Found reports that the path of a select has reached a value, which it emits when the whole path has run.
	Found()
	// Entered starts a scope, which lasts until Left. A panic skips Left for all scopes except an EventScope.
	Entered(scope Scope, id any, at Pos)
	Left(scope Scope)
}

// A Scope is a sequence of statements that can run several times.
type Scope uint8

// The kinds of scopes.
const (
	EventScope     Scope = iota // an event, or a path outside any event
	EmitScope                   // what follows the statement id, for one of its emits
	IterationScope              // the body of the loop id
	CallScope                   // the body of the function or operation id
	MergeScope                  // what follows a Unify, a join or an aggregation, for one row
)

type observers struct {
	calls Observer
	flow  FlowObserver
}

// observer is global because a program defines its dataflow before any cluster has it.
var observer atomic.Pointer[observers]

// Observe passes the dataflow that is defined or compiled from now on to o, which may be nil or a FlowObserver. The Go
// functions in that dataflow are slower. stop restores the previous Observer.
func Observe(o Observer) (stop func()) {
	flow, _ := o.(FlowObserver)
	previous := observer.Swap(&observers{o, flow})
	return func() { observer.Store(previous) }
}

func currentObserver() Observer {
	if o := observer.Load(); o != nil {
		return o.calls
	}
	return nil
}

func flowObserver() FlowObserver {
	if o := observer.Load(); o != nil {
		return o.flow
	}
	return nil
}

func observeCompiled(body []Stmt, traced bool) {
	if o := flowObserver(); o != nil && traced {
		o.Compiled(body)
	}
}

func observeFound() {
	if o := flowObserver(); o != nil {
		o.Found()
	}
}

// observed returns the step of a node, which in a traced program first reports that it starts. s may be nil.
func (p *prog) observed(n node, s step) step {
	if !p.traced || s == nil || flowObserver() == nil {
		return s
	}
	at := nodePos(n)
	if _, isBind := n.(*nTrace); isBind || at == "" { // it is a part of the statement before it
		return s
	}
	r := &report{id: n, at: at}
	return func(f *frame) error {
		r.started()
		return s(f)
	}
}

// withResults returns a step that reports p.results, and then runs s, which may be nil.
func (p *prog) withResults(s step) step {
	if len(p.results) == 0 || flowObserver() == nil {
		return s
	}
	observe := func(f *frame) error {
		o := flowObserver()
		if o == nil {
			return nil
		}
		for _, n := range p.results {
			o.Started(n, n.at)
			o.Aggregated(n.names, f.valuesOf(n.slots))
		}
		return nil
	}
	return inRow([]step{observe}, s)
}

// observeWrite calls write, and reports its effect if the state s of the target is a temporary PState.
func (f *frame) observeWrite(t target, s State, write func() error) error {
	o := flowObserver()
	temp, isTemp := s.(*TempState)
	if o == nil || !isTemp || !f.prog.traced {
		return write()
	}
	old := temp.v
	err := write()
	if err == nil {
		o.WroteTemp(t.name, old, temp.v)
	}
	return err
}

// A report has the arguments for a FlowObserver. Its methods are not inlined, because the steps that call them stay on
// the stack during a recursion, and must keep their frames small.
type report struct {
	scope Scope
	id    any
	at    Pos
}

//go:noinline
func (r *report) started() {
	if o := flowObserver(); o != nil {
		o.Started(r.id, r.at)
	}
}

//go:noinline
func (r *report) entered() {
	if o := flowObserver(); o != nil {
		o.Entered(r.scope, r.id, r.at)
	}
}

// left returns err.
//
//go:noinline
func (r *report) left(err error) error {
	if o := flowObserver(); o != nil {
		o.Left(r.scope)
	}
	return err
}

// scoped returns a step that in a traced program runs s in a scope. s may be nil.
func (p *prog) scoped(scope Scope, id any, at Pos, s step) step {
	if !p.traced || s == nil || flowObserver() == nil {
		return s
	}
	r := &report{scope, id, at}
	return func(f *frame) error {
		r.entered()
		return r.left(s(f))
	}
}

// eachEmit returns the continuation k of a node, in a scope if the node can emit several times or in a later event.
func (p *prog) eachEmit(n node, k step) step {
	switch n.(type) {
	case *nIf, *nCond, *nTypes, *nFilter, *nAtomic, *nFork, *nGoto, *nEmit, *nYield:
		return k
	}
	return p.scoped(EmitScope, n, "", k)
}

// buildObserved is buildAll for the expressions whose values a FlowObserver receives.
func buildObserved(statement string, xs ...expr) []eval {
	evals := buildAll(xs)
	if flowObserver() == nil {
		return evals
	}
	for i, x := range evals {
		evals[i] = func(f *frame) (any, error) {
			v, err := x(f)
			if o := flowObserver(); o != nil && err == nil && f.prog.traced {
				o.Evaluated(statement, v)
			}
			return v, err
		}
	}
	return evals
}
