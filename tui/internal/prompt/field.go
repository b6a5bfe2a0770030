package prompt

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// A Field edits any text in one row, with the keys of an Editor.
type Field struct {
	buf buffer
	// suggested is set while typing would replace the text.
	suggested bool
}

// NewField returns a field with the cursor at the end of a text.
func NewField(text string) *Field {
	return &Field{buf: buffer{data: []byte(text), at: len(text), oneLine: true}}
}

// Suggest is like NewField, but typing or deleting replaces the whole text, unless the user first moves the cursor.
func Suggest(text string) *Field {
	f := NewField(text)
	f.suggested = text != ""
	return f
}

// String returns a copy of the text.
func (f *Field) String() string { return f.buf.text() }

// IsEmpty reports whether the field has no text.
func (f *Field) IsEmpty() bool { return f.buf.len() == 0 }

// Update applies a key or a paste.
func (f *Field) Update(msg tea.Msg) {
	switch msg := msg.(type) {
	case tea.PasteMsg:
		f.insert(lineBreaks.Replace(msg.Content))
	case tea.KeyPressMsg:
		size := f.buf.len()
		if !f.buf.edit(msg.String()) {
			f.insert(msg.Text)
			return
		}
		deletes := f.buf.len() < size || msg.Code == tea.KeyDelete
		if f.suggested && deletes {
			f.buf.set("", 0)
		}
		f.suggested = false
	}
}

func (f *Field) insert(text string) {
	if f.suggested && text != "" {
		f.buf.set("", 0)
		f.suggested = false
	}
	f.buf.killing = false
	f.buf.insert(text)
}

// Render draws a label and the text around the cursor in at most w cells.
func (f *Field) Render(label string, w int) string {
	room := max(1, w-draw.Width(label))
	before, after := f.buf.before(), f.buf.after()
	size := draw.FirstCharacter(after)
	cursor := "▏"
	if size > 0 { // a bar within the text would look like a space
		cursor = draw.WithStyle(inverted, inRow(after[:size]))
	}
	near := room * maxCellBytes
	left := inRow(before[max(0, len(before)-near):])
	right := inRow(after[size:min(len(after), size+near)])
	leftRoom := max(1, room-draw.Width(cursor)-min(draw.Width(right), room/3))
	for drop := draw.Width(left) - leftRoom + 1; draw.Width(left) > leftRoom; drop++ {
		if rest := draw.DropLeft(left, drop); draw.Width(rest) < leftRoom { // DropLeft keeps a character that it cuts
			left = "…" + rest
		}
	}
	if f.suggested {
		left = draw.WithStyle(inverted, left)
	}
	return draw.Truncate(draw.Key.Render(label)+left+cursor+right, w)
}

var (
	inverted   = draw.Selected.Reverse(true)
	rowEscapes = strings.NewReplacer("\n", draw.Muted.Render(`\n`), "\t", draw.Muted.Render(`\t`))
)

// inRow is like visible, but also escapes newlines and tabs.
func inRow(text []byte) string {
	return rowEscapes.Replace(brief.Reveal(string(text), draw.Muted.Render))
}
