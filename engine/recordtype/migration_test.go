package recordtype

import (
	"reflect"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A stored type of another package causes only a warning, which must not replace a refusal.
func TestNamesakeDoesNotHideRefusal(t *testing.T) {
	type Paid struct{ Cents int }
	type PaidV1 struct{ Cents int }
	old := NewCatalog([]reflect.Type{reflect.TypeFor[Paid]()}, []reflect.Type{reflect.TypeFor[PaidV1]()})
	m := NewMigration("scale", nil, reflect.TypeFor[func(PaidV1) Paid](), true, nil)
	var stored Tracker
	for _, name := range []string{m.Produces(), "other.PaidV1"} {
		stored.Note(0, Value, value.NewRecord(value.RecordTypeOf(name, "cents"), int64(5)))
		p := m.misdirected(old, false, 0, stored.unsaved)
		if p == nil || p.Uncertain || !strings.Contains(p.Do, "cannot be told apart") {
			t.Errorf("after storing %s: got %+v, want a refusal", name, p)
		}
	}
}
