package fast

import (
	"cmp"
	"go/token"
	"reflect"
)

func binary(op token.Token, x, y expr) expr {
	t, a, b := x.typ, x.num, y.num
	if op == token.SHL || op == token.SHR {
		require(isInteger(t) && isInteger(y.typ))
		return truncateInt(t, shift(op, isSigned(t), a, b))
	}
	require(t == y.typ)
	switch op {
	case token.LAND:
		return expr{typ: t, num: func(f *frame) int64 { return boolToInt(a(f) != 0 && b(f) != 0) }}
	case token.LOR:
		return expr{typ: t, num: func(f *frame) int64 { return boolToInt(a(f) != 0 || b(f) != 0) }}
	case token.EQL, token.NEQ, token.LSS, token.LEQ, token.GTR, token.GEQ:
		return expr{typ: boolType, num: comparison(op, x, y)}
	}
	switch {
	case x.str != nil:
		a, b := x.str, y.str
		return expr{typ: t, str: func(f *frame) string { return a(f) + b(f) }}
	case isFloat(t):
		return roundFloat(t, arithmetic(op, floatGetter(x), floatGetter(y)))
	case isUnsigned(t) && op == token.QUO:
		return truncateInt(t, func(f *frame) int64 { return int64(uint64(a(f)) / uint64(b(f))) })
	case isUnsigned(t) && op == token.REM:
		return truncateInt(t, func(f *frame) int64 { return int64(uint64(a(f)) % uint64(b(f))) })
	}
	require(isInteger(t))
	return truncateInt(t, integerArithmetic(op, a, b))
}

func arithmetic[T int64 | float64](op token.Token, a, b func(*frame) T) func(*frame) T {
	switch op {
	case token.ADD:
		return func(f *frame) T { return a(f) + b(f) }
	case token.SUB:
		return func(f *frame) T { return a(f) - b(f) }
	case token.MUL:
		return func(f *frame) T { return a(f) * b(f) }
	}
	require(op == token.QUO)
	return func(f *frame) T { return a(f) / b(f) }
}

func integerArithmetic(op token.Token, a, b func(*frame) int64) func(*frame) int64 {
	switch op {
	case token.REM:
		return func(f *frame) int64 { return a(f) % b(f) }
	case token.AND:
		return func(f *frame) int64 { return a(f) & b(f) }
	case token.OR:
		return func(f *frame) int64 { return a(f) | b(f) }
	case token.XOR:
		return func(f *frame) int64 { return a(f) ^ b(f) }
	case token.AND_NOT:
		return func(f *frame) int64 { return a(f) &^ b(f) }
	}
	return arithmetic(op, a, b)
}

// shift compiles the operation a << n or a >> n. It assumes that the generated code has already checked that n is not
// negative.
func shift(op token.Token, signed bool, a, n func(*frame) int64) func(*frame) int64 {
	switch {
	case op == token.SHL:
		return func(f *frame) int64 { return a(f) << uint64(n(f)) }
	case signed:
		return func(f *frame) int64 { return a(f) >> uint64(n(f)) }
	}
	return func(f *frame) int64 { return int64(uint64(a(f)) >> uint64(n(f))) }
}

func comparison(op token.Token, x, y expr) func(*frame) int64 {
	switch {
	case x.str != nil:
		return compare(op, x.str, y.str)
	case isFloat(x.typ):
		return compare(op, floatGetter(x), floatGetter(y))
	case isUnsigned(x.typ):
		return compare(op, uintGetter(x), uintGetter(y))
	case x.num != nil:
		return compare(op, x.num, y.num)
	}
	require(x.typ.Kind() == reflect.Pointer)
	a, b, equal := x.ref, y.ref, op == token.EQL
	return func(f *frame) int64 { return boolToInt((a(f).UnsafePointer() == b(f).UnsafePointer()) == equal) }
}

