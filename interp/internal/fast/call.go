package fast

import (
	"go/ast"
	"reflect"
)

// call compiles a call or a conversion. It returns a step that performs the call, and one expression for each result.
// If there is only one result, the step may be nil. In that case, evaluating the result performs the call.
func (c *compiler) call(e *ast.CallExpr) (do step, results []expr) {
	if sel, ok := e.Fun.(*ast.SelectorExpr); ok {
		return c.methodCall(c.expr(sel.X), sel.Sel.Name, c.exprs(e.Args), e.Ellipsis.IsValid())
	}
	name := requireType[*ast.Ident](e.Fun).Name
	if t := c.typeNamed(name); t != nil {
		return nil, []expr{c.conversion(c.expr(e.Args[0]), t)}
	}
	switch name {
	case "len", "cap", "new", "make", "append", "copy":
		return nil, []expr{c.builtin(name, e)}
	case "delete":
		m := c.expr(e.Args[0])
		ref, key := m.ref, c.toReflectAs(c.expr(e.Args[1]), m.typ.Key())
		return func(f *frame) { ref(f).SetMapIndex(key(f), reflect.Value{}) }, nil
	}
	fn, args := c.ident(name), c.exprs(e.Args)
	if fn.constVal.IsValid() && !e.Ellipsis.IsValid() && !mayModifyEarlierArg(args, e.Args) {
		if callee := c.compiled[name]; callee != nil && !callee.isMaker {
			return c.directCall(callee, args)
		}
		if result, ok := c.typedCall(fn.constVal.Interface(), args); ok {
			return nil, []expr{result}
		}
	}
	return c.reflectCall(fn, args, e.Ellipsis.IsValid())
}

func (c *compiler) exprs(list []ast.Expr) []expr {
	out := make([]expr, len(list))
	for i, e := range list {
		out[i] = c.expr(e)
	}
	return out
}

// mayModifyEarlierArg reports whether evaluating one argument could change the value of an earlier argument.
//
// For example, in f(x, g()), g could assign to the package variable x. Compiled Go would pass the new value of x to f.
// To get the same behavior, f must be called through reflectCall.
func mayModifyEarlierArg(args []expr, syntax []ast.Expr) bool {
	sawShared := false
	for i, a := range args {
		if _, isCall := syntax[i].(*ast.CallExpr); isCall && sawShared {
			return true
		}
		sawShared = sawShared || a.shared
	}
	return false
}

// directCall compiles a call of another fast-path function. The call copies arguments and results directly between the
// two frames.
func (c *compiler) directCall(callee *function, args []expr) (step, []expr) {
	require(len(args) == len(callee.params))
	peer := func(f *frame) *frame { return f.peer }
	var copyArgs, copyResults []step
	var results []expr
	for i, p := range callee.params {
		copyArgs = append(copyArgs, p.set(inFrame(peer, c.coerce(args[i], p.typ))))
	}
	for _, r := range callee.results {
		v := c.variable(r.typ)
		results, copyResults = append(results, v), append(copyResults, v.set(inFrame(peer, r)))
	}
	return func(f *frame) {
		g := callee.acquire()
		g.peer = f
		runAll(copyArgs, g)
		callee.run(g)
		f.peer = g
		runAll(copyResults, f)
		callee.release(g)
	}, results
}

// methodCall compiles x.name(args). The type of x must come from a precompiled Go package, not from the interpreted
// program.
func (c *compiler) methodCall(x expr, name string, args []expr, spread bool) (step, []expr) {
	m, ok := x.typ.MethodByName(name)
	require(ok && m.IsExported())
	if x.typ.Kind() != reflect.Interface {
		// Passing the receiver as an argument saves reflect from looking up the method at each call.
		return c.reflectCall(constant(m.Func), append([]expr{x}, args...), spread)
	}
	ref := c.toReflect(x)
	return c.reflectCall(load(m.Type, func(f *frame) reflect.Value { return ref(f).Method(m.Index) }), args, spread)
}

func (c *compiler) reflectCall(fn expr, args []expr, spread bool) (step, []expr) {
	t, ref := fn.typ, fn.ref
	require(t.Kind() == reflect.Func)
	fixed := t.NumIn()
	if t.IsVariadic() && !spread {
		fixed--
	}
	require(len(args) == fixed || len(args) > fixed && fixed < t.NumIn())
	in := make([]func(*frame) reflect.Value, len(args))
	for i, a := range args {
		if i < fixed {
			in[i] = c.toReflectAs(a, t.In(i))
		} else {
			in[i] = c.toReflectAs(a, t.In(fixed).Elem())
		}
	}
	// Pass a nil slice explicitly if there are no variadic arguments, as Go does. reflect.Value.Call would pass an
	// empty, non-nil slice.
	if t.IsVariadic() && len(args) == t.NumIn()-1 {
		in, spread = append(in, constant(reflect.Zero(t.In(fixed))).ref), true
	}
	var results []expr
	for i := range t.NumOut() {
		results = append(results, loadCallValue(t.Out(i), i))
	}
	return func(f *frame) {
		var buf [4]reflect.Value
		callee, values := ref(f), evalAll(buf[:0], in, f)
		if spread {
			f.values = callee.CallSlice(values)
		} else {
			f.values = callee.Call(values)
		}
	}, results
}

// evalAll appends the values of exprs to out.
func evalAll[T any](out []T, exprs []func(*frame) T, f *frame) []T {
	for _, e := range exprs {
		out = append(out, e(f))
	}
	return out
}

func (c *compiler) builtin(name string, e *ast.CallExpr) expr {
	switch name {
	case "new":
		t := c.typ(e.Args[0])
		return load(reflect.PointerTo(t), func(*frame) reflect.Value { return reflect.New(t) })
	case "make":
		return c.make(c.typ(e.Args[0]), e.Args[1:])
	}
	args := c.exprs(e.Args)
	t, first := args[0].typ, args[0].ref
	switch {
	case name == "len":
		return length(args[0])
	case name == "cap":
		return expr{typ: intType, num: func(f *frame) int64 { return int64(first(f).Cap()) }}
	case name == "copy":
		from := c.toReflect(args[1])
		return expr{typ: intType, num: func(f *frame) int64 { return int64(reflect.Copy(first(f), from(f))) }}
	case e.Ellipsis.IsValid():
		rest := c.toReflectAs(args[1], t)
		return load(t, func(f *frame) reflect.Value { return reflect.AppendSlice(first(f), rest(f)) })
	}
	var elems []func(*frame) reflect.Value
	for _, a := range args[1:] {
		elems = append(elems, c.toReflectAs(a, t.Elem()))
	}
	return load(t, func(f *frame) reflect.Value {
		var buf [4]reflect.Value
		return reflect.Append(first(f), evalAll(buf[:0], elems, f)...)
	})
}

func (c *compiler) make(t reflect.Type, sizes []ast.Expr) expr {
	size := func(*frame) int64 { return 0 }
	capacity := size
	if len(sizes) > 0 {
		size, capacity = c.intExpr(sizes[0]), c.intExpr(sizes[len(sizes)-1])
	}
	if t.Kind() == reflect.Map {
		return load(t, func(f *frame) reflect.Value { return reflect.MakeMapWithSize(t, int(size(f))) })
	}
	require(t.Kind() == reflect.Slice)
	return load(t, func(f *frame) reflect.Value { return reflect.MakeSlice(t, int(size(f)), int(capacity(f))) })
}
