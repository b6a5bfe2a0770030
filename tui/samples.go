package tui

import (
	"fmt"
	"maps"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// sampleSet holds the samples of a lesson with the learner's edits, and draws them.
type sampleSet struct {
	folder   *workshop.Folder
	lesson   *lessons.Lesson
	edits    map[string]workshop.SampleEdit
	selected int
	// current is the line of the selected sample that the panes show, counting from 1, or 0.
	current int

	// editor keeps its cursor between edits of the same text. editing is set while it has the keys.
	editor  *prompt.Editor
	editing bool
	// focus is the cursor, or the start of the current line, in the selected block as it was last drawn. It may be nil.
	focus *tea.Cursor

	highlighted map[string][]string // by code
}

// load reads the learner's edits, and returns a notice about any problem.
func (s *sampleSet) load(f *workshop.Folder, l *lessons.Lesson) (notice string) {
	*s = sampleSet{folder: f, lesson: l, edits: map[string]workshop.SampleEdit{}, highlighted: map[string][]string{}}
	edits, err := f.SampleEdits(l.ID)
	maps.Copy(s.edits, edits)
	if len(l.SampleErrors) > 0 {
		err = fmt.Errorf("a sample of this lesson cannot run: %w", l.SampleErrors[0])
	}
	return errorNotice(err)
}

func errorNotice(err error) string {
	if err == nil {
		return ""
	}
	return draw.Capitalize(draw.OneLine(err.Error())) + "."
}

func (s *sampleSet) edit(i int) (e workshop.SampleEdit, active bool) {
	e, ok := s.edits[s.lesson.Samples[i].Name]
	return e, ok && !e.Restored && !sameCode(e.Code, s.lesson.Samples[i].Code)
}

// sameCode ignores that the editor replaces tabs with spaces.
func sameCode(a, b string) bool { return draw.Sanitize(a) == draw.Sanitize(b) }

// sample returns the learner's version of the ith sample.
func (s *sampleSet) sample(i int) *lessons.Sample {
	sample := *s.lesson.Samples[i]
	if e, active := s.edit(i); active {
		sample.Code = e.Code
	}
	return &sample
}

// setCode saves a new version of the selected sample.
func (s *sampleSet) setCode(code string) error {
	if sameCode(code, s.sample(s.selected).Code) {
		return nil
	}
	return s.save(workshop.SampleEdit{Code: code, Original: s.lesson.Samples[s.selected].Code})
}

// setRestored switches the selected sample to the course's version, or back to the learner's.
func (s *sampleSet) setRestored(restored bool) error {
	e, _ := s.edit(s.selected)
	e.Restored = restored
	return s.save(e)
}

// restoreReason says why setRestored would change nothing, or returns "".
func (s *sampleSet) restoreReason(restored bool) string {
	switch e, active := s.edit(s.selected); {
	case restored && !active:
		return "Nothing to restore: you have not edited this sample."
	case !restored && !e.Restored:
		return "Nothing to undo: you have not restored this sample."
	}
	return ""
}

func (s *sampleSet) save(e workshop.SampleEdit) error {
	name := s.lesson.Samples[s.selected].Name
	s.edits[name] = e
	return s.folder.SaveSampleEdit(s.lesson.ID, name, e)
}

func sampleGutter(int) string { return draw.Key.Render("┃ ") }

func (s *sampleSet) startEditing(w int) {
	if code := s.sample(s.selected).Code; s.editor == nil || !sameCode(s.editor.Value(), code) {
		s.editor = prompt.NewEditor(prompt.EditorOptions{Gutter: sampleGutter, Width: w, Height: far})
		s.editor.Load(code)
	}
	s.editing = true
}

// update passes a key or pasted text to the editor.
func (s *sampleSet) update(msg tea.Msg) tea.Cmd {
	_, cmd := s.editor.Update(msg)
	return cmd
}

// label names a sample, such as "sample 1 of 2 · edited".
func (s *sampleSet) label(i int) string {
	label := fmt.Sprintf("sample %d of %d", i+1, len(s.lesson.Samples))
	if e, active := s.edit(i); active && e.Original != s.lesson.Samples[i].Code {
		label += " · edited from an older version"
	} else if active {
		label += " · edited"
	}
	return label
}

// block draws the ith sample below its label, in w cells.
func (s *sampleSet) block(i, w int) []string {
	lines, selected := []string{draw.Muted.Render("  " + s.label(i))}, i == s.selected
	if selected {
		keys := " · x run · e edit"
		if _, active := s.edit(i); s.editing {
			keys = " · editing"
		} else if active {
			keys += " · R restore"
		}
		lines[0], s.focus = draw.Current.Render(draw.HereGlyph+" "+s.label(i))+draw.Muted.Render(keys), nil
	}
	if selected && s.editing {
		rows, cursor := s.editor.Rows(w, far)
		cursor.Y++
		s.focus = cursor
		return append(lines, rows...)
	}
	code := s.sample(i).Code
	wrapped, currentRow := draw.WrapCode(code, w-2, true), -1
	if source := strings.SplitAfter(code, "\n"); selected && s.current > 0 && s.current <= len(source) {
		currentRow = strings.Count(draw.WrapCode(strings.Join(source[:s.current-1], ""), w-2, true), "\n")
		s.focus = tea.NewCursor(0, currentRow+1)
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
	return lines
}
