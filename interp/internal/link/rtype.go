// Package link gives a lowered program its run time: the reflect types of what it declares, the
// values it names, and the host around it.
package link

import (
	"fmt"
	"go/types"
	"reflect"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/lower"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/made"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// builder makes reflect types of a program's types.
type builder struct {
	shape   *lower.Shape
	done    typeutil.Map // core type -> reflect.Type
	tables  typeutil.Map // core type -> *lower.Table
	own     []own
	open    map[*types.Named]bool
	patches []patch
	err     error

	kept  *Kept
	fresh map[string]*made.Type // what is made for the first time, by its identity
}

// own is a type of the program that has a description of its own.
type own struct {
	core types.Type
	made *made.Type
	old  bool // an earlier program has made it, with its methods
}

// patch gives such a type a part that could not be made yet, as it mentions a type under construction.
type patch struct {
	typ types.Type
	set func(reflect.Type)
}

func newBuilder(u *lower.Unit) *builder {
	b := &builder{shape: u.Shape, open: map[*types.Named]bool{}, fresh: map[string]*made.Type{}}
	for i, t := range u.Tables {
		b.tables.Set(b.shape.Core(t.Type), &u.Tables[i])
	}
	return b
}

// rtype is the reflect type of t as the program runs.
func (b *builder) rtype(t types.Type) reflect.Type {
	r := b.make(b.shape.Core(t))
	for len(b.open) == 0 && len(b.patches) > 0 {
		p := b.patches[0]
		b.patches = b.patches[1:]
		p.set(b.make(p.typ))
	}
	return r
}

var anyRtype = reflect.TypeFor[any]()

func (b *builder) make(t types.Type) reflect.Type {
	if r := b.done.At(t); r != nil {
		return r.(reflect.Type)
	}
	r := b.build(t)
	b.done.Set(t, r)
	return r
}

func (b *builder) build(t types.Type) reflect.Type {
	n, ok := t.(*types.Named)
	switch {
	case !ok && types.IsInterface(t):
		return anyRtype
	case !ok:
		l := b.layout(t, false)
		if len(l.later) == 0 && !b.special(t) && b.done.At(t) == nil { // see describe
			return l.like
		}
		return b.describe(t, l)
	case n.Obj().Pkg() == nil && n.Obj().Name() == "error":
		return reflect.TypeFor[error]()
	case n.Obj().Pkg() == nil:
		return anyRtype
	case !b.shape.Source(n):
		return b.compiled(n)
	case types.IsInterface(n):
		return anyRtype
	}
	if c := b.shape.Compiled(n); c != nil {
		return b.describe(n, layout{like: b.compiled(c)})
	}
	if m := b.earlier(n); m != nil {
		b.done.Set(n, m.Reflect)
		b.layout(b.shape.Core(n.Underlying()), true) // its parts are known to the host, too
		return m.Reflect
	}
	b.open[n] = true
	l := b.layout(b.shape.Core(n.Underlying()), true)
	delete(b.open, n)
	return b.describe(n, l)
}

// special reports whether reflection would make another type than t, which has no name, or none with
// its methods: it mentions an interface of the program, or has fields that are not exported.
func (b *builder) special(t types.Type) bool {
	switch t := t.(type) {
	case *types.Pointer:
		return b.shape.Disguised(t.Elem())
	case *types.Slice:
		return b.shape.Disguised(t.Elem())
	case *types.Array:
		return b.shape.Disguised(t.Elem())
	case *types.Chan:
		return b.shape.Disguised(t.Elem())
	case *types.Map:
		return b.shape.Disguised(t.Key()) || b.shape.Disguised(t.Elem())
	case *types.Signature:
		for _, vars := range []*types.Tuple{t.Params(), t.Results()} {
			for v := range vars.Variables() {
				if b.shape.Disguised(v.Type()) {
					return true
				}
			}
		}
	case *types.Struct:
		for f := range t.Fields() {
			if !f.Exported() || f.Embedded() || b.shape.Disguised(f.Type()) {
				return true
			}
		}
	}
	return false
}

// describe makes a type with a description of its own.
func (b *builder) describe(t types.Type, l layout) reflect.Type {
	if r := b.done.At(t); r != nil { // laying out a recursive struct or array can create the type itself
		return r.(reflect.Type)
	}
	if m := b.earlier(t); m != nil {
		return m.Reflect
	}
	_, named := t.(*types.Named)
	m := made.New(made.Layout{Name: lower.TypeString(t), Named: named, Like: l.like, Fields: l.fields,
		Methods: b.methods(t) + 1, PtrMethods: b.methods(types.NewPointer(t))})
	b.own = append(b.own, own{t, m, false})
	b.first(t, m)
	for _, p := range l.later {
		b.patches = append(b.patches, patch{p.typ, func(r reflect.Type) { p.set(m, r) }})
	}
	return m.Reflect
}

func (b *builder) methods(t types.Type) int {
	if m, ok := b.tables.At(t).(*lower.Table); ok {
		return len(m.Methods)
	}
	return 0
}

func (b *builder) fail(format string, args ...any) {
	if b.err == nil {
		b.err = fmt.Errorf(format, args...)
	}
}

// layout is a type that reflection can make, and what differs from it in the type that is meant.
type layout struct {
	like   reflect.Type
	fields []made.Field
	later  []laterPart
}

type laterPart struct {
	typ types.Type
	set func(*made.Type, reflect.Type)
}

// layout lays out a type, or what lies under one with a name.
func (b *builder) layout(t types.Type, named bool) (l layout) {
	part := func(t types.Type, set func(*made.Type, reflect.Type)) reflect.Type {
		if p := b.placeholder(t); p != nil {
			l.later = append(l.later, laterPart{t, set})
			return p
		}
		return b.make(t)
	}
	switch t := t.(type) {
	case *types.Basic:
		l.like = basics[t.Kind()]
	case *types.Pointer:
		l.like = reflect.PointerTo(part(t.Elem(), (*made.Type).SetElem))
	case *types.Slice:
		l.like = reflect.SliceOf(part(t.Elem(), (*made.Type).SetElem))
	case *types.Array:
		l.like = reflect.ArrayOf(int(t.Len()), part(t.Elem(), (*made.Type).SetElem))
	case *types.Map:
		l.like = reflect.MapOf(part(t.Key(), (*made.Type).SetKey), part(t.Elem(), (*made.Type).SetElem))
	case *types.Chan:
		dir := []reflect.ChanDir{reflect.BothDir, reflect.SendDir, reflect.RecvDir}[t.Dir()]
		l.like = reflect.ChanOf(dir, part(t.Elem(), (*made.Type).SetElem))
	case *types.Signature:
		var list []reflect.Type
		for _, vars := range []*types.Tuple{t.Params(), t.Results()} {
			for v := range vars.Variables() {
				i := len(list)
				list = append(list, part(v.Type(), func(m *made.Type, r reflect.Type) { m.SetParam(i, r) }))
			}
		}
		n := t.Params().Len()
		l.like = reflect.FuncOf(list[:n], list[n:], t.Variadic())
	case *types.Struct:
		var fields []reflect.StructField
		for i := range t.NumFields() {
			v := t.Field(i)
			ft := part(v.Type(), func(m *made.Type, r reflect.Type) { m.SetField(i, r) })
			name := v.Name()
			if named || b.special(t) {
				name = fmt.Sprintf("F%d", i) // reflection refuses some of the names
			}
			fields = append(fields, reflect.StructField{Name: name, Type: ft, Tag: b.tag(t, i)})
			l.fields = append(l.fields, made.Field{Name: v.Name(), Embedded: v.Embedded()})
		}
		l.like = reflect.StructOf(fields)
	default:
		b.fail("no run-time type for %s", t)
		l.like = anyRtype
	}
	return l
}

func (b *builder) tag(t *types.Struct, i int) reflect.StructTag {
	tag := t.Tag(i)
	if f := t.Field(i); !f.Exported() {
		hidden := fmt.Sprintf("ramahidden:%q", f.Name())
		if reflect.StructTag(tag).Get("rama") == "-" {
			hidden = `rama:"-" ` + hidden
		}
		if f.Embedded() && isStruct(f.Type()) { // encoding/json looks into it
			tag = joined(tag, hidden)
		} else {
			tag = "json:\"-\" xml:\"-\" " + hidden
		}
	}
	return reflect.StructTag(tag)
}

func joined(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + " " + b
}

func isStruct(t types.Type) bool {
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
	}
	_, ok := t.Underlying().(*types.Struct)
	return ok
}

