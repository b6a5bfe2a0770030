package value

import (
	"fmt"
	"strings"
)

// A jsonScanner finds the first syntax error in a JSON text. The errors of encoding/json cannot be used for this,
// because their offsets and wording differ between Go versions.
//
// The methods that scan a part of the grammar return "" on success. Otherwise they describe the context of the error,
// and leave pos at the invalid character or at the end of the text.
type jsonScanner struct {
	text []byte
	pos  int
}

// The contexts that syntaxError has advice for.
const (
	inJSONString  = "in string literal"
	inJSONEscape  = "in string escape code"
	inJSONHex     = `in \u hexadecimal character escape`
	beforeJSONKey = "looking for beginning of object key string"
	jsonTooDeep   = "too deep"
)

// maxJSONDepth is the nesting limit of encoding/json.
const maxJSONDepth = 10000

// accept consumes the next byte if it is one of chars.
func (s *jsonScanner) accept(chars string) bool {
	if s.pos == len(s.text) || strings.IndexByte(chars, s.text[s.pos]) < 0 {
		return false
	}
	s.pos++
	return true
}

// acceptRun consumes a sequence of chars, and reports whether there was any.
func (s *jsonScanner) acceptRun(chars string) (found bool) {
	for s.accept(chars) {
		found = true
	}
	return found
}

// token is like accept, but first skips white space.
func (s *jsonScanner) token(chars string) bool {
	s.acceptRun(jsonSpace)
	return s.accept(chars)
}

func (s *jsonScanner) value(depth int) string {
	switch {
	case s.token(`"`):
		return s.restOfString()
	case s.accept("["):
		return s.elements(depth+1, s.value, "]", "after array element")
	case s.accept("{"):
		return s.elements(depth+1, s.member, "}", "after object key:value pair")
	}
	for _, word := range []string{"true", "false", "null"} {
		if !s.accept(word[:1]) {
			continue
		}
		for _, c := range word[1:] {
			if !s.accept(string(c)) {
				return fmt.Sprintf("in literal %s (expecting %q)", word, c)
			}
		}
		return ""
	}
	return s.number()
}

// elements scans the rest of an array or object.
func (s *jsonScanner) elements(depth int, element func(depth int) string, closer, afterElement string) string {
	if depth > maxJSONDepth {
		return jsonTooDeep
	}
	for first := true; !s.token(closer); first = false {
		if !first && !s.accept(",") {
			return afterElement
		}
		if context := element(depth); context != "" {
			return context
		}
	}
	return ""
}

func (s *jsonScanner) member(depth int) string {
	if !s.token(`"`) {
		return beforeJSONKey
	}
	if context := s.restOfString(); context != "" {
		return context
	}
	if !s.token(":") {
		return "after object key"
	}
	return s.value(depth)
}

func (s *jsonScanner) restOfString() string {
	for !s.accept(`"`) {
		switch {
		case s.pos == len(s.text) || s.text[s.pos] < ' ':
			return inJSONString
		case !s.accept(`\`):
			s.pos++
		case s.accept("u"):
			for range 4 {
				if !s.accept("0123456789abcdefABCDEF") {
					return inJSONHex
				}
			}
		case !s.accept(`"\/bfnrt`):
			return inJSONEscape
		}
	}
	return ""
}

func (s *jsonScanner) number() string {
	const digits = "0123456789"
	context := "looking for beginning of value"
	if s.accept("-") {
		context = "in numeric literal"
	}
	if !s.accept("0") && !s.acceptRun(digits) {
		return context
	}
	if s.accept(".") && !s.acceptRun(digits) {
		return "after decimal point in numeric literal"
	}
	if s.accept("eE") {
		if s.accept("+-"); !s.acceptRun(digits) {
			return "in exponent of numeric literal"
		}
	}
	return ""
}
