package valuejson

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestPlain(t *testing.T) {
	for text, want := range map[string]string{
		`{"a": [1, 1.0, 2.5, 1e3, null, true], "b": {}}`: `{"a": [1 1.0 2.5 1000.0 nil true], "b": {}}`,
		` -7 `: "-7", `"1"`: `"1"`, "9223372036854775807": "9223372036854775807",
		// As encoding/json writes a large Double.
		"100000000000000000000": "1e+20",
		`["\ud83d\ude00", "\\ud800", "\u00e9é", "\ufffd\uFFFD�"]`: `["😀" "\\ud800" "éé" "���"]`,
	} {
		if v, err := Parse([]byte(text), Plain); err != nil || value.String(v) != want {
			t.Errorf("%s: got %s, %v, want %s", text, value.String(v), err, want)
		}
	}
	for text, want := range map[string]string{
		"": "unexpected end of JSON input", `{"a": 1`: "unexpected end of JSON input", "1 2": `after the JSON value: "2"`, "{a}": "invalid character 'a'",
		"[99999999999999999999]": "too large for a Long", "1e999": "out of range",
		strings.Repeat("9", 200):                              strings.Repeat("9", value.Quoted-3) + "... is too large for a Long",
		strings.Repeat("[", 2000) + strings.Repeat("]", 2000): "nested at most 1000 levels deep",
		"\"\xff\"": "invalid UTF-8 at byte 1 (0xff)", "{\"\xc3\": 1}": "byte 2 (0xc3)",
		`"\ude00"`: `unpaired surrogate \ude00 at byte 1`, `"\\\ud83d\u0041"`: `\ud83d at byte 3`, `"\ud83d"`: "unpaired surrogate",
		`"\u12"`: "in string at line 1, column 6", `"\`: "unexpected end of JSON input",
	} {
		if v, err := Parse([]byte(text), Plain); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %s, %v, want ...%s...", text, value.String(v), err, want)
		}
	}
}

// A Double is read back as a Double, and a Long with all its digits.
func TestJSONNumbers(t *testing.T) {
	v := value.NewList(20.0, math.Copysign(0, -1), 1e20, 1e21, 1e-7, int64(20), int64(math.MaxInt64),
		value.MapOf("a", value.NewList(1.0)))
	const want = `[20.0,-0.0,100000000000000000000.0,1e+21,1e-7,20,9223372036854775807,{"a":[1.0]}]`
	b, err := json.Marshal(value.JSON(v))
	if err != nil || string(b) != want {
		t.Fatalf("got %s, %v, want %s", b, err, want)
	}
	if got, err := Parse(b, Plain); err != nil || !value.Equal(got, v) {
		t.Errorf("read back %s, %v", value.String(got), err)
	}
}

func TestSyntaxErrors(t *testing.T) {
	for text, want := range map[string]string{
		"{\r\n  \"é\": NaN\r\n}":          "invalid number NaN at line 2, column 8",
		`[1, -Infinity]`:                  "invalid number -Infinity at line 1, column 5",
		`{"a":1,"a":2}`:                   `duplicate key "a" at line 1, column 8`,
		`[{"a":{"b":1},"\u0061":2}]`:      `duplicate key "a" at line 1, column 15`,
		"{\"x\":{\"\":1,\n\"\":1}}\u00a0": `duplicate key "" at line 2, column 1`,
		`[nan]`:                           "invalid number nan at line 1, column 2",
		`[True]`:                          "invalid literal True at line 1, column 2",
		`{"a": None}`:                     "invalid literal None at line 1, column 7",
		`[1 true]`:                        "'t' after array element (expecting ',' or ']') at line 1, column 4",
		"[1,\n]":                          "trailing comma at line 1, column 3",
		`{"a": 1, }`:                      "trailing comma at line 1, column 8",
		`{'a': 1}`:                        "single quote at line 1, column 2",
		"```json\n1\n```":                 "Markdown code fence at line 1, column 1",
		`{nan: 1}`:                        "at line 1, column 2: keys need double quotes",
		"[1, // one\n2]":                  "comment at line 1, column 5",
		`[“a”]`:                           "invalid character '“' at start of value at line 1, column 2",
		"[1,\u00a02]":                     `invalid character '\u00a0'`,
		"[\"nan\n\"]":                     `'\n' in string at line 1, column 6`,
		`"it\'s"`:                         "in string at line 1, column 5",
		"{}\n{}\n":                        `after the JSON value: "{}" at line 2, column 1`,
		"{\n\"a\": [1,\n":                 "unexpected end of JSON input at line 2, column 9",
		`[tru`:                            "unexpected end of JSON input at line 1, column 5",
		strings.Repeat("[", 20000):        "nested at most 1000 levels deep",
	} {
		if _, err := Parse([]byte(text), Plain); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want %s", text, err, want)
		}
	}
}

func TestKeysThatAreNotDuplicates(t *testing.T) {
	for _, text := range []string{
		`[{"a":1},{"a":2}]`, `{"a":{"a":1,"b":2},"b":"a"}`, `{"a":"\",\"a\":}","a\\":{},"A":["a","a"]}`,
	} {
		if _, err := Parse([]byte(text), Plain); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// TestEveryMistakeIsExplained tries every truncation, deletion and replacement of one byte in a text that uses the
// whole grammar.
func TestEveryMistakeIsExplained(t *testing.T) {
	const sample = ` {"a\n\u00e9": [-0.5e+10, 12E1, true, false, null, [], {}], "": {"b": 0}} `
	for i := range len(sample) {
		texts := []string{sample[:i], sample[:i] + sample[i+1:]}
		for c := range rune(128) {
			texts = append(texts, sample[:i]+string(c)+sample[i+1:])
		}
		for _, text := range texts {
			_, err := Parse([]byte(text), Tagged)
			_, isPositioned := err.(*value.SyntaxError)
			if valid := json.Valid([]byte(strings.TrimRight(text, "\v\f"))); isPositioned == valid {
				t.Errorf("%q: got %v", text, err)
			}
		}
	}
}
