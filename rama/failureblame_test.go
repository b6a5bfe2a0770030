package rama_test

import (
	"errors"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// With AllAfter, a record fails together with an earlier one. Only the earlier one is at fault.
func TestRecordAfterAFailedOneIsNotBlamed(t *testing.T) {
	c, _ := simulatedOn(t, 1)
	launched(t, c, sourced(SourceOptions{Retry: AllAfter}, nil, Keys("*k"), If(ops.Eq("*k", "bad"), Throw("invalid"))), 1)
	for _, key := range []string{"bad", "good"} {
		_, err := c.Depot("M", "*in").Append(t.Context(), M{"k": key})
		if f, ok := errors.AsType[*task.Failure](err); !ok || task.BlamesInput(f) != (key == "bad") {
			t.Errorf("the record %q fails with %#v", key, err)
		}
	}
}
