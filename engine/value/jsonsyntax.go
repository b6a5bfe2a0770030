package value

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// CheckJSON checks that b is exactly one JSON value. Strings must be valid Unicode, and objects must not have duplicate
// keys. The error describes the mistake, with its line and column.
func CheckJSON(b []byte) error {
	if err := checkUnicode(b); err != nil {
		return err
	}
	if json.Valid(b) {
		return checkDuplicateKeys(b)
	}
	s := jsonScanner{text: b}
	switch context := s.value(0); {
	case context == jsonTooDeep:
		return ErrTooDeep
	case context != "" && s.pos < len(b):
		return syntaxError(b, s.pos, context)
	case context != "":
		return positioned(b, len(bytes.TrimRight(b, jsonSpace)), "unexpected end of JSON input at ", "")
	}
	rest := bytes.TrimLeftFunc(b[s.pos:], unicode.IsSpace)
	if len(rest) == 0 {
		return checkDuplicateKeys(b)
	}
	what := "unexpected data after the JSON value: " + Brief(string(bytes.TrimSpace(rest[:min(len(rest), 4*Quoted)])))
	return positioned(b, len(b)-len(rest), what+" at ", "; only one value is allowed")
}

const jsonSpace = " \t\r\n"

// checkDuplicateKeys returns an error if any object in b has the same key twice, because encoding/json would keep only
// the last value. b must be valid JSON.
func checkDuplicateKeys(b []byte) error {
	type key struct {
		text []byte
		at   int
	}
	keys := make([]key, 0, 16)  // the keys seen so far in all objects that are still open
	starts := make([]int, 0, 8) // for each enclosing object, the index of its first key in keys
	var last key                // the most recent string, with its quotes
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '"':
			at := i
			for i++; b[i] != '"'; i++ {
				if b[i] == '\\' {
					i++
				}
			}
			last = key{b[at : i+1], at}
		case ':':
			text := last.text[1 : len(last.text)-1]
			if bytes.IndexByte(text, '\\') >= 0 {
				var s string
				if err := json.Unmarshal(last.text, &s); err != nil {
					return err
				}
				text = []byte(s)
			}
			keys = append(keys, key{text, last.at})
		case '{':
			starts = append(starts, len(keys))
		case '}':
			start := starts[len(starts)-1]
			own := keys[start:]
			slices.SortFunc(own, func(x, y key) int { return cmp.Or(bytes.Compare(x.text, y.text), x.at-y.at) })
			for j := 1; j < len(own); j++ {
				if bytes.Equal(own[j-1].text, own[j].text) {
					return positioned(b, own[j].at, "duplicate key "+Brief(string(own[j].text))+" at ",
						": a key can appear only once in an object")
				}
			}
			keys, starts = keys[:start], starts[:len(starts)-1]
		}
	}
	return nil
}

// A SyntaxError is a mistake in a text. Line and Column start at 1, and columns count characters.
type SyntaxError struct {
	Line, Column  int64
	before, after string // the message around the position
}

func (e *SyntaxError) Error() string {
	return fmt.Sprintf("%sline %d, column %d%s", e.before, e.Line, e.Column, e.after)
}

// positioned returns a SyntaxError at b[i].
func positioned(b []byte, i int, before, after string) error {
	line := b[bytes.LastIndexByte(b[:i], '\n')+1 : i]
	return &SyntaxError{int64(1 + bytes.Count(b[:i], []byte("\n"))), int64(1 + utf8.RuneCount(line)), before, after}
}

// syntaxError returns the error for the invalid character at b[i], with a position and advice.
func syntaxError(b []byte, i int, context string) error {
	errorAt := func(i int, what, advice string) error {
		return positioned(b, i, what+" at ", ": "+advice)
	}
	r, _ := utf8.DecodeRune(b[i:])
	message := fmt.Sprintf("invalid character %q %s", r, context)
	before := bytes.TrimRight(b[:i], jsonSpace)
	start, word := wordAt(b, i)
	switch {
	case context == inJSONString:
		return errorAt(i, message, "close the string, or write the character as an escape sequence")
	case context == inJSONEscape, context == inJSONHex:
		return errorAt(i, message, `write a backslash as \\`)
	case bytes.HasPrefix(b[i:], []byte("```")), bytes.HasPrefix(b[i:], []byte("~~~")):
		return errorAt(i, "Markdown code fence", "remove the fences around the JSON")
	case r == '\'':
		return errorAt(i, "single quote", "JSON strings need double quotes")
	case (r == ']' || r == '}') && bytes.HasSuffix(before, []byte(",")):
		return errorAt(len(before)-1, "trailing comma", "remove it")
	case bytes.HasPrefix(b[i:], []byte("//")), bytes.HasPrefix(b[i:], []byte("/*")):
		return errorAt(i, "comment", "JSON does not allow comments")
	case context == beforeJSONKey:
		return errorAt(i, message, "keys need double quotes")
	}
	switch strings.ToLower(strings.TrimLeft(word, "+-")) {
	case "nan", "inf", "infinity":
		return errorAt(start, "invalid number "+word, "JSON numbers must be finite")
	case "true", "false", "null", "none", "nil", "undefined":
		if !json.Valid([]byte(word)) {
			return errorAt(start, "invalid literal "+word, "JSON has only true, false and null")
		}
	}
	return positioned(b, i, message+" at ", "")
}

// wordAt returns the word that contains b[i] or ends just before it, and the index where that word starts. A word
// consists of ASCII letters, '+' and '-'.
func wordAt(b []byte, i int) (start int, word string) {
	inWord := func(r rune) bool { return r < utf8.RuneSelf && unicode.IsLetter(r) || r == '+' || r == '-' }
	start = len(bytes.TrimRightFunc(b[:i], inWord))
	return start, string(b[start : len(b)-len(bytes.TrimLeftFunc(b[i:], inWord))])
}

// checkUnicode returns an error for the first invalid UTF-8 sequence or unpaired surrogate in b.
// encoding/json would silently replace it with U+FFFD.
func checkUnicode(b []byte) error {
	if utf8.Valid(b) && !bytes.Contains(b, []byte(`\u`)) {
		return nil
	}
	for i := 0; i < len(b); {
		switch c := b[i]; {
		case c == '\\' && utf16.IsSurrogate(escapedRune(b[i:])):
			const escapeLen = len(`\ud83d`)
			high, low := escapedRune(b[i:]), escapedRune(b[min(i+escapeLen, len(b)):])
			if utf16.DecodeRune(high, low) == unicode.ReplacementChar {
				return positioned(b, i, fmt.Sprintf("unpaired surrogate %s at byte %d, ", b[i:i+escapeLen], i), "")
			}
			i += 2 * escapeLen
		case c == '\\':
			i += 2 // skip the backslash and the character after it
		case c < utf8.RuneSelf:
			i++
		default:
			r, n := utf8.DecodeRune(b[i:])
			if r == utf8.RuneError && n == 1 {
				return positioned(b, i, fmt.Sprintf("invalid UTF-8 at byte %d (0x%x), ", i, c), "")
			}
			i += n
		}
	}
	return nil
}

// escapedRune decodes the \uXXXX escape at the start of b, or returns -1.
func escapedRune(b []byte) rune {
	if len(b) < 6 || b[1] != 'u' || b[0] != '\\' {
		return -1
	}
	n, err := strconv.ParseUint(string(b[2:6]), 16, 16)
	if err != nil {
		return -1
	}
	return rune(n)
}
