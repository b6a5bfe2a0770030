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
	declaredTypes sync.Map // the set of types that declare has visited
	firstClash    atomic.Pointer[error]
	refuseClashes atomic.Bool
)

// RefuseNamesakes makes conversions fail if two Go types have the same record name. For example, the types
// billing/events.Created and audit/events.Created both have the record name events.Created.
//
// By default a clash is only a warning if a definition names the second type, which then belongs to another module or
// version. Call RefuseNamesakes in a process that runs only one module.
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
// function stands for its parameters and results. A parameter that is a pointer is exempt, because it may receive a
// task global, which never becomes a record.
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
	for _, t := range all {
		declare(t)
		t = pointee(t)
		if t == nil || t.Kind() != reflect.Struct || !isCompiled(t) {
			continue
		}
		if owner := owners[RecordName(t)]; owner != nil && owner.PkgPath() != t.PkgPath() {
			return namesakeError(owner, t)
		}
		owners[RecordName(t)] = t
	}
	return nil
}

// declare records that a definition names a type, and with it the types of its fields and elements.
func declare(t reflect.Type) {
	if t == nil {
		return
	}
	if _, seen := declaredTypes.LoadOrStore(t, nil); seen {
		return
	}
	switch t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			declare(f.Type)
		}
	case reflect.Map:
		declare(t.Key())
		declare(t.Elem())
	case reflect.Pointer, reflect.Slice, reflect.Array:
		declare(t.Elem())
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
	nameOwners.LoadOrStore(RecordName(t), t)
	err := NameClash(t)
	if err != nil {
		firstClash.CompareAndSwap(nil, &err)
	}
	return err
}

// clashError converts the result of claimName(t) to a ConvertError. It returns nil if the clash is tolerated.
func clashError(t reflect.Type, clash error) error {
	if clash == nil {
		return nil
	}
	if refuseClashes.Load() {
		return &ConvertError{"", clash.Error()}
	}
	// An interpreted type may just be a copy of a compiled one.
	if owner, _ := nameOwners.Load(RecordName(t)); !isCompiled(t) || !isCompiled(owner.(reflect.Type)) {
		return nil
	}
	if _, declared := declaredTypes.Load(t); !declared {
		return &ConvertError{"", fmt.Sprintf("%v. If the second type belongs to another module or version, pass a value "+
			"of it to ClassOf first", clash)}
	}
	if shouldWarn(t) {
		Warn(clash.Error())
	}
	return nil
}
