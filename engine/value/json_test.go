package value_test

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestJSON(t *testing.T) {
	item := value.RecordTypeOf("main.Item", "k1", "k2")
	v := value.NewList(nil, true, int64(1), 2.5, math.Inf(1), "x", []byte{1, 255},
		value.NewSet(int64(2), int64(1)), value.MapOf("b", int64(1), "a", nil), value.MapOf(int64(1), "one"),
		value.NewRecord(item, "a", "b"))
	b, err := json.Marshal(value.JSON(v))
	if err != nil {
		t.Fatal(err)
	}
	want := `[null,true,1,2.5,"` + value.String(math.Inf(1)) + `","x","0x01ff",[1,2],{"a":null,"b":1},` +
		`{"1":"one"},{"k1":"a","k2":"b"}]`
	if string(b) != want {
		t.Errorf("got  %s\nwant %s", b, want)
	}
}

func TestFromJSON(t *testing.T) {
	for text, want := range map[string]string{
		`{"a": [1, 1.0, 2.5, 1e3, null, true], "b": {}}`: `{"a": [1 1.0 2.5 1000.0 nil true], "b": {}}`,
		` -7 `: "-7", `"1"`: `"1"`, "9223372036854775807": "9223372036854775807",
		// As encoding/json writes a large Double.
		"100000000000000000000": "1e+20",
		`["\ud83d\ude00", "\\ud800", "\u00e9é", "\ufffd\uFFFD�"]`: `["😀" "\\ud800" "éé" "���"]`,
	} {
		if v, err := value.FromJSON([]byte(text)); err != nil || value.String(v) != want {
			t.Errorf("%s: got %s, %v, want %s", text, value.String(v), err, want)
		}
	}
	for text, want := range map[string]string{
		"": "unexpected end of JSON input", `{"a": 1`: "unexpected end of JSON input", "1 2": `after the JSON value: "2"`, "{a}": "invalid character 'a'",
		"[99999999999999999999]": "too large for a Long", "1e999": "out of range",
		strings.Repeat("9", 200):                              strings.Repeat("9", value.Quoted-3) + "... is too large for a Long",
		strings.Repeat("[", 2000) + strings.Repeat("]", 2000): "nested at most 1000 levels deep",
		"\"\xff\"": "invalid UTF-8 at byte 1 (0xff)", "{\"\xc3\": 1}": "byte 2 (0xc3)",
		`"\ude00"`: `unpaired surrogate \ude00 at byte 1`, `"\\\ud83d\u0041"`: `\ud83d at byte 3`, `"\ud83d`: "unpaired surrogate",
		`"\u12"`: "invalid character", `"\`: "unexpected end of JSON input",
	} {
		if v, err := value.FromJSON([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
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
	if got, err := value.FromJSON(b); err != nil || !value.Equal(got, v) {
		t.Errorf("read back %s, %v", value.String(got), err)
	}
}

func TestJSONKeysThatPrintAlike(t *testing.T) {
	key := func(name string) any { return value.NewRecord(value.RecordTypeOf(name)) }
	b, err := json.Marshal(value.JSON(value.MapOf(key("a.T"), true, key("b.T"), false)))
	if want := `{"exact:a.T{}":true,"exact:b.T{}":false}`; err != nil || string(b) != want {
		t.Errorf("got %s, %v, want %s", b, err, want)
	}
}

func TestCheckJSON(t *testing.T) {
	for text, want := range map[string]string{
		"{\r\n  \"é\": NaN\r\n}":          "invalid number NaN at line 2, column 8",
		`[1, -Infinity]`:                  "invalid number -Infinity at line 1, column 5",
		`{"a":1,"a":2}`:                   `duplicate key "a" at line 1, column 8`,
		`[{"a":{"b":1},"\u0061":2}]`:      `duplicate key "a" at line 1, column 15`,
		"{\"x\":{\"\":1,\n\"\":1}}\u00a0": `duplicate key "" at line 2, column 1`,
		`[nan]`:                           "invalid number nan at line 1, column 2",
		`[True]`:                          "invalid literal True at line 1, column 2",
		`{"a": None}`:                     "invalid literal None at line 1, column 7",
		`[1 true]`:                        "'t' after array element at line 1, column 4",
		"[1,\n]":                          "trailing comma at line 1, column 3",
		`{"a": 1, }`:                      "trailing comma at line 1, column 8",
		`{'a': 1}`:                        "single quote at line 1, column 2",
		"```json\n1\n```":                 "Markdown code fence at line 1, column 1",
		`{nan: 1}`:                        "at line 1, column 2: keys need double quotes",
		"[1, // one\n2]":                  "comment at line 1, column 5",
		`[“a”]`:                           "invalid character '“' looking for beginning of value at line 1, column 2",
		"[1,\u00a02]":                     `invalid character '\u00a0'`,
		"[\"nan\n\"]":                     `'\n' in string literal at line 1, column 6`,
		`"it\'s"`:                         "in string escape code at line 1, column 5",
		"{}\n{}\n":                        `after the JSON value: "{}" at line 2, column 1`,
		"{\n\"a\": [1,\n":                 "unexpected end of JSON input at line 2, column 9",
		`[tru`:                            "unexpected end of JSON input at line 1, column 5",
		strings.Repeat("[", 20000):        "nested at most 1000 levels deep",
	} {
		if err := value.CheckJSON([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want %s", text, err, want)
		}
	}
}

func TestKeysThatAreNotDuplicates(t *testing.T) {
	for _, text := range []string{
		`[{"a":1},{"a":2}]`, `{"a":{"a":1,"b":2},"b":"a"}`, `{"a":"\",\"a\":}","a\\":{},"A":["a","a"]}`,
	} {
		if err := value.CheckJSON([]byte(text)); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestShort(t *testing.T) {
	for name, want := range map[string]string{
		"main.Item": "Item", "github.com/x/todo.List": "List", "main.Pair[main.User,[]main.Level]": "Pair[User,[]Level]",
	} {
		if got := value.RecordTypeOf(name, "a").Short(); got != want {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestOne(t *testing.T) {
	for name, want := range map[string]string{
		"main.Item": "an Item", "main.AddTodo": "an AddTodo", "main.MoveTodo": "a MoveTodo", "main.User": "a User", "": "a ",
	} {
		if got := value.RecordTypeOf(name, "a").One(); got != want {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// An interpreted struct whose fields are all unexported is as little a record as a compiled one.
func TestInterpretedHidden(t *testing.T) {
	type hidden struct {
		A int `rama:"-" ramahidden:"a"`
	}
	if v, err := value.From(hidden{1}); err == nil {
		t.Errorf("got %s", value.String(v))
	}
}
