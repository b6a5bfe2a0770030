package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// sampleView draws and edits the samples of a lesson.
type sampleView struct {
	*subject.Samples
	// current is the line of the selected sample that the panes show, counting from 1, or 0.
	current int

	// editor keeps its cursor between edits of the same text. editing is set while it has the keys.
	editor  *prompt.Editor
	editing bool

	highlighted map[string][]string // by code
}

func sampleGutter(int) string { return draw.Key.Render("┃ ") }

func (s *sampleView) startEditing(w int) {
	if code := s.Sample(s.Selected).Code; s.editor == nil || !subject.SameCode(s.editor.Value(), code) {
		s.editor = prompt.NewEditor(prompt.EditorOptions{Gutter: sampleGutter, Width: w, Height: far})
		s.editor.Load(code)
	}
	s.editing = true
}

// update passes a key or pasted text to the editor.
func (s *sampleView) update(msg tea.Msg) tea.Cmd {
	_, cmd := s.editor.Update(msg)
	return cmd
}

// block draws the ith sample below its label, in w cells. See span for focus.
func (s *sampleView) block(i, w int) (lines []string, focus *tea.Cursor) {
	lines, selected := []string{draw.Muted.Render("  " + s.Label(i))}, i == s.Selected
	if selected {
		keys := " · x run · e edit"
		if _, active := s.Edit(i); s.editing {
			keys = " · editing"
		} else if active {
			keys += " · R restore"
		}
		lines[0] = draw.Current.Render(draw.HereGlyph+" "+s.Label(i)) + draw.Muted.Render(keys)
	}
	if selected && s.editing {
		rows, cursor := s.editor.Rows(w, far)
		cursor.Y++
		return append(lines, rows...), cursor
	}
	code := s.Sample(i).Code
	wrapped, currentRow := draw.WrapCode(code, w-2, true), -1
	if source := strings.SplitAfter(code, "\n"); selected && s.current > 0 && s.current <= len(source) {
		currentRow = strings.Count(draw.WrapCode(strings.Join(source[:s.current-1], ""), w-2, true), "\n")
		focus = tea.NewCursor(0, currentRow+1)
	}
	if s.highlighted[wrapped] == nil {
		s.highlighted[wrapped] = draw.HighlightGo(wrapped)
	}
	gutter := draw.Border.Render("│ ")
	for row, text := range s.highlighted[wrapped] {
		if row == currentRow {
			lines = append(lines, draw.Current.Render(draw.HereGlyph+" ")+text)
		} else {
			lines = append(lines, gutter+text)
		}
	}
	return lines, focus
}
