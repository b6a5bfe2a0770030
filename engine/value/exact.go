package value

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
)

// ExactPrefix is the prefix of every string that Exact returns. Neither JSON nor a Go expression can start with it.
const ExactPrefix = "exact:"

// Exact formats v without loss, so that ParseExact can restore it. For example:
//
//	exact:bank.Deposit{account: "ann", amount: 20.0, tags: #{1 2}}
//
// The format differs from that of String in three ways:
//   - It starts with ExactPrefix.
//   - Record types include their package name.
//   - Type and field names are quoted if they contain special characters.
func Exact(v any) string { return string(appendValue([]byte(ExactPrefix), v, math.MaxInt, true)) }

// ParseExact parses a string that was produced by [Exact].
func ParseExact(s string) (any, error) {
	p := parser{rest: s, exact: true}
	if p.took(ExactPrefix) {
		if v, ok := p.value(0); ok && p.rest == "" {
			return v, nil
		}
	}
	return nil, fmt.Errorf("%w %v", ErrParse, ErrorAt([]byte(s), len(s)-len(p.rest), "at or before ", ""))
}

// appendName appends the name of a record type or field. If exact is true, it quotes a name that is empty or has
// characters other than letters, digits, underscores and dots.
func appendName(b []byte, name string, exact bool) []byte {
	special := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' && r != '.' }
	if exact && (name == "" || strings.ContainsFunc(name, special)) {
		return strconv.AppendQuote(b, name)
	}
	return append(b, name...)
}
