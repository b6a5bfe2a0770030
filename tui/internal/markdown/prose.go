package markdown

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"charm.land/lipgloss/v2"
	"charm.land/lipgloss/v2/table"
	"github.com/charmbracelet/x/ansi"
	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// prose renders the nodes of a parsed document.
//
// The Glamour library could do this job, but starts too slowly. It initializes highlighters for 250 languages, and
// would do so in every child process too.
type prose struct {
	*Renderer
	doc lessons.Fragment
}

// isCut reports whether a node lies beyond the end of the fragment.
func (p *prose) isCut(n ast.Node) bool { return p.doc.End > 0 && n.Pos() >= p.doc.End }

// blocks renders a sequence of blocks. Empty lines separate them, unless they are in a tight list.
func (p *prose) blocks(f lessons.Fragment, w int, tight bool) []string {
	var out []string
	for _, n := range f.Blocks {
		if p.isCut(n) {
			break
		}
		if len(out) > 0 && !tight {
			out = append(out, "")
		}
		out = append(out, p.block(n, max(minWidth, w))...)
	}
	return out
}

func (p *prose) block(n ast.Node, w int) []string {
	if text, language, ok := p.doc.Code(n); ok {
		return p.verbatim(text, language == "go", w)
	}
	var lines []string
	switch n := n.(type) {
	case *ast.Heading:
		style := ansi.Style{}.Bold()
		if n.Level == 1 {
			style = ansi.Style{}.ForegroundColor(draw.AccentInk).Bold()
		}
		text := p.inline(n, style)
		if n.Level == 1 && n.Pos() == 0 { // the title, which must read as it does in lists
			text = styled(style, p.doc.Of(n).AsTitle())
		}
		lines = draw.WrapStyled(text, w)
	case *ast.Blockquote:
		lines = prefixed(p.blocks(p.doc.Children(n), w-2, false), draw.Border.Render("│")+" ")
	case *ast.List:
		return p.list(n, w)
	case *ast.ThematicBreak:
		lines = []string{draw.Border.Render(draw.Rule(w))}
	case *extast.Table:
		lines = p.table(n, w)
	default:
		lines = draw.WrapStyled(p.inline(n, ansi.Style{}), w)
	}
	for i, l := range lines {
		lines[i] = draw.TrimRight(l)
	}
	return lines
}

func (p *prose) list(n *ast.List, w int) (out []string) {
	for i, item := range p.doc.Children(n).Blocks {
		if i > 0 && !n.IsTight {
			out = append(out, "")
		}
		marker := ItemMarker(n, i)
		// A bullet has three bytes, so its item gets a right margin as wide as its indentation.
		lines := trimBlank(p.blocks(p.doc.Children(item), w-len(marker), n.IsTight))
		if len(lines) == 0 {
			lines = []string{""}
		}
		out = append(out, draw.Indent(lines, marker)...)
	}
	return out
}

// ItemMarker returns the bullet or the number of the ith item of a list, followed by a space.
func ItemMarker(list *ast.List, i int) string {
	if list.IsOrdered() {
		return strconv.Itoa(list.Start+i) + ". "
	}
	return "• "
}

// verbatim renders code or a diagram.
func (p *prose) verbatim(text string, isGo bool, w int) []string {
	if !p.asWritten {
		text = draw.WrapCode(text, w-2, isGo)
	}
	var lines []string
	if isGo {
		lines = draw.HighlightGo(sanitize(text))
	} else {
		lines = strings.Split(draw.BoxDrawing.ReplaceAllStringFunc(sanitize(text), func(s string) string {
			return draw.Muted.Render(s)
		}), "\n")
	}
	widest := 0
	for _, l := range lines {
		widest = max(widest, draw.Width(l))
	}
	switch {
	case widest > w && p.OmitWide:
		return draw.WrapStyled(styled(ansi.Style{}.Italic(true), "(A wide diagram. Open this page to see it.)"), w)
	case widest > w-2 && widest <= w: // it fits only without the indentation
		return lines
	}
	return prefixed(lines, "  ")
}

