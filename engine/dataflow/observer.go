package dataflow

import "sync/atomic"

// Observer receives what a journal lacks to explain a value: the code that ran, and the calls of Go functions.
type Observer interface {
	// Compiled receives the statements of a source or a query that is compiled for a journal.
	Compiled(body []Stmt)
	// Returned is called on the goroutine of a Go function, as soon as it has returned. It must not keep args.
	Returned(fn *GoFunc, args, results []any)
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
