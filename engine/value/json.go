package value

import (
	"bytes"
	"encoding/json"
)

// JSON returns v as encoding/json can write it: lists and sets as arrays, maps and records as
// objects, and a Double with a decimal point or an exponent. Bytes, UUIDs and doubles that are not
// finite have no JSON form, and become the string that String returns. So do map keys that are not
// strings. If that gives two keys the same name, as with 1 and "1", the map's string keys are quoted
// too. If two names are still the same, all keys are printed by Exact.
func JSON(v any) any {
	switch v := v.(type) {
	case nil, bool, int64, string:
		return v
	case float64:
		if b, err := json.Marshal(v); err == nil { // v is finite
			if !bytes.ContainsAny(b, ".e") {
				b = append(b, ".0"...)
			}
			return json.Number(b)
		}
	case *List, *Set:
		out := []any{}
		for e := range Children(v) {
			out = append(out, JSON(e))
		}
		return out
	case *Record:
		return JSON(v.Map())
	case *Map:
		for _, name := range []func(any) string{Text, String, Exact} {
			out := make(map[string]any, v.Len())
			for k, e := range v.All() {
				out[name(k)] = e
			}
			if len(out) < v.Len() {
				continue
			}
			for k, e := range out {
				out[k] = JSON(e)
			}
			return out
		}
	}
	return String(v)
}
