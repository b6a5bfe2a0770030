package task

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestProgressIsStored checks that a stream source remembers across restarts which records it has processed. The test
// completes records in random order. Loading the progress must always return what was last saved.
func TestProgressIsStored(t *testing.T) {
	db, err := storage.Open(storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	source, maxDeltaRows := uint32(0), 0
	rapid.Check(t, func(t *rapid.T) {
		const records = 120
		source++
		key := ProgressKey(source, 0, 1, 2)
		w, books := &saved{}, topology.NewBooks(1)
		books.Start(0, 0)
		done := map[int64]bool{}
		offsets := make([]int64, records)
		for i := range offsets {
			offsets[i] = int64(i)
		}
		b := db.NewBatch()
		defer b.Close()
		for i, o := range rapid.Permutation(offsets).Draw(t, "order") {
			books.Complete(0, o)
			done[o] = true
			if rapid.IntRange(0, 40).Draw(t, "again") == 0 && i < records/2 {
				books.Rewind(0, o)
				for d := range done {
					if d >= o {
						delete(done, d)
					}
				}
			}
			if rapid.IntRange(0, 2).Draw(t, "turn") == 0 {
				continue
			}
			w.save(b, key, books, 0, Individual)
			books.Saved()
			if err := db.Apply(b); err != nil {
				t.Fatal(err)
			}
			maxDeltaRows = max(maxDeltaRows, int(w.deltaRows))
			if rapid.IntRange(0, 5).Draw(t, "restart") != 0 {
				continue
			}
			w, books = &saved{}, topology.NewBooks(1)
			if known, err := w.load(db, key, books, 0); err != nil || !known {
				t.Fatal(known, err)
			}
			for o := range int64(records) {
				if books.Done(0, o) != done[o] {
					t.Fatalf("record %d is processed: %v, and %v after a restart", o, done[o], !done[o])
				}
			}
		}
	})
	if maxDeltaRows < 5 {
		t.Errorf("at most %d rows were beside a whole one", maxDeltaRows)
	}
}
