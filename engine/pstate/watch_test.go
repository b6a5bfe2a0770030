package pstate_test

import (
	"errors"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// watch subscribes to a path. It returns a pointer to a variable that tracks the path's value: each diff that arrives
// is applied to the variable.
func (s *state) watch(ns ...nav) *any {
	s.t.Helper()
	c, err := path.Compile(ns)
	if err != nil {
		s.t.Fatal(err)
	}
	var copied any
	w, err := s.p.Watch(c, &path.Env{}, func(d diff.Diff, err error) {
		if err == nil {
			copied, err = diff.Apply(copied, d)
		}
		if err != nil {
			s.t.Error(path.String(ns), err)
		}
	})
	if err != nil {
		s.t.Fatal(err)
	}
	copied = w.Value()
	return &copied
}

// TestWatchRecoversAfterFailedResync checks that a watch receives a resync when its path works again, even with
// the same value.
func TestWatchRecoversAfterFailedResync(t *testing.T) {
	s := open(t, mapOf(str, long))
	s.must(n("Key", "a"), n("TermVal", 1))
	s.commit()
	var failure error
	view := func(_ *path.Env, v any) (any, error) { return v, failure }
	c, err := path.Compile(p(n("Key", "a"), nav{Name: "View", Fn: &path.Func{Name: "view", Call1: view}}))
	if err != nil {
		t.Fatal(err)
	}
	var pushed []diff.Diff
	w, err := s.p.Watch(c, &path.Env{}, func(d diff.Diff, _ error) { pushed = append(pushed, d) })
	if err != nil {
		t.Fatal(err)
	}
	failure = errors.New("unavailable")
	if err := s.p.Resync(w, &path.Env{}); err == nil {
		t.Fatal("Resync succeeded")
	}
	failure = nil
	s.must(n("Key", "a"), n("TermVal", 1))
	s.commit()
	if len(pushed) != 1 || pushed[0].Kind != diff.KindResync {
		t.Errorf("got the diffs %v, want one resync", pushed)
	}
}

// TestWatchesOnOtherKeys checks that a write's allocations do not grow with the number of watches on other keys.
func TestWatchesOnOtherKeys(t *testing.T) {
	per := func(watches int) float64 {
		s := open(t, mapOf(str, mapOf(long, long)))
		for i := range watches {
			s.watch(n("Key", "quiet", i))
		}
		c, err := path.Compile(p(n("Key", "quiet", -1), n("TermVal", 1)))
		if err != nil {
			t.Fatal(err)
		}
		return testing.AllocsPerRun(100, func() {
			if err := s.p.Transform(c, &path.Env{}); err != nil {
				t.Fatal(err)
			}
		})
	}
	if one, many := per(1), per(1000); many > one+1 {
		t.Errorf("%v allocations with one watch, %v with a thousand", one, many)
	}
}

// TestWatchOnRange checks that a watch on a large range rereads only the rows that were written.
func TestWatchOnRange(t *testing.T) {
	s := open(t, mapOf(str, sub(mapOf(long, long))))
	for i := range 2000 {
		s.must(n("Key", "m", i), n("TermVal", i))
	}
	s.commit()
	got := s.watch(n("Key", "m"), n("SortedMapRange", 100, 1900))
	before := s.p.Reads().Rows
	for _, i := range []int{5, 100, 500, 1899, 1900, 5000} {
		s.must(n("Key", "m", i), n("TermVal", -1))
		s.must(n("Key", "m", i+1), n("None"))
		s.commit()
	}
	if n := s.p.Reads().Rows - before; n > 0 {
		t.Errorf("%d rows were read again", n)
	}
	if want := s.sel(false, n("Key", "m"), n("SortedMapRange", 100, 1900)); value.String(value.NewList(*got)) != want {
		t.Error("the copy is another value")
	}
}

// TestWatchesAreTold makes random writes. For each watch, applying the received diffs must reproduce the current value.
func TestWatchesAreTold(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s := open(t, mapOf(str, fixed(map[string]*schema{
			"n": any_, "m": sub(mapOf(long, any_)), "s": sub(setOf(long)),
		})))
		defer s.db.Close()
		paths := [][]nav{
			p(n("Key", "a", "n")), p(n("Key", "a", "n", "x")), p(n("Key", "b", "n")), p(n("Key", "a", "m", 3)),
			p(n("Key", "a", "m"), n("SortedMapRange", 2, 7)), p(n("Key", "a", "s"), n("SortedSetRangeFrom", 3)),
			p(n("Key", "b", "m"), n("SortedMapRangeTo", 5)), p(n("Key", "a", "m"), n("View", count)),
		}
		var copies []*any
		for _, ns := range paths {
			copies = append(copies, s.watch(ns...))
		}
		for range rapid.IntRange(1, 20).Draw(rt, "steps") {
			k := rapid.SampledFrom([]string{"a", "b"}).Draw(rt, "k")
			i := rapid.IntRange(0, 9).Draw(rt, "i")
			switch rapid.IntRange(0, 9).Draw(rt, "step") {
			case 0:
				s.must(n("Key", k, "n"), n("TermVal", map[string]any{"x": i}))
			case 1:
				s.must(n("Key", k, "n"), n("TermVal", nil))
			case 2:
				_ = s.transform(n("Key", k, "n", "y"), n("AfterElem"), n("TermVal", i))
			case 3, 4:
				s.must(n("Key", k, "m", i), n("TermVal", i))
			case 5:
				s.must(n("Key", k, "m", i), n("None"))
			case 6:
				s.must(n("Key", k, "s"), n("NoneElem"), n("TermVal", i))
			case 7:
				s.must(n("Key", k, "m"), n("MapVals"), n("TermVal", "all"))
			case 8:
				s.must(n("Must", k), n("None"))
			case 9:
				s.p.Abort()
			}
			if rapid.Bool().Draw(rt, "commit") {
				s.commit()
			}
		}
		s.commit()
		for i, ns := range paths {
			if got, want := value.String(value.NewList(*copies[i])), s.sel(false, ns...); got != want {
				rt.Fatalf("%s: told %s, is %s", path.String(ns), got, want)
			}
		}
	})
}
