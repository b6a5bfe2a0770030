package value

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
)

// registered maps a record's type name to all registered Go types that have this name, newest first.
var registered = struct {
	sync.RWMutex
	types   map[string][]reflect.Type
	program []reflect.Type
	// anonymous holds the unnamed structs that have been converted, newest first.
	anonymous []reflect.Type
	// waiting holds the callbacks of WhenRegistered, by type name and ID.
	waiting map[string]map[string]func(reflect.Type)
}{types: map[string][]reflect.Type{}, waiting: map[string]map[string]func(reflect.Type){}}

// Register adds the named type t to a registry of Go types. When a Record is converted to an interface, the registry
// supplies the concrete type that has the Record's type name.
//
// A struct type is registered automatically when it is converted to or from a Record.
func Register(t reflect.Type) {
	name := RecordName(t)
	if t.Name() == "" || slices.Contains(registeredTypes(name), t) {
		return
	}
	registered.Lock()
	registered.types[name] = append([]reflect.Type{t}, registered.types[name]...)
	waiting := registered.waiting[name]
	delete(registered.waiting, name)
	registered.Unlock()
	for _, id := range slices.Sorted(maps.Keys(waiting)) {
		waiting[id](t)
	}
}

// WhenRegistered calls f once with the type of the given name, as soon as that type is registered. It replaces a
// waiting callback that has the same ID.
func WhenRegistered(name, id string, f func(reflect.Type)) {
	registered.Lock()
	known := registered.types[name]
	if known == nil {
		if registered.waiting[name] == nil {
			registered.waiting[name] = map[string]func(reflect.Type){}
		}
		registered.waiting[name][id] = f
	}
	registered.Unlock()
	if known != nil {
		f(known[0])
	}
}

// RegisterProgram registers all named types of the program that the process is about to run.
func RegisterProgram(types []reflect.Type) {
	for _, t := range types {
		Register(t)
	}
	registered.Lock()
	defer registered.Unlock()
	registered.program = append([]reflect.Type{}, types...)
}

// ProgramTypes returns the types of the last call of RegisterProgram, or nil if there was no call.
func ProgramTypes() []reflect.Type {
	registered.RLock()
	defer registered.RUnlock()
	return registered.program
}

func registeredTypes(name string) []reflect.Type {
	registered.RLock()
	defer registered.RUnlock()
	return registered.types[name]
}

// Interface describes an interface type declared in interpreted code. It is needed because reflection sees every such
// type as plain "any".
type Interface struct {
	Name string
	// ImplementedBy reports whether a compiled type implements the interface.
	ImplementedBy func(t reflect.Type) bool
	// Types lists the interpreted types that implement the interface. If only the pointer type *T implements it, the
	// list contains *T.
	Types []reflect.Type

	// compiled is set by InterfaceAt if the interface was declared in compiled code.
	compiled reflect.Type
}

// declaredInterfaces maps a reflect.Type to the []*Interface that DeclareInterfaces recorded for that type.
var declaredInterfaces sync.Map

// DeclareInterfaces records which parts of the type t are interfaces declared in interpreted code. Reflection
// sees such an interface only as "any".
//
// The parts slice holds each part's Interface, or nil for a part of another type. The parts are:
//   - for a struct, the fields
//   - for a function, the parameters and then the results
//   - for a map, the key and the element
//   - for any other type, the element
//
// Several programs can share t, so a repeated call keeps the earlier implementations of each interface.
// The new ones are listed first.
func DeclareInterfaces(t reflect.Type, parts []*Interface) {
	parts = slices.Clone(parts)
	for i, p := range parts {
		if old := declaredInterface(t, i); p != nil && old != nil {
			earlier := slices.DeleteFunc(slices.Clone(old.Types), func(t reflect.Type) bool {
				return slices.Contains(p.Types, t)
			})
			parts[i] = &Interface{Name: p.Name, ImplementedBy: p.ImplementedBy, Types: slices.Concat(p.Types, earlier)}
		}
	}
	declaredInterfaces.Store(t, parts)
}

// declaredInterface returns the Interface that DeclareInterfaces recorded for part i of t, or nil if there is none. For
// a struct, part i is field i.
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
		// Only structs keep their type name when they are stored. A value of "type Celsius float64", for example, comes
		// back as a plain number. The original type of g is thus unknown, so accept g if any non-struct type implements
		// the interface.
		if slices.ContainsFunc(in.Types, func(i reflect.Type) bool { return derefType(i).Kind() != reflect.Struct }) {
			return true
		}
	}
	return in.ImplementedBy(t)
}

// storeInterface assigns v to the interface variable dst. If the interface requires methods, a *Record is first
// converted back to its Go struct, which has the methods.
//
// The last argument describes an interface from interpreted code. Pass nil for a compiled interface.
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

// findImplementation chooses the concrete Go type for a record that is assigned to an interface. The type must
// implement iface, and have the same name as the record type rt. If several types qualify, one whose fields match rt is
// preferred. If none qualifies, the result is nil.
func findImplementation(rt *RecordType, iface reflect.Type, declared *Interface) reflect.Type {
	var found []reflect.Type
	if declared != nil {
		for _, t := range declared.Types {
			if RecordName(derefType(t)) == rt.Name {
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
