package recordtype

import (
	"maps"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A store that has missed an update must still start, unless it holds keys that have not been checked.
func TestForgetUnchecked(t *testing.T) {
	held := Inventory{}
	for name, role := range map[string]Role{"checked": Key, "unchecked": Key, "value": Value, "rowKey": RowKey} {
		held.Of("$$p").Add(Fact{Role: role, Record: value.RecordTypeOf(name, "id")})
	}
	c := &Catalog{Marshaled: map[string]int{"checked": 1, "unchecked": 1, "value": 1, "rowKey": 1, "notStored": 1}}
	want := maps.Clone(c.Marshaled)
	delete(want, "unchecked")
	c.ForgetUnchecked(&Catalog{Marshaled: map[string]int{"checked": 1}}, held)
	if !maps.Equal(c.Marshaled, want) {
		t.Errorf("got %v, want %v", c.Marshaled, want)
	}
}
