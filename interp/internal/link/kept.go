package link

import (
	"fmt"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/made"
)

// Kept carries types and variables from one REPL input to the next. Each input runs as a new program, which would
// otherwise get fresh copies of everything that was declared earlier.
type Kept struct {
	// ID returns the key under which a package-level declaration is kept. A declaration has the same key from one REPL
	// input to the next.
	ID func(types.Object) string
	// Needs returns a fingerprint of a method's direct and indirect dependencies. When the fingerprint changes, the
	// linker recreates the receiver type, which is the only way to replace a method.
	Needs func(*types.Func) string
	// Part means that the next program has only some of the session's declarations. Saved variables that are missing
	// from the program are then kept instead of discarded.
	Part bool

	types map[string]*made.Type
	vars  map[string]variable
}

// variable is the storage of a package-level variable.
type variable struct {
	ptr    reflect.Value // a pointer to the variable
	layout string
}

// earlier returns the run-time type that a previous REPL input created for t, or nil if t is new.
func (b *builder) earlier(t types.Type) *made.Type {
	if b.kept == nil {
		return nil
	}
	id, ok := b.kept.typeKey(t, true)
	m := b.kept.types[id]
	if !ok || m == nil {
		return nil
	}
	b.own = append(b.own, own{t, m, true})
	return m
}

// The "first" method saves m, the newly created run-time type for t, so that later REPL inputs can reuse it.
func (b *builder) first(t types.Type, m *made.Type) {
	if b.kept == nil {
		return
	}
	if id, ok := b.kept.typeKey(t, true); ok {
		b.fresh[id] = m
	}
}

// variable returns a pointer to the storage of l.unit.Variables[i]. In a REPL session, a variable keeps its storage and
// value from earlier inputs, unless the layout of its type has changed. Changes to the type's methods do not matter.
func (l *linker) variable(i int, t reflect.Type) reflect.Value {
	if l.kept == nil {
		return reflect.New(t)
	}
	v := l.unit.Variables[i]
	layout, ok := l.kept.typeKey(v.Type(), false)
	old, known := l.kept.vars[l.kept.ID(v)]
	switch {
	case !ok || !known || old.layout != layout:
		return reflect.New(t)
	case old.ptr.Type().Elem() == t:
		return old.ptr
	}
	return reflect.NewAt(t, old.ptr.UnsafePointer())
}

// keep saves the program's types and variables for the next REPL input. The variables replace all those saved earlier.
// If Kept.Part is set, they are merged in instead.
func (l *linker) keep(globals []reflect.Value) {
	if l.kept == nil {
		return
	}
	if l.kept.types == nil {
		l.kept.types = map[string]*made.Type{}
	}
	for id, m := range l.fresh {
		l.kept.types[id] = m
	}
	vars := l.kept.vars
	if !l.kept.Part || vars == nil {
		vars = map[string]variable{}
	}
	for i, ptr := range globals {
		v := l.unit.Variables[i]
		if layout, ok := l.kept.typeKey(v.Type(), false); ok && v.Name() != "_" {
			vars[l.kept.ID(v)] = variable{ptr, layout}
		}
	}
	l.kept.vars = vars
}

// Forget discards the value that the REPL session keeps for the variable with the given ID. Call it when the variable
// is no longer declared.
func (k *Kept) Forget(id string) { delete(k.vars, id) }

// Fits reports whether the REPL variable v is new or has an unchanged type. Otherwise, its saved value cannot be
// reused.
func (k *Kept) Fits(v *types.Var) bool {
	old, known := k.vars[k.ID(v)]
	layout, ok := k.typeKey(v.Type(), false)
	return !known || ok && layout == old.layout
}

// typeKey returns a key for type t. Two types have the same key only if they are built from the same declarations. If
// withMethods is true, their methods must match too. ok is false if t involves a type that is declared inside a
// function.
func (k *Kept) typeKey(t types.Type, withMethods bool) (key string, ok bool) {
	s := &keyWriter{kept: k, withMethods: withMethods, seen: map[*types.TypeName]bool{}, ok: true}
	s.write(t)
	for len(s.pending) > 0 && s.ok {
		n := s.pending[0]
		s.pending = s.pending[1:]
		fmt.Fprintf(&s.b, "|%s=", k.ID(n.Obj()))
		s.write(n.Underlying())
		if !withMethods {
			continue
		}
		var ms []string
		for m := range n.Methods() {
			ms = append(ms, k.ID(m)+k.Needs(m))
		}
		slices.Sort(ms)
		s.b.WriteString(strings.Join(ms, ","))
	}
	return s.b.String(), s.ok
}

type keyWriter struct {
	kept        *Kept
	withMethods bool
	b           strings.Builder
	seen        map[*types.TypeName]bool
	pending     []*types.Named // types whose declarations remain to be written
	ok          bool
}

func (s *keyWriter) write(t types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		s.named(t)
	case *types.Pointer:
		s.composite("*", t.Elem())
	case *types.Slice:
		s.composite("[]", t.Elem())
	case *types.Array:
		s.composite(fmt.Sprintf("[%d]", t.Len()), t.Elem())
	case *types.Map:
		s.composite("map", t.Key(), t.Elem())
	case *types.Chan:
		s.composite(fmt.Sprintf("chan%d", t.Dir()), t.Elem())
	case *types.Signature:
		fmt.Fprintf(&s.b, "func%t", t.Variadic())
		s.tuple(t.Params())
		s.tuple(t.Results())
	case *types.Struct:
		s.b.WriteString("struct{")
		for i := range t.NumFields() {
			f := t.Field(i)
			fmt.Fprintf(&s.b, "%s %t %q ", f.Id(), f.Embedded(), t.Tag(i))
			s.write(f.Type())
			s.b.WriteByte(';')
		}
		s.b.WriteByte('}')
	case *types.Interface:
		s.b.WriteString("interface{")
		for m := range t.Methods() {
			s.b.WriteString(m.Id())
			s.write(m.Signature())
			s.b.WriteByte(';')
		}
		s.b.WriteByte('}')
	default:
		s.b.WriteString(t.String())
	}
}

func (s *keyWriter) composite(kind string, parts ...types.Type) {
	s.b.WriteString(kind + "(")
	for _, p := range parts {
		s.write(p)
		s.b.WriteByte(',')
	}
	s.b.WriteByte(')')
}

func (s *keyWriter) tuple(t *types.Tuple) {
	s.b.WriteByte('(')
	for v := range t.Variables() {
		s.write(v.Type())
		s.b.WriteByte(',')
	}
	s.b.WriteByte(')')
}

func (s *keyWriter) named(t *types.Named) {
	o := t.Obj()
	if o.Pkg() != nil && o.Parent() != o.Pkg().Scope() {
		// A type declared inside a function gets no key, because its name may not be unique.
		s.ok = false
		return
	}
	s.b.WriteString(s.kept.ID(o))
	for a := range t.TypeArgs().Types() {
		s.composite("of", a)
	}
	if !s.seen[o] {
		s.seen[o] = true
		s.pending = append(s.pending, t.Origin())
	}
}

// Variable returns the variable with the given ID.
func (k *Kept) Variable(id string) (reflect.Value, bool) {
	known, ok := k.vars[id]
	if !ok {
		return reflect.Value{}, false
	}
	return known.ptr.Elem(), true
}
