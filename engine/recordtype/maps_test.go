package recordtype_test

import (
	"fmt"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/recordtype"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestFactsAboutMapsAreBounded(t *testing.T) {
	tracker, facts := recordtype.Tracker{MapKeys: []string{"cents"}}, recordtype.Facts{}
	for i := range 1000 {
		tracker.Note(0, recordtype.Value, value.MapOf(fmt.Sprint(i), value.MapOf("cents", int64(1))))
	}
	tracker.Drain(facts.Add)
	if len(facts) != 1 {
		t.Errorf("got %d facts, want 1", len(facts))
	}
	var known any = value.MapOf("cents", int64(2), "other", "x")
	if n := testing.AllocsPerRun(10, func() { tracker.Note(0, recordtype.Value, known) }); n != 0 {
		t.Errorf("a Map without a new fact takes %v allocations", n)
	}
}
