package dataflow

import "sync/atomic"

// Observer receives what a journal lacks to explain a value: the code that ran, and the calls of Go functions.
type Observer interface {
	// Compiled receives the statements of a source or a query that is compiled for a journal.
	Compiled(body []Stmt)
	// Returned is called on the goroutine of a Go function, as soon as it has ended. results is nil if the function
	// failed. Returned must not keep args.
	Returned(fn *GoFunc, args, results []any)
	// Evaluated receives each value of a statement that has no journal entry: an Emit, a Continue, or a call without Out.
	Evaluated(at Pos, v any)
}

// observer is global because a program defines its dataflow before any cluster has it.
var observer atomic.Pointer[Observer]

// Observe passes the dataflow that is defined or compiled from now on to o, which may be nil. The Go functions in that
// dataflow are slower. stop restores the previous Observer.
func Observe(o Observer) (stop func()) {
	previous := observer.Swap(&o)
	return func() { observer.Store(previous) }
}

func currentObserver() Observer {
	if o := observer.Load(); o != nil {
		return *o
	}
	return nil
}

func observeCompiled(body []Stmt, traced bool) {
	if o := currentObserver(); o != nil && traced {
		o.Compiled(body)
	}
}

// buildObserved is buildAll for the expressions whose values an Observer receives.
func buildObserved(at Pos, xs ...expr) []eval {
	evals := buildAll(xs)
	if currentObserver() == nil {
		return evals
	}
	for i, x := range evals {
		evals[i] = func(f *frame) (any, error) {
			v, err := x(f)
			if o := currentObserver(); o != nil && err == nil && f.prog.traced {
				o.Evaluated(at, v)
			}
			return v, err
		}
	}
	return evals
}
