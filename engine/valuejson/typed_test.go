package valuejson

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"net"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

type (
	Cents  int32
	Colour string
	Octet  uint8
	Nest   []Nest
	Cycle  *Cycle

	Usage struct {
		ID, Account, Meter string
		Quantity, At       int64
	}
	Tree struct {
		Label    Colour
		Children []Tree
		Next     *Tree
		ByName   map[Colour]*Tree
		Branch   *Branch
	}
	Branch     struct{ Whole Tree }
	Box[T any] struct{ Content T }
	Stamp      struct {
		CreatedAt int64
		Author    *string `json:"by"`
		Shadowed  string
	}
	Meta struct {
		*Stamp
		Version uint16
	}
	Document struct {
		Meta
		*Document
		Usage `json:"usage"`
		Colour
		Shadowed float32
		UserID   uuid.UUID `rama:"user"`
		Count    int64     `json:"n,string"`
		Ratio    *float64  `json:",omitempty,string"`
		Text     string    `json:"text,string"`
		//lint:ignore SA5008 The option must be ignored for this type, as encoding/json ignores it.
		Numbers []int `json:"numbers,string"`
		Dropped int   `rama:"-"`
	}
	Left    struct{ Size int }
	Right   struct{ Size int }
	Awkward struct {
		Left
		Right
		UserID, UserId int
		Small          int8
		Large          uint64
		Real           float32
		Any            any
		Pair           [2]int
		Digest         [2]byte
		ID             uuid.UUID
		Lines          []Box[Cents]
		ByNumber       map[int]bool
		ByID           map[uuid.UUID]bool
		ByReal         map[float64]bool
		Count          int `json:"n,string"`
		Stringer       fmt.Stringer
		When           *time.Time
		Addresses      []netip.Addr
		IP             net.IP
		Cycle          Cycle
		List           *value.List
		Set            *value.Set
		Map            *value.Map
		Record         *value.Record
	}
	Event  struct{ Inner struct{ At time.Time } }
	Worker struct{ Run func() }
	URL    struct{ Link string }
	Map    struct{ Scale int }
	Addr   struct{ Street string }
)

// remote returns the types as a client has them.
func remote(structs ...reflect.Type) *Types {
	return &Types{Encoded: (&Types{Structs: structs}).Encode()}
}

var leafTypes = []reflect.Type{
	reflect.TypeFor[bool](), reflect.TypeFor[string](), reflect.TypeFor[any](), reflect.TypeFor[uuid.UUID](),
	reflect.TypeFor[int](), reflect.TypeFor[int8](), reflect.TypeFor[int16](), reflect.TypeFor[Cents](),
	reflect.TypeFor[uint](), reflect.TypeFor[uint8](), reflect.TypeFor[uint32](), reflect.TypeFor[uint64](),
	reflect.TypeFor[float32](), reflect.TypeFor[float64](), reflect.TypeFor[[]byte](), reflect.TypeFor[[]Octet](),
	reflect.TypeFor[Colour](), reflect.TypeFor[Nest](), reflect.TypeFor[value.SetLit](), reflect.TypeFor[Usage](),
	reflect.TypeFor[Tree](), reflect.TypeFor[Document](), reflect.TypeFor[Box[[]Box[Cents]]](),
	reflect.TypeFor[struct{}](),
}

type generator struct{ *rand.Rand }

func pick[T any](g generator, choices ...T) T { return choices[g.IntN(len(choices))] }

func (g generator) goType(depth int) reflect.Type {
	if depth == 0 {
		return pick(g, leafTypes...)
	}
	elem := g.goType(g.IntN(depth))
	switch g.IntN(6) {
	case 0:
		return reflect.PointerTo(elem)
	case 1:
		return reflect.SliceOf(elem)
	case 2:
		return reflect.ArrayOf(g.IntN(3), elem)
	case 3:
		return reflect.MapOf(pick(g, reflect.TypeFor[string](), reflect.TypeFor[Colour](), reflect.TypeFor[int8](),
			reflect.TypeFor[uint32](), reflect.TypeFor[uuid.UUID]()), elem)
	}
	var fields []reflect.StructField
	for i, name := range []string{"ID", "URLPath", "UserName", "Größe"}[:1+g.IntN(4)] {
		tag := pick(g, "", "", `json:"tag_%d"`, `rama:"key-%d"`, `rama:"k%d" json:"j%[1]d,omitempty"`)
		if tag != "" {
			tag = fmt.Sprintf(tag, i)
		}
		fields = append(fields, reflect.StructField{Name: name, Type: g.goType(g.IntN(depth)), Tag: reflect.StructTag(tag)})
	}
	return reflect.StructOf(fields)
}