// placeholder is a type laid out like t, when t mentions a type under construction.
func (b *builder) placeholder(t types.Type) reflect.Type {
	if len(b.open) == 0 || !b.mentionsOpen(t, map[types.Type]bool{}) {
		return nil
	}
	switch t := t.Underlying().(type) {
	case *types.Pointer:
		return reflect.TypeFor[*byte]()
	case *types.Slice:
		return reflect.TypeFor[[]*byte]()
	case *types.Map:
		return reflect.TypeFor[map[int]int]()
	case *types.Chan:
		return reflect.TypeFor[chan int]()
	case *types.Signature:
		return reflect.TypeFor[func()]()
	case *types.Array:
		if el := b.placeholder(t.Elem()); el != nil {
			return reflect.ArrayOf(int(t.Len()), el)
		}
	}
	return nil
}

// mentionsOpen looks for a struct under construction in t, without entering other named types
// that are complete by themselves.
func (b *builder) mentionsOpen(t types.Type, seen map[types.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t := t.(type) {
	case *types.Named:
		return b.open[t]
	case *types.Pointer:
		return b.mentionsOpen(t.Elem(), seen)
	case *types.Slice:
		return b.mentionsOpen(t.Elem(), seen)
	case *types.Array:
		return b.mentionsOpen(t.Elem(), seen)
	case *types.Chan:
		return b.mentionsOpen(t.Elem(), seen)
	case *types.Map:
		return b.mentionsOpen(t.Key(), seen) || b.mentionsOpen(t.Elem(), seen)
	case *types.Signature:
		for v := range t.Params().Variables() {
			if b.mentionsOpen(v.Type(), seen) {
				return true
			}
		}
		for v := range t.Results().Variables() {
			if b.mentionsOpen(v.Type(), seen) {
				return true
			}
		}
	case *types.Struct:
		for f := range t.Fields() {
			if b.mentionsOpen(f.Type(), seen) {
				return true
			}
		}
	}
	return false
}

var basics = map[types.BasicKind]reflect.Type{
	types.Bool: reflect.TypeFor[bool](), types.Int: reflect.TypeFor[int](), types.Int8: reflect.TypeFor[int8](),
	types.Int16: reflect.TypeFor[int16](), types.Int32: reflect.TypeFor[int32](), types.Int64: reflect.TypeFor[int64](),
	types.Uint: reflect.TypeFor[uint](), types.Uint8: reflect.TypeFor[uint8](), types.Uint16: reflect.TypeFor[uint16](),
	types.Uint32: reflect.TypeFor[uint32](), types.Uint64: reflect.TypeFor[uint64](),
	types.Uintptr: reflect.TypeFor[uintptr](), types.Float32: reflect.TypeFor[float32](),
	types.Float64: reflect.TypeFor[float64](), types.Complex64: reflect.TypeFor[complex64](),
	types.Complex128: reflect.TypeFor[complex128](), types.String: reflect.TypeFor[string](),
}

// compiled is the reflect type of a type that a compiled package declares.
func (b *builder) compiled(n *types.Named) reflect.Type {
	path, name := n.Obj().Pkg().Path(), n.Obj().Name()
	if p := symbols.Lookup(path); p != nil && n.TypeArgs().Len() == 0 {
		if v := p.Value(name); v.IsValid() && v.Kind() == reflect.Pointer && v.IsNil() {
			return v.Type().Elem()
		}
	}
	if r := symbols.FindType(path, name); r != nil && n.TypeArgs().Len() == 0 {
		return r
	}
	b.fail("type %s is not available in the interpreter", lower.TypeString(n))
	return anyRtype
}
