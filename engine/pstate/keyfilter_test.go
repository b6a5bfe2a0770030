package pstate

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestKeyFiltersAgainstModel compares point reads with a map while filters are built, outgrown and dropped.
func TestKeyFiltersAgainstModel(t *testing.T) {
	nodes := []string{"\x00\x00", "\x00\x01", "\x01\x01"}
	// Large values end a slice early, so that filters often cover only a part of their node.
	values := []any{nil, nil, int64(1), int64(2), strings.Repeat("x", 16*entryBytes)}
	reached := map[string]bool{}
	for seed, limit := range []int{3 << 10, 16 << 10, 64 << 10, 1 << 20} {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		r := newStoredRows(t, 0, nil)
		*r.budget = NewBudget(limit, 0, r.budget.encoded)
		model := [2]map[string]any{{}, {}}
		var recent [64]string
		draw := func() string {
			slot := &recent[random.IntN(len(recent))]
			if *slot == "" || random.IntN(4) > 0 {
				*slot = fmt.Sprintf("%s%04d", nodes[max(random.IntN(6)-3, 0)], random.IntN(10_000))
			}
			return *slot
		}
		read := func(k string, v View) {
			f := r.filterOf([]byte(k))
			reached["partial"] = reached["partial"] || f != nil && k >= f.end
			reached["grown"] = reached["grown"] || f != nil && len(f.words) > firstWords
			reached["absent"] = reached["absent"] || r.isAbsent([]byte(k))
			got, ok, err := r.get([]byte(k), v)
			if want, exists := model[v.index()][k]; err != nil || ok != exists || got != want {
				t.Fatalf("limit %d, view %v, %q: got %.9v %v (%v), want %.9v %v",
					limit, v, k, got, ok, err, want, exists)
			}
		}
		readMany := func(v View) {
			for range 300 {
				read(draw(), v)
			}
		}
		for range 60 {
			for range 400 {
				switch k, step := draw(), random.IntN(1000); {
				case step == 0:
					lo := k[:len(k)-1-random.IntN(3)]
					r.clear(lo, lo+"\xff")
					maps.DeleteFunc(model[1], func(k string, _ any) bool { return strings.HasPrefix(k, lo) })
				case step < 100:
					r.del([]byte(k))
					delete(model[1], k)
				default:
					if step%2 == 0 {
						read(k, Pending)
					}
					model[1][k] = values[random.IntN(len(values))]
					r.put([]byte(k), model[1][k])
					read(k, View(step%3 == 0))
				}
			}
			staged := r.store.NewBatch()
			r.flush(staged)
			readMany(Committed)
			switch random.IntN(10) {
			case 0, 1: // the attempt fails
				r.settle(false)
				model[1] = maps.Clone(model[0])
			case 2: // the thread crashes, serves reads, and then applies the staged writes
				*r.budget = NewBudget(limit, 0, r.budget.encoded)
				budget := r.budget
				r.rows = newRows(r.store, 1, 0, 0)
				r.budget = budget
				readMany(Committed)
				readMany(Committed)
				r.must(r.store.Apply(staged))
				r.refresh()
			default:
				applyInHalves(r, staged, func() { readMany(Pending) })
				r.settle(true)
			}
			staged.Close()
			model[0] = maps.Clone(model[1])
			readMany(Committed)
			words := 0
			for _, f := range r.filters {
				words += len(f.words)
			}
			if words != r.budget.filterWords || 8*words > limit {
				t.Fatalf("the filters have %d words, %d are accounted, and the limit is %d bytes",
					words, r.budget.filterWords, limit)
			}
		}
		for k := range model[0] {
			read(k, Committed)
		}
	}
	if !reached["partial"] || !reached["grown"] || !reached["absent"] {
		t.Errorf("some states were not tested: %v", reached)
	}
}

// applyInHalves applies a batch in two turns, as a microbatch does with large writes.
func applyInHalves(r storedRows, staged *storage.Batch, between func()) {
	b := r.store.NewBatch()
	defer b.Close()
	left := staged.Len() / 2
	staged.Each(func(key, val []byte, ranged bool) {
		switch {
		case ranged:
			b.DeleteRange(key, val)
		case val == nil:
			b.Delete(key)
		default:
			b.Set(key, val)
		}
		if left--; left == 0 {
			r.must(r.store.Apply(b))
			between()
		}
	})
	r.must(r.store.Apply(b))
}

// insertNew inserts the odd rows below 2n in a scattered order, each after a check that it does not exist.
func (r storedRows) insertNew(n int) {
	for i := range n {
		k := 2*(i*7919%n) + 1
		r.expect(k, nil)
		if r.put(numberedKey(k), int64(k)); i%1000 == 999 {
			commit(r.must, r.store, r.rows)
		}
	}
}

func TestNewKeysAreSeldomRead(t *testing.T) {
	const n = 30_000
	for _, stored := range []int{0, 2 * n} {
		r := newStoredRows(t, stored, func(i int) any { return []any{rowNumber(i), nil}[i%2] })
		if r.insertNew(n); r.reads.Gets > n/8 {
			t.Errorf("%d inserts next to %d rows read storage %d times", n, stored/2, r.reads.Gets)
		}
	}
}

func TestUselessKeyFilterIsDropped(t *testing.T) {
	const n = 20_000
	r := newStoredRows(t, 0, nil)
	r.budget.limit = 8 * firstWords
	if r.insertNew(n); r.budget.filterWords != 0 {
		t.Errorf("a filter of %d words is kept for %d keys", r.budget.filterWords, n)
	}
	for i := 1; i < 2*n; i += 2 {
		r.expect(i, rowNumber(i))
	}
}

// A row can be cached as absent before its node has a filter. The entry must not outlive an insert.
func TestInsertReplacesCachedAbsence(t *testing.T) {
	r := newStoredRows(t, 0, nil)
	key := numberedKey(0)
	r.expect(0, nil)
	r.evict(r.cached(key))
	r.insertNew(1000)
	if !r.isAbsent(key) {
		t.Fatal("the filter does not know that the row is absent")
	}
	r.put(key, nil)
	commit(r.must, r.store, r.rows)
	r.evict(r.cached(key))
	if _, ok, err := r.get(key, Committed); !ok || err != nil {
		t.Errorf("the inserted row is missing (%v)", err)
	}
}
