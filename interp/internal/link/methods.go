package link

import (
	"fmt"
	"go/types"
	"reflect"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/lower"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/made"
)

// receivers returns a method table for each of the program's types that has methods. A table lists only names and
// signatures. The program fills in the implementations when it starts.
func (l *linker) receivers() []host.Table {
	var out []host.Table
	for _, t := range l.unit.Tables {
		table := host.Table{Type: l.rtype(t.Type)}
		for _, m := range t.Methods {
			table.Methods = append(table.Methods, host.Method{Name: m.Obj().Name(), Type: l.rtype(m.Type())})
		}
		out = append(out, table)
	}
	return out
}

// methodsOfAll attaches the methods to each of the program's types.
func (l *linker) methodsOfAll() error {
	if l.declareTypes(); l.err != nil {
		return l.err
	}
	tableIndex := map[reflect.Type]int{}
	for i, t := range l.unit.Tables {
		tableIndex[l.rtype(t.Type)] = i
	}
	methods := func(t reflect.Type) []made.Method {
		if i, ok := tableIndex[t]; ok {
			return l.host.Methods(i)
		}
		return nil
	}
	for _, o := range l.own {
		value := methods(o.made.Reflect)
		u := l.shape.Core(o.core.Underlying())
		if n, ok := o.core.(*types.Named); ok && l.shape.Compiled(n) != nil {
			// Skip the two checks below for a type based on a library struct, as in "type Stamp time.Time". The checks
			// are only for fields that the program declares.
			u = nil
		}
		interfaces := l.interfacesIn(u)
		if interfaces != nil {
			l.interfaces[o.made.Reflect] = interfaces
		}
		if (needsFormatter(u) || interfaces != nil) && !slices.ContainsFunc(value, isFormatter) {
			value = append(value, l.host.Formatter(o.made.Reflect))
		}
		if o.old {
			continue
		}
		if err := o.made.SetMethods(value, methods(reflect.PointerTo(o.made.Reflect))); err != nil {
			return err
		}
	}
	return nil
}

// needsFormatter reports whether t is a struct that needs a generated Format method to print as it does in compiled Go.
//
// Suppose that an unexported field has a String method. In compiled Go, fmt does not call that method. In the
// interpreter it would, because all fields look exported. The generated Format method prevents the call.
func needsFormatter(t types.Type) bool {
	s, ok := t.(*types.Struct)
	if !ok {
		return false
	}
	for f := range s.Fields() {
		if !f.Exported() && mayHaveMethods(f.Type(), map[types.Type]bool{}) {
			return true
		}
	}
	return false
}

// componentTypes returns the types that t directly contains. These are the field types of a struct, the key and element
// types of a map, or the element type of a slice or array.
func componentTypes(t types.Type) (parts []types.Type) {
	switch t := t.(type) {
	case *types.Struct:
		for f := range t.Fields() {
			parts = append(parts, f.Type())
		}
	case *types.Slice:
		parts = append(parts, t.Elem())
	case *types.Array:
		parts = append(parts, t.Elem())
	case *types.Map:
		parts = append(parts, t.Key(), t.Elem())
	}
	return parts
}

// interfacesIn finds the user-defined interfaces among t's field, key and element types. It returns nil if there are
// none.
//
// The result is indexed like componentTypes(t). Types that are not such interfaces get a zero entry.
func (l *linker) interfacesIn(t types.Type) []host.Interface {
	parts := componentTypes(t)
	out := make([]host.Interface, len(parts))
	found := false
	for i, p := range parts {
		if l.shape.Disguised(p) {
			out[i] = host.Interface{Name: lower.TypeString(p), Methods: p.Underlying().(*types.Interface).NumMethods() > 0}
			found = true
		}
	}
	if !found {
		return nil
	}
	return out
}

func isFormatter(m made.Method) bool {
	return m.Name == "Format" && m.Type == reflect.TypeFor[func(fmt.State, rune)]()
}

// mayHaveMethods reports whether a value of type t, or something in it, may have methods.
func mayHaveMethods(t types.Type, seen map[types.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	if n, ok := types.Unalias(t).(*types.Named); ok && types.NewMethodSet(types.NewPointer(n)).Len() > 0 {
		return true
	}
	switch u := t.Underlying().(type) {
	case *types.Interface:
		return true
	case *types.Pointer:
		return mayHaveMethods(u.Elem(), seen)
	case *types.Slice:
		return mayHaveMethods(u.Elem(), seen)
	case *types.Array:
		return mayHaveMethods(u.Elem(), seen)
	case *types.Map:
		return mayHaveMethods(u.Key(), seen) || mayHaveMethods(u.Elem(), seen)
	case *types.Struct:
		for f := range u.Fields() {
			if mayHaveMethods(f.Type(), seen) {
				return true
			}
		}
	}
	return false
}

// hasMethod reports whether t has the named method. If the interpreted program declares t, reflection may miss some
// methods, so hasMethod asks the type checker instead.
func (l *linker) hasMethod(t reflect.Type, name string) bool {
	for _, o := range l.own {
		switch t {
		case o.made.Reflect:
			return inMethodSet(o.core, name)
		case reflect.PointerTo(o.made.Reflect):
			return inMethodSet(types.NewPointer(o.core), name)
		}
	}
	_, ok := t.MethodByName(name)
	return ok
}

func inMethodSet(t types.Type, name string) bool {
	set := types.NewMethodSet(t)
	for i := range set.Len() {
		if set.At(i).Obj().Name() == name {
			return true
		}
	}
	return false
}