// A sample is the same JSON twice: with any spellings of the keys, and with those that encoding/json needs.
type sample struct{ loose, strict string }

func same(text string) sample { return sample{text, text} }

func join(open string, parts []sample, end string) sample {
	var loose, strict []string
	for _, p := range parts {
		loose, strict = append(loose, p.loose), append(strict, p.strict)
	}
	return sample{open + strings.Join(loose, ", ") + end, open + strings.Join(strict, ",") + end}
}

var oddValues = []string{`1`, `-1`, `1.5`, `2.0`, `1e2`, `300`, `"x"`, `"1"`, `true`, `{}`, `1e39`, `1e999`,
	`9223372036854775808`, `-9223372036854775809`, `4294967296`, `-129`}

// json returns JSON for a type. A few of its scalars may not fit.
func (g generator) json(t reflect.Type, depth int) sample {
	switch k := t.Kind(); {
	case depth == 0 || g.IntN(12) == 0:
		return same("null")
	case k == reflect.Interface: // encoding/json would make a Double of a whole number
		return same(pick(g, `1.5`, `"#__L5"`, `[true, null, {"#__set": [2.5]}]`, `{}`))
	case k == reflect.Pointer:
		return g.json(t.Elem(), depth)
	case g.IntN(60) == 0 && !(k == reflect.Array && t.Elem().Kind() == reflect.Uint8):
		return same(pick(g, oddValues...))
	case t == reflect.TypeFor[uuid.UUID]():
		return same(fmt.Sprintf(`"0190a2b4-7c1e-7b3a-9C5D-%012x"`, g.Uint32()))
	case k == reflect.Bool:
		return same(pick(g, "true", "false"))
	case k == reflect.String:
		return same(pick(g, `""`, `"é\n\ud83d\ude00"`, `"#__L5"`, `"plain"`))
	case k >= reflect.Int && k <= reflect.Int64:
		return same(fmt.Sprint(pick[int64](g, 0, math.MinInt64, math.MaxInt64, g.Int64()) >> (64 - t.Bits())))
	case k >= reflect.Uint && k <= reflect.Uint64:
		return same(fmt.Sprint(min(math.MaxInt64, pick(g, 0, math.MaxUint64, g.Uint64())>>(64-t.Bits()))))
	case k == reflect.Float32 || k == reflect.Float64:
		return same(pick(g, "2", "0.1", "-0", "16777217", "1e-50", "12345678901234567890", fmt.Sprint(g.NormFloat64())))
	case k == reflect.Slice && t.Elem().Kind() == reflect.Uint8 && g.IntN(3) > 0:
		return same(pick(g, `""`, `"AQI="`, `"\/+8A"`))
	case k == reflect.Struct:
		members := g.members(t, depth, map[string]bool{})
		g.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
		return join("{", members, "}")
	}
	var parts []sample
	for i := range g.IntN(3) {
		part := g.json(t.Elem(), depth-1)
		if t.Kind() == reflect.Map {
			key := fmt.Sprintf(`"%d": `, 100*i)
			if t.Key().Kind() == reflect.Array {
				key = fmt.Sprintf(`"%s": `, uuid.UUID{byte(i)})
			}
			part = sample{key + part.loose, key + part.strict}
		}
		if t.Kind() != reflect.Array || i < t.Len() {
			parts = append(parts, part)
		}
	}
	if t.Kind() == reflect.Map {
		return join("{", parts, "}")
	}
	return join("[", parts, "]")
}

// members returns some keys and values of a struct. seen holds the names of the enclosing structs' fields.
func (g generator) members(t reflect.Type, depth int, seen map[string]bool) (members []sample) {
	record, fields := value.Layout(t)
	var embedded []reflect.Type
	for i, f := range fields {
		tag, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		inner := f.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		isShadowed := seen[f.Name]
		seen[f.Name] = true
		if f.Anonymous && tag == "" && inner.Kind() == reflect.Struct {
			embedded = append(embedded, inner)
			continue
		}
		if isShadowed || g.IntN(4) == 0 {
			continue
		}
		v, key := g.json(f.Type, depth-1), record.Fields[i]
		if strings.Contains(options, "string") && inner.Kind() != reflect.Slice && v.strict != "null" {
			v = same(strconv.Quote(v.strict))
		}
		if tag == "" {
			tag = f.Name
		}
		key = pick(g, key, tag, strings.ToUpper(tag), "_"+strings.ToLower(key), strings.Replace(key, "e", `\u0065`, 1))
		members = append(members, sample{`"` + key + `": ` + v.loose, `"` + tag + `":` + v.strict})
	}
	for _, inner := range embedded {
		if inner != t {
			members = append(members, g.members(inner, depth, seen)...)
		}
	}
	return members
}

