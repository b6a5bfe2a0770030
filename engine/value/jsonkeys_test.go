package value_test

import (
	"encoding/json"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Check that a map becomes a JSON object with one member per entry, for keys of any kind.
func TestJSONKeys(t *testing.T) {
	one := int64(1)
	for want, m := range map[string]*value.Map{
		`{}`:                          value.MapOf(),
		`{"1":"a","1.0":"b","x":"c"}`: value.MapOf(one, "a", 1.0, "b", "x", "c"),
		`{"0x01":1,"nil":1,"true":1}`: value.MapOf([]byte{1}, one, nil, one, true, one),
		`{"[1 \"a\"]":{"1":[1]}}`:     value.MapOf(value.NewList(one, "a"), value.MapOf(one, value.NewList(one))),
		`{"\"1\"":"b","1":"a"}`:       value.MapOf(one, "a", "1", "b"),
	} {
		if b, err := json.Marshal(value.JSON(m)); err != nil || string(b) != want {
			t.Errorf("%s is %s, %v, want %s", value.String(m), b, err, want)
		}
	}
}
