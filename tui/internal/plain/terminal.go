package plain

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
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
func (p *terminal) text(s string) {
	for _, part := range markdown.Split(s) {
		switch {
		case part.Fenced:
			p.block(part)
		default:
			if part.Marker != "" {
				part.Text = strings.TrimSuffix(part.Marker, "•") + " " + part.Text
			}
			for _, l := range p.md.Render(part.Text, draw.ProseWidth) {
				p.say("%s", strings.TrimLeft(strings.TrimSpace(ansi.Strip(l)), "# "))
			}
			if numbered := part.Marker != "" && part.Marker != "•"; !numbered || !part.Tight {
				p.say("")
			}
		}
	}
}

// block writes what was between fences.
func (p *terminal) block(b markdown.Block) {
	kind := "Text"
	switch {
	case b.Lang == "go":
		kind = "Code"
	case strings.ContainsAny(b.Text, "┌│▶"):
		kind = "Diagram"
	}
	lines := draw.SplitLines(draw.Sanitize(b.Text))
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

// PrintMarkdown writes a Markdown text as for a screen reader.
func PrintMarkdown(w io.Writer, text string) error {
	t := &terminal{out: w}
	t.text(text)
	return t.err
}