// TestTypedMatchesEncodingJSON compares the typed Form with encoding/json and value.From, for random types and inputs.
func TestTypedMatchesEncodingJSON(t *testing.T) {
	accepted, rejected := 0, 0
	for seed := range uint64(400) {
		g := generator{rand.New(rand.NewPCG(seed, 0))}
		goType := g.goType(g.IntN(5))
		types := remote(goType)
		types.lock()
		r := types.reader(0)
		for range 20 {
			text := g.json(goType, 6)
			got, err := Parse([]byte(text.loose), r.next)
			var want any
			filled := reflect.New(goType)
			wantErr := json.Unmarshal([]byte(text.strict), filled.Interface())
			if wantErr == nil {
				want, wantErr = value.From(filled.Interface())
			}
			if (err == nil) != (wantErr == nil) || err == nil && value.Exact(got) != value.Exact(want) {
				t.Fatalf("seed %d: %s as %v:\n got %s, %v\nwant %s, %v", seed, text.loose, goType, value.Exact(got), err,
					value.Exact(want), wantErr)
			}
			if err == nil {
				accepted++
			} else {
				rejected++
			}
		}
	}
	if accepted < 5000 || rejected < 200 {
		t.Errorf("%d inputs were accepted and %d rejected: the generator misses one of the cases", accepted, rejected)
	}
}

func parseAs(types *Types, name, text string) (any, error) {
	form, err := types.Form(name)
	if err != nil {
		return nil, err
	}
	return Parse([]byte(text), form)
}

func TestTypedRecords(t *testing.T) {
	types := remote(reflect.TypeFor[Awkward](), reflect.TypeFor[Document]())
	for text, want := range map[string]Awkward{
		`{}`:                                     {},
		`{"any": [2, 2.0]}`:                      {Any: []any{2, 2.0}},
		`{"userID": 1, "UserId": 2}`:             {UserID: 1, UserId: 2},
		`{"left": {"size": 1}, "n": 7}`:          {Left: Left{1}, Count: 7},
		`{"digest": "AQI="}`:                     {Digest: [2]byte{1, 2}},
		`{"stringer": null, "when": null}`:       {},
		`{"addresses": [], "record": null}`:      {},
		`{"list": [1], "set": [2, 2]}`:           {List: value.NewList(int64(1)), Set: value.NewSet(int64(2))},
		`{"map": {"a": 1}, "byReal": {}}`:        {Map: value.MapOf("a", int64(1))},
		`{"byNumber": {"-1": true}, "id": null}`: {ByNumber: map[int]bool{-1: true}},
	} {
		record, _ := value.From(want)
		if got, err := parseAs(types, "Awkward", text); err != nil || value.Exact(got) != value.Exact(record) {
			t.Errorf("%s:\n got %s, %v\nwant %s", text, value.Exact(got), err, value.Exact(record))
		}
	}
}

