package task

import (
	"encoding/binary"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A sample has no record twice, is complete exactly if it has all, and covers every part of the depot.
func TestSampleOffsets(t *testing.T) {
	const oldest, wanted, tasks = 7, 64, 64
	for _, size := range []int{1, sampleBytes / tasks / 8} { // the larger size ends the sample after 16 records
		for _, stored := range []int{0, 1, 2, 3, 10, wanted, wanted + 1, 2 * wanted, 500} {
			db, err := storage.Open(storage.Options{Memory: 1 << 20})
			if err != nil {
				t.Fatal(err)
			}
			b, prefix := db.NewBatch(), []byte{1}
			for n := range stored {
				b.Set(binary.BigEndian.AppendUint64([]byte{1}, uint64(oldest+n)), make([]byte, size))
			}
			if err := db.Apply(b); err != nil {
				t.Fatal(err)
			}
			seen, quarters, odd := map[int]bool{}, map[int]bool{}, false
			all := sampleOffsets(db, prefix, storage.After(prefix), wanted/2, wanted/2, tasks, func(key, _ []byte) {
				n := int(binary.BigEndian.Uint64(key[1:])) - oldest
				if seen[n] {
					t.Errorf("%d records: number %d is visited twice", stored, n)
				}
				seen[n], quarters[4*n/stored], odd = true, true, odd || n%2 == 1
			})
			if all != (len(seen) == stored) || len(quarters) != min(4, stored) || odd != (stored > 1) {
				t.Errorf("%d records of size %d: got %v, complete %v", stored, size, seen, all)
			}
			b.Close()
			db.Close()
		}
	}
}
