package tui

import (
	"cmp"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// sampleView draws and edits the samples of a lesson.
type sampleView struct {
	*subject.Samples
	// current is the line of the selected sample that the panes show, counting from 1, or 0.
	current int
	// chosen is set if the learner has selected, run or edited the selected sample, as opposed to scrolling to it.
	chosen bool
	// offScreen is set if no part of the selected sample is visible.
	offScreen bool
	// hasKeys is set while the keys for a sample apply.
	hasKeys bool

	// editor keeps its cursor between edits of the same text. editing is set while it has the keys.
	editor  *prompt.Editor
	editing bool
	// undoable has the editor's earlier states, oldest first.
	undoable []editorState
	// changed is the line at which the learner's last edit of a sample starts, by name. Lines count from 1.
	changed map[string]int

	highlighted map[string][]string // by code
}

type editorState struct {
	text   string
	cursor int
}

// maxUndoable limits the memory for undoing, because each state is a copy of the text.
const maxUndoable = 200

func sampleGutter(int) string { return draw.Key.Render("┃ ") }

func (s *sampleView) startEditing(w int) {
	if code := s.Sample(s.Selected).Code; s.editor == nil || !subject.SameCode(s.editor.Value(), code) {
		s.editor = prompt.NewEditor(prompt.EditorOptions{Gutter: sampleGutter, Width: w, Height: far})
		s.editor.Load(code, s.target(code))
		s.undoable = nil
	}
	s.editing, s.chosen = true, true
}

// target returns the offset of the text that the selected sample's experiment asks to change. If the learner has edited
// the sample, it is the same line and column of their code.
func (s *sampleView) target(code string) int {
	before := s.All[s.Selected].Code[:s.All[s.Selected].Experiment.Offset]
	lines, n := strings.SplitAfter(code, "\n"), strings.Count(before, "\n")
	if n >= len(lines) {
		return len(code)
	}
	start, column := len(strings.Join(lines[:n], "")), before[strings.LastIndexByte(before, '\n')+1:]
	if strings.HasPrefix(lines[n], column) {
		return start + len(column)
	}
	return start
}

// update passes a key or pasted text to the editor.
func (s *sampleView) update(msg tea.Msg) (cmd tea.Cmd) {
	s.change(func() { _, cmd = s.editor.Update(msg) })
	return cmd
}

// change calls edit, and makes its effect on the text undoable.
func (s *sampleView) change(edit func()) {
	before := editorState{s.editor.Value(), s.editor.Offset()}
	edit()
	if s.editor.Value() != before.text {
		s.undoable = append(s.undoable[max(0, len(s.undoable)-maxUndoable+1):], before)
	}
}

func (s *sampleView) undo() {
	if last := len(s.undoable) - 1; last >= 0 {
		s.editor.Load(s.undoable[last].text, s.undoable[last].cursor)
		s.undoable = s.undoable[:last]
	}
}

// noteChange remembers where new code for the selected sample starts to differ from its present code.
func (s *sampleView) noteChange(code string) {
	if line := firstChangedLine(s.Sample(s.Selected).Code, code); line > 0 {
		s.changed[s.All[s.Selected].Name] = line
	}
}

// changedLine returns the line of the selected sample that the learner has changed last, or 0 if it is the course's.
func (s *sampleView) changedLine() int {
	original := s.All[s.Selected]
	if line := firstChangedLine(original.Code, s.Sample(s.Selected).Code); line > 0 {
		return cmp.Or(s.changed[original.Name], line)
	}
	return 0
}

// firstChangedLine returns the number of the first line of code that differs from old, or 0 if there is none.
func firstChangedLine(old, code string) int {
	before := strings.Split(old, "\n")
	for i, line := range strings.Split(code, "\n") {
		if i >= len(before) || !subject.SameCode(line, before[i]) {
			return i + 1
		}
	}
	return 0
}

// block draws the ith sample below its label, in w cells. See span for focus.
func (s *sampleView) block(i, w int) (lines []string, focus *tea.Cursor) {
	lines, selected := []string{draw.Muted.Render("  " + s.Label(i, brief.Symbols))}, i == s.Selected
	if selected {
		keys := " · x run · e edit"
		if _, active := s.Edit(i); s.editing {
			keys = " · editing"
		} else if !s.hasKeys || s.IsLocked(i) {
			keys = ""
		} else if active {
			keys += " · R restore"
		}
		lines[0] = draw.Current.Render(draw.HereGlyph+" "+s.Label(i, brief.Symbols)) + draw.Muted.Render(keys)
	}
	if selected && s.editing {
		rows, cursor := s.editor.Rows(w, far)
		cursor.Y++
		return append(lines, rows...), cursor
	}
	code := s.Sample(i).Code
	wrapped, currentRow := draw.WrapCode(code, w-2, true), -1
	rowAfter := func(start string) int { return strings.Count(draw.WrapCode(start, w-2, true), "\n") }
	if source := strings.SplitAfter(code, "\n"); selected && s.current > 0 && s.current <= len(source) {
		currentRow = rowAfter(strings.Join(source[:s.current-1], ""))
		focus = tea.NewCursor(0, currentRow+1)
	} else if selected {
		focus = tea.NewCursor(0, rowAfter(code[:strings.LastIndexByte(code[:s.target(code)], '\n')+1])+1)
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
