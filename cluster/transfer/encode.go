package transfer

import (
	"encoding/base64"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

// Encode appends v as one line of tagged JSON, which valuejson.Tagged converts back to the same value. The line has no
// control characters, so it is safe to print.
func Encode(b []byte, v any) []byte { return encode(b, v, 0) }

// encodeRecord appends the JSON for one exported record to b. A Reader could mistake a record such as [1, 2] for two
// separate records, so a List is wrapped in an object: {"#__list": [1, 2]}.
func encodeRecord(b []byte, v any) []byte {
	if _, ok := v.(*value.List); ok {
		return append(encode(append(b, `{"`+valuejson.ListKey+`":`...), v, 1), '}')
	}
	return Encode(b, v)
}

// maxJSONDepth is the depth at which encode stops nesting and writes the rest as one string. Without this limit, the
// JSON for a valid value could exceed value.MaxDepth, because each Set takes two levels.
const maxJSONDepth = value.MaxDepth - 8

func encode(b []byte, v any, depth int) []byte {
	if depth >= maxJSONDepth {
		return appendExact(b, v)
	}
	switch v := v.(type) {
	case nil:
		return append(b, "null"...)
	case bool, int64:
		return value.Append(b, v)
	case float64:
		if !math.IsNaN(v) && !math.IsInf(v, 0) {
			return value.Append(b, v)
		}
	case *value.List:
		return appendArray(b, v.All(), depth+1)
	case *value.Set:
		return append(appendArray(append(b, `{"`+valuejson.SetKey+`":`...), v.All(), depth+2), '}')
	case *value.Map:
		b = append(b, '{')
		for k, e := range v.All() {
			b = append(encode(append(appendAsString(b, k), ':'), e, depth+1), ',')
		}
		return closeWith(b, '}')
	case *value.Record:
		if t := value.TypeOf(v); hasPlainNames(t) {
			b = appendString(append(b, `{"`+valuejson.RecordKey+`":[`...), "", t.Name)
			for _, name := range t.Fields {
				b = appendString(append(b, ','), "", name)
			}
			b = append(b, ']')
			for i, name := range t.Fields {
				b = encode(append(appendString(append(b, ','), "", name), ':'), v.At(i), depth+1)
			}
			return append(b, '}')
		}
	}
	return appendAsString(b, v)
}

func appendArray(b []byte, elems func(yield func(any) bool), depth int) []byte {
	b = append(b, '[')
	for e := range elems {
		b = append(encode(b, e, depth), ',')
	}
	return closeWith(b, ']')
}

// closeWith removes any trailing comma from b and appends the closing bracket.
func closeWith(b []byte, bracket byte) []byte {
	if b[len(b)-1] == ',' {
		b = b[:len(b)-1]
	}
	return append(b, bracket)
}

// hasPlainNames reports whether a record type's field names can be used unchanged as the keys of a JSON object.
func hasPlainNames(t *value.RecordType) bool {
	for i, name := range t.Fields {
		isTagged := strings.HasPrefix(name, valuejson.TagPrefix)
		if !utf8.ValidString(name) || isTagged || slices.Contains(t.Fields[:i], name) {
			return false
		}
	}
	return utf8.ValidString(t.Name)
}

// appendAsString appends any value as a JSON string. It is used for object keys, which must be strings.
func appendAsString(b []byte, v any) []byte {
	switch v := v.(type) {
	case string:
		switch {
		case !utf8.ValidString(v):
		case strings.HasPrefix(v, valuejson.TagPrefix):
			return appendString(b, valuejson.LiteralTag, v)
		default:
			return appendString(b, "", v)
		}
	case int64:
		return appendString(b, valuejson.TagPrefix+"L", strconv.FormatInt(v, 10))
	case float64:
		return appendString(b, valuejson.TagPrefix+"F", value.String(v))
	case uuid.UUID:
		return appendString(b, valuejson.TagPrefix+"U", v.String())
	case []byte:
		return append(base64.StdEncoding.AppendEncode(append(b, `"`+valuejson.TagPrefix+"Y"...), v), '"')
	}
	return appendExact(b, v)
}

func appendExact(b []byte, v any) []byte {
	return appendString(b, valuejson.TagPrefix+"X", strings.TrimPrefix(value.Exact(v), value.ExactPrefix))
}

// appendString appends tag+s to b as a JSON string. s must be valid UTF-8.
func appendString(b []byte, tag, s string) []byte {
	b = append(append(b, '"'), tag...)
	copied := 0
	for i, r := range s {
		if r >= ' ' && r <= '~' && r != '"' && r != '\\' || r > '~' && !value.IsControl(r) {
			continue
		}
		b, copied = append(b, s[copied:i]...), i+utf8.RuneLen(r)
		if at := strings.IndexRune("\"\\\n\r\t", r); at >= 0 {
			b = append(b, '\\', `"\nrt`[at])
		} else {
			b = fmt.Appendf(b, `\u%04x`, r) // four digits suffice: all control characters are below U+10000
		}
	}
	return append(append(b, s[copied:]...), '"')
}
