package fast

import (
	"math"
	"reflect"
)

// expr is a compiled expression. To evaluate it, call the field that matches typ: num for a number or bool, str for a
// string, box for an interface, and ref for any other type. If the value comes from a reflect.Value, ref is set
// regardless of the type.
type expr struct {
	typ reflect.Type
	num func(*frame) int64 // a bool as 0 or 1, an integer extended to 64 bits, or the bits of a float64
	str func(*frame) string
	box func(*frame) any // the content of an interface
	ref func(*frame) reflect.Value

	// set compiles the assignment "e = x", where e is this expression. Both must have the same type. set is nil if e is
	// not assignable.
	set  func(x expr) step
	slot int // for a variable: its index in frame.nums, frame.strs or frame.boxes
	// shared is true if the value is stored outside this function's frame, where a called function could change it.
	shared   bool
	constVal reflect.Value // the value of a constant
}

func isSigned(t reflect.Type) bool   { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Int64 }
func isUnsigned(t reflect.Type) bool { return t.Kind() >= reflect.Uint && t.Kind() <= reflect.Uintptr }
func isInteger(t reflect.Type) bool  { return isSigned(t) || isUnsigned(t) }
func isFloat(t reflect.Type) bool    { return t.Kind() == reflect.Float32 || t.Kind() == reflect.Float64 }

func bits(x float64) int64  { return int64(math.Float64bits(x)) }
func float(n int64) float64 { return math.Float64frombits(uint64(n)) }

