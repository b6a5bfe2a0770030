package pstate_test

import (
	"math"
	"testing"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// texts holds strings that are prefixes of each other, or that end in bytes that are special in the
// key encoding.
var texts = []string{"", "\x00", "\x00\x00", "\x00\xff", "a", "a\x00", "a\x00\x02", "a\x00\xff", "a\xff", "ab", "\xff", "\xff\xff"}

var point = value.RecordTypeOf("test.Point", "x", "y")

// anyKey generates keys of all kinds. It picks similar values, so that the keys are close together in sort order.
var anyKey = rapid.Custom(func(t *rapid.T) any {
	text := rapid.SampledFrom(texts)
	number := rapid.SampledFrom([]any{int64(0), int64(1), int64(-1), int64(255), int64(256), int64(math.MaxInt64),
		int64(math.MinInt64), 0.5, -0.5, 1.0, 256.0, math.Inf(1), math.Inf(-1), math.MaxFloat64, 5e-324})
	switch rapid.IntRange(0, 11).Draw(t, "kind") {
	case 0, 1, 2:
		return text.Draw(t, "text")
	case 3, 4, 5:
		return []byte(text.Draw(t, "bytes"))
	case 6, 7:
		return number.Draw(t, "number")
	case 8:
		return rapid.Bool().Draw(t, "bool")
	case 9:
		id := uuid.UUID{}
		id[rapid.SampledFrom([]int{0, 15}).Draw(t, "byte")] = rapid.SampledFrom([]byte{0, 1, 255}).Draw(t, "id")
		return id
	}
	in := []any{}
	for range rapid.IntRange(0, 2).Draw(t, "elements") {
		in = append(in, rapid.OneOf(rapid.Map(text, func(s string) any { return s }), number).Draw(t, "element"))
	}
	switch rapid.IntRange(0, 3).Draw(t, "collection") {
	case 0:
		return value.NewSet(in...)
	case 1:
		return value.MapOf(append(in, in...)...)
	case 2:
		return value.NewRecord(point, append(in, nil, nil)[:2]...)
	}
	return value.NewList(in...)
})

// readWhole reads a stored structure as a single value.
var readWhole = &path.Func{Name: "whole", Stored: true, Call1: func(_ *path.Env, v any) (any, error) {
	return readAll(v)
}}

func readAll(v any) (any, error) {
	s, ok := v.(path.Struct)
	if !ok {
		return v, nil
	}
	if exists, err := s.Present(); err != nil || !exists {
		return nil, err
	}
	var es []value.Entry
	var keys []any
	err := s.Scan(path.Bounds{}, false, func(k, e any) (bool, error) {
		in, err := readAll(e)
		es, keys = append(es, value.Entry{K: k, V: in}), append(keys, k)
		return true, err
	})
	if n, lenErr := s.Len(); err == nil && n != len(keys) {
		return "a wrong size", lenErr
	}
	if s.Shape() == path.ShapeSet {
		return value.NewSet(keys...), err
	}
	return value.NewMap(es...), err
}

var size = &path.Func{Name: "size", Stored: true, Call1: func(_ *path.Env, v any) (any, error) {
	if m, ok := v.(interface{ Len() int }); ok {
		return int64(m.Len()), nil
	}
	return count.Call1(nil, v)
}}

// modelPair pairs a PState with the plain value that it is expected to hold.
type modelPair struct {
	rt    *rapid.T
	s     *state
	plain any
}

func (b *modelPair) transform(ns ...nav) {
	c, err := path.Compile(ns)
	if err == nil {
		err = b.s.p.Transform(c, &path.Env{})
	}
	if err == nil {
		b.plain, err = c.Transform(&path.Env{}, b.plain)
	}
	if err != nil {
		b.rt.Fatalf("%s: %v", path.String(ns), err)
	}
}

// checkSelect checks that a path selects equal values from the PState and from the given plain value.
func (b *modelPair) checkSelect(plain any, ns ...nav) {
	ns = append(ns, n("View", readWhole))
	c, err := path.Compile(ns)
	if err != nil {
		b.rt.Fatal(err)
	}
	vs, err := c.SelectAll(&path.Env{}, plain)
	if err != nil {
		b.rt.Fatal(err)
	}
	if got, want := b.s.sel(pstate.Pending, ns...), value.String(value.NewList(vs...)); got != want {
		b.rt.Fatalf("%s: got %s, want %s", path.String(ns), got, want)
	}
}

// TestKeysStandApart checks that keys are isolated. A write, removal, clear, count or range read under one key must
// never touch data under other keys.
func TestKeysStandApart(t *testing.T) {
	for name, schema := range map[string]func() *schema{
		"sized":   func() *schema { return mapOf(any_, sub(mapOf(any_, sub(setOf(any_))))) },
		"unsized": func() *schema { return mapOf(any_, unsized(mapOf(any_, unsized(setOf(any_))))) },
	} {
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(rt *rapid.T) {
				b := &modelPair{rt, open(t, schema()), value.EmptyMap}
				defer b.s.db.Close()
				committed := b.plain
				key := rapid.SampledFrom(rapid.SliceOfN(anyKey, 2, 6).Draw(rt, "keys"))
				for range rapid.IntRange(1, 25).Draw(rt, "steps") {
					k, in, e, f := key.Draw(rt, "k"), key.Draw(rt, "in"), key.Draw(rt, "e"), key.Draw(rt, "f")
					limits := path.RangeOptions{ExcludeStart: rapid.Bool().Draw(rt, "open"), IncludeEnd: rapid.Bool().Draw(rt, "closed")}
					switch rapid.IntRange(0, 13).Draw(rt, "op") {
					default:
						b.transform(n("Key", k, in), n("NoneElem"), n("TermVal", e))
					case 0:
						b.transform(n("Key", k), n("TermVal", value.MapOf(in, value.NewSet(e, f))))
					case 1:
						b.transform(n("Key", k, in), n("TermVal", value.NewSet(e)))
					case 2:
						b.transform(n("Key", k), n("None"))
					case 3:
						b.transform(n("Must", k), n("Key", in), n("None"))
					case 4:
						b.transform(n("SortedMapRange", k, in, limits), n("TermVal", nil))
					case 5:
						b.transform(n("Must", k), n("SortedMapRange", e, f, limits), n("TermVal", value.EmptyMap))
					case 6:
						b.transform(n("Must", k, in), n("SortedSetRange", e, f, limits), n("TermVal", value.EmptySet))
					case 7:
						b.transform(n("Must", k), n("TermVal", value.EmptyMap))
					case 8:
						b.s.commit()
						committed = b.plain
					case 9:
						b.s.p.Abort()
						b.plain = committed
					}
					b.checkSelect(b.plain)
					b.checkSelect(b.plain, n("Key", k), n("View", size))
					b.checkSelect(b.plain, n("SortedMapRange", k, in, limits))
					b.checkSelect(b.plain, n("SortedMapRangeTo", k, limits), n("MapVals"),
						n("SortedMapRangeFrom", in, limits))
					b.checkSelect(b.plain, n("Key", k, in), n("SortedSetRange", e, f, limits))
				}
				if err := b.s.p.Clear(&path.Env{}); err != nil {
					rt.Fatal(err)
				}
				b.s.commit()
				if k := b.s.keys(); k != 0 {
					rt.Fatalf("%d rows are left behind", k)
				}
			})
		})
	}
}

