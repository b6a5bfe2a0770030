package valuetest

import (
	"slices"
	"strconv"
	"strings"

	"pgregory.net/rapid"
)

// textParts has, on separate lines: words, spaces, the symbols of our views, joined and hidden characters, markup and
// syntax, and control characters.
var textParts = []string{
	"a", "Jan", "5", "山田", "שלום", "nil",
	" ", "  ", "   ", "\u00a0", "\u3000", "\u2009",
	" → ", " › ", " · ", "×", "…", "▸", "│", "\ue000", "\ue002",
	"👩\u200d💻", "🇳🇴", "e\u0301", "\u200d", "\u200b", "\u202e", "\ufeff",
	"<b>", "&amp;", "**", "`", `"`, "'", `\`, `\n`, "%s", ", ", "//", "{", "$$p", "-",
	"\n", "\t", "\x03", "\x7f", "\u009b",
}

// text generates short strings that are easily altered when they are typed, shown or copied. They are never blank, and
// a terminal can paste them.
func text() *rapid.Generator[string] {
	parts := rapid.SliceOfN(rapid.SampledFrom(textParts), 1, 4)
	joined := rapid.Map(parts, func(parts []string) string { return strings.Join(parts, "") })
	const maxQuoted = 28 // so that no view wraps or shortens the string
	return joined.Filter(func(s string) bool { return strings.TrimSpace(s) != "" && len(strconv.Quote(s)) <= maxQuoted })
}

// Texts returns strings that together have each kind of character, and then n generated from a seed. No string
// occurs twice.
func Texts(n, seed int) []string {
	texts := []string{"Jan  5", "Jan 5", " Jan 5 ", "山田\u3000太郎", "a → b · 2× › c", "👩\u200d💻\u00a0<b>", "\"a\"\n\x03"}
	for n += len(texts); len(texts) < n; seed++ {
		if s := text().Example(seed); !slices.Contains(texts, s) {
			texts = append(texts, s)
		}
	}
	return texts
}
