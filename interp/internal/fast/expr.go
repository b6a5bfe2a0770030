package fast

import (
	"go/ast"
	"go/token"
	"reflect"
	"strconv"
	"strings"
)

func (c *compiler) expr(e ast.Expr) expr {
	switch e := e.(type) {
	case *ast.ParenExpr:
		return c.expr(e.X)
	case *ast.Ident:
		return c.ident(e.Name)
	case *ast.BasicLit:
		return literal(e)
	case *ast.UnaryExpr:
		return unary(e.Op, c.expr(e.X))
	case *ast.BinaryExpr:
		if isName(e.Y, "nil") {
			return nilTest(c.expr(e.X), e.Op == token.EQL)
		}
		x, y := c.expr(e.X), c.expr(e.Y)
		// In "Stop.N != 0", give the 0 the type of the left operand. The generated code has no other untyped constants.
		if isLiteral(e.Y, "0") && isInteger(x.typ) {
			y = constant(reflect.Zero(x.typ))
		}
		return binary(e.Op, x, y)
	case *ast.StarExpr:
		return c.deref(c.expr(e.X))
	case *ast.SelectorExpr:
		return c.field(c.expr(e.X), e.Sel.Name)
	case *ast.IndexExpr:
		return c.index(c.expr(e.X), e.Index)
	case *ast.SliceExpr:
		return c.slice(e)
	// Just unwrap the value. An earlier pass (package lower) has already generated the assertion's type check.
	case *ast.TypeAssertExpr:
		return unbox(c.expr(e.X), c.typ(e.Type))
	case *ast.CompositeLit:
		return c.composite(e)
	case *ast.CallExpr:
		do, results := c.call(e)
		require(len(results) == 1)
		if do == nil {
			return results[0]
		}
		return inFrame(func(f *frame) *frame { do(f); return f }, results[0])
	}
	panic(unsupported{})
}

func isName(e ast.Expr, name string) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == name
}

func isLiteral(e ast.Expr, text string) bool {
	lit, ok := e.(*ast.BasicLit)
	return ok && lit.Value == text
}

func (c *compiler) ident(name string) expr {
	if v, ok := c.vars[name]; ok {
		return v
	}
	if d := c.decls[name]; d != nil {
		fn := c.function(d)
		require(fn != nil)
		return constant(fn.value)
	}
	v, ok := c.Values[name]
	require(ok)
	// An addressable value is a variable, unless it is one of the generated constants C0, C1 and so on.
	if v.CanAddr() && !strings.HasPrefix(name, "C") {
		return lvalue(v.Type(), true, func(*frame) reflect.Value { return v })
	}
	return constant(v)
}

// literal compiles an int or string literal. No other literals occur, because the lowering pass replaces them with
// named constants.
func literal(e *ast.BasicLit) expr {
	if e.Kind == token.STRING {
		s, err := strconv.Unquote(e.Value)
		require(err == nil)
		return constant(reflect.ValueOf(s))
	}
	n, err := strconv.Atoi(e.Value)
	require(err == nil)
	return constant(reflect.ValueOf(n))
}

// intExpr compiles an expression of type int, such as an index or a length.
func (c *compiler) intExpr(e ast.Expr) func(*frame) int64 { return c.coerce(c.expr(e), intType).num }

func (c *compiler) deref(p expr) expr {
	require(p.typ.Kind() == reflect.Pointer)
	if p.constVal.IsValid() && !p.constVal.IsNil() { // a constant pointer is the address of a package variable
		v := p.constVal.Elem()
		return lvalue(v.Type(), true, func(*frame) reflect.Value { return v })
	}
	ref, h := p.ref, c.Host
	return lvalue(p.typ.Elem(), true, func(f *frame) reflect.Value {
		v := ref(f).Elem()
		if !v.IsValid() {
			h.NilMethod()
		}
		return v
	})
}

func (c *compiler) field(x expr, name string) expr {
	if x.typ.Kind() == reflect.Pointer {
		x = c.deref(x)
	}
	require(x.typ.Kind() == reflect.Struct)
	sf, ok := x.typ.FieldByName(name)
	require(ok && sf.IsExported() && len(sf.Index) == 1)
	ref, i := x.ref, sf.Index[0]
	return lvalue(sf.Type, x.shared, func(f *frame) reflect.Value { return ref(f).Field(i) })
}

