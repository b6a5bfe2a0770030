package lower

import (
	"fmt"
	"go/types"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// Shape decides what the program's types are when it runs. They are real types with their names and
// methods (package made), except that an interface of the program is an any. What mentions one, such as
// []Shape, is a type of its own all the same.
type Shape struct {
	source map[*types.Package]bool // packages whose declarations are interpreted
	cores  typeutil.Map

	// overlay gives the interpreted type that stands for a generic type of a compiled package.
	overlay func(*types.Named) *types.Named
}

func newShape(overlay func(*types.Named) *types.Named) *Shape {
	return &Shape{overlay: overlay, source: map[*types.Package]bool{}}
}

// Source reports whether n is declared by interpreted code.
func (s *Shape) Source(n *types.Named) bool { return s.source[n.Obj().Pkg()] }

// Core is the type of a value of type t when the program runs.
func (s *Shape) Core(t types.Type) types.Type {
	switch t := t.(type) {
	case *types.Basic:
		if t.Info()&types.IsUntyped != 0 {
			return types.Default(t)
		}
		return types.Typ[t.Kind()]
	case *types.Alias:
		return s.Core(types.Unalias(t))
	}
	if c := s.cores.At(t); c != nil {
		return c.(types.Type)
	}
	c := s.core(t)
	s.cores.Set(t, c)
	return c
}

func (s *Shape) core(t types.Type) types.Type {
	switch t := t.(type) {
	case *types.Named:
		return s.named(t)
	case *types.Pointer:
		return types.NewPointer(s.part(t.Elem()))
	case *types.Slice:
		return types.NewSlice(s.part(t.Elem()))
	case *types.Array:
		return types.NewArray(s.part(t.Elem()), t.Len())
	case *types.Map:
		return types.NewMap(s.part(t.Key()), s.part(t.Elem()))
	case *types.Chan:
		return types.NewChan(t.Dir(), s.part(t.Elem()))
	case *types.Signature:
		return types.NewSignatureType(nil, nil, nil, s.tuple(t.Params()), s.tuple(t.Results()), t.Variadic())
	case *types.Struct:
		return s.structure(t)
	case *types.Interface:
		return anyType
	}
	return t
}

var (
	anyType   = types.Universe.Lookup("any").Type().Underlying()
	errorType = types.Universe.Lookup("error").Type()
)

func (s *Shape) named(t *types.Named) types.Type {
	if t.Obj().Pkg() == nil { // error, comparable
		return t
	}
	if s.Source(t) {
		if types.IsInterface(t) {
			return anyType
		}
		return t
	}
	if t.TypeArgs().Len() == 0 {
		return t
	}
	if _, ok := t.Underlying().(*types.Signature); ok {
		return s.Core(t.Underlying()) // iter.Seq[T]
	}
	if o := s.overlay(t); o != nil {
		return s.Core(o)
	}
	return t
}

// Compiled is the type of a compiled package whose fields a struct type of the program has taken over, as in
// type Stamp time.Time, if there are some that only the package can name; or nil.
func (s *Shape) Compiled(n *types.Named) *types.Named {
	st, ok := n.Underlying().(*types.Struct)
	if !ok {
		return nil
	}
	for f := range st.Fields() {
		if f.Exported() || f.Pkg() == nil || s.source[f.Pkg()] {
			continue
		}
		for _, name := range f.Pkg().Scope().Names() {
			c, ok := f.Pkg().Scope().Lookup(name).Type().(*types.Named)
			if ok && types.Identical(c.Underlying(), st) {
				return c
			}
		}
	}
	return nil
}

// part is what a type is inside another one, where an interface keeps its name.
func (s *Shape) part(t types.Type) types.Type {
	if types.IsInterface(t) {
		return types.Unalias(t)
	}
	return s.Core(t)
}

// Disguised reports whether t is an interface of the program, which is an any when the program runs.
func (s *Shape) Disguised(t types.Type) bool {
	i, ok := t.Underlying().(*types.Interface)
	if !ok {
		return false
	}
	if n, ok := types.Unalias(t).(*types.Named); ok {
		return n.Obj().Pkg() != nil && s.Source(n)
	}
	return !i.Empty()
}

func (s *Shape) tuple(t *types.Tuple) *types.Tuple {
	vars := make([]*types.Var, t.Len())
	for i := range vars {
		vars[i] = types.NewParam(0, nil, "", s.part(t.At(i).Type()))
	}
	return types.NewTuple(vars...)
}

func (s *Shape) structure(t *types.Struct) types.Type {
	fields := make([]*types.Var, t.NumFields())
	tags := make([]string, t.NumFields())
	for i := range fields {
		v := t.Field(i)
		fields[i] = types.NewField(0, v.Pkg(), v.Name(), s.part(v.Type()), v.Embedded())
		tags[i] = t.Tag(i)
	}
	return types.NewStruct(fields, tags)
}

// TypeString prints a type the way reflection prints it in a compiled program.
func TypeString(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		name := t.Obj().Name()
		if p := t.Obj().Pkg(); p != nil {
			name = p.Name() + "." + name
		}
		if t.TypeArgs().Len() == 0 {
			return name
		}
		var args []string
		for a := range t.TypeArgs().Types() {
			args = append(args, typeArg(a))
		}
		return name + "[" + strings.Join(args, ",") + "]"
	case *types.Basic:
		return types.Typ[t.Kind()].Name()
	case *types.Pointer:
		return "*" + TypeString(t.Elem())
	case *types.Slice:
		return "[]" + TypeString(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), TypeString(t.Elem()))
	case *types.Map:
		return "map[" + TypeString(t.Key()) + "]" + TypeString(t.Elem())
	case *types.Chan:
		if c, ok := types.Unalias(t.Elem()).(*types.Chan); ok && t.Dir() == types.SendRecv && c.Dir() == types.RecvOnly {
			return "chan (" + TypeString(c) + ")"
		}
		return []string{"chan ", "chan<- ", "<-chan "}[t.Dir()] + TypeString(t.Elem())
	case *types.Signature:
		return "func" + signatureString(t)
	case *types.Interface:
		return interfaceString(t)
	case *types.Struct:
		return structString(t)
	}
	return t.String()
}

