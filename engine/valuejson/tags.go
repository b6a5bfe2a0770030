package valuejson

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

const (
	// TagPrefix starts every tag. A tag is a marker in a JSON string that specifies a value's type. For example,
	// "#__L5" is the integer 5.
	TagPrefix = "#__"
	// FunctionTag is the prefix that marks a string as a function name. It is allowed only in a path, not in a value.
	FunctionTag = TagPrefix + "f"
	// LiteralTag escapes a string that happens to start with TagPrefix. For example, "#__K#__L5" is the string "#__L5".
	LiteralTag = TagPrefix + "K"

	// An object with one of these keys is decoded as a record, a Set or a List instead of a Map.
	RecordKey = TagPrefix + "record"
	SetKey    = TagPrefix + "set"
	ListKey   = TagPrefix + "list"
)

// A TagError is a mistake in the use of tags. Plain would accept the text.
type TagError struct{ error }

func tagErrorf(format string, args ...any) error { return TagError{fmt.Errorf(format, args...)} }

// Untag converts a result of Plain to the value that Tagged would have returned.
func Untag(v any) (any, error) {
	switch v := v.(type) {
	case string:
		return untagString(v)
	case *value.List:
		elems, err := UntagAll(value.ElemsOf(v))
		return value.NewList(elems...), err
	case *value.Map:
		var entries []value.Entry
		for k, e := range v.All() {
			var err error
			if k == RecordKey {
				e, err = recordTypeOf(e)
			} else {
				e, err = Untag(e)
			}
			if err != nil {
				return nil, err
			}
			entries = append(entries, value.Entry{K: k, V: e})
		}
		return untagObject(entries)
	}
	return v, nil
}

// UntagAll calls Untag for each value.
func UntagAll(vs []any) ([]any, error) {
	out := make([]any, len(vs))
	for i, v := range vs {
		var err error
		if out[i], err = Untag(v); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// untagObject returns the value of a JSON object. The keys of the entries still have their tags, and the values do not.
// The value at RecordKey is a *value.RecordType.
func untagObject(entries []value.Entry) (any, error) {
	if i := indexOf(entries, RecordKey); i >= 0 {
		return untagRecord(entries[i].V.(*value.RecordType), entries)
	}
	if i := max(indexOf(entries, SetKey), indexOf(entries, ListKey)); i >= 0 {
		list, ok := entries[i].V.(*value.List)
		switch key := entries[i].K; {
		case !ok || len(entries) != 1:
			return nil, tagErrorf("%[1]s must be the only key of its object, and its value must be an array, as in "+
				"{%[1]q: [1, 2]}", key)
		case key == SetKey:
			return value.NewSet(value.ElemsOf(list)...), nil
		}
		return list, nil
	}
	untagged := make([]value.Entry, len(entries))
	for i, e := range entries {
		key, err := untagString(e.K.(string))
		if err != nil {
			return nil, err
		}
		untagged[i] = value.Entry{K: key, V: e.V}
	}
	slices.SortFunc(untagged, func(a, b value.Entry) int { return value.Compare(a.K, b.K) })
	for i := 1; i < len(untagged); i++ {
		if key := untagged[i].K; value.Compare(untagged[i-1].K, key) == 0 {
			return nil, tagErrorf("two keys of an object decode to the same key, %s: remove one of them", value.Brief(key))
		}
	}
	return value.NewMap(untagged...), nil
}

func indexOf(entries []value.Entry, key string) int {
	return slices.IndexFunc(entries, func(e value.Entry) bool { return e.K.(string) == key })
}

// recordTypeOf returns the type that the value at a RecordKey describes.
func recordTypeOf(v any) (*value.RecordType, error) {
	var names []string // the type name, followed by the field names
	head, ok := v.(*value.List)
	if ok {
		for e := range head.All() {
			name, isString := e.(string)
			names, ok = append(names, name), ok && isString
		}
	}
	if !ok || len(names) == 0 {
		return nil, tagErrorf(`%[1]s must list the name of a type and the names of its fields, as in `+
			`{%[1]q: ["bank.Deposit", "cents"], "cents": 5}`, RecordKey)
	}
	fields := names[1:]
	for i, name := range fields {
		if name == RecordKey || slices.Contains(fields[:i], name) {
			return nil, tagErrorf("%s has the name %s twice: remove one of them", RecordKey, value.Brief(name))
		}
	}
	return value.RecordTypeOf(names[0], fields...), nil
}

func untagRecord(t *value.RecordType, entries []value.Entry) (any, error) {
	vals := make([]any, len(t.Fields))
	for i, name := range t.Fields {
		at := i + 1 // where an export writes the field
		if at >= len(entries) || entries[at].K.(string) != name {
			at = indexOf(entries, name)
		}
		if at < 0 {
			return nil, tagErrorf("%s lists the field %s, but the object has no such key", RecordKey, value.Brief(name))
		}
		vals[i] = entries[at].V
	}
	for _, e := range entries {
		if name := e.K.(string); len(entries) != len(vals)+1 && name != RecordKey && t.Index(name) < 0 {
			return nil, tagErrorf("the object has the key %s, but %s does not list it", value.Brief(name), RecordKey)
		}
	}
	return value.NewRecord(t, vals...), nil
}

// In Rama's JSON encoding, a letter gives an integer's type: "#__L5" is the Long 5. intTagBits holds the size of each
// type in bits. The size only limits the valid range; every integer is decoded as an int64.
var intTagBits = map[byte]int{'L': 64, 'S': 16, 'B': 8}

// untagString decodes a tagged string, which starts with TagPrefix ("#__"). It returns any other string unchanged.
func untagString(text string) (any, error) {
	rest, ok := strings.CutPrefix(text, TagPrefix)
	if !ok || rest == "" {
		return text, nil
	}
	kind, payload := rest[0], rest[1:]
	reason := "#__ must be followed by L, S, B, F, C, K, U, Y, X or f"
	switch kind {
	case 'L', 'S', 'B':
		n, err := strconv.ParseInt(payload, 10, intTagBits[kind])
		if err == nil {
			return n, nil
		}
		limit := uint64(1) << (intTagBits[kind] - 1)
		reason = fmt.Sprintf("#__%c must be followed by an integer from -%d to %d", kind, limit, limit-1)
	case 'F':
		n, err := strconv.ParseFloat(payload, 64)
		if err == nil {
			return n, nil
		}
		reason = "#__F must be followed by a number"
	case 'C':
		if utf8.RuneCountInString(payload) == 1 {
			return payload, nil
		}
		reason = "#__C must be followed by exactly one character"
	case 'K':
		return payload, nil
	case 'U':
		id, err := uuid.Parse(payload)
		if err == nil {
			return id, nil
		}
		reason = "#__U must be followed by a UUID"
	case 'Y':
		b, err := base64.StdEncoding.DecodeString(payload)
		if err == nil {
			return b, nil
		}
		reason = "#__Y must be followed by bytes in base64"
	case 'X':
		v, err := value.ParseExact(value.ExactPrefix + payload)
		if err == nil {
			return v, nil
		}
		reason = "#__X must be followed by a value in the exact notation"
	case 'f':
		reason = "functions are allowed only in paths"
	}
	return nil, tagErrorf("%s: %s; to send it as a plain string, write %q", value.Cut(text, value.Quoted), reason,
		value.Cut(LiteralTag+text, value.Quoted))
}
