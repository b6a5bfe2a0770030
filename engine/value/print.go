package value

import (
	"math"
	"strconv"

	"github.com/google/uuid"
)

// String prints a value so that it can be told from every other: strings are quoted, a Double
// has a point or an exponent, maps and sets are in order.
//
//	[1 2.0 "x"]  {"a": 1, "b": nil}  #{1 2}  Item{k1: "a", k2: "b"}
func String(v any) string { return string(Append(nil, v)) }

// Text prints a value for people: like String, but a string at the top stands as it is.
func Text(v any) string {
	if s, ok := v.(string); ok {
		return s
	}
	return String(v)
}

// Quoted is how many characters of a value errors quote.
const Quoted = 60

// Brief prints a value for an error: like String, but of a long one the beginning. It costs no more than that.
func Brief(v any) string { return Cut(string(appendUpTo(nil, v, 4*Quoted)), Quoted) }

// Cut returns a text, or when it has more than so many characters, its beginning.
func Cut(s string, most int) string {
	if len(s) <= most {
		return s
	}
	n, end := 0, 0 // the characters up to here, and where there is room for the dots
	for i := range s {
		if n == most-3 {
			end = i
		}
		if n++; n > most {
			return s[:end] + "..."
		}
	}
	return s
}

// Append appends what String returns.
func Append(b []byte, v any) []byte { return appendUpTo(b, v, math.MaxInt) }

// appendUpTo is Append, and may end where b is longer than most.
func appendUpTo(b []byte, v any, most int) []byte { return appendValue(b, v, most, false) }

// appendValue implements appendUpTo and, if exact is set, Exact.
func appendValue(b []byte, v any, most int, exact bool) []byte {
	switch v := v.(type) {
	case nil:
		return append(b, "nil"...)
	case bool:
		return strconv.AppendBool(b, v)
	case int64:
		return strconv.AppendInt(b, v, 10)
	case float64:
		return appendDouble(b, v)
	case string:
		return strconv.AppendQuote(b, v[:min(len(v), most)])
	case []byte:
		b = append(b, "0x"...)
		for _, c := range v[:min(len(v), most)] {
			b = append(b, hexDigits[c>>4], hexDigits[c&15])
		}
		return b
	case uuid.UUID:
		return append(b, v.String()...)
	case *List:
		b = append(b, '[')
		i := 0
		for e := range v.All() {
			if i++; i > 1 {
				b = append(b, ' ')
			}
			if b = appendValue(b, e, most, exact); len(b) > most {
				return b
			}
		}
		return append(b, ']')
	case *Set:
		b = append(b, "#{"...)
		i := 0
		for e := range v.All() {
			if i++; i > 1 {
				b = append(b, ' ')
			}
			if b = appendValue(b, e, most, exact); len(b) > most {
				return b
			}
		}
		return append(b, '}')
	case *Map:
		b = append(b, '{')
		i := 0
		for k, e := range v.All() {
			if i++; i > 1 {
				b = append(b, ", "...)
			}
			b = append(appendValue(b, k, most, exact), ": "...)
			if b = appendValue(b, e, most, exact); len(b) > most {
				return b
			}
		}
		return append(b, '}')
	case *Record:
		if part, omitted, ok := AsShortened(v); ok && !exact {
			return appendShortened(b, part, omitted, most)
		}
		name := v.t.Name
		if !exact {
			name = v.t.Short()
		}
		b = append(appendName(b, name, exact), '{')
		for i, f := range v.t.Fields {
			if i > 0 {
				b = append(b, ", "...)
			}
			b = append(appendName(b, f, exact), ": "...)
			if b = appendValue(b, v.vals[i], most, exact); len(b) > most {
				return b
			}
		}
		return append(b, '}')
	case interface{ String() string }:
		return append(b, v.String()...)
	}
	return append(append(append(b, '<'), Describe(v)...), '>')
}

const hexDigits = "0123456789abcdef"

func appendDouble(b []byte, f float64) []byte {
	switch {
	case math.IsNaN(f):
		return append(b, "NaN"...)
	case math.IsInf(f, 1):
		return append(b, "+Inf"...)
	case math.IsInf(f, -1):
		return append(b, "-Inf"...)
	}
	n := len(b)
	b = strconv.AppendFloat(b, f, 'g', -1, 64)
	for _, c := range b[n:] {
		if c == '.' || c == 'e' {
			return b
		}
	}
	return append(b, ".0"...)
}
