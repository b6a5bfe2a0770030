package pstate_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// deadEntries returns the number of deleted or overwritten entries that scans have skipped.
func (s *state) deadEntries() int { return s.p.Reads().Dead }

// TestQueue checks that a map stays fast when it is used as a queue. Each removal leaves a deleted entry in storage.
// Scans for the queue's head must not step over the same deleted entries again and again.
func TestQueue(t *testing.T) {
	suite.OnlyMedium(t)
	for name, batchSize := range map[string]int{"a batch each": 1, "one batch": 20000} {
		s := open(t, mapOf(str, sub(mapOf(long, long))))
		next := 0
		push := func() { s.must(n("Key", "q", next), n("TermVal", next)); next++ }
		for range 100 {
			push()
		}
		for i := range 10000 {
			push()
			s.must(n("Key", "q", i), n("None"))
			if (i+1)%batchSize == 0 {
				s.commit()
			}
			first := s.sel(pstate.Pending, n("Key", "q"), n("First"), n("First"))
			if i%1000 == 0 && first != s.sel(pstate.Pending, n("Key", "q"), n("First"), n("First")) {
				t.Fatal(first)
			}
		}
		s.want("[[10000 10000]]", n("Key", "q"), n("First"))
		s.commit()
		if got := s.sel(pstate.Committed, n("Key", "q"), n("First")); got != "[[10000 10000]]" {
			t.Error(name, got)
		}
		if got := s.deadEntries(); got > 30000 {
			t.Errorf("%s: %d dead entries on the way to the first element, for 10,000 deleted", name, got)
		}
	}
}

// TestGapsInTheMiddle checks that deleted or often overwritten rows slow down only the first scan. Later scans must
// skip the obsolete data.
func TestGapsInTheMiddle(t *testing.T) {
	s := open(t, mapOf(str, sub(mapOf(long, long))))
	for i := range 5000 {
		s.must(n("Key", "m", i), n("TermVal", i))
	}
	s.commit()
	for i := 10; i < 4990; i++ {
		s.must(n("Key", "m", i), n("None"))
	}
	s.commit()
	for range 3000 { // overwrite one row many times, as a counter does
		s.must(n("Key", "m", 4995), n("Term", inc))
		s.commit()
	}
	for _, c := range []struct {
		name string
		path []nav
	}{
		{"forward", p(n("Key", "m"), n("MapVals"))},
		{"backward", p(n("Key", "m"), n("SortedMapRangeToEnd", path.RangeOptions{Max: int64(20)}))},
		{"from the middle", p(n("Key", "m"), n("SortedMapRangeFrom", 3000, path.RangeOptions{Max: int64(8)}))},
	} {
		first := s.sel(pstate.Committed, c.path...)
		before := s.deadEntries()
		for range 10 {
			if got := s.sel(pstate.Committed, c.path...); got != first {
				t.Errorf("%s: %s, then %s", c.name, first, got)
			}
		}
		if got := s.deadEntries() - before; got > 0 {
			t.Errorf("%s: %d dead entries", c.name, got)
		}
	}
}

// TestClearedStructures deletes a subindexed map, first a small one and then a large one. The map's entries must
// disappear from both storage and the cache. An entry written after the deletion must remain.
func TestClearedStructures(t *testing.T) {
	for _, size := range []int{10, 3000} {
		s := open(t, mapOf(str, sub(mapOf(long, long))))
		for i := range size {
			s.must(n("Key", "a", i), n("TermVal", i))
		}
		s.must(n("Key", "b", 1), n("TermVal", 1))
		s.commit()
		s.want("[5]", n("Key", "a", 5)) // load the row into the cache
		s.must(n("Key", "a"), n("None"))
		s.want("[nil]", n("Key", "a", 5))
		if got := s.sel(pstate.Committed, n("Key", "a", 5)); got != "[5]" {
			t.Error("before the commit:", got)
		}
		s.must(n("Key", "a", 7), n("TermVal", 70))
		s.commit()
		s.want("[nil]", n("Key", "a", 5))
		s.want("[70]", n("Key", "a"), n("MapVals"))
		s.want("[1]", n("Key", "b"), n("MapVals"))
		s.must(n("Key", "a"), n("None"))
		s.p.Abort()
		s.want("[70]", n("Key", "a"), n("MapVals"))
		s.must(n("Key", "a"), n("None"))
		s.must(n("Key", "b"), n("None"))
		s.commit()
		if got := s.keys(); got != 0 {
			t.Errorf("size %d: %d keys are left", size, got)
		}
	}
}
