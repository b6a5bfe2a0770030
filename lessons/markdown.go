package lessons

import (
	"bufio"
	"bytes"
	"html"
	"strings"
	"sync"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	gmhtml "github.com/yuin/goldmark/renderer/html"
	gmtext "github.com/yuin/goldmark/text"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// markdownParser reads CommonMark with tables. All text of a course is parsed by it, wherever it is shown.
var markdownParser = sync.OnceValue(func() parser.Parser {
	return goldmark.New(goldmark.WithExtensions(extension.Table)).Parser()
})

// Fragment is a sequence of blocks of a parsed document. Its reference links were resolved in the whole document.
// Fragments share their nodes, so a renderer must not modify them.
type Fragment struct {
	Source []byte
	Blocks []ast.Node
	// End is the offset in Source after which text is omitted, or 0 if the blocks are whole.
	End int
	// Label precedes the first line, as "a. " precedes a choice. Tight omits the empty line after the fragment.
	Label string
	Tight bool
}

// Parse parses a whole Markdown document.
func Parse(text string) Fragment {
	f := Fragment{Source: []byte(text)}
	return f.Children(markdownParser().Parse(gmtext.NewReader(f.Source)))
}

// Of returns the fragment that consists of some blocks of the same document.
func (f Fragment) Of(blocks ...ast.Node) Fragment {
	return Fragment{Source: f.Source, Blocks: blocks, End: f.End}
}

// Children returns the blocks in a container, such as a list or a quotation. It omits link definitions, which are not
// displayed.
func (f Fragment) Children(container ast.Node) Fragment {
	f = f.Of()
	for n := container.FirstChild(); n != nil; n = n.NextSibling() {
		if n.Kind() != ast.KindLinkReferenceDefinition {
			f.Blocks = append(f.Blocks, n)
		}
	}
	return f
}

// IsParagraph reports whether a block is a paragraph. goldmark has a separate kind for one in a tight list.
func IsParagraph(n ast.Node) bool {
	return n.Kind() == ast.KindParagraph || n.Kind() == ast.KindTextBlock
}

// SplitParagraph separates the paragraph with which a fragment starts, if any, from the other blocks.
func (f Fragment) SplitParagraph() (paragraph, rest Fragment) {
	if len(f.Blocks) > 0 && IsParagraph(f.Blocks[0]) {
		return f.Of(f.Blocks[0]), f.Of(f.Blocks[1:]...)
	}
	return f.Of(), f.Of(f.Blocks...)
}

// Code returns the text and the language of a block that is displayed verbatim. That includes a block of HTML, because
// a course's HTML is never interpreted. ok is false for any other node.
func (f Fragment) Code(n ast.Node) (text, language string, ok bool) {
	closingLine := ""
	switch n := n.(type) {
	case *ast.FencedCodeBlock:
		language = string(n.Language(f.Source))
	case *ast.CodeBlock:
	case *ast.HTMLBlock:
		language = "html"
		if n.HasClosure() {
			closingLine = string(n.ClosureLine.Value(f.Source))
		}
	default:
		return "", "", false
	}
	return strings.TrimSuffix(string(n.Lines().Value(f.Source))+closingLine, "\n"), language, true
}

// Words returns the text of the blocks without their markup. It leaves white space as it is.
func (f Fragment) Words() string {
	var b strings.Builder
	for _, n := range f.Blocks {
		f.writeWords(&b, n)
	}
	return strings.TrimSpace(b.String())
}

// AsTitle is like Words, but returns one line that is safe to print on a terminal.
func (f Fragment) AsTitle() string { return titleText(f.Words()) }

// titleText removes control characters, and replaces each run of white space with one space.
func titleText(text string) string {
	text = strings.Map(func(r rune) rune {
		if value.IsControl(r) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, text)
	return strings.Join(strings.Fields(text), " ")
}

func (f Fragment) writeWords(b *strings.Builder, n ast.Node) {
	switch n := n.(type) {
	case *ast.Text:
		if n.IsRaw() {
			b.Write(n.Value(f.Source))
		} else {
			b.WriteString(Unescape(n.Value(f.Source)))
		}
		if n.SoftLineBreak() || n.HardLineBreak() {
			b.WriteByte(' ')
		}
	case *ast.AutoLink:
		b.Write(n.Label(f.Source))
	case *ast.RawHTML:
		b.Write(n.Segments.Value(f.Source))
	default:
		code, _, _ := f.Code(n)
		b.WriteString(code)
	}
	for c := n.FirstChild(); c != nil; c = c.NextSibling() {
		f.writeWords(b, c)
	}
	if n.Type() == ast.TypeBlock {
		b.WriteByte(' ')
	}
}

// Unescape resolves backslash escapes and entities, such as \* and &lt;. It uses goldmark's HTML writer, because the
// separate functions in goldmark's util would also resolve the entity in \&lt;.
func Unescape(text []byte) string {
	if !bytes.ContainsAny(text, `\&`) {
		return string(text)
	}
	var b strings.Builder
	w := bufio.NewWriterSize(&b, len(text))
	gmhtml.DefaultWriter.Write(w, text)
	_ = w.Flush() // a strings.Builder cannot fail
	return html.UnescapeString(b.String())
}
