package tui

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"
)

func width(s string) int { return ansi.StringWidth(s) }

// cut shortens a line to w cells; the sign at the end says that there is more.
func cut(s string, w int) string {
	switch {
	case w <= 0:
		return ""
	case width(s) <= w:
		return s
	}
	return ansi.Truncate(s, w, "…")
}

// fit makes a line exactly w cells wide.
func fit(s string, w int) string {
	s = cut(s, w)
	return s + spaces(w-width(s))
}

// right puts a text at the right end of w cells.
func right(s string, w int) string {
	s = cut(s, w)
	return spaces(w-width(s)) + s
}

// ends puts one text at the left and one at the right end of a line. When there is no room for
// both, the left one is cut.
func ends(l, r string, w int) string {
	r = cut(r, w)
	return fit(l, w-width(r)) + r
}

func spaces(n int) string { return strings.Repeat(" ", max(0, n)) }

func rule(w int) string { return strings.Repeat("─", max(0, w)) }

// These stand for others while a text is wrapped: words are whole at hyphens, and break behind a slash where a line has
// no room for all of the word.
const (
	whole   = "\ue000"
	breaks  = "\ue001"
	slashes = "/"
)

var (
	unbroken = strings.NewReplacer("-", whole)
	asWas    = strings.NewReplacer(whole, "-", breaks, slashes)
)

// wrap breaks a text into lines of at most w cells, at spaces where there are any. Line breaks
// in the text stay.
func wrap(s string, w int) []string {
	var out []string
	for _, l := range strings.Split(s, "\n") {
		for _, part := range fold(l, w) {
			out = append(out, strings.TrimRight(part, " "))
		}
	}
	return out
}

// fold is wrap for a text with styles, which go on in the next line, and spaces that stay.
func fold(s string, w int) []string {
	w = max(1, w)
	s = unbroken.Replace(s)
	if strings.Contains(s, slashes) {
		words := strings.Split(s, " ")
		for i, word := range words {
			if width(word) > w {
				words[i] = strings.ReplaceAll(word, slashes, breaks)
			}
		}
		s = strings.Join(words, " ")
	}
	if strings.Contains(s, "\x1b") {
		s = lipgloss.Wrap(s, w, breaks)
	} else {
		s = ansi.Wrap(s, w, breaks)
	}
	return strings.Split(asWas.Replace(s), "\n")
}

// indent puts a text before the first line and as much space before the others.
func indent(lines []string, first string) []string {
	out := make([]string, len(lines))
	for i, l := range lines {
		if i > 0 {
			first = spaces(width(first))
		}
		out[i] = first + l
	}
	return out
}

// box makes exactly h lines of exactly w cells.
func box(lines []string, w, h int) []string {
	out := make([]string, max(0, h))
	for i := range out {
		if i < len(lines) {
			out[i] = fit(lines[i], w)
		} else {
			out[i] = spaces(w)
		}
	}
	return out
}

// clean makes text that was not written by us harmless to a terminal: tabs become spaces, what
// would move the cursor goes.
func clean(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }) {
		return s
	}
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '\t':
			b.WriteString("    ")
		case unicode.Is(unicode.Z, r): // a no-break space, for example
			b.WriteByte(' ')
		case r == '\n' || unicode.IsPrint(r):
			b.WriteRune(r)
		}
	}
	return b.String()
}

// oneLine is clean without line breaks.
func oneLine(s string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(clean(s), "\n", " ")), " ")
}

func blank(s string) bool { return strings.TrimSpace(ansi.Strip(s)) == "" }

// trimRight drops the spaces at the end of a styled line.
func trimRight(s string) string {
	n := width(strings.TrimRight(ansi.Strip(s), " "))
	if n == width(s) {
		return s
	}
	return ansi.Truncate(s, n, "")
}

// window takes w cells of a line from cell x on; a sign at the end says that it goes on.
func window(s string, x, w int) string {
	n := width(s)
	if x == 0 && n <= w {
		return s
	}
	if n-x <= w {
		return ansi.Cut(s, x, n)
	}
	return ansi.Cut(s, x, x+w-1) + Muted.Render(moreGlyph)
}

// cutLeft drops the first n cells of a line.
func cutLeft(s string, n int) string { return ansi.Cut(s, n, max(n, width(s))) }

func repeat(s string, n int) string { return strings.Repeat(s, max(0, n)) }

// pad makes a text at least w cells wide.
func pad(s string, w int) string { return s + spaces(w-width(s)) }

// atMost is the first n lines of a text for w cells. Where there are more, the last one says so.
func atMost(lines []string, n, w int) []string {
	if len(lines) <= n {
		return lines
	}
	out := slices.Clone(lines[:max(0, n)])
	if n > 0 {
		out[n-1] = cut(out[n-1]+" …", w)
	}
	return out
}

func splitLines(s string) []string { return strings.Split(strings.TrimRight(s, "\n"), "\n") }

// capital makes a sentence begin with a capital letter.
func capital(s string) string {
	r, n := utf8.DecodeRuneInString(s)
	if n == 0 {
		return s
	}
	return string(unicode.ToUpper(r)) + s[n:]
}

// framed draws a border with a title around lines.
func framed(title string, lines []string, w, h int) []string {
	title = cut(title, w-6)
	top, side := Muted.Render(" "+rule(w-width(title)-5)+"┐"), Muted.Render("│")
	out := []string{Muted.Render("┌─ ") + Title.Render(title) + top}
	for _, l := range box(lines, w-4, h-2) {
		out = append(out, side+" "+l+" "+side)
	}
	return append(out, Muted.Render("└"+rule(w-2)+"┘"))
}

// proseWidth is as wide as lines of text get: longer ones are hard to read.
const proseWidth = 78

func firstLine(s string) string { return oneLine(strings.SplitN(strings.TrimSpace(s), "\n", 2)[0]) }

// ended is the full stop of a sentence that ends with a text.
func ended(text string) string {
	if strings.HasSuffix(text, ".") || strings.HasSuffix(text, "?") {
		return ""
	}
	return "."
}
