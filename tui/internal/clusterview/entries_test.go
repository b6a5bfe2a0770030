package clusterview

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// TestMarkedEntries compares the journal with a model of a changing partition. It must rebuild the sample, mark only
// real changes, and mark all of them unless a sample is truncated.
func TestMarkedEntries(t *testing.T) {
	const keys, limit = 8, 5
	random := rand.New(rand.NewPCG(1, 1))
	generate := func() (stored map[int64]any, p Partition) {
		stored = map[int64]any{}
		for range keys {
			stored[random.Int64N(keys)] = random.Int64N(2)
		}
		for _, k := range slices.Sorted(maps.Keys(stored))[:min(limit, len(stored))] {
			p.Elements = append(p.Elements, browse.Element{Key: k, Value: stored[k]})
		}
		p.MoreAfter = len(stored) > limit
		return stored, p
	}
	for range 1000 {
		old, before := generate()
		stored, now := generate()
		var j sampleJournal
		j.addEntries(journal.Entry{Object: "$$p"}, before, now)
		for k := range int64(keys) {
			marked := slices.ContainsFunc(j.marked, func(e journal.Entry) bool { return e.Path[0] == k })
			changed, whole := old[k] != stored[k], !before.MoreAfter && !now.MoreAfter
			if marked != changed && (marked || whole) {
				t.Fatalf("from %v to %v: key %d is marked: %v", old, stored, k, marked)
			}
		}
		fold, want := journal.NewFold(), value.NewMap()
		for _, e := range slices.Concat([]journal.Entry{{Kind: journal.Launch, Vals: []any{"$$p"}}}, j.unmarked, j.marked) {
			fold.Apply(&e)
		}
		for _, e := range now.Elements {
			want = want.Set(e.Key, e.Value)
		}
		if got := fold.Modules[""].PStates["$$p"].Tasks[0]; !value.Equal(got, want) {
			t.Fatalf("from %v to %v: the journal produces %v", old, stored, got)
		}
	}
}
