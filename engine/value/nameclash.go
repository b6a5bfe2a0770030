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

// RefuseNamesakes makes conversions fail if two Go types have the same record name. For example, the types
// billing/events.Created and audit/events.Created both have the record name events.Created.
//
// By default a clash is only a warning, because the types may belong to different modules. Call RefuseNamesakes in a
// process that runs only one module.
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
	owner, _ := nameOwners.LoadOrStore(RecordName(t), t)
	err := NameClash(t)
	if err == nil {
		return nil
	}
	firstClash.CompareAndSwap(nil, &err)
	// An interpreted type may just be a copy of a compiled one, so warn only if both types are compiled.
	compiled := isCompiled(t) && isCompiled(owner.(reflect.Type))
	if compiled && !refuseClashes.Load() && shouldWarn(t) {
		Warn(err.Error())
	}
	return err
}

// clashError converts an error from claimName to a ConvertError. Name clashes are tolerated by default, so it returns
// nil unless RefuseNamesakes has been called.
func clashError(clash error) error {
	if clash == nil || !refuseClashes.Load() {
		return nil
	}
	return &ConvertError{"", clash.Error()}
}