func TestTypedErrors(t *testing.T) {
	type Twin struct{ A int }
	type Account struct {
		Admin bool `json:"-"`
	}
	first := reflect.TypeFor[Twin]()
	types := func() *Types {
		type Twin struct{ B int }
		return remote(first, reflect.TypeFor[Twin](), reflect.TypeFor[Awkward](), reflect.TypeFor[Document](),
			reflect.TypeFor[Event](), reflect.TypeFor[Worker](), reflect.TypeFor[URL](), reflect.TypeFor[url.URL](),
			reflect.TypeFor[Account]())
	}()
	const id = "0190a2b4-7c1e-7b3a-9c5d-1a2b3c4d5e6f"
	for _, c := range []struct{ name, text, want string }{
		{"Usage", `{"quantty": 1}`, `Usage: unknown key "quantty"; did you mean "quantity"?`},
		{"Usage", `{"Acount": 1}`, `did you mean "account"?`},
		{"Usage", `{"\u001b": 1}`, `unknown key "\x1b": remove it, or add a field to the struct; the fields are: id`},
		{"Usage", `{"#__record": []}`, `omit --type`},
		{"Usage", `{"id": "a", "ID": "b"}`, `the key "ID" sets the field ID a second time`},
		{"Usage", `{"id": "a", "id": "b"}`, `duplicate key "id" at line 1, column 13`},
		{"Usage", `{"at": "5"}`, `Usage.at: expected an integer (int64), but found the string "5"`},
		{"Usage", `{"at": 5,}`, `trailing comma at line 1, column 9`},
		{"Usage", `null`, `expected an object (valuejson.Usage), but found null`},
		{"Account", `{"admin": true}`, `names the field Admin, which is tagged json:"-"`},
		{"Account", `{"admn": true}`, `unknown key "admn": remove it`},
		{"Document", `{"dropped": 1}`, `unknown key "dropped"`},
		{"Document", `{"version": 1, "meta": {}}`, `has the key "meta", and also keys for the fields`},
		{"Awkward", `{"size": 1}`, `the key "size" matches several fields`},
		{"Awkward", `{"user_id": 1}`, `the key "user_id" matches several fields`},
		{"Awkward", `{"small": 128}`, `expected an integer from -128 to 127 (int8), but found 128`},
		{"Awkward", `{"small": 2.0}`, `expected an integer without a decimal point (int8), but found 2.0`},
		{"Awkward", `{"large": -1}`, `expected an integer from 0 to 9223372036854775807 (uint64)`},
		{"Awkward", `{"real": 1e39}`, `Awkward.real: the number 1e39 is out of range for a float32`},
		{"Awkward", `{"pair": [1, 2, 3]}`, `Awkward.pair: expected at most 2 elements`},
		{"Awkward", `{"digest": "AQ=="}`, `expected bytes in base64 ([2]uint8)`},
		{"Awkward", `{"id": "#__U` + id + `"}`, `expected a UUID in a string`},
		{"Awkward", `{"lines": [{}, {"content": true}]}`, `Awkward.lines[1].content: expected an integer (valuejson.Cents)`},
		{"Awkward", `{"byNumber": {"1": 1}}`, `Awkward.byNumber[1]: expected true or false`},
		{"Awkward", `{"byNumber": {"x": true}}`, `Awkward.byNumber[key]: expected an integer`},
		{"Awkward", `{"byNumber": {"1": true, "01": true}}`, `two keys are spellings of the same int`},
		{"Awkward", `{"byReal": {"1": true}}`, `its keys must be strings, integers or UUIDs`},
		{"Awkward", `{"n": "x"}`, `Awkward.n: expected the JSON of the type int inside the string`},
		{"Awkward", `{"stringer": {}}`, `cannot read JSON as the type fmt.Stringer: JSON does not say which type`},
		{"Awkward", `{"when": "2027-01-01T00:00:00Z"}`, `Awkward.when: cannot read JSON as the type time.Time`},
		{"Awkward", `{"addresses": [null]}`, `cannot read JSON as the type netip.Addr: it has no exported fields`},
		{"Awkward", `{"ip": "AQIDBA=="}`, `UnmarshalText method would have to run`},
		{"Awkward", `{"cycle": 1}`, `it points to a named pointer type`},
		{"Event", `{}`, `Event.inner.at: cannot read JSON as the type time.Time: it cannot be stored; change the field`},
		{"Worker", `{}`, `Worker.run: cannot read JSON as the type func()`},
		{"Addr", `{}`, `cannot read JSON as the type netip.Addr: it has no exported fields`},
		{"usage", `{}`, "no struct type \"usage\"; did you mean Usage?\nThe types are: Account, Awkward, Box[Cents], "},
		{"", `{}`, `no struct type ""`},
		{"URL", `{}`, `ambiguous: write url.URL or valuejson.URL`},
		{"Twin", `{}`, `several types named valuejson.Twin`},
	} {
		if got, err := parseAs(types, c.name, c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s as %s: got %v, %v, want the error %s", c.text, c.name, got, err, c.want)
		}
	}
}

// TestTypeNames checks that every name on offer selects its type.
func TestTypeNames(t *testing.T) {
	types := remote(reflect.TypeFor[Map](), reflect.TypeFor[URL](), reflect.TypeFor[url.URL](),
		reflect.TypeFor[Box[Left]](), reflect.TypeFor[Addr](), reflect.TypeFor[netip.Addr]())
	want := []string{"Addr", "Box[Left]", "Left", "url.URL", "valuejson.Map", "valuejson.URL"}
	if got := types.Names(); !slices.Equal(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	for _, name := range want {
		v, err := parseAs(types, name, "{}")
		if r, ok := v.(*value.Record); err != nil || ok == (name == MapType) || ok && types.Name(r.Type().Name) != name {
			t.Errorf("%s: got %v, %v", name, v, err)
		}
	}
}

func BenchmarkTyped(b *testing.B) {
	const text = `{"id": "evt_9d340a92763617f2", "account": "acct-00001", "meter": "api", "quantity": 163, ` +
		`"at": 1793491200000}`
	form, _ := remote(reflect.TypeFor[Usage]()).Form("Usage")
	for name, text := range map[string][]byte{"exact": []byte(text), "loose": []byte(strings.ToUpper(text))} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := Parse(text, form); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
