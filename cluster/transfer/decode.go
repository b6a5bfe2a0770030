package transfer

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Decode reads a value from tagged JSON. In this format, a type that JSON lacks is written as a string that starts with
// a tag. For example, "#__L5" is the integer 5. All tags begin with #__, and object keys can be tagged too.
func Decode(b []byte) (any, error) {
	v, err := value.FromJSON(b)
	if err != nil || !mayHaveTags(b) {
		return v, err
	}
	return Untag(v)
}

func mayHaveTags(b []byte) bool {
	return bytes.Contains(b, []byte(tagPrefix)) || bytes.Contains(b, []byte(`\u00`))
}

// Untag replaces the tagged strings and objects in v with the values that they represent. For example, the string
// "#__L5" becomes the integer 5. v must come from value.FromJSON.
func Untag(v any) (any, error) {
	switch v := v.(type) {
	case string:
		return untagString(v)
	case *value.List:
		out, err := UntagAll(value.ElemsOf(v))
		return value.NewList(out...), err
	case *value.Map:
		switch {
		case v.Has(recordKey):
			return untagRecord(v)
		case v.Has(setKey):
			elems, err := untagElements(v, setKey)
			return value.NewSet(elems...), err
		case v.Has(listKey):
			elems, err := untagElements(v, listKey)
			return value.NewList(elems...), err
		}
		out, err := UntagAll(slices.Collect(value.Children(v)))
		if err != nil {
			return nil, err
		}
		if m := value.MapOf(out...); m.Len() == v.Len() {
			return m, nil
		}
		return nil, fmt.Errorf("two keys of an object decode to the same key, %s: remove one of "+
			"them", value.Brief(repeatedKey(out)))
	}
	return v, nil
}

func untagElements(m *value.Map, key string) ([]any, error) {
	v, _ := m.Get(key)
	elems, ok := v.(*value.List)
	if !ok || m.Len() != 1 {
		return nil, fmt.Errorf("%[1]s must be the only key of its object, and its value must be an array, as in "+
			"{%[1]q: [1, 2]}", key)
	}
	return UntagAll(value.ElemsOf(elems))
}

func untagRecord(m *value.Map) (any, error) {
	v, _ := m.Get(recordKey)
	var names []string // the type name, followed by the field names
	head, ok := v.(*value.List)
	if ok {
		for e := range head.All() {
			name, isString := e.(string)
			names, ok = append(names, name), ok && isString
		}
	}
	if !ok || len(names) == 0 {
		return nil, fmt.Errorf(`%[1]s must list the name of a type and the names of its fields, as in `+
			`{%[1]q: ["bank.Deposit", "cents"], "cents": 5}`, recordKey)
	}
	fields := names[1:]
	vals := make([]any, len(fields))
	for i, name := range fields {
		if name == recordKey || slices.Contains(fields[:i], name) {
			return nil, fmt.Errorf("%s has the name %s twice: remove one of them", recordKey, value.Brief(name))
		}
		if vals[i], ok = m.Get(name); !ok {
			return nil, fmt.Errorf("%s lists the field %s, but the object has no such key", recordKey, value.Brief(name))
		}
	}
	for k := range m.All() {
		if name, _ := k.(string); m.Len() != len(names) && name != recordKey && !slices.Contains(fields, name) {
			return nil, fmt.Errorf("the object has the key %s, but %s does not list it", value.Brief(k), recordKey)
		}
	}
	vals, err := UntagAll(vals)
	if err != nil {
		return nil, err
	}
	return value.NewRecord(value.RecordTypeOf(names[0], fields...), vals...), nil
}

// repeatedKey returns the first key that occurs twice in a list of alternating keys and values.
func repeatedKey(kvs []any) any {
	seen := map[string]bool{}
	for i := 0; i < len(kvs); i += 2 {
		k := value.String(kvs[i])
		if seen[k] {
			return kvs[i]
		}
		seen[k] = true
	}
	return nil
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

const (
	// tagPrefix starts every tag. A tag is a marker in a JSON string that specifies a value's type. For example,
	// "#__L5" is the integer 5.
	tagPrefix = "#__"
	// FunctionTag is the prefix that marks a string as a function name. It is allowed only in a path, not in a value.
	FunctionTag = tagPrefix + "f"
	// literalTag escapes a string that happens to start with tagPrefix. For example, "#__K#__L5" is the string "#__L5".
	literalTag = tagPrefix + "K"

	// An object with one of these keys is decoded as a record, a Set or a List instead of a Map.
	recordKey = tagPrefix + "record"
	setKey    = tagPrefix + "set"
	listKey   = tagPrefix + "list"
)

// In Rama's JSON encoding, a letter gives an integer's type: "#__L5" is the Long 5. intTagBits holds the size of each
// type in bits. The size only limits the valid range; every integer is decoded as an int64.
var intTagBits = map[byte]int{'L': 64, 'S': 16, 'B': 8}

// untagString decodes a tagged string, which starts with tagPrefix ("#__"). It returns any other string unchanged.
func untagString(text string) (any, error) {
	rest, ok := strings.CutPrefix(text, tagPrefix)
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
	return nil, fmt.Errorf("%s: %s; to send it as a plain string, write %q", value.Cut(text, value.Quoted), reason,
		value.Cut(literalTag+text, value.Quoted))
}
