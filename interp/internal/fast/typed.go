package fast

import (
	"reflect"
	"sync"
)

// This file has fast paths that avoid reflection for common types. They speed up map lookups, calls of library
// functions, and calls from compiled Go code into the interpreted program.

// getter returns a func(*frame) T that evaluates x, where T is the type of x.
func getter(x expr) any {
	num, box := x.num, x.box
	switch x.typ {
	case boolType:
		return func(f *frame) bool { return num(f) != 0 }
	case intType:
		return func(f *frame) int { return int(num(f)) }
	case int32Type:
		return func(f *frame) int32 { return int32(num(f)) }
	case int64Type:
		return num
	case float64Type:
		return floatGetter(x)
	case stringType:
		return x.str
	case errorType:
		return func(f *frame) error { err, _ := box(f).(error); return err }
	}
	return box
}

func get[T any](x expr) func(*frame) T { return getter(x).(func(*frame) T) }

// setter returns a func(*frame, T) that sets the variable v, where T is the type of v.
func setter(v expr) any {
	i := v.slot
	switch v.typ {
	case boolType:
		return func(f *frame, x bool) { f.nums[i] = boolToInt(x) }
	case intType:
		return func(f *frame, x int) { f.nums[i] = int64(x) }
	case int64Type:
		return func(f *frame, x int64) { f.nums[i] = x }
	case float64Type:
		return func(f *frame, x float64) { f.nums[i] = bits(x) }
	case stringType:
		return func(f *frame, x string) { f.strs[i] = x }
	}
	return func(f *frame, x any) { f.boxes[i] = x }
}

// fromGetter converts a func(*frame) T to an expression of type T.
func fromGetter(get any) expr {
	switch get := get.(type) {
	case func(*frame) bool:
		return expr{typ: boolType, num: func(f *frame) int64 { return boolToInt(get(f)) }}
	case func(*frame) int:
		return expr{typ: intType, num: func(f *frame) int64 { return int64(get(f)) }}
	case func(*frame) int64:
		return expr{typ: int64Type, num: get}
	case func(*frame) float64:
		return roundFloat(float64Type, get)
	case func(*frame) string:
		return expr{typ: stringType, str: get}
	case func(*frame) error:
		return expr{typ: errorType, box: func(f *frame) any { return get(f) }}
	}
	return expr{typ: anyType, box: get.(func(*frame) any)}
}

// adapterTable holds adapters by function signature. An adapter wraps an interpreted function in an ordinary Go
// function.
type adapterTable map[reflect.Type]func(closure) any

// adapters returns the adapters that let dataflow call a function without reflection. There are adapters for functions
// with one or two parameters of common types.
var adapters = sync.OnceValue(func() adapterTable {
	t := adapterTable{}
	for _, add := range []func(adapterTable){
		addUnary[any], addUnary[string], addUnary[int], addUnary[int64], addUnary[float64], addUnary[bool],
		addBinary[any, any], addBinary[string, string], addBinary[int, int], addBinary[int64, int64],
		addBinary[float64, float64],
		addBinary[string, any], addBinary[string, int], addBinary[string, int64],
		addBinary[any, string], addBinary[any, int], addBinary[any, int64],
	} {
		add(t)
	}
	return t
})

func addUnary[A any](t adapterTable) {
	for _, add := range []func(adapterTable){
		add1[A, any], add1[A, string], add1[A, int], add1[A, int64], add1[A, float64], add1[A, bool],
	} {
		add(t)
	}
}

func addBinary[A, B any](t adapterTable) {
	for _, add := range []func(adapterTable){
		add2[A, B, any], add2[A, B, string], add2[A, B, int], add2[A, B, int64], add2[A, B, float64], add2[A, B, bool],
	} {
		add(t)
	}
}

// finisher returns a closure that runs fn and returns the results. The frame passed to the closure must already hold
// the arguments. The error is nil if fn has only one result.
func finisher[R any](fn *function) func(*frame) (R, error) {
	getResult, getErr := get[R](fn.results[0]), func(*frame) error { return nil }
	if len(fn.results) > 1 {
		getErr = get[error](fn.results[1])
	}
	return func(f *frame) (R, error) {
		fn.run(f)
		r, err := getResult(f), getErr(f)
		fn.release(f)
		return r, err
	}
}

func add1[A, R any](t adapterTable) {
	entry := func(c closure) any {
		setA, finish := setter(c.fn.params[0]).(func(*frame, A)), finisher[R](c.fn)
		if len(c.fn.results) > 1 {
			return func(a A) (R, error) { f := c.enter(); setA(f, a); return finish(f) }
		}
		return func(a A) R { f := c.enter(); setA(f, a); r, _ := finish(f); return r }
	}
	t[reflect.TypeFor[func(A) R]()], t[reflect.TypeFor[func(A) (R, error)]()] = entry, entry
}

