package storage

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestSmallAgreesWithPebble makes the same random calls on both stores, with writes while iterators are open.
func TestSmallAgreesWithPebble(t *testing.T) {
	play := func(seed uint64, small bool) (seen []string) {
		db, err := Open(Options{Small: small})
		must(err)
		defer db.Close()
		rng := rand.New(rand.NewPCG(seed, 0))
		key := func() []byte { return fmt.Append(nil, rng.IntN(600)) }
		write := func() {
			b := db.NewBatch()
			defer b.Close()
			for range rng.IntN(12) {
				switch k, n := key(), rng.IntN(30); {
				case n == 0:
					b.DeleteRange(k, After(k[:1+rng.IntN(len(k))]))
				case n < 8:
					b.Delete(k)
				default:
					b.Set(k, key()[1:])
				}
			}
			seen = append(seen, fmt.Sprint(b.Size(), b.Len(), b.Bytes()))
			must(db.Apply(b))
		}
		for range 300 {
			var r Reader = db
			if rng.IntN(4) == 0 {
				s := db.Snapshot()
				defer s.Close()
				r = s
			}
			write()
			seen = append(seen, fmt.Sprint(r.Get(nil, key())))
			lower, upper := key(), key()
			if bytes.Compare(lower, upper) > 0 {
				upper = nil
			}
			it, err := r.Iter(lower, upper)
			must(err)
			moves := []func() bool{it.First, it.Last, func() bool { return it.SeekGE(key()) },
				func() bool { return it.SeekLT(key()) }, it.Next, it.Next, it.Next, it.Prev, it.Prev, it.Prev}
			for i := range 20 {
				if move := rng.IntN(min(4+6*i, len(moves))); moves[move]() {
					seen = append(seen, fmt.Sprint(i, move, it.Key(), it.Value()))
				}
				if rng.IntN(20) == 0 {
					write()
				}
			}
			must(it.Close())
		}
		return seen
	}
	for seed := range uint64(8) {
		if !slices.Equal(play(seed, true), play(seed, false)) {
			t.Fatalf("the stores differ with seed %d", seed)
		}
	}
}