func boolToInt(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

// load returns an expression of type t that gets its value by calling ref.
func load(t reflect.Type, ref func(*frame) reflect.Value) expr {
	e := expr{typ: t, ref: ref}
	switch {
	case t.Kind() == reflect.Bool:
		e.num = func(f *frame) int64 { return boolToInt(ref(f).Bool()) }
	case isSigned(t):
		e.num = func(f *frame) int64 { return ref(f).Int() }
	case isUnsigned(t):
		e.num = func(f *frame) int64 { return int64(ref(f).Uint()) }
	case isFloat(t):
		e.num = func(f *frame) int64 { return bits(ref(f).Float()) }
	case t.Kind() == reflect.String:
		e.str = func(f *frame) string { return ref(f).String() }
	case t.Kind() == reflect.Interface:
		e.box = func(f *frame) any { return ref(f).Interface() }
	}
	return e
}

// storer returns a function that evaluates x and stores the result in an addressable reflect.Value.
func storer(x expr) func(*frame, reflect.Value) {
	num, str, box, ref := x.num, x.str, x.box, x.ref
	switch {
	case x.typ.Kind() == reflect.Bool:
		return func(f *frame, to reflect.Value) { to.SetBool(num(f) != 0) }
	case isSigned(x.typ):
		return func(f *frame, to reflect.Value) { to.SetInt(num(f)) }
	case isUnsigned(x.typ):
		return func(f *frame, to reflect.Value) { to.SetUint(uint64(num(f))) }
	case isFloat(x.typ):
		return func(f *frame, to reflect.Value) { to.SetFloat(float(num(f))) }
	case str != nil:
		return func(f *frame, to reflect.Value) { to.SetString(str(f)) }
	case box != nil:
		return func(f *frame, to reflect.Value) {
			if v := box(f); v != nil {
				to.Set(reflect.ValueOf(v))
			} else {
				to.SetZero()
			}
		}
	}
	return func(f *frame, to reflect.Value) { to.Set(ref(f)) }
}

// lvalue returns an expression that can be both read and assigned to. At run time, ref finds its location in memory.
func lvalue(t reflect.Type, shared bool, ref func(*frame) reflect.Value) expr {
	e := load(t, ref)
	e.shared = shared
	e.set = func(x expr) step {
		store := storer(x)
		return func(f *frame) { store(f, ref(f)) }
	}
	return e
}

func constant(v reflect.Value) expr {
	e := load(v.Type(), func(*frame) reflect.Value { return v })
	e.constVal = v
	switch {
	case e.num != nil:
		n := e.num(nil)
		e.num = func(*frame) int64 { return n }
	case e.str != nil:
		s := e.str(nil)
		e.str = func(*frame) string { return s }
	}
	return e
}

// loadCallValue returns an expression that reads frame.values[i]. That slice holds the arguments or the results of a
// call through reflection.
func loadCallValue(t reflect.Type, i int) expr {
	return load(t, func(f *frame) reflect.Value { return f.values[i] })
}

// variable reserves a frame slot for a variable of type t, and returns the variable as an expression.
func (c *compiler) variable(t reflect.Type) expr {
	fn, e := c.fn, expr{typ: t}
	switch {
	case t.Kind() == reflect.Bool || isInteger(t) || isFloat(t):
		i := fn.nums
		fn.nums++
		e.slot, e.num = i, func(f *frame) int64 { return f.nums[i] }
		e.set = func(x expr) step { num := x.num; return func(f *frame) { f.nums[i] = num(f) } }
	case t.Kind() == reflect.String:
		i := fn.strs
		fn.strs++
		e.slot, e.str = i, func(f *frame) string { return f.strs[i] }
		e.set = func(x expr) step { str := x.str; return func(f *frame) { f.strs[i] = str(f) } }
	case t.Kind() == reflect.Interface:
		i := fn.boxes
		fn.boxes++
		e.slot, e.box = i, func(f *frame) any { return f.boxes[i] }
		e.set = func(x expr) step { box := x.box; return func(f *frame) { f.boxes[i] = box(f) } }
	default:
		i := c.allocRef(t)
		return lvalue(t, false, func(f *frame) reflect.Value { return f.refs[i] })
	}
	return e
}

// allocRef reserves an element of frame.refs, and returns its index.
func (c *compiler) allocRef(t reflect.Type) int {
	c.fn.refs = append(c.fn.refs, t)
	return len(c.fn.refs) - 1
}

// toReflect returns a function that evaluates x to a reflect.Value. The value may share memory with the call frame. For
// a value that must outlive the frame, use toReflectCopy.
func (c *compiler) toReflect(x expr) func(*frame) reflect.Value {
	if x.ref != nil {
		return x.ref
	}
	i, store := c.allocRef(x.typ), storer(x)
	return func(f *frame) reflect.Value {
		store(f, f.refs[i])
		return f.refs[i]
	}
}

// toReflectAs returns a function that evaluates x to a reflect.Value, which may point into the frame. x must be
// assignable to type t.
func (c *compiler) toReflectAs(x expr, t reflect.Type) func(*frame) reflect.Value {
	require(x.typ.AssignableTo(t))
	return c.toReflect(x)
}

// toReflectCopy returns a function that evaluates x to a newly allocated reflect.Value, which can outlive the frame.
func toReflectCopy(x expr) func(*frame) reflect.Value {
	t, store := x.typ, storer(x)
	return func(f *frame) reflect.Value {
		v := reflect.New(t).Elem()
		store(f, v)
		return v
	}
}

// coerce applies the implicit conversion that Go performs when x is assigned to a variable of type t.
func (c *compiler) coerce(x expr, t reflect.Type) expr {
	if x.typ == t {
		return x
	}
	require(x.typ.AssignableTo(t))
	if t.Kind() != reflect.Interface {
		return x
	}
	e, num, str := expr{typ: t}, x.num, x.str
	switch {
	case x.box != nil:
		e.box = x.box
	case x.constVal.IsValid():
		v := x.constVal.Interface()
		e.box = func(*frame) any { return v }
	case x.typ == boolType:
		e.box = func(f *frame) any { return num(f) != 0 }
	case x.typ == intType:
		e.box = func(f *frame) any { return int(num(f)) }
	case x.typ == int64Type:
		e.box = func(f *frame) any { return num(f) }
	case x.typ == float64Type:
		e.box = func(f *frame) any { return float(num(f)) }
	case x.typ == stringType:
		e.box = func(f *frame) any { return str(f) }
	default:
		ref := c.toReflect(x)
		e.box = func(f *frame) any { return ref(f).Interface() }
	}
	return e
}

// inFrame returns an expression that first calls prepare, and then evaluates x in the frame that prepare returns.
func inFrame(prepare func(*frame) *frame, x expr) expr {
	e, num, str, box, ref := expr{typ: x.typ}, x.num, x.str, x.box, x.ref
	if num != nil {
		e.num = func(f *frame) int64 { return num(prepare(f)) }
	}
	if str != nil {
		e.str = func(f *frame) string { return str(prepare(f)) }
	}
	if box != nil {
		e.box = func(f *frame) any { return box(prepare(f)) }
	}
	if ref != nil {
		e.ref = func(f *frame) reflect.Value { return ref(prepare(f)) }
	}
	return e
}
