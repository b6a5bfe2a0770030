package task

import (
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// One cursor reads microbatches of small and of large records. The limits in bytes must hold for each.
func TestMicrobatchLimitsFollowRecordSizes(t *testing.T) {
	db, err := storage.Open(storage.Options{Small: true})
	if err != nil {
		t.Fatal(err)
	}
	d, err := depot.Open(db, 1, 0, 0, "*d")
	if err != nil {
		t.Fatal(err)
	}
	s := sourceCursor{depot: d}
	for i, c := range []struct {
		size   int
		events []int // the number of records of each
	}{
		{10, []int{6}},
		{maxEventBytes / 3, []int{2, 2, 2}},
		{10, []int{6}},
		{maxEventBytes - 100, []int{1, 1, 1}},
	} {
		b := db.NewBatch()
		for range 6 {
			d.Append(b, 0, string(make([]byte, c.size)))
		}
		if err := db.Apply(b); err != nil {
			t.Fatal(err)
		}
		d.Settle(true)
		id := int64(i + 1)
		s.assign(id, 1000, 3*maxEventBytes)
		var events []int
		for at := int64(0); at > 0 || events == nil; {
			var rs []depot.Record
			if rs, at, err = s.read(id, at, maxEventRecords); err != nil {
				t.Fatal(err)
			}
			events = append(events, len(rs))
		}
		if !slices.Equal(events, c.events) {
			t.Errorf("records of %d bytes: the events read %v records, want %v", c.size, events, c.events)
		}
	}
}
