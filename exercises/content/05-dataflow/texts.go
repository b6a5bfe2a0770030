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

var quotedName = regexp.MustCompile(`^"[a-zA-Z]\w*"$`)

// signMissing explains an error in which an operation rejected a string that looks like a name, such as "n" for "*n".
// For any other error, signMissing returns "".
func signMissing(err error) string {
	name := grade.Inspect(err, "wrong-type").Value
	if !quotedName.MatchString(name) {
		return ""
	}
	return "Without a * prefix, " + name + " is a string, not a variable. Error: " + err.Error()
}
