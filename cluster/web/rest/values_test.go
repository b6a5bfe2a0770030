package rest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

// TestValues decodes values from JSON and encodes them again. Each case is an input and the expected output or error.
func TestValues(t *testing.T) {
	for _, c := range [][2]string{
		{`1`, `1`}, {`1.0`, `1.0`}, {`1e3`, `1000.0`}, {`-0.0`, `-0.0`}, {`1e30`, `1e+30`}, {`0.5`, `0.5`}, {`null`, `null`},
		{`{"a": [1.0, {"b": 2.0}]}`, `{"a":[1.0,{"b":2.0}]}`}, {`9223372036854775807`, `9223372036854775807`},
		{`["*al", "%f", "$$p", "#__", "\ud83d\ude00", "\\ud800"]`, `["*al","%f","$$p","#__","😀","\\ud800"]`},
		{`{"#__L1": "#__L1"}`, `{"1":1}`}, {`"#__L-5"`, `-5`}, {`"#__S-32768"`, `-32768`}, {`"#__B127"`, `127`},
		{`"#__F1"`, `1.0`}, {`"#__Cé"`, `"é"`}, {`"#__Kkw"`, `"kw"`}, {`"#__K#__hello"`, `"#__hello"`}, {`"#__K"`, `""`},
		{`[{"#__Kname": {"#__F2": 0.0, "#__K#__x": 1}}]`, `[{"name":{"#__x":1,"2.0":0.0}}]`},
		{`{"#__L1": "a", "1": "b"}`, `{"\"1\"":"b","1":"a"}`},

		{`{"#__Ka": 1, "a": 2}`, `two keys of an object decode to the same key, "a"`},
		{`{"#__hello": 1}`, `to send it as a plain string, write "#__K#__hello"`},
		{`"#__hello"`, `#__ must be followed by L, S, B, F, C, K, U, Y, X or f; to send it as a plain string, write "#__K#__hello"`},
		{`["#__fcount"]`, `functions are allowed only in paths; to send it as a plain string, write "#__K#__fcount"`},
		{`"#__B300"`, `an integer from -128 to 127`}, {`"#__S70000"`, `an integer from -32768 to 32767`},
		{`"#__L9223372036854775808"`, `from -9223372036854775808 to 9223372036854775807`}, {`"#__Fx"`, `followed by a number`},
		{`"#__Cxy"`, `followed by exactly one character`}, {`{"a": "#__C"}`, `followed by exactly one character`},
		{"\"ab\xff\"", `invalid UTF-8 at byte 3 (0xff)`},
		{`["ab", "\ud83d"]`, `unpaired surrogate \ud83d at byte 8`},
		{`9223372036854775808`, `is too large for a Long`}, {`{"a": `, `invalid value {"a": : unexpected end of JSON input`},
	} {
		v, err := decodeValue([]byte(c[0]), valuejson.Tagged)
		got := ""
		if err == nil {
			b, err := json.Marshal(value.JSON(v))
			if err != nil {
				t.Fatal(err)
			}
			got = string(b)
		} else if got = err.Error(); !isClientError(err) {
			t.Errorf("%s: %v is no fault of the request", c[0], err)
		}
		if got != c[1] && (err == nil || !strings.Contains(got, c[1])) {
			t.Errorf("%s is %s, and not %s", c[0], got, c[1])
		}
	}
	if v, err := decodeValue([]byte(`"#__F0.5"`), valuejson.Tagged); err != nil || !value.Equal(v, 0.5) {
		t.Errorf("%v, %v", v, err)
	}
}

func TestShown(t *testing.T) {
	for body, want := range map[string]string{
		`{"a": 1}`: `{"a": 1}`, "": `""`, "\xff": `"\xff"`, "a\nb": `"a\nb"`,
		strings.Repeat("é", 100): strings.Repeat("é", value.Quoted-3) + "...",
	} {
		if got := excerpt([]byte(body)); got != want {
			t.Errorf("%q is shown as %s, want %s", body, got, want)
		}
	}
}
