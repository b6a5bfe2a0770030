package clojure

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// The functions in this file escape text for Clojure. All text from the Go program passes through them.

// maxLiteralRunes keeps a string literal below the JVM's limit of 64 KB. The JVM needs up to six bytes for a rune.
const maxLiteralRunes = 10_000

// str returns s as a Clojure string literal, or as a concatenation of literals if it is too long for one.
func str(s string) *form {
	if utf8.RuneCountInString(s) > maxLiteralRunes {
		f := list(atom("clojure.core/str"))
		for part := range slices.Chunk(strings.Split(s, ""), maxLiteralRunes) {
			f.add(str(strings.Join(part, "")))
		}
		return f
	}
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range s {
		switch i := strings.IndexRune("\"\\\n\t\r", r); {
		case i >= 0:
			b.WriteString(`\` + `"\ntr`[i:i+1])
		case unicode.IsPrint(r):
			b.WriteRune(r)
		default:
			b.WriteString(escapeRune(r))
		}
	}
	b.WriteByte('"')
	if !utf8.ValidString(s) {
		return atom(b.String()).withNote(noteInvalidUTF8)
	}
	return atom(b.String())
}

func escapeRune(r rune) (out string) {
	for _, unit := range utf16.Encode([]rune{r}) {
		out += fmt.Sprintf(`\u%04x`, unit)
	}
	return out
}

// symbol converts a name to a Clojure symbol. An invalid character is replaced with its hexadecimal code, such as _20_
// for a space.
func symbol(name string) string {
	var b strings.Builder
	for _, r := range name {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("*+!-_?<>=$%&|", r) {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, "_%x_", r)
		}
	}
	if s := b.String(); !notSymbol.MatchString(s) {
		return s
	}
	return "_" + b.String()
}

var (
	notSymbol   = regexp.MustCompile(`^([+-]?\pN|(nil|true|false|)$)`)
	keywordName = regexp.MustCompile(`^\pL[\pL\d_?!-]*$`)
)

// keyword converts a field name to a keyword, or to a string if the name is not a valid keyword.
func keyword(name string) *form {
	if keywordName.MatchString(name) {
		return atom(":" + name)
	}
	return str(name)
}

func integer[T int | int64](n T) *form { return atom(strconv.FormatInt(int64(n), 10)) }

func double(v float64) *form {
	switch {
	case math.IsNaN(v):
		return atom("##NaN")
	case math.IsInf(v, 1):
		return atom("##Inf")
	case math.IsInf(v, -1):
		return atom("##-Inf")
	}
	s := strconv.FormatFloat(v, 'g', -1, 64)
	if !strings.ContainsAny(s, ".e") {
		s += ".0"
	}
	return atom(s)
}

// comment formats text as the lines of a Clojure comment. It escapes control characters, because a raw carriage return
// would end the comment early.
func comment(text string) (lines []Line) {
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\r\n", "\n"), "\n") {
		var b strings.Builder
		for _, r := range strings.ReplaceAll(line, "\t", "  ") {
			if unicode.IsPrint(r) {
				b.WriteRune(r)
			} else {
				b.WriteString(escapeRune(r))
			}
		}
		lines = append(lines, Line{Text: strings.TrimRight(";; "+b.String(), " ")})
	}
	return lines
}
