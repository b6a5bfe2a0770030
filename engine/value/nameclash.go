package value

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Two Go types can have the same record name: billing/events.Created and audit/events.Created both become
// events.Created. Such types are called namesakes, and their records cannot be told apart.
//
// To detect namesakes, nameOwners remembers the first Go type that used each name. A type is registered when it is
// converted to a record (not from one), or passed to RecordTypeFor.

var (
	nameOwners    sync.Map // record name → reflect.Type
	firstClash    atomic.Pointer[error]
	refuseClashes atomic.Bool
)

// compiledTypes holds the compiled types that have been converted, or that a definition names.
var compiledTypes struct {
	first      sync.Map // record name → reflect.Type
	clashes    sync.Map // record name → error
	hasClashes atomic.Bool
	declared   sync.Map // the set of types that a definition names
}

// RefuseNamesakes makes conversions fail if two Go types have the same record name. For example, the types
// billing/events.Created and audit/events.Created both have the record name events.Created.
//
// By default a clash is only a warning for a type that a definition names, because the other type may belong to another
// module or version. Call RefuseNamesakes in a process that runs only one module.
func RefuseNamesakes() { refuseClashes.Store(true) }

// FirstNameClash returns an error if two Go types have been found to share a record name. The error describes the first
// such clash, even if it was found by RecordTypeFor, which returns no errors itself.
func FirstNameClash() error {
	if err := firstClash.Load(); err != nil {
		return *err
	}
	return nil
}

// NameClash returns an error if a type from another package already uses t's record name. For example,
// billing/events.Created and audit/events.Created both have the record name events.Created.
func NameClash(t reflect.Type) error {
	found, _ := nameOwners.Load(RecordName(t))
	owner, ok := found.(reflect.Type)
	if !ok || owner.PkgPath() == t.PkgPath() {
		return nil
	}
	return namesakeError(owner, t)
}

// CheckNamesakes returns an error if two of the given types are compiled structs that have the same record name. A
// type includes its fields and elements, and a function stands for its parameters and results. A parameter that is a
// pointer is exempt, because it may receive a task global, which never becomes a record.
func CheckNamesakes(types []reflect.Type) error {
	var all []reflect.Type
	for _, t := range types {
		all = append(all, t)
		if t == nil || t.Kind() != reflect.Func {
			continue
		}
		for parameter := range t.Ins() {
			if parameter.Kind() != reflect.Pointer {
				all = append(all, parameter)
			}
		}
		all = slices.AppendSeq(all, t.Outs())
	}
	owners := map[string]reflect.Type{}
	for _, t := range declare(all...) {
		if owner := owners[RecordName(t)]; owner != nil && owner.PkgPath() != t.PkgPath() {
			return namesakeError(owner, t)
		}
		owners[RecordName(t)] = t
	}
	return nil
}

// declare records that a definition names the given types, and with them the types of their exported fields and their
// elements. It returns the compiled structs among those.
func declare(types ...reflect.Type) (structs []reflect.Type) {
	seen := map[reflect.Type]bool{}
	var visit func(t reflect.Type)
	visit = func(t reflect.Type) {
		if t == nil || seen[t] {
			return
		}
		seen[t] = true
		compiledTypes.declared.Store(t, nil)
		switch t.Kind() {
		case reflect.Struct:
			if isCompiled(t) {
				noteCompiled(t)
				structs = append(structs, t)
			}
			for f := range t.Fields() {
				if f.IsExported() && f.Tag.Get("rama") != "-" {
					visit(f.Type)
				}
			}
		case reflect.Map:
			visit(t.Key())
			visit(t.Elem())
		case reflect.Pointer, reflect.Slice, reflect.Array:
			visit(t.Elem())
		}
	}
	for _, t := range types {
		visit(t)
	}
	return structs
}

// noteCompiled adds a type to compiledTypes.
func noteCompiled(t reflect.Type) {
	found, _ := compiledTypes.first.LoadOrStore(RecordName(t), t)
	if first := found.(reflect.Type); first.PkgPath() != t.PkgPath() {
		compiledTypes.clashes.LoadOrStore(RecordName(t), namesakeError(first, t))
		compiledTypes.hasClashes.Store(true)
	}
}

// isCompiled reports whether a type's package path has a slash, which that of an interpreted type lacks.
func isCompiled(t reflect.Type) bool { return strings.Contains(t.PkgPath(), "/") }

func namesakeError(owner, t reflect.Type) error {
	return fmt.Errorf("the types %s.%s and %s.%[2]s have the same record name, %[4]s, so their records cannot be told "+
		"apart: rename the type or the package that has no stored records", owner.PkgPath(), t.Name(), t.PkgPath(),
		RecordName(t))
}

// claimName reserves t's record name, such as "model.User". It returns an error if a type from another package has
// already reserved that name.
func claimName(t reflect.Type) error {
	if t.Name() == "" {
		return nil
	}
	if isCompiled(t) {
		noteCompiled(t)
	}
	nameOwners.LoadOrStore(RecordName(t), t)
	err := NameClash(t)
	if err != nil {
		firstClash.CompareAndSwap(nil, &err)
	}
	return err
}

// clashError returns a ConvertError if t must not be converted because it has a namesake. claimErr is the result of
// claimName(t).
func clashError(t reflect.Type, claimErr error) error {
	if claimErr != nil && refuseClashes.Load() {
		return &ConvertError{"", claimErr.Error()}
	}
	// An interpreted type may just be a copy of a compiled one.
	if refuseClashes.Load() || !compiledTypes.hasClashes.Load() || !isCompiled(t) {
		return nil
	}
	clash, ok := compiledTypes.clashes.Load(RecordName(t))
	if !ok {
		return nil
	}
	if _, declared := compiledTypes.declared.Load(t); !declared {
		return &ConvertError{"", fmt.Sprintf("%v. If the types belong to different modules or versions, first pass a "+
			"value of each to ClassOf", clash)}
	}
	if claimErr != nil && shouldWarn(t) {
		Warn(claimErr.Error())
	}
	return nil
}
