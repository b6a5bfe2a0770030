package idnames

import (
	"testing"

	"github.com/google/uuid"
)

func TestForgottenNameIsNotReused(t *testing.T) {
	names := New()
	old, kept, similar := uuid.UUID{15: 1}, uuid.UUID{15: 2}, uuid.UUID{11: 1, 15: 1}
	oldName, keptName := names.Show(old.String()), names.Show(kept.String())
	names.Limit(2)
	names.Add(kept)
	names.Limit(1)
	names.Add(similar)
	if id, ok := names.Lookup(oldName); ok || len(names.Names()) != 2 || names.Apply(kept.String()) != keptName {
		t.Errorf("%s stands for %v, and the names are %v", oldName, id, names.Names())
	}
}
