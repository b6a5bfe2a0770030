package value_test

import (
	"encoding/json"
	"errors"
	"math"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
)

// TestExactProperty checks that any value survives a round trip through Exact and a JSON string. The values include
// records whose type name and field name are arbitrary strings.
func TestExactProperty(t *testing.T) {
	name := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"", "nil", "1", "0x", "a: b", "}", "\xff", "p.T"}))
	rapid.Check(t, func(t *rapid.T) {
		inner := valuetest.Any(3).Draw(t, "v")
		outer := value.NewRecord(value.RecordTypeOf(name.Draw(t, "type"), name.Draw(t, "field")), inner)
		for _, v := range []any{inner, outer, value.MapOf(outer, value.NewSet(outer, inner))} {
			var saved string
			b, err := json.Marshal(value.Exact(v))
			if err = errors.Join(err, json.Unmarshal(b, &saved)); err != nil {
				t.Fatal(err)
			}
			if got, err := value.ParseExact(saved); err != nil || !value.Equal(got, v) {
				t.Fatalf("%s: got %s, %v", saved, value.Exact(got), err)
			}
		}
	})
}

// TestExact checks the notation that Exact produces. The notation must not change, because saved files use it.
func TestExact(t *testing.T) {
	pair := value.RecordTypeOf("p.Pair[int,p.Item]", "first-one", "second")
	for want, v := range map[string]any{
		`exact:20.0`:                         20.0,
		`exact:-9223372036854775808`:         int64(math.MinInt64),
		`exact:[NaN -Inf -0.0 nil]`:          value.NewList(math.NaN(), math.Inf(-1), math.Copysign(0, -1), nil),
		`exact:{1: #{0x 0xff}, "1": "\x00"}`: value.MapOf(int64(1), value.NewSet([]byte{}, []byte{255}), "1", "\x00"),
		`exact:"p.Pair[int,p.Item]"{"first-one": 1, second: p.Item{}}`: value.NewRecord(pair, int64(1),
			value.NewRecord(value.RecordTypeOf("p.Item"))),
	} {
		if got := value.Exact(v); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if got, err := value.ParseExact(want); err != nil || value.Exact(got) != want {
			t.Errorf("%s: got %s, %v", want, value.Exact(got), err)
		}
	}
	for _, text := range []string{
		"", "1", "exact:", "exact:1 2", "exact:[1", "exact:p.T{a 1}", `exact:p.T{"a" 1}`, "exact:0xf",
		"exact:99999999999999999999", "exact:" + strings.Repeat("[", 5000),
	} {
		if v, err := value.ParseExact(text); !errors.Is(err, value.ErrParse) {
			t.Errorf("%.40s: got %s, %v", text, value.String(v), err)
		}
	}
}
