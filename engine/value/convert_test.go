package value_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func mustConvert(t *testing.T, v any) any {
	t.Helper()
	out, err := value.From(v)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// mutateBytes modifies every []byte inside v in place.
func mutateBytes(v any) {
	switch v := v.(type) {
	case []byte:
		for i := range v {
			v[i]++
		}
	case *value.Record:
		mutateBytes(v.Map())
	case *value.Map:
		for k, e := range v.All() {
			mutateBytes(k)
			mutateBytes(e)
		}
	case *value.Set:
		for e := range v.All() {
			mutateBytes(e)
		}
	case *value.List:
		mutateBytes(v.Elems())
	case []any:
		for _, e := range v {
			mutateBytes(e)
		}
	case value.SetLit:
		mutateBytes([]any(v))
	case map[any]any:
		for _, e := range v {
			mutateBytes(e)
		}
	}
}

// containers returns test values that each contain v. Together they cover every operation that builds a record or a
// collection, with both small and large collections.
func containers(v any) map[string]any {
	var longs []any
	for i := range 100 {
		longs = append(longs, int64(i))
	}
	one, rt := int64(1), value.RecordTypeOf("T", "a", "b")
	out := map[string]any{
		"record":         value.NewRecord(rt, v, one),
		"SetAt":          value.NewRecord(rt, one, one).SetAt(0, v),
		"SetAt of other": value.NewRecord(rt, v, one).SetAt(1, nil),
	}
	for _, n := range []int{4, 100} {
		es := longs[:n:n]
		l, with := value.NewList(es...), value.NewList(append([]any{one, v}, es...)...)
		m, s := value.MapOf(es...), value.NewSet(es...)
		shrunk := m.Set("k", v)
		for _, k := range es {
			shrunk = shrunk.Delete(k)
		}
		for name, c := range map[string]any{
			"list": with, "Set": l.Set(1, v), "Append": l.Append(v), "Prepend": l.Prepend(v),
			"Splice": l.Splice(n/2, n/2, v), "Splice near the end": l.Splice(n-1, n, v),
			"Set of other": with.Set(0, nil), "Append other": with.Append(one), "Prepend other": with.Prepend(one),
			"Splice other": with.Splice(n/2, n/2, one), "Slice": with.Slice(1, 3), "tree Slice": l.Set(1, v).Slice(1, 3),
			"map": value.MapOf(append(es, "k", v)...), "map value": m.Set("k", v), "map key": m.Set(v, one),
			"map Set of other": m.Set("k", v).Set(int64(0), nil), "map Delete": shrunk,
			"flat map Delete": value.MapOf(append(es, "k", v)...).Delete(int64(0)),
			"set":             value.NewSet(append(es, v)...), "Add": s.Add(v), "set Delete": s.Add(v).Delete(one),
		} {
			out[fmt.Sprint(name, " of ", n)] = c
		}
	}
	return out
}

func TestConversionsShareNoBytes(t *testing.T) {
	all := map[string]any{"bytes": []byte{1}}
	for inner, v := range containers([]byte{1}) {
		all[inner] = v
		all[inner+" in a record"] = value.NewRecord(value.RecordTypeOf("T", "a"), v)
		all[inner+" in a key"] = value.MapOf(v, nil)
	}
	for name, v := range all {
		before := value.String(v)
		same, err := value.ToType(v, reflect.TypeOf(v))
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []any{value.ToGo(v), same.Interface(), mustConvert(t, v)} {
			if !value.Equal(mustConvert(t, c), v) {
				t.Errorf("%s: the copy differs: %v", name, c)
			}
			mutateBytes(c)
		}
		if value.String(v) != before {
			t.Fatalf("%s: a change to a copy changed the original", name)
		}
	}
}

func TestNestedRecountKeepsBytesMark(t *testing.T) {
	deep := any(value.EmptyList)
	for range value.MaxDepth + 20 {
		deep = value.NewList(deep)
	}
	for _, v := range []any{
		value.NewList([]byte{1}, deep).Set(1, nil),
		value.MapOf("a", []byte{1}, "b", deep).Delete("b"),
		value.NewRecord(value.RecordTypeOf("T", "a", "b"), []byte{1}, deep).SetAt(1, nil),
	} {
		v, err := value.Nested(v)
		if err != nil {
			t.Fatal(err)
		}
		before := value.String(v)
		if mutateBytes(value.Detach(v)); value.String(v) != before {
			t.Errorf("%s shares its bytes", before)
		}
	}
}

func TestRecordAccessorsCopyBytes(t *testing.T) {
	b := []byte{1}
	r := value.NewRecord(value.RecordTypeOf("T", "a", "b"), nil, nil).SetAt(0, b)
	field, _ := r.Field("a")
	mutateBytes([]any{b, field, r.Get("a"), r.At(0)})
	names := []string{"x"}
	got := mustConvert(t, r.SetAt(1, names))
	names[0] = "y"
	if want := `T{a: 0x01, b: ["x"]}`; value.String(got) != want {
		t.Errorf("got %s, want %s", value.String(got), want)
	}
}

func TestByteTypesRoundTrip(t *testing.T) {
	type octet byte
	type blob []byte
	for _, v := range []any{blob{1, 2}, []octet{1, 2}, [2]byte{1, 2}, [2]octet{1, 2}} {
		c := mustConvert(t, v)
		back, err := value.ToType(c, reflect.TypeOf(v))
		if err != nil || !reflect.DeepEqual(back.Interface(), v) {
			t.Fatalf("%T: got %v, %v", v, back, err)
		}
		if back.Index(0).SetUint(9); value.String(c) != "0x0102" {
			t.Errorf("%T: got %s", v, value.String(c))
		}
	}
}

// filter is a test type with a custom binary encoding. Its methods deliberately share the bits slice with the caller
// instead of copying it.
type filter struct {
	K    int
	bits []byte
}

func (f filter) MarshalBinary() ([]byte, error) { return f.bits, nil }

func (f *filter) UnmarshalBinary(b []byte) error {
	if len(b) > 4 {
		return errors.New("too long")
	}
	f.bits = b
	return nil
}

type counter struct{ n byte }

func (c *counter) MarshalBinary() ([]byte, error) {
	if c.n == 13 {
		return nil, errors.New("unlucky")
	}
	return []byte{c.n}, nil
}

func (c *counter) UnmarshalBinary(b []byte) error { c.n = b[0]; return nil }

// uint64Slice can hold numbers that are too large for a Long.
type uint64Slice []uint64

func (w uint64Slice) MarshalBinary() ([]byte, error) {
	return binary.BigEndian.AppendUint64(nil, w[0]), nil
}

func (w *uint64Slice) UnmarshalBinary(b []byte) error {
	*w = uint64Slice{binary.BigEndian.Uint64(b)}
	return nil
}

type partial struct {
	A int
	b byte
}

// wrapper is a test type with a nested unexported field, P.b. Its MarshalBinary and UnmarshalBinary methods preserve
// that field.
type wrapper struct{ P partial }

func (w wrapper) MarshalBinary() ([]byte, error)  { return []byte{w.P.b}, nil }
func (w *wrapper) UnmarshalBinary(b []byte) error { w.P.b = b[0]; return nil }

type embedsFilter struct {
	Name string
	filter
}

// collectWarnings captures all warnings until the test ends. It returns a pointer to the growing list.
func collectWarnings(t *testing.T) *[]string {
	var out []string
	old := value.Warn
	value.ForgetWarnings()
	value.Warn = func(text string) { out = append(out, text) }
	t.Cleanup(func() { value.Warn = old })
	return &out
}

func TestBinaryRoundTrip(t *testing.T) {
	warnings := collectWarnings(t)
	type holder struct {
		Fs []*filter
		M  map[string]counter
	}
	for _, c := range []struct {
		v    any
		want string
	}{
		{filter{3, []byte{1, 2}}, "filter{k: 3, @binary: 0x0102}"},
		{filter{K: 3}, "filter{k: 3}"},
		{counter{}, "counter{@binary: 0x00}"},
		{&counter{7}, "counter{@binary: 0x07}"},
		{uint64Slice{1}, "[1]"},
		{uint64Slice{math.MaxUint64}, "uint64Slice{@binary: 0xffffffffffffffff}"},
		{wrapper{partial{1, 2}}, "wrapper{p: partial{a: 1}, @binary: 0x02}"},
		{embedsFilter{"n", filter{0, []byte{1}}}, `embedsFilter{name: "n", @binary: 0x01}`},
		{netip.MustParseAddr("1.2.3.4"), "Addr{@binary: 0x01020304}"},
		{map[counter]int{{1}: 1, {2}: 2}, "{counter{@binary: 0x01}: 1, counter{@binary: 0x02}: 2}"},
		{holder{[]*filter{{1, []byte{1}}}, map[string]counter{"a": {2}}},
			`holder{fs: [filter{k: 1, @binary: 0x01}], m: {"a": counter{@binary: 0x02}}}`},
	} {
		stored, err := value.Decode(value.Encode(nil, mustConvert(t, c.v)))
		if err != nil || value.String(stored) != c.want {
			t.Errorf("got %s, %v; want %s", value.String(stored), err, c.want)
		}
		back, err := value.ToType(stored, reflect.TypeOf(c.v))
		if err != nil || !reflect.DeepEqual(back.Interface(), c.v) {
			t.Errorf("%s came back as %+v, %v", c.want, back, err)
		}
	}
	if len(*warnings) > 0 {
		t.Errorf("warnings: %q", *warnings)
	}
}

func TestBinaryRecord(t *testing.T) {
	f := filter{3, []byte{1}}
	r := mustConvert(t, f).(*value.Record)
	f.bits[0]++
	var back filter
	for range 2 {
		if err := r.SetAt(0, int64(4)).As(&back); err != nil || back.K != 4 || !bytes.Equal(back.bits, []byte{1}) {
			t.Fatalf("got %+v, %v", back, err)
		}
		back.bits[0]++
	}
	_, marshalErr := value.From([]counter{{13}})
	_, timeErr := value.From(struct{ T time.Time }{})
	type stamped struct {
		time.Time
		Name string
	}
	_, embeddedErr := value.From(stamped{})
	noMethodErr := value.Into(mustConvert(t, counter{}), &partial{})
	for want, err := range map[string]error{
		"[0]: MarshalBinary of type value_test.counter failed: unlucky": marshalErr,
		"UnmarshalBinary of type value_test.filter failed: too long":    r.SetAt(1, []byte("12345")).As(&back),
		"the type has no UnmarshalBinary method":                        noMethodErr,
		".t: a time.Time cannot be used":                                timeErr,
		".time: a time.Time cannot be used":                             embeddedErr,
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// TestBinaryRecordOfEarlierRelease checks that a record is still readable without its MarshalBinary output. Earlier
// releases stored such records, with only the exported fields.
func TestBinaryRecordOfEarlierRelease(t *testing.T) {
	old := value.NewRecord(value.RecordTypeOf("value_test.filter", "k"), int64(3))
	var f filter
	if err := old.As(&f); err != nil || f.K != 3 {
		t.Errorf("got %+v, %v", f, err)
	}
	now, other := mustConvert(t, filter{3, []byte{1}}), mustConvert(t, filter{3, []byte{2}})
	if !bytes.Equal(value.AppendKey(nil, now), value.AppendKey(nil, old)) {
		t.Error("the stored key is not found")
	}
	if bytes.Equal(value.AppendWholeKey(nil, now), value.AppendWholeKey(nil, other)) || value.Compare(now, other) >= 0 {
		t.Error("records with different encodings are one key in memory")
	}
	for name, c := range containers(now) {
		if value.Equal(c, containers(other)[name]) {
			t.Errorf("%s: Equal is true for different encodings", name)
		}
		if value.CheckKey(c) == nil {
			t.Errorf("%s: accepted as the key of a row", name)
		}
	}
}

type marshalOnly struct {
	A int
	b int
}

func (marshalOnly) MarshalBinary() ([]byte, error) { return nil, nil }

func TestUnexportedFields(t *testing.T) {
	type tagged struct {
		A int
		b int `rama:"-"`
	}
	type promoted struct {
		embedsFilter
		A    int
		note string
	}
	for _, c := range []struct {
		v    any
		want string
	}{
		{partial{A: 1}, ""},
		{tagged{1, 2}, ""},
		{[]partial{{1, 2}, {3, 4}}, "the unexported fields of type value_test.partial (b) hold data"},
		{marshalOnly{1, 2}, "add an UnmarshalBinary method"},
		{promoted{note: "n"}, "type value_test.promoted (note)"},
	} {
		if _, err := value.From(c.v); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v, want %q", c.v, err, c.want)
		}
	}
}

type shape interface{ area() int }
type square struct{ Side int }
type frame struct{ Inner []shape }

func (s square) area() int { return s.Side * s.Side }
func (f *frame) area() int { return len(f.Inner) }

func TestRecordsInInterfaces(t *testing.T) {
	want := map[shape]shape{square{1}: &frame{[]shape{square{2}, nil}}}
	stored, err := value.Decode(value.Encode(nil, mustConvert(t, want)))
	if err != nil {
		t.Fatal(err)
	}
	var got map[shape]shape
	if err := value.Into(stored, &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
	var empty any
	var stringer fmt.Stringer
	r := mustConvert(t, square{2})
	if err := errors.Join(value.Into(r, &empty), value.Into(r, &stringer)); err != nil || empty != r || stringer != r {
		t.Errorf("got %T, %T, %v; want the record", empty, stringer, err)
	}
	for want, v := range map[string]any{
		"type value_test.partial does not implement": mustConvert(t, partial{}),
		"no Go type other.Circle is known":           value.NewRecord(value.RecordTypeOf("other.Circle")),
		"a Long to Go type value_test.shape":         int64(1),
	} {
		if err := value.Into(v, new(shape)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
