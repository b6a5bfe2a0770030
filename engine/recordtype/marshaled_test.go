package recordtype

import (
	"slices"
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

func TestMarshaledChanges(t *testing.T) {
	old := &Catalog{Marshaled: map[string]int{"same": 1, "edited": 1, "removed": 0}}
	c := &Catalog{Marshaled: map[string]int{"same": 1, "edited": 2, "added": 0}}
	if got := c.MarshaledChanges(old); !slices.Equal(got, []string{"added", "edited", "removed"}) {
		t.Errorf("got %q", got)
	}
	if got := c.MarshaledChanges(nil); !slices.Equal(got, []string{"added", "edited", "same"}) {
		t.Errorf("without an old catalog: got %q", got)
	}
}
