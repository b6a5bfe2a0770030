package bench

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// growthOfJournals lists the scalability benchmarks for journals.
var growthOfJournals = benchmarks(growth{
	name: "journal-list", what: "journal entries/s encoded and decoded, where each of N entries adds one element to a " +
		"list",
	small: 400, large: 4000,
	// Allow a 5x slowdown, because finding the changed element takes longer in a large list. This limit still catches
	// an encoder that writes the whole list each time, which slows down 10x.
	minRatio: 0.2,
	setup: func(_ context.Context, size int) (func() error, int, func(), error) {
		es := growingList(size)
		return func() error {
			var enc journal.Encoder
			var dec journal.Decoder
			var last *journal.Entry
			var b []byte
			for _, e := range es {
				var err error
				b = enc.Encode(b[:0], e)
				if last, _, err = dec.Decode(b); err != nil {
					return err
				}
			}
			if l, _ := last.New.(*value.List); l.Len() != size {
				return fmt.Errorf("the last list has %d elements, want %d", l.Len(), size)
			}
			return nil
		}, size, func() {}, nil
	},
})

// growingList returns the journal entries of a series of writes, each of which appends one element to a list.
func growingList(size int) []*journal.Entry {
	r := journal.NewRecorder(size, nil)
	var old any
	l := value.EmptyList
	for i := range size {
		l = l.Append(int64(i))
		r.Add(journal.Entry{Kind: journal.Write, Module: "M", Object: "$$p", Path: []any{"a"}, Old: old, New: l})
		old = l
	}
	return r.Entries()
}
