package draw

import (
	"strings"
	"unicode"
)

// LayoutHint is shown for a key that was typed on a non-Latin layout. Such keys are not translated, because layouts of
// the same script, such as the Russian and Bulgarian ones, put a letter on different keys.
const LayoutHint = "Commands use Latin letters. Switch your keyboard layout to English."

// HasNonLatinLetter reports whether a key or a word was typed on a non-Latin layout.
func HasNonLatinLetter(typed string) bool {
	return strings.ContainsFunc(typed, func(r rune) bool {
		return unicode.IsLetter(r) && !unicode.In(r, unicode.Latin, unicode.Common)
	})
}
