package rest

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

// decodeValue reads a value from a request's JSON.
func decodeValue(b []byte, form valuejson.Form) (any, error) {
	v, err := valuejson.Parse(b, form)
	if err != nil {
		return nil, badf("invalid value %s: %w", excerpt(b), err)
	}
	return v, nil
}

// excerpt returns the start of a request body, for use in an error message. The excerpt is quoted if it is empty or
// contains unprintable characters.
func excerpt(b []byte) string {
	s := value.Cut(string(b[:min(len(b), 4*value.Quoted)]), value.Quoted)
	if s == "" || strings.ContainsFunc(s, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }) {
		return strconv.Quote(s)
	}
	return s
}
