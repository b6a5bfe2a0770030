package tui

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// PrintMarkdown writes a text of the workshop as a command prints it: with colours where w is a
// terminal that has them and NO_COLOR does not forbid them. plain writes it as for a screen reader.
func PrintMarkdown(w io.Writer, text string, plainly bool) error {
	if plainly {
		p := &plain{out: w}
		p.text(text)
		return p.err
	}
	out := printer(w)
	md := markdown.Renderer{Backticks: out.Profile <= colorprofile.ASCII}
	for _, l := range md.Render(text, printWidth(w)) {
		if _, err := fmt.Fprintln(out, l); err != nil {
			return err
		}
	}
	return nil
}

// PrintOverview writes the overview of a module as wide as w is. plainly writes sentences, for a screen reader.
func PrintOverview(w io.Writer, m *overview.Module, plainly bool) error {
	lines := m.Sentences()
	if !plainly {
		lines = m.Lines(printWidth(w))
	}
	_, err := fmt.Fprintln(w, strings.Join(lines, "\n"))
	return err
}

// PrintDiff writes how the lines of one text become those of another: - goes, + comes.
func PrintDiff(w io.Writer, from, to string) error {
	out := printer(w)
	for _, l := range valueview.DiffLines(workshop.Diff(draw.SplitLines(from), draw.SplitLines(to))) {
		if _, err := fmt.Fprintln(out, l); err != nil {
			return err
		}
	}
	return nil
}

// printedComparison shows nested values as two trees if they fit in some cells, and other values on two lines. plainly
// says in words where they differ.
func printedComparison(want, got string, cells int, plainly bool) []string {
	if plainly {
		return valueview.DescribeComparison(want, got)
	}
	a, b, ok := valueview.AsTrees(want, got, cells)
	if !ok || cells < valueview.MinSideBySide {
		return []string{"want " + valueview.Flatten(want), "got  " + valueview.Flatten(got)}
	}
	return valueview.SideBySide(a, b, cells)
}

func printer(w io.Writer) *inkWriter {
	env := os.Environ()
	out := colorprofile.NewWriter(w, env)
	if environment(env).noColor() && out.Profile > colorprofile.ASCII {
		out.Profile = colorprofile.ASCII
	}
	return &inkWriter{Writer: out}
}

// inkWriter takes texts with styles, whole lines at once, and writes what the terminal can show of them. It does not
// wait for an answer of the terminal.
type inkWriter struct {
	*colorprofile.Writer
	theme *draw.Theme
}

func (w *inkWriter) Write(b []byte) (int, error) {
	if w.theme == nil {
		w.theme = draw.NewTheme(w.Profile, draw.ParseBackground(environment(os.Environ()).get("COLORFGBG")))
	}
	if _, err := w.WriteString(w.theme.Apply(string(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}

func printWidth(w io.Writer) int {
	if f, ok := w.(term.File); ok {
		if width, _, err := term.GetSize(f.Fd()); err == nil {
			return width
		}
	}
	return draw.ProseWidth
}

// TooWide returns the lines of a Markdown text that do not fit on an 80-column screen.
func TooWide(text string) []string { return markdown.OverwideLines(text) }
