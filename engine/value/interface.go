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

// Register registers a named Go type, so that its records can be converted to any interface that the type implements.
// Converting a struct to or from a record registers its type automatically.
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
	// Types are the program's types that implement the interface: T, or *T if only the pointer does.
	Types []reflect.Type
}

var declaredInterfaces sync.Map // reflect.Type → []*Interface

// DeclareInterfaces records which parts of the type t have an interface type that an interpreted program declares,
// because reflection cannot tell. The slice has one element for each part of t, with nil for parts of other types.
//
// The parts of a struct are its fields. The parts of a function are its parameters, followed by its results. The parts
// of a map are its key and element. Any other type has its element as the only part.
//
// Repeated calls for the same type accumulate each interface's implementations, with the newest first. This is needed
// because the programs of a session share types, and each program may declare only some of the implementations.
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
		// A stored value keeps its type name only if it is a struct. If a non-struct type implements the interface, g
		// may therefore have had that type, so accept it.
		if slices.ContainsFunc(in.Types, func(i reflect.Type) bool { return derefType(i).Kind() != reflect.Struct }) {
			return true
		}
	}
	return in.ImplementedBy(t)
}

// storeInterface stores v in dst, which has an interface type. If an interpreted program declares that interface, the
// last argument describes it. A record is converted back to its Go type if the interface has methods, and otherwise
// remains a *Record.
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

// implementation returns the Go type to which records of type rt are converted for the given interface, or nil. If
// several types have the record's name, it prefers one that has the record's fields.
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
