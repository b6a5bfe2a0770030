package tui

import (
	"strconv"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// replTranscript is the transcript of the prompt pane. Several goroutines write to it, possibly faster than the screen
// is redrawn.
type replTranscript struct {
	mu    sync.Mutex
	items []*transcriptItem
	// changed signals that the transcript has changed. It buffers one signal, which may stand for several changes.
	changed chan struct{}
	running bool // set while an input is running
	// history passes the saved input history to the UI model. The model sets the field to nil after reading it.
	history []string
}

// transcriptItem is one input or output in the prompt's transcript. It caches its rendered rows for one width.
type transcriptItem struct {
	Said
	w    int
	rows []string
}

const (
	// keptItems is how many recent items a transcript always keeps. No byte limit is needed, because each input can
	// print at most a megabyte.
	//
	// linesPerItem is how many lines of program output go into one item.
	keptItems    = 500
	linesPerItem = 40
	// Display limits for long inputs, long lines and large values.
	maxInputRows  = 12
	maxLineRows   = 12
	maxValueRows  = 300
	maxValueBytes = 32 << 10
)

func newReplTranscript() *replTranscript { return &replTranscript{changed: make(chan struct{}, 1)} }

// add appends an input or output to the transcript.
func (t *replTranscript) add(s Said) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.Kind == SaidPrinted {
		t.print(s.Text)
	} else {
		t.items = append(t.items, &transcriptItem{Said: s})
	}
	if len(t.items) > 2*keptItems {
		t.items = append([]*transcriptItem(nil), t.items[len(t.items)-keptItems:]...)
	}
	t.notify()
}

// print appends program output to the transcript. If the previous output did not end with a newline, text continues on
// the same line.
func (t *replTranscript) print(text string) {
	for text != "" {
		var last *transcriptItem
		if n := len(t.items); n > 0 && t.items[n-1].Kind == SaidPrinted {
			last = t.items[n-1]
		}
		ended := last != nil && strings.HasSuffix(last.Text, "\n")
		if last == nil || ended && strings.Count(last.Text, "\n") >= linesPerItem ||
			len(last.Text) > valueview.MaxFormatted {
			last = &transcriptItem{Said: Said{Kind: SaidPrinted}}
			t.items = append(t.items, last)
		}
		line := text
		if i := strings.IndexByte(text, '\n'); i >= 0 {
			line = text[:i+1]
		}
		text = text[len(line):]
		last.Text += line
		last.rows = nil
	}
}

func (t *replTranscript) notify() {
	select {
	case t.changed <- struct{}{}:
	default:
	}
}

// begin echoes an input and marks it as running.
func (t *replTranscript) begin(text string) {
	t.add(Said{Kind: saidTyped, Text: text})
	t.setRunning(true)
}

func (t *replTranscript) setRunning(running bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.running = running
	t.notify()
}

func (t *replTranscript) isRunning() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.running
}

func (t *replTranscript) clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.items = nil
}

// view returns the h rows that are visible when the transcript is scrolled up by offset rows. It also returns offset,
// clamped so that the user cannot scroll past the first row.
func (t *replTranscript) view(w, h, offset int) (rows []string, clamped int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := len(t.items) - 1; i >= 0 && len(rows) < h+offset+1; i-- {
		p := t.items[i]
		if p.rows == nil || p.w != w {
			p.rows, p.w = p.render(w), w
		}
		rows = append(p.rows[:len(p.rows):len(p.rows)], rows...)
	}
	end := max(min(h, len(rows)), len(rows)-offset)
	return rows[max(0, end-h):end], len(rows) - end
}

func (s *transcriptItem) render(w int) []string {
	switch s.Kind {
	case saidTyped:
		return typedLines(s.Text, w)
	case SaidValue:
		return valueLines(s.Value, w)
	case SaidWrong:
		return errorLines(s.Text, w)
	case SaidNote:
		var out []string
		for _, l := range draw.Wrap(draw.Sanitize(s.Text), w) {
			out = append(out, draw.Muted.Render(l))
		}
		return out
	}
	var out []string
	for _, l := range draw.SplitLines(s.Text) {
		out = append(out, wrapTruncated(l, len(l), w)...)
	}
	return out
}

