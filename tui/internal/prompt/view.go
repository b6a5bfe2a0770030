package prompt

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// editorHeight bounds the rows of the input and its completions.
const editorHeight = 12

// Height returns the number of rows that the pane needs at width w, from least to most. It exceeds least only to show
// all of the latest output and the input, or while the transcript is scrolled.
func (p *Pane) Height(w, least, most int) int {
	if p.scrollUp > 0 {
		return most
	}
	typing, _ := p.typingRows(w)
	need := len(typing)
	if !p.hint.IsPath && p.editor.completions == nil { // a preview needs the room for the panes
		need += p.transcript.latestRows(w, most)
	}
	return min(most, max(least, need))
}

// Render draws the transcript and the input in w by h cells. The cursor is nil if it is hidden.
func (p *Pane) Render(w, h int) (rows []string, cursor *tea.Cursor) {
	typing, cursor := p.typingRows(w)
	if cursor != nil && cursor.Y >= h {
		typing, cursor.Y = typing[cursor.Y-h+1:], h-1
	}
	typing = typing[:min(len(typing), h)]
	rows, p.scrollUp = p.transcript.view(w, h-len(typing), p.scrollUp)
	if cursor != nil {
		cursor.Y += len(rows)
	}
	return draw.Box(slices.Concat(rows, typing), w, h), cursor
}

// Overflows reports whether the latest output starts above the rows that Render draws.
func (p *Pane) Overflows(w, h int) bool {
	typing, _ := p.typingRows(w)
	shown := h - len(typing) + p.scrollUp
	return p.transcript.latestRows(w, shown+1) > shown
}

// typingRows draws what follows the transcript: the running inputs, the editor, and a hint.
func (p *Pane) typingRows(w int) (rows []string, cursor *tea.Cursor) {
	for _, text := range p.activity() {
		rows = append(rows, draw.Muted.Render(draw.BusyGlyph+" "+draw.OneLine(text)))
	}
	if !p.transcript.focused {
		return rows, nil
	}
	editor, cursor := p.editor.Rows(w, editorHeight)
	if cursor != nil {
		cursor.Y += len(rows)
	}
	if p.suggests() {
		const how = "   tab fills this in"
		editor[0] = Marker(0) + draw.Muted.Render(draw.Truncate(draw.OneLine(p.suggestion), w-2-len(how))+how)
	}
	rows = append(rows, editor...)
	if p.hint.Text != "" && p.editor.completions == nil {
		text := valueview.Flatten(value.Cut(p.hint.Text, valueview.MaxFormatted))
		rows = append(rows, "  "+draw.Muted.Render(draw.Truncate(p.transcript.names.Abbreviate(text), w-2)))
	}
	return rows, cursor
}
