package tui

import (
	"path/filepath"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// source is the text of the program that a journal is of.
type source struct {
	name  string
	lines []string // coloured
	plain []string
	raw   []string // as in the file, for columns
}

func newSource(name, text string) *source {
	s := &source{name: filepath.Base(name), lines: draw.HighlightGo(text)}
	s.plain, s.raw = draw.SplitLines(draw.Sanitize(text)), draw.SplitLines(text)
	return s
}

// line returns the number of the line, from 1, that an entry's statement begins on, 0 when it is
// not in this file.
func (s *source) line(e *journal.Entry) int {
	if s == nil || e == nil {
		return 0
	}
	return s.lineAt(e.At)
}

// lineAt returns the number of the line of a place such as main.go:12:3, 0 when it is not in this
// file.
func (s *source) lineAt(at string) int {
	p, ok := parsePlace(at)
	if s == nil || !ok || p.file != s.name || p.line > len(s.plain) {
		return 0
	}
	return p.line
}

// lacks reports whether a place is in another file.
func (s *source) lacks(at string) bool {
	p, ok := parsePlace(at)
	return s != nil && ok && p.file != s.name
}

// at is the text of the line of a place.
func (s *source) at(at string) string {
	if n := s.lineAt(at); n > 0 {
		return draw.OneLine(s.plain[n-1])
	}
	return ""
}

// statement is the text of the line of an entry's statement.
func (s *source) statement(e *journal.Entry) string {
	if e == nil {
		return ""
	}
	return s.at(e.At)
}

// body is the index of the first line after the imports, 0 where there are none.
func (s *source) body() int {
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

// sourceView shows the program, with the statement of the entry marked.
type sourceView struct {
	draw.Scroll
	mark int // the line to look at instead, 0 for none
}

// Render draws the program, and beside its lines what their variables hold.
func (v *sourceView) Render(w, h int, s *source, t *travel) []string {
	if s == nil {
		return draw.Wrap("No source to show: the file has not been graded yet.", w)
	}
	at := s.line(t.here())
	if v.mark > 0 {
		at = v.mark
	}
	digits := len(strconv.Itoa(len(s.lines)))
	v.Follow(at, at-1, len(s.lines), h)
	now, room := t.held(s), w-digits-4
	var out []string
	v.Overflow = 0
	for i := v.Top; i < min(v.Top+h, len(s.lines)); i++ {
		text := v.Clip(s.lines[i], room)
		if left := room - draw.Width(text) - len(heldGap); left > 0 {
			if vals := now.beside(i+1, left, t.keys); vals != "" {
				text += heldGap + vals
			}
		}
		if i+1 == at {
			text = draw.WithStyle(draw.CurrentLine, draw.Current.Render(draw.HereGlyph+" "+draw.AlignRight(strconv.Itoa(i+1), digits))+"  "+draw.Fit(text, room))
		} else {
			text = "  " + draw.Muted.Render(draw.AlignRight(strconv.Itoa(i+1), digits)) + "  " + text
		}
		out = append(out, text)
	}
	return out
}
