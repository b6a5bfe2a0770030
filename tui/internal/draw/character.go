package draw

import (
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
)

// maxCharacter bounds the bytes that are examined to find a character. It is a multiple of the size of a flag, so that
// a run of flags is paired in the same way from both ends.
const maxCharacter = 256

// FirstCharacter returns the size in bytes of the first grapheme cluster, control character or invalid byte of text.
func FirstCharacter(text []byte) int {
	if r, size := utf8.DecodeRune(text); r < ' ' || r == utf8.RuneError {
		return size
	}
	c, _ := ansi.FirstGraphemeCluster(text[:min(len(text), maxCharacter)], ansi.GraphemeWidth)
	return len(c)
}

// LastCharacter is like FirstCharacter for the end of text.
func LastCharacter(text []byte) (size int) {
	for at := max(0, len(text)-maxCharacter); at < len(text); at += size {
		size = FirstCharacter(text[at:])
	}
	return size
}

// Backspace returns the number of bytes that the backspace key removes from the end of text. That is a whole
// character, except in scripts such as Thai and Devanagari, where each mark of a syllable is typed separately.
func Backspace(text []byte) int {
	c := text[len(text)-LastCharacter(text):]
	base, _ := utf8.DecodeRune(c)
	last, size := utf8.DecodeLastRune(c)
	isSyllable := unicode.IsLetter(base) && !unicode.In(base, unicode.Latin, unicode.Greek, unicode.Cyrillic)
	if isSyllable && !unicode.Is(unicode.Variation_Selector, last) {
		return size
	}
	return len(c)
}
