package fields

import (
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func sample(shape string, keys, reused []any, pairs ...any) Sample {
	return Sample{Shape: shape, Record: value.MapOf(pairs...), Keys: keys, Reused: reused}
}

func TestRecordIDs(t *testing.T) {
	for _, test := range []struct {
		name    string
		samples []Sample
		// named is the ID of shape "a" in Roles, and unique that in Domain.
		named, unique string
	}{
		{"unique", []Sample{sample("a", nil, nil, "orderID", "o1"), sample("a", nil, nil, "orderID", "o2")}, "orderID", "orderID"},
		{"repeated", []Sample{sample("a", nil, nil, "userID", "u", "n", "1"), sample("a", nil, nil, "userID", "u", "n", "2")}, "", ""},
		{"reference", []Sample{sample("b", nil, nil, "id", "o1"), sample("a", nil, []any{"o1"}, "id", "o1")}, "", ""},
		{"equal number", []Sample{sample("a", nil, []any{int64(1)}, "id", int64(1))}, "id", "id"},
		{"plain id wins", []Sample{sample("a", nil, nil, "cartID", "c", "id", "r")}, "id", "id"},
		{"generated", []Sample{sample("a", nil, nil, "id", "generated")}, "", ""},
		{"stored under another name", []Sample{sample("a", nil, nil, "post", "stored", "body", "text")}, "", "post"},
	} {
		r := Roles{Generated: map[any]bool{"generated": true}}
		r.Infer(test.samples)
		d := r.DomainOf(test.samples, map[any]bool{"stored": true})
		if r.IDFields["a"] != test.named || d.IDs["a"] != test.unique {
			t.Errorf("%s: got %q and %q, want %q and %q", test.name, r.IDFields["a"], d.IDs["a"], test.named, test.unique)
		}
	}
}

func TestIsKey(t *testing.T) {
	one, two := int64(1), int64(2)
	r := Roles{Constants: []any{"open"}}
	r.Infer([]Sample{
		sample("a", []any{one}, nil, "seat", one, "cents", one), sample("a", []any{two}, nil, "seat", two, "cents", one),
	})
	for _, test := range []struct {
		field string
		v     any
		want  bool
	}{
		{"seat", one, true}, {"cents", one, false}, {"user_id", one, true}, {"paid", one, false},
		{"user", "ann", true}, {"user", "", false}, {"phase", "open", false}, {"kind", "like", false},
	} {
		if got := r.IsKey(test.field, test.v); got != test.want {
			t.Errorf("IsKey(%q, %v) = %v", test.field, test.v, got)
		}
	}
}

func TestCategory(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"country", "norway"}: true, {"country_code", "no"}: true, {"x", "US"}: true, {"x", "2025-04-15"}: true,
		{"planet", "mars"}: false, {"user", "ann"}: false, {"sku", "A1"}: false, {"x", "eu-west-1"}: true,
	} {
		if (new(Roles).Category(pair[0], pair[1]) != "") != want {
			t.Errorf("%q: want %v", pair, want)
		}
	}
	for _, test := range []struct {
		other         string
		shops, others int64
		want          bool
	}{{"customer", 3, 24, true}, {"customer", 3, 12, false}, {"customer", 1, 24, false}, {"orderID", 3, 24, false}} {
		var samples []Sample
		for i := range test.others {
			samples = append(samples, sample("a", []any{i}, nil, "shop", i%test.shops, test.other, i))
		}
		var r Roles
		r.Infer(samples)
		if got := r.Category("shop", int64(0)); (got != "") != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestBoundaries(t *testing.T) {
	for v, want := range map[any][]any{
		"2025-04-15":                {"2025-04-01", "2025-04-30", "2025-05-01", "2025-12-31", "2028-02-29"},
		"2025-12-15T10:00:00+02:00": {"2026-01-01T00:00:00+02:00", "2025-12-15T23:59:59+02:00"},
		int64(1744675300):           {int64(1744675200), int64(1744675199)},
		int64(1744675300000):        {int64(1744675199999)},
		"v1":                        nil, int64(1500): nil,
	} {
		got := Boundaries(v)
		if (got == nil) != (want == nil) || slices.ContainsFunc(want, func(w any) bool { return !Has(got, w) }) {
			t.Errorf("Boundaries(%v) = %v, want at least %v", v, got, want)
		}
	}
}
