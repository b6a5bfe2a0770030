package pstate_test

import (
	"maps"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// tinyCache limits the cache of decoded rows to maxBytes, so that most reads use the EncodedCache.
func (s *state) tinyCache(maxBytes int) {
	s.p.Share(new(pstate.NewBudget(0, maxBytes, pstate.NewEncodedCache(1<<20))))
}

func (s *state) change(ns ...nav) {
	s.t.Helper()
	c, err := path.Compile(ns)
	if err == nil {
		err = s.p.Transform(c, &path.Env{})
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *state) pendingValue(ns ...nav) (v any) {
	s.t.Helper()
	c, err := path.Compile(ns)
	if err == nil {
		v, err = s.p.SelectOne(pstate.Pending, c, &path.Env{})
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return v
}

func TestEncodedCacheFollowsStorage(t *testing.T) {
	// With this many rows, the PState deletes them as one key range instead of one by one.
	const rows = 1500
	s := open(t, mapOf(long, sub(mapOf(long, long))))
	s.tinyCache(0)
	expect := func(want any) (gets int) {
		t.Helper()
		before := s.p.Reads().Gets
		for i := range rows {
			if got := s.pendingValue(n("Key", 0, i)); got != want {
				t.Fatalf("row %d is %v, want %v", i, got, want)
			}
		}
		return s.p.Reads().Gets - before
	}
	fill := func(s *state, v int) {
		for i := range rows {
			s.change(n("Key", 0, i), n("TermVal", v))
		}
	}
	fill(s, 1)
	s.commit()
	if expect(int64(1)); expect(int64(1)) > 0 {
		t.Error("evicted rows were read from storage again")
	}

	fill(s, 2)
	staged := s.db.NewBatch()
	defer staged.Close()
	s.p.Flush(staged)
	s.p.Abort()
	expect(int64(1))
	if err := s.db.Apply(staged); err != nil {
		t.Fatal(err)
	}
	s.p.Refresh(&path.Env{})
	expect(int64(2))

	s.change(n("Key", 0), n("None"))
	s.commit()
	expect(nil)
}

func TestAppendsDoNotRead(t *testing.T) {
	s := open(t, fixed(map[string]*schema{"map": sub(mapOf(long, long)), "list": sub(listOf(long))}))
	for i := range 500 {
		s.change(n("Key", "map", i), n("TermVal", i))
		s.change(n("Key", "list"), n("AfterElem"), n("TermVal", i))
		s.commit()
	}
	if r := s.p.Reads(); r.Gets > 30 || r.Scans > 1 {
		t.Errorf("1,000 appends caused %+v", r)
	}
}

// TestSizeAfterAscendingInserts covers an optimization in insert.go: when keys arrive in ascending order, an insert can
// skip checking whether its key already exists. The collection's size must still be correct.
func TestSizeAfterAscendingInserts(t *testing.T) {
	s := open(t, mapOf(long, sub(mapOf(long, long))))
	s.tinyCache(1500)
	owner := 0
	rapid.Check(t, func(rt *rapid.T) {
		owner++
		defer s.p.Abort()
		committed, pending := map[int]int{}, map[int]int{}
		for range 30 {
			from, stride := rapid.IntRange(0, 60).Draw(rt, "from"), rapid.IntRange(1, 3).Draw(rt, "stride")
			s.pendingValue(n("Key", owner), n("SortedMapRange", from, from+10))
			switch step := rapid.IntRange(0, 7).Draw(rt, "step"); step {
			case 0, 1, 2, 3:
				for k := from; k < from+20*stride; k += stride {
					if step == 3 {
						s.change(n("Key", owner, k), n("None"))
						delete(pending, k)
					} else {
						s.change(n("Key", owner, k), n("TermVal", 1))
						pending[k] = 1
					}
				}
			case 4:
				pending = map[int]int{from: 1, from + 50: 1}
				s.change(n("Key", owner), n("TermVal", pending))
			case 5:
				s.p.Abort()
				pending = maps.Clone(committed)
			default:
				s.commit()
				committed = maps.Clone(pending)
			}
			if got := s.pendingValue(n("Key", owner), n("View", count)); got != int64(len(pending)) {
				rt.Fatalf("the size is %v, want %d", got, len(pending))
			}
		}
	})
}
