package valuejson

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Space lists the characters that JSON treats as white space.
const Space = " \t\r\n"

// Check returns the first mistake in a text that should be exactly one JSON value, or nil.
func Check(b []byte) error {
	d := jsontext.NewDecoder(bytes.NewBuffer(b))
	_, err := d.ReadValue()
	if err == nil {
		return CheckEnd(b, int(d.InputOffset()))
	}
	e, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok || errors.Is(err, io.ErrUnexpectedEOF) {
		return value.ErrorAt(b, len(bytes.TrimRight(b, Space)), "unexpected end of JSON input at ", "")
	}
	i, message := int(e.ByteOffset), e.Err.Error()
	switch r, size := utf8.DecodeRune(b[i:]); {
	case errors.Is(err, jsontext.ErrDuplicateName):
		return value.ErrorAt(b, i, "duplicate key "+value.Brief(e.JSONPointer.LastToken())+" at ",
			": a key can appear only once in an object")
	case r == utf8.RuneError && size == 1:
		return value.ErrorAt(b, i, fmt.Sprintf("invalid UTF-8 at byte %d (%#x), ", i, b[i]), "")
	case strings.Contains(message, "surrogate"):
		return value.ErrorAt(b, i, fmt.Sprintf("unpaired surrogate %.6s at byte %d, ", b[i:], i), "")
	case strings.Contains(message, "max depth"):
		return value.ErrTooDeep
	}
	return withAdvice(b, i, message)
}

// CheckEnd returns an error if anything but white space follows the value in b[:length].
func CheckEnd(b []byte, length int) error {
	rest := bytes.TrimLeftFunc(b[length:], unicode.IsSpace)
	if len(rest) == 0 {
		return nil
	}
	found := value.Brief(string(bytes.TrimSpace(rest[:min(len(rest), 4*value.Quoted)])))
	return value.ErrorAt(b, len(b)-len(rest), "unexpected data after the JSON value: "+found+" at ",
		"; only one value is allowed")
}

// escapeStart matches the valid part of an invalid escape sequence.
var escapeStart = regexp.MustCompile(`^\\(u[[:xdigit:]]{0,3})?`)

// withAdvice returns the error for the invalid character at b[i], about which jsontext has given a message.
func withAdvice(b []byte, i int, message string) error {
	errorAt := func(i int, what, advice string) error {
		return value.ErrorAt(b, i, what+" at ", ": "+advice)
	}
	withoutExpected, _, _ := strings.Cut(message, " (expecting")
	before := bytes.TrimRight(b[:i], Space)
	start, word := wordAt(b, i)
	switch {
	case strings.Contains(message, "escape sequence"):
		return errorAt(i+len(escapeStart.Find(b[i:])), message, `write a backslash as \\`)
	case strings.Contains(message, " in string"):
		return errorAt(i, withoutExpected, "close the string, or write the character as an escape sequence")
	case bytes.HasPrefix(b[i:], []byte("```")), bytes.HasPrefix(b[i:], []byte("~~~")):
		return errorAt(i, "Markdown code fence", "remove the fences around the JSON")
	case b[i] == '\'':
		return errorAt(i, "single quote", "JSON strings need double quotes")
	case (b[i] == ']' || b[i] == '}') && bytes.HasSuffix(before, []byte(",")):
		return errorAt(len(before)-1, "trailing comma", "remove it")
	case bytes.HasPrefix(b[i:], []byte("//")), bytes.HasPrefix(b[i:], []byte("/*")):
		return errorAt(i, "comment", "JSON does not allow comments")
	case strings.Contains(message, "at start of string"):
		return errorAt(i, withoutExpected, "keys need double quotes")
	}
	switch strings.ToLower(strings.TrimLeft(word, "+-")) {
	case "nan", "inf", "infinity":
		return errorAt(start, "invalid number "+word, "JSON numbers must be finite")
	case "true", "false", "null", "none", "nil", "undefined":
		if !jsontext.Value(word).IsValid() {
			return errorAt(start, "invalid literal "+word, "JSON has only true, false and null")
		}
	}
	return value.ErrorAt(b, i, message+" at ", "")
}

// wordAt returns the word that contains b[i] or ends just before it, and the index where that word starts. A word
// consists of ASCII letters, '+' and '-'.
func wordAt(b []byte, i int) (start int, word string) {
	inWord := func(r rune) bool { return r < utf8.RuneSelf && unicode.IsLetter(r) || r == '+' || r == '-' }
	start = len(bytes.TrimRightFunc(b[:i], inWord))
	return start, string(b[start : len(b)-len(bytes.TrimLeftFunc(b[i:], inWord))])
}
