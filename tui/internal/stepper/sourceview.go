package stepper

import (
	"path/filepath"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// SourceFile is the source of the program that produced a journal.
type SourceFile struct {
	// Name is the base name of the file.
	Name  string
	lines []string // coloured
	plain []string
	raw   []string // as in the file, for columns
}

// NewSourceFile returns a SourceFile for the text of a file, with syntax highlighting.
func NewSourceFile(name, text string) *SourceFile {
	s := &SourceFile{Name: filepath.Base(name), lines: draw.HighlightGo(text)}
	s.plain, s.raw = draw.SplitLines(draw.Sanitize(text)), draw.SplitLines(text)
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

// IsElsewhere reports whether a position is in a different file.
func (s *SourceFile) IsElsewhere(at string) bool {
	p, ok := ParseLocation(at)
	return s != nil && ok && p.file != s.Name
}

// TextAt returns the text of the line at a position, or "" if it is not in this file.
func (s *SourceFile) TextAt(at string) string {
	if n := s.LineAt(at); n > 0 {
		return draw.OneLine(s.plain[n-1])
	}
	return ""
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
	digits := len(strconv.Itoa(len(s.lines)))
	v.Follow(at, at-1, len(s.lines), h)
	now, room := t.variables(s), w-digits-4
	var out []string
	v.Overflow = 0
	for i := v.Top; i < min(v.Top+h, len(s.lines)); i++ {
		text := v.Clip(s.lines[i], room)
		if left := room - draw.Width(text) - len(heldGap); left > 0 {
			if vals := now.beside(i+1, left, t.Keys); vals != "" {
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