// TestKeysStandApartInMigrations checks that a migration visits every row in the migrated part of the PState, and no
// other row. This must hold for arbitrary keys.
func TestKeysStandApartInMigrations(t *testing.T) {
	text := func() *schema { return migrated(class(value.KindString), "m", toText) }
	for name, schemas := range map[string][2]func() *schema{
		"elements": {func() *schema { return mapOf(any_, sub(mapOf(any_, long))) },
			func() *schema { return mapOf(any_, sub(mapOf(any_, text()))) }},
		"beside others": {
			func() *schema { return mapOf(any_, sub(mapOf(any_, sub(mapOf(any_, long))))) },
			func() *schema { return mapOf(any_, sub(mapOf(any_, sub(mapOf(any_, text()))))) }},
	} {
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(rt *rapid.T) {
				b := &modelPair{rt, open(t, schemas[0]()), value.EmptyMap}
				defer b.s.db.Close()
				depth := map[string]int{"elements": 2, "beside others": 3}[name]
				key := rapid.SampledFrom(rapid.SliceOfN(anyKey, 2, 6).Draw(rt, "keys"))
				keys := func(n int) []any {
					ks := make([]any, n)
					for i := range ks {
						ks[i] = key.Draw(rt, "k")
					}
					return ks
				}
				for i := range rapid.IntRange(1, 15).Draw(rt, "rows") {
					b.transform(n("Key", keys(depth)...), n("TermVal", i))
				}
				b.s.commit()
				if err := b.s.evolve(schemas[1]()); err != nil {
					rt.Fatal(err)
				}
				for b.s.p.Migrating() {
					if err := b.s.p.Migrate(rapid.IntRange(1, 4).Draw(rt, "n")); err != nil {
						rt.Fatal(err)
					}
					if rapid.Bool().Draw(rt, "remove") {
						b.transform(n("Key", keys(depth-1)...), n("None"))
					}
					b.s.commit()
					b.checkSelect(mapped(b.plain, depth, toText))
				}
			})
		})
	}
}