// inline renders the inline Markdown in n, such as emphasis, code and links. s is the style of the surrounding text.
func (p *prose) inline(n ast.Node, s ansi.Style) string {
	var b strings.Builder
	source := p.doc.Source
	for c := n.FirstChild(); c != nil && !p.isCut(c); c = c.NextSibling() {
		switch c := c.(type) {
		case *ast.Text:
			if end := p.doc.End; end > 0 && c.Segment.Stop >= end {
				return b.String() + styled(s, lessons.Unescape(source[c.Segment.Start:end]))
			}
			b.WriteString(styled(s, lessons.Unescape(c.Value(source))))
			switch {
			case c.HardLineBreak():
				b.WriteByte('\n')
			case c.SoftLineBreak():
				b.WriteString(styled(s, " "))
			}
		case *ast.CodeSpan:
			code := p.code(c)
			if p.Backticks {
				b.WriteString(styled(s, "`"+code+"`"))
			} else {
				b.WriteString(styled(s.ForegroundColor(draw.CodeInk), code))
			}
		case *ast.Emphasis:
			if c.Level > 1 {
				b.WriteString(p.inline(c, s.Bold()))
			} else if p.Asterisks {
				b.WriteString("*" + p.inline(c, s) + "*")
			} else {
				b.WriteString(p.inline(c, s.Italic(true)))
			}
		case *ast.Link:
			b.WriteString(p.inline(c, s.Bold()) + " " + styled(s.Underline(true), lessons.Unescape(c.Destination)))
			b.WriteString(parenthesized(s, c.Title))
		case *ast.Image:
			b.WriteString(styled(s, "[Image: ") + p.inline(c, s))
			b.WriteString(parenthesized(s, c.Destination) + parenthesized(s, c.Title) + styled(s, "]"))
		case *ast.AutoLink:
			b.WriteString(styled(s.Underline(true), string(c.Label(source))))
		case *ast.RawHTML: // show tags literally, such as <name> in a pattern
			b.WriteString(styled(s, strings.ReplaceAll(string(c.Segments.Value(source)), "\n", " ")))
		default:
			b.WriteString(p.inline(c, s))
		}
	}
	return b.String()
}

// code returns the raw text of a code span, with line breaks replaced by spaces.
func (p *prose) code(n *ast.CodeSpan) string {
	var b strings.Builder
	for c := n.FirstChild(); c != nil; c = c.NextSibling() {
		if t, ok := c.(*ast.Text); ok {
			b.Write(t.Value(p.doc.Source))
		}
	}
	return strings.ReplaceAll(b.String(), "\n", " ")
}

// parenthesized renders the title or the address of a link, if it has one.
func parenthesized(s ansi.Style, text []byte) string {
	if len(text) == 0 {
		return ""
	}
	return styled(s, " ("+lessons.Unescape(text)+")")
}

func styled(s ansi.Style, text string) string {
	if len(s) == 0 {
		return sanitize(text)
	}
	return s.Styled(sanitize(text))
}

func (p *prose) table(n *extast.Table, w int) []string {
	t := table.New().Width(w).Wrap(true).
		BorderStyle(draw.Border).BorderTop(false).BorderBottom(false).BorderLeft(false).BorderRight(false).
		StyleFunc(func(int, int) lipgloss.Style { return lipgloss.NewStyle().Margin(0, 1) })
	for row := n.FirstChild(); row != nil; row = row.NextSibling() {
		var cells []string
		for c := row.FirstChild(); c != nil; c = c.NextSibling() {
			cells = append(cells, draw.HideHyphens.Replace(p.inline(c, ansi.Style{})))
		}
		if row.Kind() == extast.KindTableHeader {
			t.Headers(cells...)
		} else {
			t.Row(cells...)
		}
	}
	return strings.Split(draw.RestoreHyphens.Replace(t.String()), "\n")
}

func prefixed(lines []string, prefix string) []string {
	for i, l := range lines {
		lines[i] = prefix + l
	}
	return lines
}

// sanitize is like draw.Sanitize, but also replaces Unicode spaces, so that a search with ordinary ones finds the text.
func sanitize(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= utf8.RuneSelf && unicode.IsSpace(r) {
			return ' '
		}
		return r
	}, draw.Sanitize(text))
}
