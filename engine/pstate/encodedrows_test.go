package pstate

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"weak"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// storedRows is a partition with numbered rows, whose budget has overflowed.
type storedRows struct {
	*rows
	t     *testing.T
	store *storage.DB
}

func numberedKey(i int) []byte { return fmt.Appendf(nil, "\x00\x00%07d", i) }

// newStoredRows stores n rows, and empties the caches. A nil value stores a tombstone.
func newStoredRows(t *testing.T, n int, val func(i int) any) storedRows {
	db, err := storage.Open(storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	r := storedRows{newRows(db, 1, 0, 0), t, db}
	*r.budget = NewBudget(1<<20, 0, NewEncodedCache(64<<20))
	t.Cleanup(r.budget.encoded.Release)
	for i := range n {
		v := val(i)
		r.write(numberedKey(i), v, v != nil)
	}
	commit(r.must, db, r.rows)
	r.settle(true)
	r.refresh()
	r.budget.overflowed = true
	return r
}

func (r storedRows) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r storedRows) expect(i int, want any) {
	if got, _, err := r.get(numberedKey(i), Committed); err != nil || got != want {
		r.t.Fatalf("row %d is %v (%v), want %v", i, got, err, want)
	}
}

func rowNumber(i int) any { return int64(i) }

func TestCachesFollowWorkingSet(t *testing.T) {
	const large, small = 20_000, 1500
	r := newStoredRows(t, large, rowNumber)
	for i := range large {
		r.expect(i*7919%large, rowNumber(i*7919%large))
	}
	if r.reads.Gets > large/50 || len(r.cache) > 2*hotRows {
		t.Errorf("%d reads from storage and %d decoded rows", r.reads.Gets, len(r.cache))
	}
	for i := range 40 * small {
		r.expect(i%small, rowNumber(i%small))
	}
	if r.budget.overflowed || len(r.cache) < small {
		t.Errorf("only %d of the %d rows in use are decoded", len(r.cache), small)
	}
}

func TestLargeRowsAfterSmallOnes(t *testing.T) {
	const large, size = 40, 256 << 10
	text := strings.Repeat("x", size)
	for _, write := range []bool{false, true} {
		r := newStoredRows(t, large, func(int) any { return text })
		r.budget.overflowed = false
		for i := range 3000 {
			r.expect(large+i, nil)
		}
		var seen []weak.Pointer[row]
		for i := range large {
			if write {
				r.put(numberedKey(i), text)
				commit(r.must, r.store, r.rows)
				r.settle(true)
			}
			r.expect(i, text)
			seen = append(seen, weak.Make(r.cached(numberedKey(i))))
		}
		runtime.GC()
		retained := cap(r.buf)
		for _, w := range seen {
			if w.Value() != nil {
				retained += size
			}
		}
		if retained > r.budget.limit {
			t.Errorf("write=%v: %d bytes are retained, with a budget of %d", write, retained, r.budget.limit)
		}
	}
}

func TestLargeRowsInManyPartitions(t *testing.T) {
	const partitions, size = 32, 256 << 10
	text := strings.Repeat("x", size)
	for _, write := range []bool{false, true} {
		budget := NewBudget(4*size, size/partitions, nil)
		var all []*rows
		var seen []weak.Pointer[row]
		for range partitions {
			r := newStoredRows(t, 1, func(int) any { return text })
			r.budget = &budget
			r.expect(0, text)
			all, seen = append(all, r.rows), append(seen, weak.Make(r.cached(numberedKey(0))))
			if write {
				r.put(numberedKey(0), text)
				commit(r.must, r.store, r.rows)
				r.settle(true)
			}
		}
		runtime.GC()
		retained := 0
		for _, w := range seen {
			if w.Value() != nil {
				retained += size
			}
		}
		if retained > 2*budget.limit {
			t.Errorf("write=%v: %d bytes are retained, with a budget of %d", write, retained, budget.limit)
		}
		if all[partitions-2].cached(numberedKey(0)) == nil && !write {
			t.Error("two partitions that are read in turn evict each other's row")
		}
	}
}

