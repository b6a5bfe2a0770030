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
	parts []*transcriptItem
	news  chan struct{} // signals that the transcript has changed; signals are coalesced
	runs  bool          // set while an input is running
	typed []string      // the input history, until the UI model takes it; nil afterwards
}

// transcriptItem is one input or output in the prompt's transcript. It caches its rendered rows for one width.
type transcriptItem struct {
	Said
	w    int
	rows []string
}

const (
	// keptParts is the number of recent items that a transcript keeps. printedLines is the number of lines of program
	// output per item. One input prints at most a megabyte.
	keptParts    = 500
	printedLines = 40
	// Display limits for long inputs, long lines and large values.
	typedRows  = 12
	lineRows   = 12
	valueRows  = 300
	valueBytes = 32 << 10
)

func newReplTranscript() *replTranscript { return &replTranscript{news: make(chan struct{}, 1)} }

// say appends an input or output to the transcript.
func (t *replTranscript) say(s Said) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.Kind == SaidPrinted {
		t.print(s.Text)
	} else {
		t.parts = append(t.parts, &transcriptItem{Said: s})
	}
	if len(t.parts) > 2*keptParts {
		t.parts = append([]*transcriptItem(nil), t.parts[len(t.parts)-keptParts:]...)
	}
	t.tell()
}

// print appends program output, continuing an unterminated line.
func (t *replTranscript) print(text string) {
	for text != "" {
		var last *transcriptItem
		if n := len(t.parts); n > 0 && t.parts[n-1].Kind == SaidPrinted {
			last = t.parts[n-1]
		}
		ended := last != nil && strings.HasSuffix(last.Text, "\n")
		if last == nil || ended && strings.Count(last.Text, "\n") >= printedLines || len(last.Text) > valueview.MaxFormatted {
			last = &transcriptItem{Said: Said{Kind: SaidPrinted}}
			t.parts = append(t.parts, last)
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

func (t *replTranscript) tell() {
	select {
	case t.news <- struct{}{}:
	default:
	}
}

// begin echoes an input and marks it as running.
func (t *replTranscript) begin(text string) {
	t.say(Said{Kind: saidTyped, Text: text})
	t.running(true)
}

func (t *replTranscript) running(is bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.runs = is
	t.tell()
}

func (t *replTranscript) isRunning() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.runs
}

func (t *replTranscript) clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.parts = nil
}

// view returns the h visible rows of the transcript, scrolled up from the end by offset rows. It also returns the
// offset that it used, which is smaller if scrolling reached the first row.
func (t *replTranscript) view(w, h, offset int) (rows []string, clamped int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := len(t.parts) - 1; i >= 0 && len(rows) < h+offset+1; i-- {
		p := t.parts[i]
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

// wrapTruncated wraps a line to at most lineRows rows. size is the length of the full line in bytes.
func wrapTruncated(line string, size, w int) []string {
	text := line[:min(len(line), valueview.MaxFormatted)]
	rows := draw.Wrap(draw.Sanitize(strings.ToValidUTF8(text, "")), w)
	if len(rows) > lineRows {
		rows = append(rows[:lineRows-1:lineRows-1], draw.Muted.Render("… "+strconv.Itoa(size)+" bytes total"))
	}
	return rows
}

func typedLines(text string, w int) (out []string) {
	lines := draw.SplitLines(text)
	more := len(lines) - typedRows
	if more > 1 {
		lines = lines[:typedRows]
	}
	for i, l := range lines {
		lines[i] = l[:min(len(l), valueview.MaxFormatted)]
	}
	for i, l := range draw.HighlightGo(strings.Join(lines, "\n")) {
		out = append(out, draw.Indent(draw.TruncateLines(draw.Wrap(l, w-2), lineRows, w-2), promptAt(i))...)
	}
	if more > 1 {
		out = append(out, draw.Muted.Render(". … "+strconv.Itoa(more)+" more lines"))
	}
	return out
}

// valueLines draws a value in one row, or as a tree.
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
	left := valueBytes
	t := valueview.Tree{Width: w}
	t.Build(value.Unmarked(value.Beginning(v, &left)))
	rows := t.Rows
	if len(rows) > valueRows || left <= 0 {
		rows = append(rows[:min(len(rows), valueRows)], draw.Muted.Render("… truncated"))
	}
	return rows
}

// errorLines draws an error, which is usually an input line followed by a caret and a message.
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
func caretLines(l string, at int, wrong string, w int) []string {
	if at >= w {
		from := at - w/2
		l, at = "…"+draw.DropLeft(l, from+1), w/2
	}
	out := []string{draw.Truncate(l, w)}
	room := w - at - len("^ ")
	told := draw.Indent(draw.Wrap(wrong, room), draw.Spaces(at)+"^ ")
	if at > w/2 && draw.Width(wrong) > room {
		told = append([]string{draw.Spaces(at) + "^"}, draw.Indent(draw.Wrap(wrong, w-2), "  ")...)
	}
	for _, row := range told {
		out = append(out, draw.Warning.Render(row))
	}
	return out
}
