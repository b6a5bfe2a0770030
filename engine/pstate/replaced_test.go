package pstate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// selectReferences starts a select whose results are references, like one in a topology.
func (s *state) selectReferences(ns ...nav) *pstate.Paged {
	c, err := path.Compile(ns)
	if err != nil {
		s.t.Fatal(err)
	}
	return s.p.SelectPagedLocal(&pstate.Pager{}, pstate.Pending, c, &path.Env{})
}

// writeBack writes ref to a key. want is a part of the expected error, or empty if the write must succeed.
func (s *state) writeBack(key int, ref any, want string) {
	s.t.Helper()
	err := s.transform(n("Key", key), n("TermVal", ref))
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		s.t.Errorf("key %d: got %v, want %q", key, err, want)
	}
}

func (s *state) putSets(from, to int) {
	for i := from; i < to; i++ {
		s.must(n("Key", i), n("TermVal", value.EmptySet.Add(int64(i))))
	}
	s.commit()
}

func TestWriteBackInALaterBatch(t *testing.T) {
	const keys = 3000
	s := open(t, mapOf(long, sub(setOf(long))))
	s.putSets(0, 2)
	old, _ := pages(t, s.selectReferences(n("MapVals")), func() {})
	s.putSets(2, keys) // new collections replace nothing
	s.putSets(1, 1001)
	s.writeBack(0, old[0], "")
	s.writeBack(1, old[1], "has been replaced")

	s.putSets(1001, 2000)
	recent, _ := pages(t, s.selectReferences(n("MapVals")), func() {})
	s.putSets(1, 2)
	s.putSets(2001, keys) // this batch makes the partition forget older replacements
	s.writeBack(1, old[1], "cannot be written back")
	s.writeBack(0, old[0], "older than the last 1000 replacements")
	s.writeBack(1, recent[1], "has been replaced")
	s.writeBack(0, recent[0], "")
}

// A paged select reads a snapshot, so it can create a reference after the collection was replaced.
func TestWriteBackFromASnapshot(t *testing.T) {
	const keys = 3 * pstate.PageSize
	s := open(t, mapOf(long, sub(setOf(long))))
	s.putSets(0, keys)
	s.putSets(keys-2, keys)
	refs, _ := pages(t, s.selectReferences(n("MapVals")), func() { s.putSets(keys-1, keys) })
	s.writeBack(keys-2, refs[keys-2], "")
	s.writeBack(keys-1, refs[keys-1], "has been replaced")
}

// Converting a collection to its subindexed form does not replace it.
func TestWriteBackDuringAMigration(t *testing.T) {
	s := open(t, mapOf(long, setOf(long)))
	s.putSets(0, 2)
	keep := func(v any) (any, error) { return v, nil }
	if err := s.evolve(mapOf(long, migrated(sub(setOf(long)), "subindex", keep))); err != nil {
		t.Fatal(err)
	}
	refs, _ := pages(t, s.selectReferences(n("MapVals")), func() {})
	s.must(n("Key", 0), n("NoneElem"), n("TermVal", 5))
	s.putSets(1, 2)
	s.writeBack(0, refs[0], "")
	s.writeBack(1, refs[1], "has been replaced")
}
