package rama_test

import (
	"flag"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// drawer draws values and paths. Few different keys make paths that arrive somewhere.
type drawer struct{ t *rapid.T }

func (d drawer) n(most int) int          { return rapid.IntRange(0, most).Draw(d.t, "n") }
func (d drawer) key() any                { return []any{"a", "b", 0, 1, 2, nil, 1.0}[d.n(4)] }
func (d drawer) of(vs ...func() any) any { return vs[d.n(len(vs)-1)]() }

func (d drawer) value(depth int) any {
	if depth == 0 {
		return []any{0, 1, 2, "a", "b", nil, 2.5, true}[d.n(7)]
	}
	return d.of(
		func() any { return d.value(0) },
		func() any { return d.coll(depth) },
		func() any { return d.coll(depth) },
	)
}

func (d drawer) coll(depth int) any {
	n := d.n(4)
	vs := make([]any, n)
	for i := range vs {
		vs[i] = d.value(depth - 1)
	}
	return d.of(
		func() any { return L(vs) },
		func() any {
			s := Set{}
			for range vs {
				s = append(s, d.key())
			}
			return s
		},
		func() any {
			m := M{}
			for _, v := range vs {
				m[d.key()] = v
			}
			return m
		},
	)
}

// A path that leads somewhere is drawn beside what it is at.

// on draws a navigator that fits a shape, and the shape of what it visits.
func (d drawer) on(s *shape, depth int) ([]Nav, *shape) {
	if d.n(11) == 0 {
		return Path(d.nav(depth)), anything
	}
	if d.n(3) == 0 {
		return d.anywhere(s, depth)
	}
	type way struct {
		nav Nav
		to  *shape
	}
	most := RangeOptions{Max: d.n(2), ExcludeStart: d.n(1) == 0, IncludeEnd: d.n(1) == 0}
	k, k2, i := d.key(), d.key(), d.n(2)
	pair := &shape{kind: pairKind, elem: s.elem}
	var ways []way
	switch s.kind {
	case mapKind:
		ways = []way{
			{Key(k), s.elem}, {Key(k), s.elem}, {Must(k), s.elem}, {MapVals, s.elem}, {MapVals, s.elem},
			{All, pair}, {All, pair}, {First, pair}, {Last, pair}, {MapKeys, aLeaf}, {MapKey(k), aLeaf},
			{Submap(k, k2), s}, {SubmapOf(L{k}), s}, {SortedMapRange(k, k2, most), s}, {SortedMapRangeFrom(k, most), s},
			{SortedMapRangeTo(k, most), s}, {SortedMapRangeFromStart(i), s}, {SortedMapRangeToEnd(i), s},
			{Filtered(Path(Last, Pred(ops.NotNil))...), &shape{kind: listKind, elem: pair}},
		}
	case setKind:
		ways = []way{
			{SetElem(k), aLeaf}, {All, aLeaf}, {NoneElem, aLeaf}, {NoneElem, aLeaf}, {First, aLeaf}, {Last, aLeaf},
			{Subset(k, k2), s}, {SubsetOf(Set{k}), s}, {SortedSetRange(k, k2, most), s}, {SortedSetRangeFrom(k, most), s},
			{SortedSetRangeTo(k, most), s}, {SortedSetRangeFromStart(i), s}, {SortedSetRangeToEnd(i), s},
		}
	case listKind:
		ways = []way{
			{Nth(i), s.elem}, {Key(i), s.elem}, {Must(i), s.elem}, {All, s.elem}, {All, s.elem}, {First, s.elem},
			{Last, s.elem}, {IndexNav(i), aLeaf}, {SRange(0, i), s},
			{SRange(i, i), s}, {AfterElem, s.elem}, {AfterElem, s.elem}, {BeforeElem, s.elem}, {BeforeIndex(i), s.elem},
			{Beginning, s}, {End, s}, {ContinuousSubseqs(ops.NotNil), s}, {MapKey(i), aLeaf},
			{SRangeDynamic(ops.IsNil, ops.Count), s}, {IndexedVals, pair}, {IndexedValsFrom(i), pair},
		}
	case fixedKind:
		name := []string{"a", "b"}[d.n(1)]
		f := s.fields[name]
		pair.elem = anything
		ways = []way{
			{Key(name), f}, {Key(name), f}, {Key(name), f}, {Must(name), f}, {MapVals, anything}, {All, pair}, {First, pair},
			{MapKeys, aLeaf}, {MapKey(name), aLeaf}, {Submap("a", "b"), s}, {SortedMapRangeFrom(name), s},
		}
	case pairKind:
		ways = []way{{Nth(1), s.elem}, {Last, s.elem}, {Last, s.elem}, {First, aLeaf}, {Key(1), s.elem}, {All, s.elem}}
	default:
		return nil, s
	}
	w := ways[d.n(len(ways)-1)]
	return Path(w.nav), w.to
}

// anywhere draws a navigator that any shape has.
func (d drawer) anywhere(s *shape, depth int) ([]Nav, *shape) {
	if depth == 0 {
		return []func() ([]Nav, *shape){
			func() ([]Nav, *shape) { return Path(Pred(ops.NotNil)), s },
			func() ([]Nav, *shape) { return Path(View(ops.Count)), aLeaf },
			func() ([]Nav, *shape) { return Path(PredEq(d.fitting(s))), s },
			func() ([]Nav, *shape) { return Path(NilToVal(d.fitting(s))), s },
			func() ([]Nav, *shape) { return Path(PutVal(1)), s },
			func() ([]Nav, *shape) { return Path(Whole(nil), View(ops.TypeName)), aLeaf },
			func() ([]Nav, *shape) { return Path(Walker(ops.IsNil)), aLeaf },
			func() ([]Nav, *shape) { return Path(Pred(ops.IsNil)), s },
		}[d.n(7)]()
	}
	p, to := d.way(s, 2, depth-1)
	q, _ := d.way(s, 2, depth-1)
	some := *to // but not of all ways
	some.indexed = true
	return []func() ([]Nav, *shape){
		func() ([]Nav, *shape) { return Path(Selected(p...)), s },
		func() ([]Nav, *shape) { return Path(NotSelected(p...)), s },
		func() ([]Nav, *shape) { return Path(Subselect(p...)), &shape{kind: listKind, elem: to} },
		func() ([]Nav, *shape) { return Path(Subselect(p...)), &shape{kind: listKind, elem: to} },
		func() ([]Nav, *shape) { return Path(Filtered(p...)), &shape{kind: listKind, elem: anything} },
		func() ([]Nav, *shape) { return Path(Transformed(append(p, d.end(to)...)...)), s },
		func() ([]Nav, *shape) { return Path(Transformed(append(p, d.end(to)...)...)), s },
		func() ([]Nav, *shape) { return Path(Collect(append(p, Whole(nil))...)), s },
		func() ([]Nav, *shape) { return Path(MultiPath(p, q)), &some },
		func() ([]Nav, *shape) { return Path(IfPath(q, p, Path(Stay))), &some },
		func() ([]Nav, *shape) { return Path(CondPath(q, p, p, Path(Stay))), &some },
		func() ([]Nav, *shape) { return Path(StayThenContinue(p...)), s },
		func() ([]Nav, *shape) { return Path(ContinueThenStay(p...)), s },
		func() ([]Nav, *shape) { return Path(WithFreshCollected(p...)), to },
	}[d.n(13)]()
}

// way draws a path that fits a shape, and the shape of what it visits.
func (d drawer) way(s *shape, most, depth int) (out []Nav, to *shape) {
	for range d.n(most) {
		var p []Nav
		p, s = d.on(s, depth)
		out = append(out, p...)
	}
	return out, s
}

// end draws a terminal for a place of a shape.
func (d drawer) end(s *shape) []Nav {
	switch d.n(4) {
	case 0:
		return Path(None)
	case 1:
		return Path(Whole(nil), d.terminal())
	}
	return Path(TermVal(d.fitting(s)))
}

// nav draws a navigator; some have paths inside.
func (d drawer) nav(depth int) Nav {
	inner := func() []Nav { return d.navs(1, max(0, depth-1)) }
	plain := []func() Nav{
		func() Nav { return Key(d.key()) },
		func() Nav { return Key(d.key(), d.key()) },
		func() Nav { return Must(d.key()) },
		func() Nav { return MapKey(d.key()) },
		func() Nav { return Nth(d.n(2)) },
		func() Nav { return IndexNav(d.n(2)) },
		func() Nav { return SetElem(d.key()) },
		func() Nav { return BeforeIndex(d.n(2)) },
		func() Nav { return Submap(d.key(), d.key()) },
		func() Nav { return Subset(d.key(), d.key()) },
		func() Nav { return SRange(d.n(1), d.n(2)) },
		func() Nav { return SortedMapRange(d.key(), d.key()) },
		func() Nav { return SortedMapRangeTo(d.key(), RangeOptions{Max: d.n(2), IncludeEnd: d.n(1) == 0}) },
		func() Nav { return SortedSetRangeFrom(d.key(), RangeOptions{Max: d.n(2), ExcludeStart: d.n(1) == 0}) },
		func() Nav { return SortedSetRangeToEnd(d.n(2)) },
		func() Nav { return SortedMapRangeFromStart(d.n(2)) },
		func() Nav { return NilToVal(d.value(1)) },
		func() Nav { return NoneToVal(7) },
		func() Nav { return PredEq(d.value(0)) },
		func() Nav { return PutVal(d.n(2)) },
		func() Nav { return MultiPath(Path(Whole(nil), View(ops.TypeName))) },
		func() Nav { return Pred(ops.NotNil) },
		func() Nav { return ContinuousSubseqs(ops.NotNil) },
		func() Nav { return Walker(ops.IsNil) },
	}
	fixed := []Nav{All, All, MapVals, MapVals, MapKeys, First, Last, Stay, Stop, AfterElem, BeforeElem, NoneElem,
		Beginning, End, NilToList, NilToSet, Dispense}
	deep := []func() Nav{
		func() Nav { return Selected(inner()...) },
		func() Nav { return NotSelected(inner()...) },
		func() Nav { return Subselect(inner()...) },
		func() Nav { return Filtered(inner()...) },
		func() Nav { return Collect(append(inner(), Whole(nil))...) },
		func() Nav { return CollectOne(append(inner(), Whole(nil))...) },
		func() Nav { return WithFreshCollected(inner()...) },
		func() Nav { return StayThenContinue(inner()...) },
		func() Nav { return ContinueThenStay(inner()...) },
		func() Nav { return Transformed(append(inner(), d.end(aLeaf)...)...) },
		func() Nav { return MultiPath(inner(), inner()) },
		func() Nav { return IfPath(inner(), inner(), inner()) },
		func() Nav { return CondPath(inner(), inner(), inner(), inner()) },
	}
	i := d.n(len(plain) + len(fixed) + len(deep) - 1)
	switch {
	case i < len(plain):
		return plain[i]()
	case i < len(plain)+len(fixed):
		return fixed[i-len(plain)]
	case depth == 0:
		return All
	}
	return deep[i-len(plain)-len(fixed)]()
}

func (d drawer) navs(most, depth int) []Nav {
	out := make([]Nav, d.n(most))
	for i := range out {
		out[i] = d.nav(depth)
	}
	return out
}

func (d drawer) terminal() Nav {
	return []Nav{TermVal(d.value(1)), None, Term(ops.Str), Term(ops.Tuple, 1), TermVal(L{1, 2}), Term(ops.IsNil)}[d.n(5)]
}

// A path gives the same on a value and on a PState that holds it, whatever of it is stored element by element.
// Only a structure that is stored so is no value where the path ends, and cannot be moved to another key.
func TestRandomPathsAgree(t *testing.T) {
	states := sharedStates{}
	defer states.close()
	seeded(t, 500, func(t *rapid.T) {
		d := drawer{t}
		s := d.top()
		v, err := value.From(d.fitting(s))
		if err != nil {
			t.Fatal(err)
		}
		v = s.atTop(v)
		states.renew(t)
		nav, at := d.way(s, 5, 2)
		where := func() string { return fmt.Sprintf("%v\nof %s\nin %s", nav, show(v), s.schema().Name()) }
		holding := func() *TestPState {
			p := states.empty(s)
			if err := p.Transform(TermVal(v)); err != nil {
				t.Fatal(err)
			}
			return p
		}
		p := holding()
		if d.n(2) == 0 {
			stored := false
			want, got := printed(SelectIn(v, nav...)), printed(p.Select(append(nav[:len(nav):len(nav)], Whole(&stored))...))
			if !agree(got, want) {
				t.Fatalf("select %s\ngives %s\non the value %s", where(), got, want)
			}
			got = printed(p.Select(nav...))
			if asOne := stored && strings.Contains(got, "cannot be read as one value"); !asOne && !agree(got, want) {
				t.Fatalf("select %s\ngives %s\nwith all in it %s", where(), got, want)
			}
			return
		}
		nav = append(nav, d.end(at)...)
		storedErr := p.Transform(nav...)
		// difference says how the outcome on the PState differs from that of a path on the value, "" if it does not.
		difference := func(onValue []Nav) string {
			out, err := TransformIn(v, onValue...)
			if err != nil {
				if storedErr == nil {
					return fmt.Sprintf("works, but not on the value: %v", err)
				}
				return ""
			}
			after, _ := value.From(out)
			if bad := states.empty(s).Transform(TermVal(after)); bad != nil {
				if storedErr == nil {
					return fmt.Sprintf("is not refused, but makes %s: %v", show(after), bad)
				}
				return ""
			}
			if storedErr != nil && mayRefuse(storedErr.Error(), nav, !Equal(after, v)) {
				return ""
			}
			want := printed([]any{s.atTop(after)}, nil)
			if got := printed(p.Select(Whole(nil))); storedErr != nil || got != want {
				return fmt.Sprintf("makes %s, %v\nof the value %s", got, storedErr, want)
			}
			return ""
		}
		if diff := difference(nav); diff != "" && difference(KnowingLists(holding(), nav)) != "" {
			if branches.MatchString(fmt.Sprint(nav)) && ReadsKeysAfterNilField(holding(), nav) {
				return // see TestNilSubindexedFieldIsAbsent
			}
			t.Fatalf("transform %s\n%s", where(), diff)
		}
	})
}

// sharedStates makes the PStates of many checks in one database.
type sharedStates struct {
	db   *storage.DB
	made uint32
}

// renew begins a check. It replaces the database now and then, which keeps it small.
func (ss *sharedStates) renew(t *rapid.T) {
	if ss.db != nil && ss.made < 200 {
		return
	}
	ss.close()
	db, err := storage.Open(storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	*ss = sharedStates{db: db}
}

func (ss *sharedStates) empty(s *shape) *TestPState {
	ss.made++
	return NewTestPStateIn(ss.db, ss.made, s.schema())
}

func (ss *sharedStates) close() {
	if ss.db != nil {
		ss.db.Close()
	}
}

// mayRefuse reports whether an error is one that only a PState has: for a structure that came to another key,
// and for what a path with several ways writes on one and does away with on the next.
func mayRefuse(err string, nav []Nav, changed bool) bool {
	moved := strings.Contains(err, "a reference to a top-level or subindexed structure")
	return changed && moved || branches.MatchString(fmt.Sprint(nav)) &&
		(moved || strings.Contains(err, "the schema expects") || strings.Contains(err, "but found a stored"))
}

var branches = regexp.MustCompile("MultiPath|StayThenContinue|ContinueThenStay|Subselect|Filtered")

// agree reports whether two results are the same; what fails may fail elsewhere.
func agree(got, want string) bool {
	return got == want || strings.HasPrefix(got, "error") && strings.HasPrefix(want, "error")
}

// seeded checks a property n times, always with the same draws, or as the flags of rapid say.
func seeded(t *testing.T, n int, f func(t *rapid.T)) {
	t.Helper()
	setIfUnset := func(name, unset, value string) {
		if flag.Lookup(name).Value.String() != unset {
			return
		}
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { flag.Set(name, unset) })
	}
	setIfUnset("rapid.checks", flag.Lookup("rapid.checks").DefValue, strconv.Itoa(n))
	setIfUnset("rapid.seed", "0", "1") // RAPID_SEED changes the flag's default value
	rapid.Check(t, f)
}