// typeArg prints a type argument, with the path of its package.
func typeArg(t types.Type) string {
	n, ok := types.Unalias(t).(*types.Named)
	if !ok {
		return TypeString(t)
	}
	s := TypeString(n)
	if p := n.Obj().Pkg(); p != nil {
		s = p.Path() + strings.TrimPrefix(s, p.Name())
	}
	return s
}

func signatureString(t *types.Signature) string {
	var in, out []string
	for i := range t.Params().Len() {
		p := t.Params().At(i).Type()
		if t.Variadic() && i == t.Params().Len()-1 {
			in = append(in, "..."+TypeString(p.(*types.Slice).Elem()))
			continue
		}
		in = append(in, TypeString(p))
	}
	for v := range t.Results().Variables() {
		out = append(out, TypeString(v.Type()))
	}
	s := "(" + strings.Join(in, ", ") + ")"
	switch len(out) {
	case 0:
		return s
	case 1:
		return s + " " + out[0]
	}
	return s + " (" + strings.Join(out, ", ") + ")"
}

func interfaceString(t *types.Interface) string {
	if t.NumMethods() == 0 {
		return "interface {}"
	}
	var ms []string
	for m := range t.Methods() {
		name := m.Name()
		if !m.Exported() {
			name = m.Pkg().Name() + "." + name
		}
		ms = append(ms, name+signatureString(m.Signature()))
	}
	return "interface { " + strings.Join(ms, "; ") + " }"
}

func structString(t *types.Struct) string {
	if t.NumFields() == 0 {
		return "struct {}"
	}
	var fs []string
	for i := range t.NumFields() {
		f := t.Field(i)
		s := f.Name() + " " + TypeString(f.Type())
		if f.Embedded() {
			s = TypeString(f.Type())
		}
		if t.Tag(i) != "" {
			s += fmt.Sprintf(" %q", t.Tag(i))
		}
		fs = append(fs, s)
	}
	return "struct { " + strings.Join(fs, "; ") + " }"
}
