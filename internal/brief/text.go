package brief

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/width"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

const ellipsis = "…"

// Text returns the beginning of a text that is not a value, such as code or an error message, in w cells.
func Text(s string, w int) string { return excerpt{}.from(s, 0, w) }

// TextPair returns the parts of two texts around their first difference, each in w cells.
func TextPair(a, b string, w int) (string, string) {
	x, y := excerpt{}.pair(a, b, w)
	if a != b && LookAlike(x, y) {
		return excerpt{escaped: true}.pair(a, b, w)
	}
	return x, y
}

// CommonPrefix returns the length in bytes of the characters with which both texts start.
func CommonPrefix(a, b string) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	// The difference may be within a character, so the last bytes are compared again.
	for start := n - 1; start >= max(0, n-utf8.UTFMax); start-- {
		if utf8.RuneStart(a[start]) {
			n = start
			break
		}
	}
	for n < min(len(a), len(b)) {
		_, sizeA := utf8.DecodeRuneInString(a[n:])
		_, sizeB := utf8.DecodeRuneInString(b[n:])
		if a[n:n+sizeA] != b[n:n+sizeB] {
			break
		}
		n += sizeA
	}
	return n
}

// An excerpt prints a part of a string.
type excerpt struct {
	quote   string // `"` for a value, and "" for other text
	escaped bool   // set to escape repeated spaces and everything but ASCII
}

// char prints the character at an offset, and returns its size in s.
func (e excerpt) char(s string, at int) (text string, size int) {
	r, size := utf8.DecodeRuneInString(s[at:])
	text = s[at : at+size]
	isSpecial := r == '"' && e.quote != "" || r == '\\'
	switch {
	case e.escaped && r == ' ' && (strings.HasSuffix(s[:at], " ") || at+size == len(s)):
		return `\x20`, size
	case ' ' <= r && r <= '~' && !isSpecial:
		return text, size
	case e.escaped:
		text = strconv.QuoteToASCII(text)
	case e.quote != "":
		text = strconv.Quote(text)
	default:
		return value.Escape(text), size
	}
	return text[1 : len(text)-1], size
}

// take prints as many characters from an offset as fit in w cells, and returns the offset after them.
func (e excerpt) take(s string, at, w int) (text string, end int) {
	var b strings.Builder
	for at < len(s) {
		char, size := e.char(s, at)
		w -= Cells(char)
		if w < 0 {
			break
		}
		b.WriteString(char)
		at += size
	}
	return b.String(), at
}

// from prints s from an offset in w cells, including quotes and marks.
func (e excerpt) from(s string, start, w int) string {
	open := e.quote
	if start > 0 {
		open = ellipsis + e.quote
	}
	w -= Cells(open + e.quote)
	if text, end := e.take(s, start, w); end == len(s) && w >= 0 {
		return open + text + e.quote
	}
	if text, end := e.take(s, start, w-1); end > start {
		return open + text + e.quote + ellipsis
	}
	return ellipsis
}

// pair prints two strings from the same offset, so that each shows the first difference in w cells.
func (e excerpt) pair(a, b string, w int) (string, string) {
	start := CommonPrefix(a, b)
	if a == b {
		start = 0
	}
	// The difference and what follows it get up to half of the width. The context before it gets the rest.
	after := max(w/2, len(`\U0010ffff`))
	restA, _ := e.take(a, start, after)
	restB, _ := e.take(b, start, after)
	room := w - max(Cells(restA), Cells(restB)) - 2*Cells(e.quote+ellipsis)
	for start > 0 {
		_, size := utf8.DecodeLastRuneInString(a[:start])
		charA, _ := e.char(a, start-size)
		charB, _ := e.char(b, start-size)
		room -= max(Cells(charA), Cells(charB))
		if room < 0 {
			break
		}
		start -= size
	}
	return e.from(a, start, w), e.from(b, start, w)
}

// Cells returns an upper bound of the width of a text, without the colours that Printer.Style added. A combining mark
// counts as a cell, so that a width also limits the number of bytes.
func Cells(text string) (n int) {
	inColor := false
	for _, r := range text {
		switch {
		case inColor || r == '\x1b':
			inColor = r != 'm'
		case r >= utf8.RuneSelf && isWide(r):
			n += 2
		default:
			n++
		}
	}
	return n
}

func isWide(r rune) bool {
	// The width of a pictograph depends on the version of Unicode that the terminal knows.
	isPictograph := r >= 0x2600 && unicode.In(r, unicode.So, unicode.No)
	kind := width.LookupRune(r).Kind()
	return kind == width.EastAsianWide || kind == width.EastAsianFullwidth || isPictograph
}

// LookAlike reports whether a reader could take two printed texts for the same. It accepts the two encodings of "é",
// the Latin and the Cyrillic "a", and one space and two. It rejects "é" and "e".
func LookAlike(a, b string) bool {
	return slices.EqualFunc(visibleRunes(a), visibleRunes(b), func(x, y rune) bool {
		if x == y || max(x, y) < utf8.RuneSelf {
			return x == y
		}
		if unicode.IsLetter(x) && unicode.IsLetter(y) {
			separates := func(script *unicode.RangeTable) bool { return unicode.Is(script, x) != unicode.Is(script, y) }
			return separates(unicode.Cyrillic) || separates(unicode.Greek)
		}
		return unicode.In(x, unicode.P, unicode.Sm) && unicode.In(y, unicode.P, unicode.Sm) // such as dashes
	})
}

func visibleRunes(s string) []rune {
	s = strings.Join(strings.Fields(norm.NFKC.String(s)), " ")
	return slices.DeleteFunc([]rune(s), func(r rune) bool {
		return unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
	})
}
