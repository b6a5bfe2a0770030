package dataflow

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file lets dataflow code pass its functions, such as a LocalFn, as arguments to Go functions.

// These hooks are set by package rama.
var (
	// When dataflow code passes a function to the user's Go code, the function arrives as a *rama.Fn. NewFn creates
	// that *rama.Fn from a Callback.
	NewFn = func(c Callback) any { return c }
	// Outside returns the Host to use when a callback runs outside any event.
	Outside = func() Host { return nil }
)

// Callback is a function value that Go code can call.
type Callback struct {
	Fn    any
	frame *goFrame // the Go call to which the callback was passed, or nil
}

// goFrame holds the state of one call to a Go function that takes dataflow callbacks. It lets the callbacks run inside
// the caller's event until the Go function returns.
type goFrame struct {
	// mu is needed because the Go function can keep a callback and call it from any goroutine.
	mu    sync.Mutex
	host  Host // nil if the call runs outside an event or has already returned
	stack int
	// err is the first failure of a callback that has no error result. Such a callback saves its error here and then
	// panics.
	err error
}

// goCallStack is the estimated stack size, in bytes, of a Go function that calls back into dataflow.
const goCallStack = 32 << 10

// ToGo converts a dataflow value to a Go value. A function becomes a *rama.Fn, which runs outside any event when
// called.
func ToGo(v any) any {
	if IsFunction(v) {
		return NewFn(Callback{Fn: v})
	}
	return value.ToGo(v)
}

// Invoke calls the function and returns its first result.
func (c Callback) Invoke(args []any) (any, error) {
	v, _, err := c.call(args)
	return v, err
}

func (c Callback) call(args []any) (first any, rest []any, err error) {
	if c.Fn == nil {
		return nil, nil, errors.New("the *Fn does not hold a function: pass a LocalFn or a RamaFn")
	}
	var h Host
	stack := 0
	if c.frame != nil {
		c.frame.mu.Lock()
		h, stack = c.frame.host, c.frame.stack
		c.frame.mu.Unlock()
	}
	var at Pos
	switch f := c.Fn.(type) {
	case *Def:
		at = f.At
	case *Closure:
		if at = f.prog.at; !f.prog.fn {
			return nil, nil, errors.New(f.prog.name + " is an operation and can be called only from dataflow")
		}
	}
	switch {
	case c.frame == nil:
		h = Outside()
	case h == nil:
		h = detachedHost{Outside()}
	}
	x := NewExec()
	err = x.run(h, at, func() (err error) {
		x.stack = stack
		first, rest, err = x.apply(c.Fn, args)
		return err
	})
	return first, rest, err
}

// mayPassFunction reports whether g might receive a callback in an interface-typed parameter, which requires the slow
// call path.
//
// To keep ordinary calls fast, it assumes that variables with the prefix "*" never hold callbacks.
func (c *checker) mayPassFunction(g *GoFunc, args []expr) bool {
	var mayBeFunc func(x expr) bool
	mayBeFunc = func(x expr) bool {
		switch x := x.(type) {
		case xConst:
			return IsFunction(x.v)
		case xSlot:
			return !strings.HasPrefix(c.prog.names[x.n], "*")
		case xFn:
			return true
		case xOp:
			return x.op == invokeOp || x.op.Name == "Identity" && mayBeFunc(x.args[0])
		case xAnd, xOr, xIf:
			return slices.ContainsFunc(partsOf(x), mayBeFunc)
		}
		return false
	}
	for i, x := range args {
		if g.paramType(i).Kind() == reflect.Interface && mayBeFunc(x) {
			return true
		}
	}
	return false
}

// paramType returns the type of the parameter that receives argument i.
func (g *GoFunc) paramType(i int) reflect.Type {
	if i < len(g.in) {
		return g.in[i]
	}
	return g.variadic
}

// callOn calls the Go function g. Any callbacks in args run as part of the event that x is executing.
func (g *GoFunc) callOn(x *Exec, args []any) (out []any, err error) {
	if !hasFunction(args) {
		return g.call(args)
	}
	err = withFunctions(x, g, 0, args, func(args []any) (err error) {
		out, err = g.call(args)
		return err
	})
	return out, err
}

// call1On calls the Go function g and returns its first result. Any callbacks in args run as part of x's current event.
func (g *GoFunc) call1On(x *Exec, args []any) (any, error) {
	if !hasFunction(args) {
		return g.call1(args)
	}
	return x.apply1(g, args)
}