func TestEvictionReleasesTheMap(t *testing.T) {
	suite.OnlyMedium(t)
	const count = 100_000
	liveHeap := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	r := newStoredRows(t, 1, rowNumber)
	r.budget.limit, r.budget.overflowed = count*rowBytes, false
	before := liveHeap()
	for i := range 2 * count {
		r.expect(1+i, nil)
	}
	r.budget.encoded.Release() // its index is in the heap
	if retained := liveHeap() - before; retained > 1<<20 {
		t.Errorf("%d decoded rows retain %d bytes", len(r.cache), retained)
	}
	r.expect(0, rowNumber(0))
}

func TestReadAheadIsBounded(t *testing.T) {
	for name, c := range map[string]struct {
		stride, reads, limit int
		neighbor             any
	}{
		"tombstones": {10_000, 5, 4 * aheadBytes, nil},
		"large rows": {2, 40, 1 << 20, strings.Repeat("x", 200<<10)},
	} {
		r := newStoredRows(t, c.stride*(c.reads+1), func(i int) any {
			if i%c.stride == 0 {
				return rowNumber(i)
			}
			return c.neighbor
		})
		for i := 1; i <= c.reads; i++ {
			r.expect(i*c.stride, rowNumber(i*c.stride))
		}
		if r.reads.Ahead == 0 || r.reads.Ahead > c.limit {
			t.Errorf("%s: reading ahead examined %d bytes, want 1 to %d", name, r.reads.Ahead, c.limit)
		}
	}
	const size = 64 << 10
	r := newStoredRows(t, 20_000, rowNumber)
	r.budget.encoded = NewEncodedCache(size)
	for i := range 20_000 {
		r.expect(i, rowNumber(i))
	}
	if r.reads.Ahead == 0 || r.reads.Ahead > 3*size {
		t.Errorf("reading ahead examined %d bytes for a cache of %d", r.reads.Ahead, size)
	}
}

func TestReadAheadBeforeCommit(t *testing.T) {
	r := newStoredRows(t, 10, rowNumber)
	r.expect(5, int64(5))
	r.put(numberedKey(5), "new")
	b := r.store.NewBatch()
	defer b.Close()
	r.flush(b)
	r.budget.encoded.Release()
	r.expect(4, int64(4)) // must not cache the old value of its neighbor
	r.must(r.store.Apply(b))
	r.settle(true)
	r.evict(r.cached(numberedKey(5)))
	r.expect(5, "new")
}

func TestEncodedCacheWithoutMemory(t *testing.T) {
	for _, available := range []int{0, 100 << 10} {
		r, c := newStoredRows(t, 20_000, rowNumber), NewEncodedCache(150<<10)
		r.budget.encoded = c
		failures := 0
		c.allocate = func(n int) ([]byte, error) {
			if c.Mapped()+n > available {
				failures++
				return nil, errors.New("out of memory")
			}
			return mapMemory(n)
		}
		for i := range 20_000 {
			r.expect(i, rowNumber(i))
		}
		if failures != 1 || c.Mapped() > available*2/3 || c.Mapped() < available/4 {
			t.Errorf("%d of %d bytes are mapped after %d failures", c.Mapped(), available, failures)
		}
	}
}

func TestEncodedCacheShrinksDuringUse(t *testing.T) {
	const size = 64 << 10
	c := NewEncodedCache(size)
	var all sync.WaitGroup
	for user := range 3 {
		all.Go(func() {
			latest, hits := map[int]string{}, 0
			for i := range 10_000 {
				n := i * i % 101
				key := numberedKey(1000*user + n)
				got, ok, _ := c.get(nil, key)
				if i%500 == 0 {
					c.SetLimit(i / 500 % 3 * size / 2)
				}
				if ok {
					if hits++; string(got) != latest[n] {
						t.Errorf("got %q, want %q", got, latest[n])
					}
				}
				latest[n] = strings.Repeat(fmt.Sprint(i), i%7)
				c.put(key, []byte(latest[n]))
			}
			if hits == 0 {
				t.Error("nothing was cached")
			}
		})
	}
	all.Wait()
	if c.SetLimit(size / 4); c.Mapped() == 0 || c.Mapped() > size/4 {
		t.Errorf("%d bytes are mapped with a limit of %d", c.Mapped(), size/4)
	}
	if c.Release(); c.Mapped() != 0 {
		t.Errorf("%d bytes are mapped after Release", c.Mapped())
	}
}