// index compiles x[index].
//
// If the index is out of range, the compiled code lets package reflect raise the panic. The yaegi interpreter does the
// same, so both back ends report the same error.
func (c *compiler) index(x expr, index ast.Expr) expr {
	if x.typ.Kind() == reflect.Map {
		elem, _ := c.lookup(x, index)
		return elem
	}
	str, ref, at := x.str, x.ref, c.intExpr(index)
	if str != nil {
		return expr{typ: uint8Type, num: func(f *frame) int64 {
			s, i := str(f), int(at(f))
			if i < 0 || i >= len(s) {
				return int64(reflect.ValueOf(s).Index(i).Uint())
			}
			return int64(s[i])
		}}
	}
	isSlice := x.typ.Kind() == reflect.Slice
	require(isSlice || x.typ.Kind() == reflect.Array)
	return lvalue(x.typ.Elem(), isSlice || x.shared, func(f *frame) reflect.Value { return ref(f).Index(int(at(f))) })
}

func (c *compiler) slice(e *ast.SliceExpr) expr {
	x := c.expr(e.X)
	t, str, ref := x.typ, x.str, x.ref
	low, high := func(*frame) int64 { return 0 }, length(x).num
	if e.Low != nil {
		low = c.intExpr(e.Low)
	}
	if e.High != nil {
		high = c.intExpr(e.High)
	}
	if str != nil {
		return expr{typ: t, str: func(f *frame) string {
			s, i, j := str(f), int(low(f)), int(high(f))
			if i < 0 || j < i || j > len(s) {
				return reflect.ValueOf(s).Slice(i, j).String()
			}
			return s[i:j]
		}}
	}
	if t.Kind() == reflect.Array {
		require(x.shared)
		t = reflect.SliceOf(t.Elem())
	}
	if e.Slice3 {
		limit := c.intExpr(e.Max)
		return load(t, func(f *frame) reflect.Value { return ref(f).Slice3(int(low(f)), int(high(f)), int(limit(f))) })
	}
	return load(t, func(f *frame) reflect.Value { return ref(f).Slice(int(low(f)), int(high(f))) })
}

func length(x expr) expr {
	str, ref := x.str, x.ref
	if str != nil {
		return expr{typ: intType, num: func(f *frame) int64 { return int64(len(str(f))) }}
	}
	return expr{typ: intType, num: func(f *frame) int64 { return int64(ref(f).Len()) }}
}

// lookup compiles both results of "elem, found := m[index]".
func (c *compiler) lookup(m expr, index ast.Expr) (elem, found expr) {
	t, ref, key := m.typ, m.ref, c.expr(index)
	k := c.toReflectAs(key, t.Key())
	if typed := lookups[t]; typed != nil {
		elem, found = typed(ref, c.coerce(key, t.Key()))
	} else {
		zero := reflect.Zero(t.Elem())
		elem = load(t.Elem(), func(f *frame) reflect.Value {
			if v := ref(f).MapIndex(k(f)); v.IsValid() {
				return v
			}
			return zero
		})
		found = expr{typ: boolType, num: func(f *frame) int64 { return boolToInt(ref(f).MapIndex(k(f)).IsValid()) }}
	}
	elem.set = func(x expr) step {
		v := c.toReflect(x)
		return func(f *frame) { ref(f).SetMapIndex(k(f), v(f)) }
	}
	return elem, found
}

// unbox returns an expression for the dynamic value of the interface x. That value must have the concrete type t.
func unbox(x expr, t reflect.Type) expr {
	box := x.box
	require(box != nil && t.Kind() != reflect.Interface)
	return load(t, func(f *frame) reflect.Value { return reflect.ValueOf(box(f)) })
}

// composite compiles a map, slice or array literal. Explicit indexes, as in []int{2: 7}, are not supported.
func (c *compiler) composite(e *ast.CompositeLit) expr {
	t := c.typ(e.Type)
	require(t.Kind() == reflect.Slice || t.Kind() == reflect.Array || t.Kind() == reflect.Map)
	var fill []func(*frame, reflect.Value)
	for i, el := range e.Elts {
		if kv, ok := el.(*ast.KeyValueExpr); ok {
			require(t.Kind() == reflect.Map)
			k, v := c.toReflectAs(c.expr(kv.Key), t.Key()), c.toReflectAs(c.expr(kv.Value), t.Elem())
			fill = append(fill, func(f *frame, m reflect.Value) { m.SetMapIndex(k(f), v(f)) })
		} else {
			store := storer(c.coerce(c.expr(el), t.Elem()))
			fill = append(fill, func(f *frame, list reflect.Value) { store(f, list.Index(i)) })
		}
	}
	return load(t, func(f *frame) (v reflect.Value) {
		switch t.Kind() {
		case reflect.Map:
			v = reflect.MakeMapWithSize(t, len(fill))
		case reflect.Slice:
			v = reflect.MakeSlice(t, len(fill), len(fill))
		default:
			v = reflect.New(t).Elem()
		}
		for _, put := range fill {
			put(f, v)
		}
		return v
	})
}
