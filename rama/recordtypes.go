package rama

import (
	"cmp"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// DeclareTypes makes struct types part of the module, so that an update compares them with the stored records. Only a
// program that uses this package as a library needs it, and only for types that the module does not otherwise refer to.
//
//	setup.DeclareTypes(Paid{}, Refunded{})
func (s *Setup) DeclareTypes(examples ...any) {
	for _, e := range examples {
		if _, ok := value.RecordTypeFor(reflect.TypeOf(e)); !ok {
			s.failf(cmp.Or(here(), s.m.At), "DeclareTypes takes structs, as in DeclareTypes(Paid{}), but got %s", describe(e))
		}
		s.m.Types = append(s.m.Types, reflect.TypeOf(e))
	}
}

// ConfirmTypeChange accepts one effect for which an update is refused or gets a warning. Copy both arguments from the
// message. Later versions of the module can omit the call, unless the message returns.
//
//	setup.ConfirmTypeChange("$$accounts", "Account.fax")
func (s *Setup) ConfirmTypeChange(object, change string) {
	placeOf(object) // discards the position that the interpreter has recorded for the name
	if s.m.Confirmed == nil {
		s.m.Confirmed = map[string][]string{}
	}
	s.m.Confirmed[object] = append(s.m.Confirmed[object], change)
}

// migrationFunc returns the function of a migration to a schema, which is nil for a depot. The function leaves records
// that fn was not written for unchanged. The second result describes this selection, and is nil for ops.Identity.
func migrationFunc(id string, fn any, to *pstate.Schema) (func(any) (any, error), *recordtype.Migration, error) {
	c, err := callee(fn)
	if err != nil {
		return nil, nil, err
	}
	call, err := dataflow.GoCall(c)
	if b, builtin := c.(dataflow.Builtin); err != nil || builtin && b.Name == "Identity" {
		return call, nil, err
	}
	var signature, class reflect.Type
	if g, ok := c.(*dataflow.GoFunc); ok {
		signature = reflect.TypeOf(g.Func())
	}
	// A function that returns one struct cannot produce a collection, so it resolves no difference.
	if to != nil && to.Elem != nil && signature != nil && signature.NumOut() > 0 &&
		signature.Out(0).Kind() == reflect.Struct {
		return call, nil, nil
	}
	mixed := true
	for ; to != nil; to = to.Elem {
		class, mixed = to.Struct, to.Class == value.KindNone || to.Class == value.KindList || to.Class == value.KindMap
	}
	m := recordtype.NewMigration(id, call, signature, mixed, class)
	return m.Apply, m, nil
}
