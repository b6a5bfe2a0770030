package value

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// IsControl reports whether r can control a terminal or disguise nearby text. This covers the C0 and C1 controls, DEL,
// the bidirectional controls, and the line and paragraph separators.
func IsControl(r rune) bool {
	return unicode.IsControl(r) || r > unicode.MaxLatin1 && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// Escape replaces control characters and invalid UTF-8 with Go's escape sequences, so the result is one line that is
// safe to print. All other characters are unchanged.
func Escape(s string) string { return escape(s, "") }

// EscapeLines is Escape for text of several lines: it keeps newlines and tabs.
func EscapeLines(s string) string { return escape(s, "\n\t") }

func escape(s, keep string) string {
	var b strings.Builder
	copied := 0
	for i := 0; i < len(s); {
		r, n := utf8.DecodeRuneInString(s[i:])
		if r == utf8.RuneError && n == 1 || IsControl(r) && !strings.ContainsRune(keep, r) {
			quoted := strconv.Quote(s[i : i+n])
			b.WriteString(s[copied:i])
			b.WriteString(quoted[1 : len(quoted)-1])
			copied = i + n
		}
		i += n
	}
	if copied == 0 {
		return s
	}
	return b.String() + s[copied:]
}

// Printable is like Text, but its result is safe to print on a terminal: a string that contains control characters or
// invalid UTF-8 is quoted and escaped.
func Printable(v any) string {
	if s, ok := v.(string); ok && Escape(s) == s {
		return s
	}
	// Type names and field names can contain control characters, which String(v) leaves unescaped.
	return Escape(String(v))
}
