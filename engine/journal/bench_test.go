package journal_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// BenchmarkEncode encodes the journal of a collection that grows by one element for each of 5,000 records.
func BenchmarkEncode(b *testing.B) {
	maps := journal.NewRecorder(0, nil)
	var old any
	m := value.EmptyMap
	for i := range 5000 {
		m = m.Set(int64(i), int64(i))
		maps.Add(journal.Entry{Kind: journal.Write, Object: "$$p", Path: []any{"a"}, Old: old, New: m})
		old = m
	}
	for name, es := range map[string][]*journal.Entry{"list": growingListJournal(5000), "map": maps.Entries()} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				var enc journal.Encoder
				for _, e := range es {
					enc.Encode(nil, e)
				}
			}
		})
	}
}
