package value

import (
	"fmt"
	"reflect"
	"slices"
	"sync"
)

// registered maps the type name of a record to the Go types of that name, the most recent first.
var registered = struct {
	sync.RWMutex
	types map[string][]reflect.Type
}{types: map[string][]reflect.Type{}}

// Register records the named Go type t. Records of type t can then be converted to any interface that t implements. A
// struct type is registered automatically when it is converted to or from a record.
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
	// Types lists the interpreted types that implement the interface. A type T is listed as *T if only the pointer
	// implements it.
	Types []reflect.Type
}

var declaredInterfaces sync.Map // reflect.Type → []*Interface

// DeclareInterfaces records where the type t uses interfaces of an interpreted program. Reflection cannot see those
// interfaces. parts[i] is the interface of t's ith part, or nil if that part has another type.
//
// The parts of a struct are its fields. The parts of a function are its parameters, followed by its results. The parts
// of a map are its key and element. Any other type has its element as the only part.
//
// A repeated call for t keeps the earlier implementations of each interface, and lists the new ones first. The programs
// of a session share types, but each program may declare only some of the implementations.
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

// declaredInterface returns the Interface that DeclareInterfaces recorded for part i of type t, or nil.
func declaredInterface(t reflect.Type, i int) *Interface {
	if parts, ok := declaredInterfaces.Load(t); ok {
		return parts.([]*Interface)[i]
	}
	return nil
}

// accepts reports whether the interface may hold g, a result of ToGo.
func (in *Interface) accepts(g any) bool {
	t := reflect.TypeOf(g)
	// Accept a value that still has one of the program's own Go types, such as a task global.
	if slices.Contains(in.Types, t) || slices.Contains(in.Types, derefType(t)) {
		return true
	}
	if _, isRecord := g.(*Record); !isRecord {
		// g is not a record, so its original type name is lost: only structs are stored with their names. Accept g if
		// any non-struct type implements the interface.
		if slices.ContainsFunc(in.Types, func(i reflect.Type) bool { return derefType(i).Kind() != reflect.Struct }) {
			return true
		}
	}
	return in.ImplementedBy(t)
}

// storeInterface assigns v to dst, an interface variable. The last argument is nil unless an interpreted program
// declares the interface.
//
// If the interface has methods, a record is converted back to its Go type. Otherwise the record remains a *Record.
func storeInterface(dst reflect.Value, v any, in *Interface) error {
	if v == nil {
		dst.SetZero()
		return nil
	}
	t := dst.Type()
	r, isRecord := v.(*Record)
	if isRecord && (in != nil || t.NumMethod() > 0) {
		if impl := implementation(TypeOf(r), t, in); impl != nil {
			g, err := ToType(r, impl)
			if err == nil {
				dst.Set(g)
			}
			return err
		}
	}
	g := ToGo(v)
	if in == nil && reflect.TypeOf(g).AssignableTo(t) || in != nil && in.accepts(g) {
		dst.Set(reflect.ValueOf(g))
		return nil
	}
	name := t.String()
	if in != nil {
		name = in.Name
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

// implementation finds a Go type that has the name of the record type rt and implements the interface. It returns nil
// if there is none. If there are several, it prefers one with rt's fields.
func implementation(rt *RecordType, iface reflect.Type, in *Interface) reflect.Type {
	var found []reflect.Type
	if in != nil {
		for _, t := range in.Types {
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
