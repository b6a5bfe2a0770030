package stepper

import (
	"cmp"
	"math"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// SourceFile is the source of the program that produced a journal.
type SourceFile struct {
	// Name is the base name of the file.
	Name string
	// Text is the content of the file.
	Text  string
	lines []string // coloured
	plain []string
	raw   []string // as in the file, for columns
	// all are the files of the program, including this one.
	all []*SourceFile
}

// NewSourceFile returns a SourceFile for the text of a file, with syntax highlighting.
func NewSourceFile(name, text string) *SourceFile {
	s := &SourceFile{Name: filepath.Base(name), Text: text, lines: draw.HighlightGo(text)}
	s.plain, s.raw = draw.SplitLines(draw.Sanitize(text)), draw.SplitLines(text)
	s.all = []*SourceFile{s}
	return s
}

// Add adds another file to the program of s, unless the program has a file of that name.
func (s *SourceFile) Add(name, text string) {
	if slices.ContainsFunc(s.all, func(f *SourceFile) bool { return f.Name == name }) {
		return
	}
	all := append(s.all, NewSourceFile(name, text))
	for _, f := range all {
		f.all = all
	}
}

// First returns the first file of the program. The file may be nil.
func (s *SourceFile) First() *SourceFile {
	if s == nil {
		return nil
	}
	return s.all[0]
}

// HasOthers reports whether the program has several files.
func (s *SourceFile) HasOthers() bool { return s != nil && len(s.all) > 1 }

// FileAt returns the file of the program that contains a position, or else s.
func (s *SourceFile) FileAt(at string) *SourceFile {
	if s.HasOthers() {
		if i := slices.IndexFunc(s.all, func(f *SourceFile) bool { return f.LineAt(at) > 0 }); i >= 0 {
			return s.all[i]
		}
	}
	return s
}

// LineOf returns the line, counted from 1, on which an entry's statement begins, or 0 if it is not in this file. The
// file and the entry may be nil.
func (s *SourceFile) LineOf(e *journal.Entry) int {
	if s == nil || e == nil {
		return 0
	}
	return s.LineAt(e.At)
}

// LineAt returns the line of a position such as "main.go:12:3", or 0 if it is not in this file.
func (s *SourceFile) LineAt(at string) int {
	p, ok := ParseLocation(at)
	if s == nil || !ok || p.file != s.Name || p.Line > len(s.plain) {
		return 0
	}
	return p.Line
}

// IsElsewhere reports whether a position is outside the program.
func (s *SourceFile) IsElsewhere(at string) bool {
	p, ok := ParseLocation(at)
	return s != nil && ok && p.file != s.FileAt(at).Name
}

// TextAt returns the text of the line at a position, or "" if it is outside the program.
func (s *SourceFile) TextAt(at string) string {
	s = s.FileAt(at)
	if n := s.LineAt(at); n > 0 {
		return draw.OneLine(s.plain[n-1])
	}
	return ""
}

// Excerpt returns draw.Excerpt for a position in the text of a file.
func Excerpt(text, at string, w int) []string {
	lines := strings.Split(text, "\n")
	if p, ok := ParseLocation(at); ok && p.Line >= 1 && p.Line <= len(lines) {
		return draw.Excerpt(lines[p.Line-1], p.col, w)
	}
	return nil
}

// TextOf returns the text of the line on which an entry's statement begins, or "".
func (s *SourceFile) TextOf(e *journal.Entry) string {
	if e == nil {
		return ""
	}
	return s.TextAt(e.At)
}

// BodyStart returns the index of the first line after the imports, or 0 if there is no import block.
func (s *SourceFile) BodyStart() int {
	for i, l := range s.plain {
		if l == ")" {
			return min(i+2, len(s.plain)-1)
		}
		if strings.HasPrefix(l, "func ") {
			break
		}
	}
	return 0
}

// heldGap is between a line and what its variables hold.
const heldGap = "   "

// SourceView is the pane that shows the program and marks the statement of the current entry.
type SourceView struct {
	draw.Scroll
	// Mark is a line to mark instead of the current statement, or 0.
	Mark int
	// Notes are shown below the lines of the Go file, by line number.
	Notes map[int][]string
}

// Render draws the pane in w by h cells, with the values of the current event's variables beside their lines.
func (v *SourceView) Render(w, h int, s *SourceFile, t *Travel) []string {
	if s == nil {
		return draw.Wrap("No source to show: the file has not been graded yet.", w)
	}
	at := s.LineOf(t.Current())
	if v.Mark > 0 {
		at = v.Mark
	}
	unreached := t.unreachedLines(s)
	return v.render(w, h, len(s.lines), at, t, t.variables(s), v.Notes, func(i int) (string, int) {
		switch {
		case unreached[i+1] && !unreached[i]:
			return draw.Muted.Render(s.plain[i] + heldGap + "← not reached"), i + 1
		case unreached[i+1]:
			return draw.Muted.Render(s.plain[i]), i + 1
		}
		return s.lines[i], i + 1
	})
}

// TranslatedLine is a line of a program's translation to Clojure.
type TranslatedLine struct {
	Text string
	// At is the position of the Go statement that begins on this line, or "".
	At string
}

// RenderTranslation is like Render, but shows lines in place of the text of s.
func (v *SourceView) RenderTranslation(w, h int, s *SourceFile, lines []TranslatedLine, t *Travel) []string {
	current := ""
	if e := t.Current(); e != nil && v.Mark == 0 {
		current = e.At
	}
	at := slices.IndexFunc(lines, func(l TranslatedLine) bool { return l.At != "" && l.At == current })
	if goLine := cmp.Or(v.Mark, s.LineAt(current)); at < 0 && goLine > 0 { // a nested call has no line of its own
		at = slices.IndexFunc(lines, func(l TranslatedLine) bool { return s.LineAt(l.At) == goLine })
	}
	return v.render(w, h, len(lines), at+1, t, t.variables(s), nil, func(i int) (string, int) {
		return draw.HighlightClojure(lines[i].Text), s.LineAt(lines[i].At)
	})
}

// render draws the visible part of n lines, and marks the line at, counted from 1. line returns the text at an index,
// and the line of the Go file whose variables are shown beside it.
func (v *SourceView) render(
	w, h, n, at int, t *Travel, now variables, notes map[int][]string, line func(i int) (string, int),
) []string {
	digits := len(strconv.Itoa(n))
	room := w - digits - 4
	// The omitted indentation affects the wrapping, and thus which lines are visible and what they share.
	var rows []sourceRow
	shared, scroll := math.MaxInt, v.Scroll
	for omitted := -1; omitted != shared; {
		omitted, v.Scroll = shared, scroll
		rows = v.visibleRows(room, h, n, at, omitted, notes, line)
		for _, r := range rows {
			if text, _ := line(r.line); !draw.IsBlank(text) {
				shared = min(shared, indentOf(text))
			}
		}
	}
	var out []string
	v.Overflow = 0
	for _, r := range rows {
		i := r.line
		if r.note != "" {
			out = append(out, draw.Spaces(digits+4)+draw.Warning.Render(v.Clip("↳ "+r.note, room)))
			continue
		}
		if r.rest != "" {
			out = append(out, draw.Spaces(digits+4)+r.rest)
			continue
		}
		text, goLine := line(i)
		text = outdent(text, shared)
		if r.start != "" {
			text, goLine = r.start, 0
		}
		text = v.Clip(text, room)
		if left := room - draw.Width(text) - len(heldGap); left > 0 {
			if vals := now.beside(goLine, left, t.Keys); vals != "" {
				text += heldGap + vals
			}
		}
		if i+1 == at {
			number := draw.Current.Render(draw.HereGlyph + " " + draw.AlignRight(strconv.Itoa(i+1), digits))
			text = draw.WithStyle(draw.CurrentLine, number+"  "+draw.Fit(text, room))
		} else {
			text = "  " + draw.Muted.Render(draw.AlignRight(strconv.Itoa(i+1), digits)) + "  " + text
		}
		out = append(out, text)
	}
	return out
}

// sourceRow is a row of the Source pane: a line, a note below it, or the start or the rest of a wrapped line.
type sourceRow struct {
	line              int
	note, start, rest string
}

// visibleRows scrolls to the line at, and returns the rows in view if some cells of indentation are omitted.
func (v *SourceView) visibleRows(
	room, h, n, at, omitted int, notes map[int][]string, line func(i int) (string, int),
) []sourceRow {
	// The marked statement is wrapped instead of cut. It continues as long as the lines are indented further.
	wrapped, extra := map[int][]string{}, 0
	if v.Mark > 0 && at > 0 && at <= n && v.Left == 0 {
		first, _ := line(at - 1)
		for i := at - 1; i < min(n, at+h/3); i++ {
			text, _ := line(i)
			if i >= at && indentOf(text) <= indentOf(first) {
				break
			}
			wrapped[i] = wrapStatement(outdent(text, omitted), room)
			extra += max(1, len(wrapped[i]))
		}
	}
	rows, marked := make([]sourceRow, 0, n), -1
	for i := range n {
		if i+1 == at {
			marked = len(rows)
		}
		rows = append(rows, sourceRow{line: i, start: cmp.Or(wrapped[i]...)})
		for j := 1; j < len(wrapped[i]); j++ {
			rows = append(rows, sourceRow{line: i, rest: wrapped[i][j]})
		}
		for _, note := range notes[i+1] {
			rows = append(rows, sourceRow{line: i, note: note})
		}
	}
	v.FollowRange(at, marked, marked+max(0, extra-1)+len(notes[at]), len(rows), h)
	return rows[min(v.Top, len(rows)):min(v.Top+h, len(rows))]
}

// outdent removes up to n cells of indentation.
func outdent(line string, n int) string { return draw.DropLeft(line, min(n, indentOf(line))) }

// wrapStatement breaks a line of code into lines of w cells, at its own indentation. It returns nil if the line fits.
func wrapStatement(line string, w int) []string {
	if draw.Width(line) <= w {
		return nil
	}
	indent := indentOf(line)
	lead := draw.Spaces(min(indent, w/3))
	return draw.Indent(draw.Wrap(draw.DropLeft(line, indent), w-len(lead)), lead)
}

func indentOf(line string) int {
	plain := ansi.Strip(line)
	return len(plain) - len(strings.TrimLeft(plain, " "))
}
