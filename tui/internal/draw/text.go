package draw

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"
)

// Truncate shortens a line to at most w cells. A shortened line ends with "…".
func Truncate(s string, w int) string {
	if w <= 0 {
		return ""
	}
	return shorten(s, w, "…")
}

// Fit truncates or pads a line to exactly w cells.
func Fit(s string, w int) string {
	s = Truncate(s, w)
	return s + Spaces(w-Width(s))
}

// AlignRight truncates a line to w cells, or pads it on the left.
func AlignRight(s string, w int) string {
	s = Truncate(s, w)
	return Spaces(w-Width(s)) + s
}

// Justify returns a line of w cells with l at the left edge and r at the right edge. If both do not fit, l is
// truncated.
func Justify(l, r string, w int) string {
	r = Truncate(r, w)
	return Fit(l, w-Width(r)) + r
}

// Spaces returns n spaces, or "" if n is negative.
func Spaces(n int) string { return strings.Repeat(" ", max(0, n)) }

// Rule returns a horizontal line of w cells.
func Rule(w int) string { return strings.Repeat("─", max(0, w)) }

// These stand for others while a text is wrapped: words are whole at hyphens, and break behind a slash where a line has
// no room for all of the word.
const (
	whole   = "\ue000"
	breaks  = "\ue001"
	slashes = "/"
)

// HideHyphens replaces hyphens with a placeholder, so that wrapping does not break a word at a hyphen. RestoreHyphens
// replaces the placeholders again after wrapping.
var (
	HideHyphens    = strings.NewReplacer("-", whole)
	RestoreHyphens = strings.NewReplacer(whole, "-", breaks, slashes)
)

// Wrap breaks text into lines of at most w cells, at spaces where possible. It keeps existing line breaks and removes
// trailing spaces.
func Wrap(s string, w int) []string {
	var out []string
	for _, l := range strings.Split(s, "\n") {
		for _, part := range WrapStyled(l, w) {
			out = append(out, strings.TrimRight(part, " "))
		}
	}
	return out
}

// WrapStyled is like Wrap, but keeps trailing spaces. Styles continue on the next line.
func WrapStyled(s string, w int) []string {
	w = max(1, w)
	s = HideHyphens.Replace(s)
	if strings.Contains(s, "  ") {
		s = quotedString.ReplaceAllStringFunc(s, hideRepeatedSpaces)
	}
	if strings.Contains(s, slashes) {
		words := strings.Split(s, " ")
		for i, word := range words {
			if Width(word) > w {
				words[i] = strings.ReplaceAll(word, slashes, breaks)
			}
		}
		s = strings.Join(words, " ")
	}
	s = widthMethod().Wrap(s, w, breaks)
	if strings.Contains(s, "\x1b") {
		s = lipgloss.Wrap(s, 0, "") // only continues the styles: with a width, it would measure graphemes
	}
	return strings.Split(strings.ReplaceAll(RestoreHyphens.Replace(s), keptSpace, " "), "\n")
}

// keptSpace stands for one of several adjacent spaces in a quoted string, which a line break would remove.
const keptSpace = "\ue002"

var quotedString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

func hideRepeatedSpaces(s string) string {
	const two = keptSpace + keptSpace
	return strings.ReplaceAll(strings.ReplaceAll(s, "  ", two), keptSpace+" ", two)
}

// Indent puts a prefix before the first line, and spaces of the same width before the other lines.
func Indent(lines []string, first string) []string {
	out := make([]string, len(lines))
	for i, l := range lines {
		if i > 0 {
			first = Spaces(Width(first))
		}
		out[i] = first + l
	}
	return out
}

// Box truncates or pads lines to exactly h lines of exactly w cells.
func Box(lines []string, w, h int) []string {
	out := make([]string, max(0, h))
	for i := range out {
		if i < len(lines) {
			out[i] = Fit(lines[i], w)
		} else {
			out[i] = Spaces(w)
		}
	}
	return out
}

// Sanitize makes untrusted text safe to print. It replaces tabs with spaces, and removes all other non-printing
// characters except newlines, Unicode spaces, and zero-width joiners and non-joiners.
func Sanitize(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return !isText(r) }) {
		return s
	}
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '\t':
			b.WriteString("    ")
		case unicode.In(r, unicode.Zl, unicode.Zp): // a line or paragraph separator
			b.WriteByte(' ')
		case isText(r):
			b.WriteRune(r)
		}
	}
	return b.String()
}

