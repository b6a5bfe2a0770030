package plain

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/muesli/cancelreader"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

// terminal reads lines and writes sentences.
type terminal struct {
	ctx   context.Context // of the loop, which runs and ends with it
	out   io.Writer
	lines <-chan string
	err   error // of writing
	md    markdown.Renderer
}

// attach connects to the terminal, and reads its input until stop is called.
func (p *terminal) attach(ctx context.Context, in io.Reader, out io.Writer) (stop func()) {
	if in == nil {
		in = os.Stdin
	}
	if out == nil {
		out = os.Stdout
	}
	p.ctx, p.out = ctx, out
	return p.read(in)
}

// read tells the lines of the input. stop ends it, where the input lets itself be interrupted.
func (p *terminal) read(in io.Reader) (stop func()) {
	lines, done, quit := make(chan string), make(chan struct{}), make(chan struct{})
	p.lines = lines
	r, err := cancelreader.NewReader(in)
	if err == nil {
		in = r
	}
	go func() { // the only one that sends on lines, and so closes it
		defer close(done)
		defer close(lines)
		s := bufio.NewScanner(in)
		for s.Scan() {
			select {
			case lines <- s.Text():
			case <-quit:
				return
			}
		}
	}()
	return func() {
		close(quit)
		if err != nil {
			return
		}
		if r.Cancel() {
			<-done
		}
		_ = r.Close()
	}
}

// say writes a line. Signs that a screen reader would spell out are words.
func (p *terminal) say(format string, args ...any) {
	if _, err := fmt.Fprintln(p.out, spoken(fmt.Sprintf(format, args...))); err != nil && p.err == nil {
		p.err = err
	}
}

var speak = strings.NewReplacer(" → ", " to ", "→ ", "to ", " › ", " at ", " · ", ", ", "×", "times ")

func spoken(s string) string { return speak.Replace(draw.Sanitize(ansi.Strip(s))) }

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
