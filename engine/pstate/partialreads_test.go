package pstate_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// TestPartsReadNothingInside checks that selecting part of a collection reads only that part from storage. For example,
// listing ten keys of a map of maps must read ten rows, and nothing from the inner maps.
func TestPartsReadNothingInside(t *testing.T) {
	s := open(t, mapOf(long, fixed(map[string]*schema{
		"maps": sub(mapOf(long, sub(mapOf(long, long)))), "list": sub(listOf(long)),
	})))
	for k := range 100 {
		s.must(n("Key", 7, "list"), n("AfterElem"), n("TermVal", k))
		for i := range 20 {
			s.must(n("Key", 7, "maps", k, i), n("TermVal", i))
		}
	}
	s.commit()
	for _, c := range []struct {
		name string
		path []nav
		want pstate.Reads
	}{
		{"the keys of a range", p(n("Key", 7, "maps"), n("SortedMapRange", 10, 20), n("MapKeys")), pstate.Reads{Scans: 1, Rows: 10}},
		{"the size of a range", p(n("Key", 7, "maps"), n("SortedMapRange", 10, 20), n("View", size)), pstate.Reads{Scans: 1, Rows: 10}},
		{"the keys of a Submap", p(n("Key", 7, "maps"), n("Submap", 1, 2), n("MapKeys")), pstate.Reads{Gets: 2}},
		{"the key of the first entry", p(n("Key", 7, "maps"), n("First"), n("First")), pstate.Reads{Scans: 1, Rows: 1}},
		{"the keys of all entries", p(n("Key", 7, "maps"), n("All"), n("Nth", 0)), pstate.Reads{Scans: 1, Rows: 100}},
		{"a part of a list", p(n("Key", 7, "list"), n("SRange", 40, 50)), pstate.Reads{Gets: 1, Scans: 1, Rows: 10}},
	} {
		cold := pstate.Open(s.db, 1, 0, 0, s.p.Definition())
		compiled, err := path.Compile(c.path)
		if err == nil {
			err = cold.Select(pstate.Committed, compiled, &path.Env{}, func(any) error { return nil })
		}
		if got := cold.Reads(); err != nil || got != c.want {
			t.Errorf("%s: %+v, want %+v (%v)", c.name, got, c.want, err)
		}
	}
}
