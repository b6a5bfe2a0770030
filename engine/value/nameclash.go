package value

import (
	"fmt"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
)

// A record's type name includes the package name, but not the import path. For example, the records of
// billing/events.Created and audit/events.Created cannot be told apart. Such types are called namesakes.
//
// nameOwners maps each record name to the first Go type that claimed it. A type claims its name when it is converted to
// a record or passed to RecordTypeFor. A conversion from a record claims nothing.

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

// FirstNameClash returns an error that describes the first name clash found, or nil if there is none. Two Go types
// clash if they have the same record name. FirstNameClash also covers the clashes found by RecordTypeFor, which cannot
// return an error itself.
func FirstNameClash() error {
	if err := firstClash.Load(); err != nil {
		return *err
	}
	return nil
}

// NameClash returns an error if a type from another package has already claimed t's record name.
func NameClash(t reflect.Type) error {
	found, _ := nameOwners.Load(recordName(t))
	owner, ok := found.(reflect.Type)
	if !ok || owner.PkgPath() == t.PkgPath() {
		return nil
	}
	return fmt.Errorf("the types %s.%s and %s.%[2]s have the same record name, %[4]s, so their records cannot be told "+
		"apart: rename the type or the package that has no stored records", owner.PkgPath(), t.Name(), t.PkgPath(),
		recordName(t))
}

// claimName registers t as the only Go type that may use its record name. If a type from another package has already
// claimed that name, claimName returns the error from NameClash.
func claimName(t reflect.Type) error {
	if t.Name() == "" {
		return nil
	}
	owner, _ := nameOwners.LoadOrStore(recordName(t), t)
	err := NameClash(t)
	if err == nil {
		return nil
	}
	firstClash.CompareAndSwap(nil, &err)
	// Warn only if both types are compiled, because an interpreted type may just be a copy of a compiled one. A type
	// counts as compiled if its package path contains a slash.
	compiled := strings.Contains(t.PkgPath(), "/") && strings.Contains(owner.(reflect.Type).PkgPath(), "/")
	if compiled && !refuseClashes.Load() && shouldWarn(t) {
		Warn(err.Error())
	}
	return err
}

// clashError converts an error from claimName to a ConvertError. Such an error means that two Go types have the same
// record name. By default a clash does not fail the conversion, so clashError returns nil until RefuseNamesakes has
// been called. It also returns nil if clash is nil.
func clashError(clash error) error {
	if clash == nil || !refuseClashes.Load() {
		return nil
	}
	return &ConvertError{"", clash.Error()}
}
