package value

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// JSON returns v as encoding/json can write it: lists and sets as arrays, maps and records as
// objects. Bytes, UUIDs and doubles that are not finite have no JSON form, and become the string
// that String returns. So do map keys that are not strings. If that gives two keys the same name, as
// with 1 and "1", the map's string keys are quoted too.
func JSON(v any) any {
	switch v := v.(type) {
	case nil, bool, int64, string:
		return v
	case float64:
		if !math.IsNaN(v) && !math.IsInf(v, 0) {
			return v
		}
	case *List:
		out := make([]any, 0, v.Len())
		for e := range v.All() {
			out = append(out, JSON(e))
		}
		return out
	case *Set:
		out := make([]any, 0, v.Len())
		for e := range v.All() {
			out = append(out, JSON(e))
		}
		return out
	case *Record:
		return JSON(v.Map())
	case *Map:
		for _, name := range []func(any) string{Text, String} {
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
	if err := garbled(b); err != nil {
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil, errors.New("unexpected end of JSON input")
		}
		return nil, err
	}
	if at := d.InputOffset(); len(bytes.TrimSpace(b[at:])) > 0 {
		return nil, fmt.Errorf("unexpected data after the JSON value: %s", Brief(string(bytes.TrimSpace(b[at:]))))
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

// garbled finds the first thing in the texts of some JSON that is none, where encoding/json takes U+FFFD instead.
func garbled(b []byte) error {
	if utf8.Valid(b) && !bytes.Contains(b, []byte(`\u`)) {
		return nil
	}
	for i := 0; i < len(b); {
		switch c := b[i]; {
		case c == '\\' && utf16.IsSurrogate(escaped(b[i:])):
			const long = len(`\ud83d`)
			if utf16.DecodeRune(escaped(b[i:]), escaped(b[min(i+long, len(b)):])) == unicode.ReplacementChar {
				return fmt.Errorf("unpaired surrogate %s at byte %d", b[i:i+long], i)
			}
			i += 2 * long
		case c == '\\':
			i += 2 // what is behind \u is read as other letters are
		case c < utf8.RuneSelf:
			i++
		default:
			r, n := utf8.DecodeRune(b[i:])
			if r == utf8.RuneError && n == 1 {
				return fmt.Errorf("invalid UTF-8 at byte %d (0x%x)", i, c)
			}
			i += n
		}
	}
	return nil
}

// escaped reads the \uXXXX that b begins with; -1 without one.
func escaped(b []byte) rune {
	if len(b) < 6 || b[1] != 'u' || b[0] != '\\' {
		return -1
	}
	n, err := strconv.ParseUint(string(b[2:6]), 16, 16)
	if err != nil {
		return -1
	}
	return rune(n)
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
	// A large Double has no point in JSON, either.
	if !strings.ContainsAny(s, ".eE") && strconv.FormatFloat(f, 'f', -1, 64) != s {
		return nil, fmt.Errorf("%s is too large for a Long; to keep all its digits, put it in double quotes as a string",
			Cut(s, Quoted))
	}
	return f, nil
}
