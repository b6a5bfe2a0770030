package transfer

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

var awkwardStrings = []string{
	"", "a", "1", "#__", "#__L5", "#__K", "#__record", "#__set", "#__list", "#__Xnil", "exact:1", "\xff", "a\xc3", "\x00",
	"line\r\nbreak", `"\`, "\x1b[2J\u009b\u202e\u2028\x7f", "é😀\ufffd\ufeff", `\u0023`, "@binary", "bank.Deposit", "p.T[a/b.U]",
}

// RandomValue returns a value of any kind, with at most depth levels of collections.
func RandomValue(rng *rand.Rand, depth int) any {
	text := func() string { return awkwardStrings[rng.IntN(len(awkwardStrings))] }
	some := func(n int) (vs []any) {
		for range n {
			vs = append(vs, RandomValue(rng, depth-1))
		}
		return vs
	}
	kinds := 12
	if depth == 0 {
		kinds = 8
	}
	switch rng.IntN(kinds) {
	case 0:
		return []any{nil, true, false}[rng.IntN(3)]
	case 1:
		return []int64{0, 1, math.MinInt64, math.MaxInt64, 1<<53 + 1, int64(rng.Uint64())}[rng.IntN(6)]
	case 2:
		return []float64{0, math.Copysign(0, -1), 1, 1e21, 1 << 63, math.NaN(), math.Inf(1), math.Inf(-1), 5e-324}[rng.IntN(9)]
	case 3:
		return math.Ldexp(rng.NormFloat64(), rng.IntN(2000)-1000)
	case 4:
		return []byte(text())
	case 5:
		return uuid.UUID{byte(rng.Uint32()), 15: byte(rng.Uint32())}
	case 6, 7:
		return text()
	case 8:
		return value.NewList(some(rng.IntN(4))...)
	case 9:
		return value.NewSet(some(rng.IntN(4))...)
	case 10:
		return value.MapOf(some(2 * rng.IntN(4))...)
	}
	fields := make([]string, rng.IntN(4))
	for i := range fields {
		fields[i] = text()
	}
	return value.NewRecord(value.RecordTypeOf(text(), fields...), some(len(fields))...)
}

func checkRoundTrip(t *testing.T, v any) {
	t.Helper()
	line := encodeRecord(nil, v)
	if !json.Valid(line) || value.Escape(string(line)) != string(line) {
		t.Fatalf("%q is not one printable line of JSON", line)
	}
	got, err := valuejson.Parse(line, valuejson.Tagged)
	if err != nil || !bytes.Equal(value.Encode(nil, got), value.Encode(nil, v)) {
		t.Fatalf("%.300s became %.300s, and then %.300s, %v", value.Exact(v), line, value.Exact(got), err)
	}
}

func TestRoundTrip(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range suite.Size(5_000, 200_000) {
		checkRoundTrip(t, RandomValue(rng, 3))
	}
	var sets, lists any
	for range value.MaxDepth {
		sets, lists = value.NewSet(sets), value.NewList(lists)
	}
	checkRoundTrip(t, sets)
	checkRoundTrip(t, lists)
}

func TestEncode(t *testing.T) {
	for exact, want := range map[string]string{
		`{"a": [1 2.0 nil]}`:                   `{"a":[1,2.0,null]}`,
		`[1]`:                                  `{"#__list":[1]}`,
		`#{NaN -Inf}`:                          `{"#__set":["#__FNaN","#__F-Inf"]}`,
		`bank.Deposit{to: "ann", cents: 5}`:    `{"#__record":["bank.Deposit","to","cents"],"to":"ann","cents":5}`,
		`{1: 0x0102, "#__set": "\xff", []: 0}`: `{"#__L1":"#__YAQI=","#__K#__set":"#__X\"\\xff\"","#__X[]":0}`,
	} {
		v, err := value.ParseExact(value.ExactPrefix + exact)
		if got := encodeRecord(nil, v); err != nil || string(got) != want {
			t.Errorf("%s is %s, %v; want %s", exact, got, err, want)
		}
	}
}

func TestDecodeErrors(t *testing.T) {
	for text, want := range map[string]string{
		`{"#__set": 1}`: "must be an array", `{"#__list": [], "a": 1}`: "the only key",
		`{"#__record": "T"}`: "must list the name", `{"#__record": []}`: "must list the name",
		`{"#__record": ["T", 1]}`: "must list the name", `{"#__record": ["T", "a"]}`: `lists the field "a"`,
		`{"#__record": ["T"], "a": 1}`: `has the key "a"`, `{"#__record": ["T", "a", "a"], "a": 1}`: "twice",
		`"#__U1"`: "a UUID", `"#__Y!"`: "base64", `"#__X{"`: "exact notation", `"\u0023__?"`: "#__ must be followed",
	} {
		if _, err := valuejson.Parse([]byte(text), valuejson.Tagged); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
