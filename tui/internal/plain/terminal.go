package plain

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

// terminal writes sentences.
type terminal struct {
	ctx context.Context // of the loop, which runs and ends with it
	out io.Writer
	err error // of reading or writing
	md  markdown.Renderer
}

// say writes a line. It changes no symbols, because they may be data; see brief.Notation.
func (p *terminal) say(format string, args ...any) {
	line := draw.Sanitize(ansi.Strip(fmt.Sprintf(format, args...)))
	if _, err := fmt.Fprintln(p.out, line); err != nil && p.err == nil {
		p.err = err
	}
}

// text writes a Markdown text. Code and pictures are announced, so that they can be passed over.
func (p *terminal) text(s string) { p.fragments(lessons.Parse(s)) }

// fragments is like text, for blocks that have been parsed.
func (p *terminal) fragments(fragments ...lessons.Fragment) {
	for _, f := range fragments {
		if f.Label == "" {
			p.blocks(f)
			continue
		}
		paragraph, rest := f.SplitParagraph()
		p.prose(paragraph, f.Label)
		if !f.Tight && len(rest.Blocks) == 0 {
			p.say("")
		}
		p.blocks(rest)
	}
}

func (p *terminal) blocks(f lessons.Fragment) {
	for _, n := range f.Blocks {
		if text, language, ok := f.Code(n); ok {
			p.block(text, language)
		} else if list, ok := n.(*ast.List); ok {
			p.list(f, list)
		} else if n.Kind() == extast.KindTable { // its indentation aligns the columns
			p.sayLines(ansi.Strip(strings.Join(p.md.Fragment(f.Of(n), draw.ProseWidth), "\n")))
			p.say("")
		} else {
			p.prose(f.Of(n), "")
			p.say("")
		}
	}
}

// list writes the items of a list. An empty line takes the place of a bullet, which a screen reader would pronounce.
func (p *terminal) list(f lessons.Fragment, list *ast.List) {
	items := f.Children(list).Blocks
	for i, item := range items {
		rest := f.Children(item)
		if list.IsOrdered() {
			var first lessons.Fragment
			first, rest = rest.SplitParagraph()
			p.prose(first, markdown.ItemMarker(list, i))
			if !list.IsTight || len(rest.Blocks) > 0 || i == len(items)-1 {
				p.say("")
			}
		}
		p.blocks(rest)
	}
}

// prose writes a label and a text without styles or indentation.
func (p *terminal) prose(f lessons.Fragment, label string) {
	lines := p.md.Fragment(f, draw.ProseWidth-len(label))
	if len(lines) == 0 && label != "" {
		p.say("%s", strings.TrimSpace(label))
	}
	for _, l := range lines {
		p.say("%s%s", label, strings.TrimSpace(ansi.Strip(l)))
		label = ""
	}
}

// block writes code or a diagram.
func (p *terminal) block(text, language string) {
	kind := "Text"
	switch {
	case language == "go":
		kind = "Code"
	case strings.ContainsAny(text, "┌│▶"):
		kind = "Diagram"
	}
	lines := draw.SplitLines(draw.Sanitize(text))
	p.say("%s, %s:", kind, plural.Count(len(lines), "line"))
	for _, l := range lines {
		fmt.Fprintln(p.out, "    "+l)
	}
	p.say("End of %s.", strings.ToLower(kind))
	p.say("")
}

func (p *terminal) sayLines(text string) {
	if text == "" {
		return
	}
	for _, line := range draw.SplitLines(text) {
		p.say("%s", line)
	}
}

// PrintMarkdown writes Markdown as for a screen reader.
func PrintMarkdown(w io.Writer, fragments ...lessons.Fragment) error {
	t := &terminal{out: w}
	t.fragments(fragments...)
	return t.err
}
