package history

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestUnrelatedMapIsNoEdit(t *testing.T) {
	result := value.MapOf("carol", int64(30))
	for arg, want := range map[*value.Map]bool{
		value.MapOf():                  true,
		value.MapOf("carol", int64(5)): true,
		value.MapOf("to", "carol"):     false,
	} {
		if got := isEditOf(arg, result); got != want {
			t.Errorf("isEditOf(%v, %v) = %v", arg, result, got)
		}
	}
}