// callOn calls the Go operation o. Some of args may be callbacks. If o calls one, the callback runs as part of the
// event that x is executing.
func (o *GoOp) callOn(x *Exec, args []any, emit func(stream string, vals []any) error) error {
	if !hasFunction(args) {
		return o.call(args, emit)
	}
	return withFunctions(x, o.fn, 1, args, func(args []any) error { return o.call(args, emit) })
}

// withFunctions converts the callbacks in args to the Go types that g expects, and passes the converted arguments to
// call().
//
// args[i] corresponds to parameter i+skip of g. Outside an event, x is nil.
func withFunctions(x *Exec, g *GoFunc, skip int, args []any, call func(args []any) error) (err error) {
	frame := &goFrame{}
	if x != nil {
		frame.host, frame.stack = x.host, x.stack+goCallStack
	}
	args = slices.Clone(args)
	for i, a := range args {
		if !IsFunction(a) {
			continue
		}
		if args[i], err = (Callback{a, frame}).toType(g.paramType(i + skip)); err != nil {
			return fmt.Errorf("argument %d of %s: %w", i+1, g.Name, err)
		}
	}
	defer func() {
		frame.mu.Lock()
		defer frame.mu.Unlock()
		if frame.host = nil; frame.err != nil {
			// A callback has failed, and callAs has panicked to abort the Go function. Recover, and return the
			// callback's error.
			_ = recover()
			err = frame.err
		}
	}()
	return call(args)
}

// toType converts the callback so that it can be passed to a Go parameter of type t.
func (c Callback) toType(t reflect.Type) (any, error) {
	if t.Kind() != reflect.Func {
		if fn := NewFn(c); reflect.TypeOf(fn).AssignableTo(t) {
			return fn, nil
		}
		return nil, fmt.Errorf("cannot convert %s to Go type %s: a parameter that receives a function must have type "+
			"*Fn, any, or a function type", describeFunction(c.Fn), t)
	}
	if g, ok := c.Fn.(*GoFunc); ok && g.fn.Type().ConvertibleTo(t) {
		return g.fn.Convert(t).Interface(), nil
	}
	return reflect.MakeFunc(t, func(in []reflect.Value) []reflect.Value { return c.callAs(t, in) }).Interface(), nil
}

func describeFunction(fn any) string {
	if g, ok := fn.(*GoFunc); ok {
		return g.Name
	}
	return value.Describe(fn)
}

// callAs runs the callback as the body of a Go function of type t. If the callback fails and t has no error result,
// callAs panics. withFunctions recovers from that panic and returns the error.
func (c Callback) callAs(t reflect.Type, in []reflect.Value) []reflect.Value {
	out := make([]reflect.Value, t.NumOut())
	for i := range out {
		out[i] = reflect.New(t.Out(i)).Elem()
	}
	results := out
	if n := len(out); n > 0 && t.Out(n-1) == errType {
		results = out[:n-1]
	}
	if t.IsVariadic() {
		last := in[len(in)-1]
		in = slices.Clone(in[:len(in)-1])
		for i := range last.Len() {
			in = append(in, last.Index(i))
		}
	}
	err := c.callInto(t, in, results)
	switch {
	case err == nil:
	case len(results) < len(out):
		out[len(results)].Set(reflect.ValueOf(err))
	default:
		c.frame.mu.Lock()
		if c.frame.err == nil {
			c.frame.err = err
		}
		c.frame.mu.Unlock()
		panic(err)
	}
	return out
}

// callInto calls the callback with the given Go arguments, and stores its results in the out slice.
func (c Callback) callInto(t reflect.Type, in, out []reflect.Value) error {
	args := make([]any, len(in))
	for i, v := range in {
		var err error
		if args[i], err = value.From(v.Interface()); err != nil {
			return fmt.Errorf("argument %d of %s: %w", i+1, describeFunction(c.Fn), err)
		}
	}
	first, rest, err := c.call(args)
	if err != nil {
		return err
	}
	vs := append([]any{first}, rest...)
	if len(vs) < len(out) {
		return fmt.Errorf("%s returns %s, but the Go function type has %s", describeFunction(c.Fn),
			plural.Count(len(vs), "value"), plural.Count(len(out), "result"))
	}
	for i, dst := range out {
		v := vs[i]
		if IsFunction(v) {
			v, err = Callback{v, c.frame}.toType(dst.Type())
		}
		if err == nil {
			err = value.IntoResult(v, dst, t, i)
		}
		if err != nil {
			return fmt.Errorf("result %d of %s: %w", i+1, describeFunction(c.Fn), err)
		}
	}
	return nil
}
