package rest

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// read reads a value from JSON. Texts that begin with #__ are what JSON has no form for: #__L5 is a Long, as 5 is.
func read(b []byte) (any, error) {
	v, err := value.FromJSON(b)
	if err == nil {
		v, err = special(v)
	}
	if err != nil {
		return nil, badf("invalid value %s: %w", shown(b), err)
	}
	return v, nil
}

func special(v any) (any, error) {
	switch v := v.(type) {
	case string:
		return meant(v)
	case *value.List:
		out, err := specials(value.ElemsOf(v))
		return value.NewList(out...), err
	case *value.Map:
		var out []any
		for k, e := range v.All() {
			out = append(out, k, e)
		}
		out, err := specials(out)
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

func specials(vs []any) ([]any, error) {
	out := make([]any, len(vs))
	for i, v := range vs {
		var err error
		if out[i], err = special(v); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// sign begins the texts that stand for something else, functionSign the names of functions, and asText the texts that
// are meant as they go on.
const (
	sign         = "#__"
	functionSign = sign + "f"
	asText       = sign + "K"
)

// bits are those of the whole numbers that Rama tells apart. Here there is one kind of them, and one of others.
var bits = map[byte]int{'L': 64, 'S': 16, 'B': 8}

// meant is a text, or what one that begins with #__ stands for.
func meant(text string) (any, error) {
	rest, ok := strings.CutPrefix(text, sign)
	if !ok || rest == "" {
		return text, nil
	}
	kind, of := rest[0], rest[1:]
	why := "#__ must be followed by L, S, B, F, C, K or f"
	switch kind {
	case 'L', 'S', 'B':
		n, err := strconv.ParseInt(of, 10, bits[kind])
		if err == nil {
			return n, nil
		}
		most := uint64(1) << (bits[kind] - 1)
		why = fmt.Sprintf("#__%c must be followed by an integer from -%d to %d", kind, most, most-1)
	case 'F':
		n, err := strconv.ParseFloat(of, 64)
		if err == nil {
			return n, nil
		}
		why = "#__F must be followed by a number"
	case 'C':
		if utf8.RuneCountInString(of) == 1 {
			return of, nil
		}
		why = "#__C must be followed by exactly one character"
	case 'K':
		return of, nil
	case 'f':
		why = "functions are allowed only in paths"
	}
	return nil, fmt.Errorf("%s: %s; to send it as a plain string, write %q", value.Cut(text, value.Quoted), why,
		value.Cut(asText+text, value.Quoted))
}

// shown is the beginning of a body: as it is, when that can be read.
func shown(b []byte) string {
	s := value.Cut(string(b[:min(len(b), 4*value.Quoted)]), value.Quoted)
	if s == "" || strings.ContainsFunc(s, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }) {
		return strconv.Quote(s)
	}
	return s
}