func compare[T cmp.Ordered](op token.Token, a, b func(*frame) T) func(*frame) int64 {
	switch op {
	case token.EQL:
		return func(f *frame) int64 { return boolToInt(a(f) == b(f)) }
	case token.NEQ:
		return func(f *frame) int64 { return boolToInt(a(f) != b(f)) }
	case token.LSS:
		return func(f *frame) int64 { return boolToInt(a(f) < b(f)) }
	case token.LEQ:
		return func(f *frame) int64 { return boolToInt(a(f) <= b(f)) }
	case token.GTR:
		return func(f *frame) int64 { return boolToInt(a(f) > b(f)) }
	}
	return func(f *frame) int64 { return boolToInt(a(f) >= b(f)) }
}

// nilTest compiles x == nil if wantNil is true, and x != nil otherwise.
func nilTest(x expr, wantNil bool) expr {
	box, ref := x.box, x.ref
	switch x.typ.Kind() {
	case reflect.Interface:
		return expr{typ: boolType, num: func(f *frame) int64 { return boolToInt((box(f) == nil) == wantNil) }}
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Func, reflect.Chan:
		return expr{typ: boolType, num: func(f *frame) int64 { return boolToInt(ref(f).IsNil() == wantNil) }}
	}
	panic(unsupported{})
}

func unary(op token.Token, x expr) expr {
	t, a, ref := x.typ, x.num, x.ref
	switch {
	case op == token.AND && x.shared:
		return load(reflect.PointerTo(t), func(f *frame) reflect.Value { return ref(f).Addr() })
	case op == token.NOT:
		return expr{typ: t, num: func(f *frame) int64 { return a(f) ^ 1 }}
	case op == token.XOR:
		return truncateInt(t, func(f *frame) int64 { return ^a(f) })
	case op == token.SUB && isFloat(t):
		return expr{typ: t, num: func(f *frame) int64 { return bits(-float(a(f))) }}
	}
	require(op == token.SUB && isInteger(t))
	return truncateInt(t, func(f *frame) int64 { return -a(f) })
}

func (c *compiler) conversion(x expr, t reflect.Type) expr {
	from, a := x.typ, x.num
	switch {
	case isInteger(from) && isInteger(t):
		return truncateInt(t, a)
	case isFloat(from) && isFloat(t):
		return roundFloat(t, floatGetter(x))
	case isFloat(from) && isSigned(t):
		return truncateInt(t, func(f *frame) int64 { return int64(float(a(f))) })
	case isSigned(from) && t.Kind() == reflect.Float64:
		return expr{typ: t, num: func(f *frame) int64 { return bits(float64(a(f))) }}
	case x.str != nil && t.Kind() == reflect.String:
		return expr{typ: t, str: x.str}
	}
	require(from.ConvertibleTo(t))
	ref := c.toReflect(x)
	return load(t, func(f *frame) reflect.Value { return ref(f).Convert(t) })
}

// truncateInt returns an expression that truncates a(f) to the integer type t. For example, 256 becomes 0 if t is
// uint8.
func truncateInt(t reflect.Type, a func(*frame) int64) expr {
	switch n := uint(64 - t.Bits()); {
	case n == 0:
		return expr{typ: t, num: a}
	case isSigned(t):
		return expr{typ: t, num: func(f *frame) int64 { return a(f) << n >> n }}
	default:
		return expr{typ: t, num: func(f *frame) int64 { return int64(uint64(a(f)) << n >> n) }}
	}
}

// roundFloat returns an expression that evaluates a(f), and rounds the result to the precision of the floating-point
// type t.
func roundFloat(t reflect.Type, a func(*frame) float64) expr {
	if t.Kind() == reflect.Float32 {
		return expr{typ: t, num: func(f *frame) int64 { return bits(float64(float32(a(f)))) }}
	}
	return expr{typ: t, num: func(f *frame) int64 { return bits(a(f)) }}
}

func floatGetter(x expr) func(*frame) float64 {
	a := x.num
	return func(f *frame) float64 { return float(a(f)) }
}

func uintGetter(x expr) func(*frame) uint64 {
	a := x.num
	return func(f *frame) uint64 { return uint64(a(f)) }
}
