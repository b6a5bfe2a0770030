package rama_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// TestStreamBatchErrors makes one record fail, which also fails the other records in its streaming batch. The bad
// record must get the original error. The others must get an error that blames "another record".
func TestStreamBatchErrors(t *testing.T) {
	c, _ := simulatedOn(t, 1)
	launched(t, c, sourced(SourceOptions{}, nil, Keys("*n"), inc("*n"), If(ops.Eq("*n", 1), Throw("bad"))), 1)
	var fs []*Future
	for i := range 3 {
		fs = append(fs, c.Depot("M", "*in").AppendAsync(t.Context(), M{"n": i}))
	}
	others := 0
	for i, f := range fs {
		_, err := f.Wait(t.Context())
		te := new(TopologyError)
		switch {
		case i == 1 && (!errors.As(err, &te) || te.Cause != task.CauseThrown):
			t.Errorf("the bad record: %v", err)
		case i != 1 && errors.As(err, &te):
			others++
			if te.Cause != task.CauseBatch || !strings.Contains(te.Text, "another record") {
				t.Errorf("record %d: %v", i, err)
			}
		}
	}
	if others == 0 {
		t.Error("no other record was in the batch: choose another seed")
	}
}
