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

// Guard remembers the forms of earlier results, which must not hide an unconverted record.
func TestGuardRejectsEveryUnconvertedRecord(t *testing.T) {
	paid := value.RecordTypeOf("shop.Paid", "cents")
	old, converted := value.NewRecord(paid, "5"), value.NewRecord(paid, int64(5))
	pending := Facts{{Record: paid, Field: "cents", Kind: value.KindString}: true}
	guarded := Guard(pending, func(v any) (any, error) { return v, nil })
	for i, r := range []*value.Record{converted, converted, old, old, converted, old} {
		if _, err := guarded(r); (err != nil) != (r == old) {
			t.Errorf("call %d, with %v: got the error %v", i, r, err)
		}
	}
}