func add2[A, B, R any](t adapterTable) {
	entry := func(c closure) any {
		setA, setB := setter(c.fn.params[0]).(func(*frame, A)), setter(c.fn.params[1]).(func(*frame, B))
		finish := finisher[R](c.fn)
		if len(c.fn.results) > 1 {
			return func(a A, b B) (R, error) { f := c.enter(); setA(f, a); setB(f, b); return finish(f) }
		}
		return func(a A, b B) R { f := c.enter(); setA(f, a); setB(f, b); r, _ := finish(f); return r }
	}
	t[reflect.TypeFor[func(A, B) R]()], t[reflect.TypeFor[func(A, B) (R, error)]()] = entry, entry
}

// typedCall compiles a direct call of fn, to avoid the use of reflection. It supports the signatures that are common in
// packages such as host, strings, strconv, math and fmt. For other signatures, ok is false.
func (c *compiler) typedCall(fn any, args []expr) (result expr, ok bool) {
	switch fn := fn.(type) {
	case func(string) string:
		return call1(c, fn, args), true
	case func(string) int:
		return call1(c, fn, args), true
	case func(string) error:
		return call1(c, fn, args), true
	case func(int) string:
		return call1(c, fn, args), true
	case func(rune) bool:
		return call1(c, fn, args), true
	case func(float64) float64:
		return call1(c, fn, args), true
	case func(float64) bool:
		return call1(c, fn, args), true
	case func(string, string) string:
		return call2(c, fn, args), true
	case func(string, string) bool:
		return call2(c, fn, args), true
	case func(string, string) int:
		return call2(c, fn, args), true
	case func(int64, int) string:
		return call2(c, fn, args), true
	case func(float64, float64) float64:
		return call2(c, fn, args), true
	case func(any) bool:
		return call1(c, fn, args), true
	case func(int, int) int:
		return call2(c, fn, args), true
	case func(any, any) bool:
		return call2(c, fn, args), true
	case func(any, int) bool:
		return call2(c, fn, args), true
	case func(...any) string:
		rest := c.variadic(args)
		return fromGetter(func(f *frame) string { return fn(rest(f)...) }), true
	case func(string, ...any) string:
		return callFormat(c, fn, args), true
	case func(string, ...any) error:
		return callFormat(c, fn, args), true
	}
	return expr{}, false
}

func argument[T any](c *compiler, x expr) func(*frame) T {
	return get[T](c.coerce(x, reflect.TypeFor[T]()))
}

func call1[A, R any](c *compiler, fn func(A) R, args []expr) expr {
	a := argument[A](c, args[0])
	return fromGetter(func(f *frame) R { return fn(a(f)) })
}

func call2[A, B, R any](c *compiler, fn func(A, B) R, args []expr) expr {
	a, b := argument[A](c, args[0]), argument[B](c, args[1])
	return fromGetter(func(f *frame) R { return fn(a(f), b(f)) })
}

func callFormat[R any](c *compiler, fn func(string, ...any) R, args []expr) expr {
	format, rest := argument[string](c, args[0]), c.variadic(args[1:])
	return fromGetter(func(f *frame) R { return fn(format(f), rest(f)...) })
}

func (c *compiler) variadic(args []expr) func(*frame) []any {
	if len(args) == 0 {
		return func(*frame) []any { return nil }
	}
	var boxes []func(*frame) any
	for _, a := range args {
		boxes = append(boxes, argument[any](c, a))
	}
	return func(f *frame) []any { return evalAll(make([]any, 0, len(boxes)), boxes, f) }
}

var lookups = map[reflect.Type]func(m func(*frame) reflect.Value, key expr) (elem, found expr){
	reflect.TypeFor[map[any]any]():        lookup[any, any],
	reflect.TypeFor[map[string]any]():     lookup[string, any],
	reflect.TypeFor[map[string]string]():  lookup[string, string],
	reflect.TypeFor[map[string]int]():     lookup[string, int],
	reflect.TypeFor[map[string]int64]():   lookup[string, int64],
	reflect.TypeFor[map[string]float64](): lookup[string, float64],
	reflect.TypeFor[map[string]bool]():    lookup[string, bool],
}

func lookup[K comparable, V any](m func(*frame) reflect.Value, key expr) (elem, found expr) {
	k := get[K](key)
	return fromGetter(func(f *frame) V { return m(f).Interface().(map[K]V)[k(f)] }),
		fromGetter(func(f *frame) bool { _, ok := m(f).Interface().(map[K]V)[k(f)]; return ok })
}
