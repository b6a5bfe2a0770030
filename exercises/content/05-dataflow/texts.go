//go:build exercise

package main

import (
	"regexp"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// The shown function formats v for a message to the learner. It puts strings in quotes.
func shown(v any) any {
	if s, ok := v.(string); ok {
		return strconv.Quote(s)
	}
	return Value(v)
}

var quotedWord = regexp.MustCompile(`^"(\w+)"$`)

// signMissing explains an error in which an operation got a string instead of a number. The usual cause is a variable
// name without its * prefix, such as "n" for "*n". For any other error, signMissing returns "".
func signMissing(err error) string {
	m := quotedWord.FindStringSubmatch(grade.Inspect(err).Value)
	if m == nil {
		return ""
	}
	return `An operation expected a number but got the string "` + m[1] + `". A ` +
		"variable name needs its * prefix. Error: " + err.Error()
}
