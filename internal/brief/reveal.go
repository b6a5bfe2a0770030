package brief

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Reveal replaces the characters that a terminal would hide, obey or draw like a space with Go's escape sequences. It
// keeps newlines and tabs. style, if not nil, is applied to each escape sequence.
func Reveal(text string, style func(...string) string) string {
	var b strings.Builder
	copied := 0
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRuneInString(text[at:])
		isInvalid := r == utf8.RuneError && size == 1
		if isInvalid || !isVisible(r, text[:at]) {
			escape := strings.Trim(strconv.Quote(text[at:at+size]), `"`)
			if style != nil {
				escape = style(escape)
			}
			b.WriteString(text[copied:at] + escape)
			copied = at + size
		}
		at += size
	}
	return b.String() + text[copied:]
}

func isVisible(r rune, before string) bool {
	const fullWidthSpace, nonJoiner, joiner = '\u3000', '\u200c', '\u200d'
	switch r {
	case '\n', '\t', fullWidthSpace:
		return true
	case nonJoiner, joiner: // they shape emoji and Persian or Indic letters, but have no effect on ASCII
		return before != "" && before[len(before)-1] >= utf8.RuneSelf
	}
	return unicode.IsPrint(r)
}

// needsQuotes matches the strings that a reader could take for another value.
var needsQuotes = regexp.MustCompile(strings.Join([]string{
	`^$|^\pZ|[\pZ\p{Cf}]$|\pZ\pZ|[\n\t]`, // easily missed white space, or a final joiner
	`^"|…$| · `,                          // seemingly quoted, shortened or followed by another value
	`^(nil|true|false|-?[\d.]+|[\da-f-]{36}|(#|\w*)[\[{].*[\]}])$`, // seemingly of another type
}, "|"))

// Unquoted is like Value, but prints a string without quotes if it cannot be misread that way. For example, it prints
// Jan 5, but "Jan  5".
func Unquoted(v any, w int) string {
	s, isString := v.(string)
	fits := isString && Prefix(s, w) == s
	if fits && Reveal(s, nil) == s && !needsQuotes.MatchString(s) {
		return s
	}
	return Value(v, w)
}
