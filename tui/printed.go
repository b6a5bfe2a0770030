package tui

import (
	"fmt"
	"io"
	"iter"
	"os"
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/costview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/plain"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// EnableEscapeSequences makes the classic Windows console interpret colours and cursor movements, instead of printing
// their codes. It does nothing on other systems.
func EnableEscapeSequences() {
	lipgloss.EnableLegacyWindowsANSI(os.Stdout)
	lipgloss.EnableLegacyWindowsANSI(os.Stderr)
}

// PrintMarkdown writes a text of the workshop as a command prints it: with colours where w is a
// terminal that has them and NO_COLOR does not forbid them. plain writes it as for a screen reader.
func PrintMarkdown(w io.Writer, text string, plainly bool) error {
	return PrintLesson(w, []lessons.Fragment{lessons.Parse(text)}, plainly)
}

// PrintLesson is like PrintMarkdown, for text that has been parsed.
func PrintLesson(w io.Writer, text []lessons.Fragment, plainly bool) error {
	return printMarkdown(w, text, plainly, markdown.Renderer{})
}

// PrintHandout is like PrintLesson, but marks italic text, such as titles, with asterisks if w is not a terminal.
func PrintHandout(w io.Writer, text []lessons.Fragment, plainly bool) error {
	return printMarkdown(w, text, plainly, markdown.Renderer{Asterisks: printer(w).Profile <= colorprofile.NoTTY})
}

func printMarkdown(w io.Writer, text []lessons.Fragment, plainly bool, md markdown.Renderer) error {
	if plainly {
		return plain.PrintMarkdown(w, text...)
	}
	out := printer(w)
	md.Backticks = out.Profile <= colorprofile.ASCII
	for _, l := range md.Fragments(text, draw.PrintWidth(w)) {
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
		lines = m.Lines(draw.PrintWidth(w))
	}
	_, err := fmt.Fprintln(w, strings.Join(lines, "\n"))
	return err
}

// ComparisonLines returns a comparison of designs as plain text of at most 76 columns. plainly returns sentences, for
// a screen reader.
func ComparisonLines(c *exercises.Comparison, plainly bool) []string {
	if plainly {
		return costview.ComparisonSentences(c)
	}
	return costview.ComparisonText(c)
}

// PrintDiff writes how the lines of one text become those of another: - goes, + comes.
func PrintDiff(w io.Writer, from, to string) error {
	out := printer(w)
	for _, l := range valueview.DiffLines(linediff.Diff(draw.SplitLines(from), draw.SplitLines(to))) {
		if _, err := fmt.Fprintln(out, l); err != nil {
			return err
		}
	}
	return nil
}

func printer(w io.Writer) *inkWriter {
	env := os.Environ()
	out := colorprofile.NewWriter(w, env)
	if environ.Env(env).NoColor() && out.Profile > colorprofile.ASCII {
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
		w.theme = draw.NewTheme(w.Profile, draw.ParseBackground(environ.Env(os.Environ()).Get("COLORFGBG")))
	}
	if _, err := w.WriteString(w.theme.Apply(string(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}

// GoWords splits Go source into pieces, each with the kind of word by which the screen highlights it, or "".
func GoWords(src string) iter.Seq2[string, string] { return draw.GoWords(src) }

// TooWide returns the lines of a Markdown text that do not fit on an 80-column screen.
func TooWide(text string) []string { return markdown.OverwideLines(text) }

// CheckLines returns the indented lines that follow the name of a failed check when it is printed to w. place is the
// check's At as it is shown, and source the text of its file. plainly describes differences in words.
func CheckLines(w io.Writer, c grade.Check, place, source string, plainly bool, labels grade.Labels) []string {
	return verdictview.PrintedCheck(c, place, source, draw.PrintWidth(w), plainly, labels)
}

// Excerpt returns the source around a position such as "main.go:12:3" with a caret below it, or nil if text does not
// have that position.
func Excerpt(text, at string) []string { return stepper.Excerpt(text, at, verdictview.ExcerptWidth) }

// HistoryLines wraps the history of a check to w cells. It returns nil for "".
func HistoryLines(history string, w int) []string { return verdictview.HistoryLines(history, w) }

// StatusGlyph returns the glyph that is shown next to the name of a status.
func StatusGlyph(s grade.Status) string { return verdictview.StatusSign(s).Glyph }

// CostLines returns a cost report as plain text of at most 76 columns. formatPos formats a source position for display.
// If perStatement is true, the table also lists the cost of each statement.
func CostLines(r *cost.Report, formatPos func(at string) string, perStatement bool) []string {
	return costview.Lines(r, formatPos, perStatement)
}

// Commands returns the commands that solve a cluster exercise, indented.
func Commands(e *exercises.Exercise) string { return subject.Commands(e) }
