package value

import (
	"fmt"
	"reflect"
	"slices"
	"sync"
)

// registered maps a record's type name to all registered Go types that have this name, newest first.
var registered = struct {
	sync.RWMutex
	types map[string][]reflect.Type
}{types: map[string][]reflect.Type{}}

// Register remembers the named Go type t, so that a Record of this type can be converted to any interface that t
// implements. A struct type is registered automatically when it is converted to or from a Record.
func Register(t reflect.Type) {
	name := t.String()
	if t.Name() == "" || slices.Contains(registeredTypes(name), t) {
		return
	}
	registered.Lock()
	defer registered.Unlock()
	registered.types[name] = append([]reflect.Type{t}, registered.types[name]...)
}

func registeredTypes(name string) []reflect.Type {
	registered.RLock()
	defer registered.RUnlock()
	return registered.types[name]
}

// Interface describes a non-empty interface type declared by an interpreted program. Reflection sees such a type as the
// empty interface.
type Interface struct {
	Name string
	// ImplementedBy reports whether a compiled type implements the interface.
	ImplementedBy func(t reflect.Type) bool
	// Types lists the interpreted types that implement the interface. If *T implements the interface but T does not,
	// the list contains *T.
	Types []reflect.Type
}

// declaredInterfaces maps a reflect.Type to the []*Interface that DeclareInterfaces recorded for that type.
var declaredInterfaces sync.Map

// DeclareInterfaces records which parts of the type t are interpreted interfaces, that is, interface types defined by
// an interpreted program. Reflection cannot see these interfaces. parts[i] is the interpreted interface of part i, or
// nil if that part has any other type.
//
// The parts of a struct are its fields. The parts of a function are its parameters, followed by its results. The parts
// of a map are its key and element. Any other type has its element as the only part.
//
// A repeated call for the same t merges each interface's list of implementations with the earlier list, and puts the
// new ones first. This is needed because several programs can share t, and each program may know only some of the
// implementations.
func DeclareInterfaces(t reflect.Type, parts []*Interface) {
	parts = slices.Clone(parts)
	for i, p := range parts {
		if old := declaredInterface(t, i); p != nil && old != nil {
			earlier := slices.DeleteFunc(slices.Clone(old.Types), func(t reflect.Type) bool {
				return slices.Contains(p.Types, t)
			})
			parts[i] = &Interface{p.Name, p.ImplementedBy, slices.Concat(p.Types, earlier)}
		}
	}
	declaredInterfaces.Store(t, parts)
}

// declaredInterface returns the Interface that was declared for part i of type t, or nil if there is none. A part is,
// for example, a struct field or a function parameter; see DeclareInterfaces.
func declaredInterface(t reflect.Type, i int) *Interface {
	if parts, ok := declaredInterfaces.Load(t); ok {
		return parts.([]*Interface)[i]
	}
	return nil
}

// accepts reports whether the Go value g can be assigned to the interface. g must be a result of ToGo.
func (in *Interface) accepts(g any) bool {
	t := reflect.TypeOf(g)
	// Accept g if its type is a known implementation of the interface.
	if slices.Contains(in.Types, t) || slices.Contains(in.Types, derefType(t)) {
		return true
	}
	if _, isRecord := g.(*Record); !isRecord {
		// Only structs keep their type name when they are stored, by becoming Records. g is not a Record, so it may
		// have come from any non-struct type. Accept g if at least one such type implements the interface.
		if slices.ContainsFunc(in.Types, func(i reflect.Type) bool { return derefType(i).Kind() != reflect.Struct }) {
			return true
		}
	}
	return in.ImplementedBy(t)
}

// storeInterface assigns v to dst, which is a variable of an interface type. If an interpreted program declares the
// interface, the "declared" argument describes it. Otherwise that argument is nil.
//
// If v is a *Record and the interface has methods, v is converted back to its Go type. For an empty interface, v
// remains a *Record.
func storeInterface(dst reflect.Value, v any, declared *Interface) error {
	if v == nil {
		dst.SetZero()
		return nil
	}
	t := dst.Type()
	r, isRecord := v.(*Record)
	if isRecord && (declared != nil || t.NumMethod() > 0) {
		if impl := findImplementation(TypeOf(r), t, declared); impl != nil {
			g, err := ToType(r, impl)
			if err == nil {
				dst.Set(g)
			}
			return err
		}
	}
	g := ToGo(v)
	if declared == nil && reflect.TypeOf(g).AssignableTo(t) || declared != nil && declared.accepts(g) {
		dst.Set(reflect.ValueOf(g))
		return nil
	}
	name := t.String()
	if declared != nil {
		name = declared.Name
	}
	reason := fmt.Sprintf("cannot convert %s to Go type %s", Describe(v), name)
	switch {
	case !isRecord:
	case len(registeredTypes(r.t.Name)) > 0:
		reason += fmt.Sprintf(": type %s does not implement the interface", r.t.Name)
	default:
		reason += fmt.Sprintf(": no Go type %s is known; declare it, and in a compiled program register it with "+
			"ClassOf(%s{})", r.t.Name, r.TypeName())
	}
	return &ConvertError{"", reason}
}

// findImplementation finds the Go type to use when a record of type rt is assigned to an interface. The Go type must
// have rt's name and implement the interface. A type that also has rt's fields is preferred. The result is nil if no
// type qualifies.
func findImplementation(rt *RecordType, iface reflect.Type, declared *Interface) reflect.Type {
	var found []reflect.Type
	if declared != nil {
		for _, t := range declared.Types {
			if derefType(t).String() == rt.Name {
				found = append(found, t)
			}
		}
	} else {
		for _, t := range registeredTypes(rt.Name) {
			if t.Implements(iface) {
				found = append(found, t)
			} else if p := reflect.PointerTo(t); p.Implements(iface) {
				found = append(found, p)
			}
		}
	}
	if len(found) == 0 {
		return nil
	}
	for _, t := range found {
		if s := derefType(t); s.Kind() == reflect.Struct && (planOf(s).record == rt || planOf(s).withBinary == rt) {
			return t
		}
	}
	return found[0]
}

// derefType returns T for a type T or *T.
func derefType(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}
