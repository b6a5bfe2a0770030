package value

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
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

// FromJSON reads a value from JSON: objects are Maps, arrays Lists, and whole numbers Longs. A whole number that
// neither a Long nor a Double can hold is an error, and so is what is no text between double quotes.
func FromJSON(b []byte) (any, error) {
	if err := CheckJSON(b); err != nil {
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, err
	}
	v, err := numbers(v)
	if err != nil {
		return nil, err
	}
	if v, err = From(v); err != nil {
		return nil, ErrTooDeep // all else in JSON is a value
	}
	return v, nil
}

// numbers puts numbers in the place of the texts that they were in JSON.
func numbers(v any) (any, error) {
	var err error
	switch v := v.(type) {
	case json.Number:
		return number(v.String())
	case []any:
		for i := range v {
			if v[i], err = numbers(v[i]); err != nil {
				return nil, err
			}
		}
	case map[string]any:
		for k := range v {
			if v[k], err = numbers(v[k]); err != nil {
				return nil, err
			}
		}
	}
	return v, nil
}

func number(s string) (any, error) {
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return n, nil
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil {
		return nil, fmt.Errorf("the number %s is out of range", Cut(s, Quoted))
	}
	// Other programs write a large Double without a point.
	if !strings.ContainsAny(s, ".eE") && strconv.FormatFloat(f, 'f', -1, 64) != s {
		return nil, fmt.Errorf("%s is too large for a Long; to keep all its digits, put it in double quotes as a string",
			Cut(s, Quoted))
	}
	return f, nil
}
