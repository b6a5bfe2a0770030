package recordtype

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// A store that has missed an update must still start, unless it holds keys that have not been checked.
func TestNoteUnchecked(t *testing.T) {
	held := Inventory{}
	for name, role := range map[string]Role{"checked": Key, "unchecked": Key, "value": Value, "rowKey": RowKey} {
		held.Of("$$p").Add(Fact{Role: role, Record: value.RecordTypeOf(name, "id")})
	}
	c := &Catalog{Marshaled: map[string]int{"checked": 1, "unchecked": 1, "value": 1, "rowKey": 1, "notStored": 1}}
	c.NoteUnchecked(&Catalog{Marshaled: map[string]int{"checked": 1}}, held)
	for name := range c.Marshaled {
		if c.unchecked[name] != (name == "unchecked") {
			t.Errorf("%s: got %t", name, c.unchecked[name])
		}
	}
}
