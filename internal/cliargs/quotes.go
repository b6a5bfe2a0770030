package cliargs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

var shellSafe = regexp.MustCompile(`^[\w./:@%+,-]+$`)

// Quote quotes an argument for a shell, if necessary.
func Quote(arg string) string {
	if shellSafe.MatchString(arg) {
		return arg
	}
	return "'" + strings.ReplaceAll(arg, "'", `'\''`) + "'"
}

// quoteString quotes text twice: as a string literal, and then for a shell. For example, abc becomes '"abc"'.
func quoteString(text string) string { return Quote(value.String(text)) }

var word = regexp.MustCompile(`^[\pL_][\pL\d_]*`)

// missingQuotesError returns an error with a suggested fix if the shell seems to have stripped an argument's quotes,
// turning Key("a") into Key(a). It returns nil unless every problem is an undeclared name.
//
// wrapKey builds the fix for a name outside all brackets, such as Key("alice") for alice. If wrapKey is nil, such a
// name does not count as a quoting mistake.
func missingQuotesError(what, text string, problems []interp.Problem, wrapKey func(key string) string) error {
	if strings.ContainsAny(text, "\"\n") {
		return nil
	}
	for _, p := range slices.Backward(problems) {
		if !p.Unknown || p.Line != 1 || p.Col > len(text) {
			return nil
		}
		before, rest := text[:p.Col-1], text[p.Col-1:]
		name := word.FindString(rest)
		key := formatKey(name)
		if bracketDepth(before) == 0 {
			if wrapKey == nil {
				return nil
			}
			key = wrapKey(key)
		}
		text = before + key + rest[len(name):]
	}
	return fmt.Errorf("%s: a string is missing its double quotes. The shell removes double quotes unless you put the "+
		"whole argument in single quotes, as in %s", what, Quote(text))
}

// bracketDepth returns the number of unclosed brackets in text, which must contain no string
// literals.
func bracketDepth(text string) (n int) {
	for _, c := range text {
		switch {
		case strings.ContainsRune("([{", c):
			n++
		case strings.ContainsRune(")]}", c):
			n--
		}
	}
	return n
}

// formatKey formats a key for use in a path. It quotes everything except numbers and UUIDs.
func formatKey(key string) string {
	_, err := strconv.ParseFloat(key, 64)
	if err == nil || uuidVarName.MatchString(key) {
		return key
	}
	if with, vars := declareUUIDs(key); vars != "" && uuidVarName.FindString(with) == with {
		return key
	}
	return strconv.Quote(key)
}
