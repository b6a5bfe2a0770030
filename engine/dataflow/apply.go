package dataflow

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// This file lets paths, expressions and Go code call function values. Each call must produce exactly one result.

// IsFragmentVar reports whether s names a fragment variable: a variable, such as "%f", that holds a function or an
// operation.
func IsFragmentVar(s string) bool { return isVar(s) && strings.HasPrefix(s, "%") }

// IsFunction reports whether v is a function or an operation.
func IsFunction(v any) bool {
	switch v.(type) {
	case *Closure, *Def, *GoFunc, *GoOp, Builtin:
		return true
	}
	return false
}

func hasFunction(vs []any) bool { return slices.ContainsFunc(vs, IsFunction) }

// invokeOp calls its first argument with the remaining arguments.
var invokeOp = &op.Op{Name: "Invoke", Min: 1, Max: -1}

// Set invokeOp.Here in init, because setting it in the declaration would cause an initialization cycle.
func init() {
	invokeOp.Here = func(c op.Context, args []any) (any, error) { return c.(*Exec).apply1(args[0], args[1:]) }
}

// asFunctionCall rewrites %f(args) to Invoke(%f, args), so that the call can be used in an expression. Calls of
// anything other than a fragment variable are returned unchanged.
//
// An expression needs exactly one result, so %f must hold a function. If %f holds an operation, which can emit any
// number of times, the call fails at run time.
func asFunctionCall(a *Call) *Call {
	f, ok := a.Op.(Frag)
	if !ok {
		return a
	}
	return &Call{At: a.At, Op: Builtin{invokeOp}, Args: append([]any{Var(f.Var)}, a.Args...)}
}

// apply1 calls a function value and returns its first result, or nil if it has none.
func (x *Exec) apply1(fn any, args []any) (any, error) {
	v, _, err := x.apply(fn, args)
	return v, err
}

// apply calls a function value and returns its results.
func (x *Exec) apply(fn any, args []any) (first any, rest []any, err error) {
	switch f := fn.(type) {
	case *GoOp:
		return nil, nil, notAFunction(f.Name)
	case Builtin:
		if f.Emits() {
			return nil, nil, notAFunction("ops." + f.Name)
		}
		if f.Here == nil {
			first, err = f.Call(args)
		} else if err = f.CheckArity(len(args)); err == nil {
			first, err = f.Here(x, args)
		}
		return first, nil, err
	case *GoFunc:
		if err = f.CheckArity(len(args)); err == nil {
			rest, err = f.callOn(x, args)
		}
		if len(rest) == 0 {
			return nil, nil, err
		}
		return rest[0], rest[1:], err
	case *Closure:
		if f.detached {
			defer x.setHost(x.setHost(detachedHost{readOnlyHost{x.host}}))
		}
	}
	p, captured, err := progOf(fn)
	switch {
	case err != nil:
		return nil, nil, err
	case !p.fn:
		return nil, nil, notAFunction(p.name)
	case len(p.in) != len(args):
		return nil, nil, arityError(p.name, len(p.in), len(args))
	}
	f, err := x.callFn(p, args, captured)
	if err != nil {
		return nil, nil, err
	}
	first, rest = f.ret, f.rets
	x.release(f)
	return first, rest, nil
}

func notAFunction(name string) error {
	return fmt.Errorf("%s is an operation and can emit any number of times, but a function is needed here: use a "+
		"LocalFn or a RamaFn, or call the operation with Invoke in a separate statement", name)
}

func (x *Exec) setHost(h Host) Host {
	old := x.host
	x.host = h
	return old
}

// inPath runs a path's callback with PState writes disabled, because the path may still be traversing a PState.
func (x *Exec) inPath(call func() (any, error)) (any, error) {
	defer x.setHost(x.setHost(readOnlyHost{x.host}))
	return call()
}

// readOnlyHost is a Host that rejects writes to PStates. It is used while a path runs a callback.
type readOnlyHost struct{ Host }

var errWriteInPath = errors.New("a function that is called by a path cannot write to a PState: move the write to a " +
	"separate statement")

func (readOnlyHost) Transform(Pos, Ref, *path.Compiled, *path.Env) error { return errWriteInPath }
func (readOnlyHost) Clear(Pos, Ref) error                                { return errWriteInPath }

// detach returns a copy of a closure that is safe to run outside the current event, such as in a select on another
// module. The copy cannot access PStates, depots or task globals.
//
// If v is not a closure, it is returned unchanged.
func detach(v any) any {
	if c, ok := v.(*Closure); ok {
		return &Closure{prog: c.prog, captured: c.captured, detached: true}
	}
	return v
}

// detachedHost is a Host that rejects access to PStates, depots and task globals. It is used for a closure that runs
// outside its original event, where those objects are unavailable.
type detachedHost struct{ Host }

var errDetached = errors.New("this function runs outside its event (in a mirror's path, in Async, or after the Go " +
	"function that received it has returned), so it cannot use PStates, depots or task globals: read the values " +
	"first, and let the function capture them")

func (detachedHost) Select(Ref, *path.Compiled, *path.Env, func(any) error) error { return errDetached }
func (detachedHost) SelectOne(Ref, *path.Compiled, *path.Env) (any, error)        { return nil, errDetached }
func (detachedHost) Transform(Pos, Ref, *path.Compiled, *path.Env) error          { return errDetached }
func (detachedHost) Clear(Pos, Ref) error                                         { return errDetached }
func (detachedHost) DepotAppend(Pos, Object, int, any, AckLevel, *Message) error  { return errDetached }
func (detachedHost) Bound(Pos, []string, []any)                                   {}

// TaskGlobal and Temp panic with errDetached, because their signatures have no error result. The caller recovers the
// panic and reports it.
func (detachedHost) TaskGlobal(Object) any { panic(errDetached) }
func (detachedHost) Temp(uint64) State     { panic(errDetached) }

// stateAccess checks that h permits a PState read or write. Call it before any access that bypasses h, such as an
// access to a test PState.
func stateAccess(h Host, forWrite bool) error {
	switch h := h.(type) {
	case detachedHost:
		return errDetached
	case readOnlyHost:
		if forWrite {
			return errWriteInPath
		}
		return stateAccess(h.Host, false)
	}
	return nil
}
