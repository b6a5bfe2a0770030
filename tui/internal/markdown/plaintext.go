package markdown

import (
	"regexp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// PlainText returns the words of a Markdown text on one line. It removes markup and box-drawing characters.
func PlainText(text string) string {
	var b strings.Builder
	fenced, code := false, false
	for l := range strings.Lines(text) {
		l = strings.TrimSpace(l)
		switch {
		case strings.HasPrefix(l, "```"):
			fenced, code = !fenced, false
		case fenced:
			b.WriteString(draw.BoxDrawing.ReplaceAllLiteralString(l, " "))
		case l == "" || strings.Trim(l, "|-: ") == "": // a blank line or a table's header separator
			code = false
		default:
			code = stripInline(&b, lineMarker.ReplaceAllLiteralString(l, ""), code)
		}
		b.WriteByte(' ')
	}
	return draw.Words(b.String())
}

// lineMarker matches the marker of a heading, block quote or list item.
var lineMarker = regexp.MustCompile(`^(#+|>|[-*+]) +`)

// stripInline writes a line to b without its inline markup. It reports whether the line ends inside a code span. Pass
// that result as inCode for the next line.
func stripInline(b *strings.Builder, l string, inCode bool) bool {
	table := strings.HasPrefix(l, "|")
	for i := 0; i < len(l); i++ {
		switch c := l[i]; {
		case c == '`':
			inCode = !inCode
		case inCode:
			b.WriteByte(c)
		case c == '\\' && i+1 < len(l) && strings.IndexByte("\\`*_|<>[]#", l[i+1]) >= 0:
			i++
			b.WriteByte(l[i])
		case c == '*' && !(i > 0 && l[i-1] == ' ' && i+1 < len(l) && l[i+1] == ' '): // drop emphasis, but keep "a * b"
		case c == '|' && table:
			b.WriteByte(' ')
		default:
			b.WriteByte(c)
		}
	}
	return inCode
}
