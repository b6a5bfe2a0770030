package handout

import (
	"bufio"
	"bytes"
	"fmt"
	"html"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/util"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// headingShift is the number of levels that a section's headings lie below the page's title.
var headingShift = map[string]int{"chapter": 1, "lesson": 2, "exercise": 3}

func isBoxDrawing(r rune) bool { return r >= '─' && r <= '╿' }

// converter turns the Markdown of a handout into HTML. A course is not trusted, so its HTML, images and unsafe links
// become text. goldmark alone would drop the HTML and the links' addresses, and load the images.
type converter struct {
	handout  *Handout
	markdown goldmark.Markdown
	shift    int // the headingShift of the current section
	// answers has the answers to the questions of the current chapter.
	answers strings.Builder
	// writer writes to block. Both are reused, because goldmark would otherwise allocate a buffer for each block.
	writer *bufio.Writer
	block  bytes.Buffer
}

func newConverter(h *Handout) *converter {
	c := &converter{handout: h, markdown: goldmark.New(goldmark.WithExtensions(extension.Table))}
	c.markdown.Renderer().AddOptions(renderer.WithNodeRenderers(util.Prioritized(c, 0)))
	c.writer = bufio.NewWriter(&c.block)
	return c
}

// html converts some fragments. Each block takes its direction from its text, which a code span does not influence.
func (c *converter) html(fragments ...lessons.Fragment) string {
	var b strings.Builder
	for _, f := range fragments {
		for _, block := range f.Blocks {
			c.block.Reset()
			_ = c.markdown.Renderer().Render(c.writer, f.Source, block) // a bytes.Buffer cannot fail
			markup := strings.ReplaceAll(c.block.String(), "<code>", `<code dir="ltr">`)
			if end := strings.IndexByte(markup, '>'); strings.HasPrefix(markup, "<") && !strings.HasPrefix(markup, "<figure") {
				markup = markup[:end] + ` dir="auto"` + markup[end:]
			}
			b.WriteString(markup)
		}
	}
	return b.String()
}

// RegisterFuncs implements renderer.NodeRenderer.
func (c *converter) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	for _, kind := range []ast.NodeKind{
		ast.KindHeading, ast.KindEmphasis, ast.KindLink, ast.KindAutoLink, ast.KindImage,
		ast.KindRawHTML, ast.KindHTMLBlock, ast.KindFencedCodeBlock, ast.KindCodeBlock,
	} {
		r.Register(kind, func(w util.BufWriter, source []byte, n ast.Node, entering bool) (ast.WalkStatus, error) {
			markup, after := c.around(n, source)
			if !entering {
				markup = after
			}
			_, err := w.WriteString(markup)
			return ast.WalkContinue, err
		})
	}
}

// around returns the HTML before and after a node's children.
func (c *converter) around(n ast.Node, source []byte) (before, after string) {
	switch n := n.(type) {
	case *ast.Heading:
		level := min(n.Level+c.shift, 6)
		return fmt.Sprintf("<h%d>", level), fmt.Sprintf("</h%d>", level)
	case *ast.Emphasis:
		if n.Level == 2 {
			return "<strong>", "</strong>"
		}
		if href := c.handout.mentioned(n, source); href != "" {
			return `<a href="` + html.EscapeString(href) + `"><em>`, "</em></a>"
		}
		return "<em>", "</em>"
	case *ast.Link:
		if href := c.resolve(n.Destination); href != "" {
			return `<a href="` + html.EscapeString(href) + `">`, "</a>" + parenthesized(n.Title)
		}
		return "", parenthesized(n.Destination) + parenthesized(n.Title)
	case *ast.AutoLink:
		label := html.EscapeString(string(n.Label(source)))
		if href := c.resolve(n.URL(source)); href != "" {
			return `<a class="address" href="` + html.EscapeString(href) + `">` + label, "</a>"
		}
		return label, ""
	case *ast.Image:
		return "[Image: ", parenthesized(n.Destination) + parenthesized(n.Title) + "]"
	case *ast.RawHTML:
		return html.EscapeString(string(n.Segments.Value(source))), ""
	default:
		text, language, _ := lessons.Fragment{Source: source}.Code(n)
		return preformatted(text+"\n", language), ""
	}
}

func parenthesized(text []byte) string {
	if len(text) == 0 {
		return ""
	}
	return " (" + html.EscapeString(lessons.Unescape(text)) + ")"
}

// resolve returns the address for a link to the web or to a section of the handout, and "" for any other link. A course
// refers to a section by its file, its folder or its ID.
func (c *converter) resolve(destination []byte) string {
	u, err := url.Parse(string(util.URLEscape(destination, true)))
	switch {
	case err != nil:
		return ""
	case (u.Scheme == "http" || u.Scheme == "https") && u.Host != "":
		return u.String()
	case u.Scheme != "" || u.Host != "":
		return ""
	}
	name, isFile := strings.CutSuffix(path.Base(u.Path), ".md")
	kinds := []string{"exercise", "chapter"}
	switch {
	case isFile && (name == "exercise" || name == "chapter"):
		name, kinds = path.Base(path.Dir(u.Path)), []string{name}
	case isFile || c.handout.lessons[u.Path] != nil:
		kinds = []string{"lesson"}
	}
	for _, kind := range kinds {
		if href := c.handout.address(kind, lessons.Name(name)); href != "" {
			return href
		}
	}
	return ""
}

// preformatted returns the HTML of a block of code or a diagram. The style sheet chooses a font size from the number of
// columns. It may wrap code, but never a diagram.
func preformatted(text, language string) string {
	text = strings.ReplaceAll(value.EscapeLines(text), "\t", "    ")
	columns := 1
	for line := range strings.Lines(text) {
		columns = max(columns, ansi.StringWidth(line))
	}
	class, content := "code", ""
	switch {
	case language == "" || language == "text" || strings.ContainsFunc(text, isBoxDrawing):
		class, content = "diagram", inCells(html.EscapeString(text))
	case language == "go":
		content = highlighted(text)
	default:
		content = html.EscapeString(text)
	}
	if language == transcriptLanguage {
		class += " transcript"
	}
	return fmt.Sprintf("<figure class=%q style=\"--columns:%d\"><pre>\n%s</pre></figure>\n", class, columns, content)
}

// highlighted returns the HTML of Go code, with a class for each kind of word.
func highlighted(code string) string {
	var b strings.Builder
	for kind, text := range tui.GoWords(code) {
		if kind == "" {
			b.WriteString(html.EscapeString(text))
		} else {
			b.WriteString(`<span class="` + kind + `">` + html.EscapeString(text) + "</span>")
		}
	}
	return b.String()
}

// symbol matches a character that a monospace font may lack, with its modifiers. It excludes alphabets, whose letters
// may have to join or run from right to left.
var symbol = regexp.MustCompile(`[\x{2010}-\x{1FAFF}](?:[\pM\x{1F3FB}-\x{1F3FF}]|\x{200D}\p{So})*`)

// inCells gives each symbol the width that it has in a terminal, so a substitute font cannot shift the columns.
func inCells(text string) string {
	return symbol.ReplaceAllStringFunc(text, func(s string) string {
		return fmt.Sprintf(`<span class="w%d">%s</span>`, ansi.StringWidth(s), s)
	})
}