// wrapTruncated wraps a line to width w, and truncates it to maxLineRows rows. A truncated line ends with a note of its
// original size in bytes.
func wrapTruncated(line string, size, w int) []string {
	text := line[:min(len(line), valueview.MaxFormatted)]
	rows := draw.Wrap(draw.Sanitize(strings.ToValidUTF8(text, "")), w)
	if len(rows) > maxLineRows {
		rows = append(rows[:maxLineRows-1:maxLineRows-1], draw.Muted.Render("… "+strconv.Itoa(size)+" bytes total"))
	}
	return rows
}

func typedLines(text string, w int) (out []string) {
	lines := draw.SplitLines(text)
	more := len(lines) - maxInputRows
	if more > 1 {
		lines = lines[:maxInputRows]
	}
	for i, l := range lines {
		lines[i] = l[:min(len(l), valueview.MaxFormatted)]
	}
	for i, l := range draw.HighlightGo(strings.Join(lines, "\n")) {
		out = append(out, draw.Indent(draw.TruncateLines(draw.Wrap(l, w-2), maxLineRows, w-2), promptAt(i))...)
	}
	if more > 1 {
		out = append(out, draw.Muted.Render(". … "+strconv.Itoa(more)+" more lines"))
	}
	return out
}

// valueLines draws v in one row if v fits in w cells. A collection that does not fit is drawn as a tree. Any other
// value that does not fit is wrapped over several rows.
func valueLines(v any, w int) []string {
	line := valueview.Format(v)
	if draw.Width(line) <= w {
		return []string{line}
	}
	if valueview.IsLeaf(v) {
		size := len(line)
		if text, ok := v.(string); ok {
			size = len(text)
		} else if b, ok := v.([]byte); ok {
			size = len(b)
		}
		return wrapTruncated(line, size, w)
	}
	left := maxValueBytes
	t := valueview.Tree{Width: w}
	t.Build(value.Unmarked(value.Beginning(v, &left)))
	rows := t.Rows
	if len(rows) > maxValueRows || left <= 0 {
		rows = append(rows[:min(len(rows), maxValueRows)], draw.Muted.Render("… truncated"))
	}
	return rows
}

// errorLines formats an error for the width w. An error usually has two lines: the user's input, and below it a "^"
// that points at the mistake, followed by the message.
func errorLines(text string, w int) (out []string) {
	lines := draw.SplitLines(text)
	for i := 0; i < len(lines); i++ {
		l := draw.Sanitize(lines[i][:min(len(lines[i]), valueview.MaxFormatted)])
		if i+1 == len(lines) {
			out = append(out, draw.Wrap(l, w)...)
			continue
		}
		below := draw.Sanitize(lines[i+1])
		at := len(below) - len(strings.TrimLeft(below, " "))
		if !strings.HasPrefix(below[at:], "^ ") {
			out = append(out, draw.Wrap(l, w)...)
			continue
		}
		i++
		out = append(out, caretLines(l, at, below[at+len("^ "):], w)...)
	}
	return out
}

// caretLines draws a source line with a caret (^) under the given column. The error message goes to the right of the
// caret if it fits, and otherwise on the next line.
func caretLines(l string, column int, message string, w int) []string {
	if column >= w {
		from := column - w/2
		l, column = "…"+draw.DropLeft(l, from+1), w/2
	}
	out := []string{draw.Truncate(l, w)}
	width := w - column - len("^ ")
	rows := draw.Indent(draw.Wrap(message, width), draw.Spaces(column)+"^ ")
	if column > w/2 && draw.Width(message) > width {
		rows = append([]string{draw.Spaces(column) + "^"}, draw.Indent(draw.Wrap(message, w-2), "  ")...)
	}
	for _, row := range rows {
		out = append(out, draw.Warning.Render(row))
	}
	return out
}