// isText reports whether Sanitize keeps a character. Joiners are part of the spelling in Persian and Indic scripts.
func isText(r rune) bool {
	return r == '\n' || unicode.IsGraphic(r) || unicode.Is(unicode.Join_Control, r)
}

// OneLine sanitizes text, and joins its lines without their indentation. It keeps the spaces within a line, because
// they may belong to a string.
func OneLine(s string) string {
	var lines []string
	for line := range strings.Lines(Sanitize(s)) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, " ")
}

// Words sanitizes prose for a comparison, and collapses each run of white space to one space.
func Words(s string) string { return strings.Join(strings.Fields(Sanitize(s)), " ") }

// IsBlank reports whether a styled line contains only white space.
func IsBlank(s string) bool { return strings.TrimSpace(ansi.Strip(s)) == "" }

// TrimRight removes the trailing spaces of a styled line.
func TrimRight(s string) string {
	n := Width(strings.TrimRight(ansi.Strip(s), " "))
	if n == Width(s) {
		return s
	}
	return Left(s, n)
}

// Window returns at most w cells of a line, starting at cell x. If the line continues, the last cell is MoreGlyph.
func Window(s string, x, w int) string {
	n := Width(s)
	if x == 0 && n <= w {
		return s
	}
	if n-x <= w {
		return Cut(s, x, n)
	}
	return Cut(s, x, x+w-1) + Muted.Render(MoreGlyph)
}

// DropLeft removes the first n cells of a line.
func DropLeft(s string, n int) string { return Cut(s, n, max(n, Width(s))) }

// Overwrite replaces the cells of a line from cell x on with text.
func Overwrite(line string, x int, text string) string {
	return Pad(Left(line, x), x) + text + DropLeft(line, x+Width(text))
}

// Repeat is like strings.Repeat, but returns "" if n is negative.
func Repeat(s string, n int) string { return strings.Repeat(s, max(0, n)) }

// Pad appends spaces to a line until it is at least w cells wide.
func Pad(s string, w int) string { return s + Spaces(w-Width(s)) }

// TruncateLines returns the first n lines. If there are more, the last line returned ends with "…" and is at most w
// cells wide.
func TruncateLines(lines []string, n, w int) []string {
	if len(lines) <= n {
		return lines
	}
	out := slices.Clone(lines[:max(0, n)])
	if n > 0 {
		out[n-1] = Truncate(out[n-1]+" …", w)
	}
	return out
}

// SplitLines splits text into lines, ignoring trailing newlines.
func SplitLines(s string) []string { return strings.Split(strings.TrimRight(s, "\n"), "\n") }

// Capitalize converts the first letter of s to upper case.
func Capitalize(s string) string {
	r, n := utf8.DecodeRuneInString(s)
	if n == 0 {
		return s
	}
	return string(unicode.ToUpper(r)) + s[n:]
}

// Frame draws lines inside a titled border. The result has h lines of w cells.
func Frame(title string, lines []string, w, h int) []string {
	title = Truncate(title, w-6)
	top, side := Muted.Render(" "+Rule(w-Width(title)-5)+"┐"), Muted.Render("│")
	out := []string{Muted.Render("┌─ ") + Title.Render(title) + top}
	for _, l := range Box(lines, w-4, h-2) {
		out = append(out, side+" "+l+" "+side)
	}
	return append(out, Muted.Render("└"+Rule(w-2)+"┘"))
}

// ProseWidth is the maximum width of running text. Longer lines are hard to read.
const ProseWidth = 78

// FirstLine returns the first non-blank line of s, sanitized.
func FirstLine(s string) string { return OneLine(strings.SplitN(strings.TrimSpace(s), "\n", 2)[0]) }

// FullStop returns the full stop that a sentence ending in text needs: ".", or "" if text ends with "." or "?".
func FullStop(text string) string {
	if strings.HasSuffix(text, ".") || strings.HasSuffix(text, "?") {
		return ""
	}
	return "."
}
