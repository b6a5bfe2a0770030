package prompt

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// transcript holds the inputs and outputs of a Pane. Several goroutines write to it, possibly faster than the screen
// is redrawn.
type transcript struct {
	mu    sync.Mutex
	items []*transcriptItem
	// changed signals that the transcript has changed. It buffers one signal, which may stand for several changes.
	changed chan struct{}
	// names abbreviates the IDs in values as the panes do. It may be nil.
	names *valueview.KeyColors
	// focused is set while the prompt takes typing. Otherwise no row has a marker, which would invite it.
	focused bool
	// explained has the short commands whose expansion has been shown. It is nil until the user has entered something.
	explained map[string]bool
	expandAll bool // every input shows its expansion
}

// transcriptItem is one input or output in the prompt's transcript. It caches its rendered rows for one width.
type transcriptItem struct {
	live.Output
	// expansion is what an input stands for, and change the previous version of a result.
	expansion, change string
	echo              string // see Request.Echo
	isFirst           bool   // the input is the first use of its command
	endsGroup         bool   // see transcript.mark
	w                 int
	rows              []string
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

func newTranscript() *transcript { return &transcript{changed: make(chan struct{}, 1)} }

// add appends an input or output to the transcript.
func (t *transcript) add(s live.Output) { t.addItem(&transcriptItem{Output: s}) }

func (t *transcript) addItem(s *transcriptItem) {
	t.mu.Lock()
	defer t.mu.Unlock()
	last := &transcriptItem{}
	if n := len(t.items); n > 0 {
		last = t.items[n-1]
	}
	switch {
	case s.Kind == live.Printed:
		t.print(s.Text)
	case s.Kind == live.Expansion && last.Kind == live.Input:
		word, _, _ := strings.Cut(last.Text, " ")
		last.expansion, last.isFirst, last.rows = s.Text, t.explained != nil && !t.explained[word], nil
		if last.isFirst {
			t.explained[word] = true
		}
	case s.Kind == live.Changed && last.Kind == live.Value:
		last.change, last.rows = s.Text, nil
	default:
		t.items = append(t.items, s)
	}
	if len(t.items) > 2*keptItems {
		t.items = append([]*transcriptItem(nil), t.items[len(t.items)-keptItems:]...)
	}
	t.notify()
}

// print appends program output to the transcript. If the previous output did not end with a newline, text continues on
// the same line.
func (t *transcript) print(text string) {
	for text != "" {
		var last *transcriptItem
		if n := len(t.items); n > 0 && t.items[n-1].Kind == live.Printed {
			last = t.items[n-1]
		}
		ended := last != nil && strings.HasSuffix(last.Text, "\n")
		if last == nil || ended && strings.Count(last.Text, "\n") >= linesPerItem ||
			len(last.Text) > valueview.MaxFormatted {
			last = &transcriptItem{Output: live.Output{Kind: live.Printed}}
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

func (t *transcript) notify() {
	select {
	case t.changed <- struct{}{}:
	default:
	}
}

func (t *transcript) clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.items = nil
}

// view returns the h rows that are visible when the transcript is scrolled up by offset rows. It also returns offset,
// clamped so that the user cannot scroll past the first row.
func (t *transcript) view(w, h, offset int) (rows []string, clamped int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := len(t.items) - 1; i >= 0 && len(rows) < h+offset+1; i-- {
		rows = append(slices.Clip(t.rows(i, w)), rows...)
	}
	end := max(min(h, len(rows)), len(rows)-offset)
	return rows[max(0, end-h):end], len(rows) - end
}

// rows returns the rows of the ith item.
func (t *transcript) rows(i, w int) []string {
	item := t.items[i]
	if item.rows == nil || item.w != w {
		item.rows, item.w = t.render(item, w), w
	}
	return item.rows
}

// mark starts a new group of output. An input does so too.
func (t *transcript) mark() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if n := len(t.items); n > 0 {
		t.items[n-1].endsGroup = true
	}
}

// latestRows counts the rows of the latest group of output, up to limit.
func (t *transcript) latestRows(w, limit int) (n int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, item := range slices.Backward(t.items) {
		if item.endsGroup && n > 0 || n >= limit {
			break
		}
		n += len(t.rows(i, w))
		if item.Kind == live.Input {
			break
		}
	}
	return min(n, limit)
}

// startTyping notes that the following inputs are the user's own.
func (t *transcript) startTyping() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.explained == nil {
		t.explained = map[string]bool{}
	}
}

// restyle changes how the items are drawn.
func (t *transcript) restyle(change func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change()
	for _, item := range t.items {
		item.rows = nil
	}
}

// beside adds a remark to the last row if it fits in w cells, and otherwise below it.
func beside(rows []string, remark string, w int) []string {
	last := len(rows) - 1
	switch {
	case draw.IsBlank(remark):
	case draw.Width(rows[last])+1+draw.Width(remark) <= w:
		rows[last] += " " + remark
	default:
		rows = append(rows, draw.Wrap(remark, w)...)
	}
	return rows
}

func styledLines(style lipgloss.Style, text string, w int) (out []string) {
	for _, l := range draw.Wrap(draw.Sanitize(text), w) {
		out = append(out, style.Render(l))
	}
	return out
}

func (t *transcript) render(s *transcriptItem, w int) []string {
	names := t.names
	switch s.Kind {
	case live.Input:
		if s.echo != "" && !t.focused {
			echo := names.Abbreviate(value.Cut(s.echo, valueview.MaxFormatted))
			return typedLines(draw.Truncate(brief.Reveal(echo, nil), w-2), w, false)
		}
		rows := typedLines(s.Text, w, t.focused)
		if !s.isFirst && !t.expandAll {
			return rows
		}
		expansion := draw.OneLine(value.Cut(s.expansion, valueview.MaxFormatted))
		return beside(rows, draw.Truncate(draw.Muted.Render("  "+expansion), w), w)
	case live.Value:
		rows := beside(valueLines(s.Value, w, names), draw.Muted.Render(" "+s.Text), w)
		return beside(rows, draw.Changed.Render(names.Abbreviate(draw.OneLine(s.change))), w)
	case live.Error, live.Problem:
		return ErrorLines(withNames(s.Text, names), w)
	case live.Manual:
		return new(markdown.Renderer).Render(s.Text, w)
	case live.Changed:
		return styledLines(draw.Changed, "~ "+names.Abbreviate(s.Text), w)
	case live.Note, live.Expansion:
		return styledLines(draw.Muted, names.Abbreviate(s.Text), w)
	}
	var out []string
	for _, l := range draw.SplitLines(s.Text) {
		if s.Kind == live.Result { // a program's own output stays as it is
			l = names.Abbreviate(l)
		}
		out = append(out, wrapTruncated(l, len(l), w)...)
	}
	return out
}

// withNames names the IDs in an error. A quoted input stays as it was typed, so that the caret below it still fits.
func withNames(text string, names *valueview.KeyColors) string {
	lines := draw.SplitLines(text)
	for i, l := range lines {
		isInput := i+1 < len(lines) && strings.HasPrefix(strings.TrimLeft(lines[i+1], " "), "^ ")
		if !isInput {
			lines[i] = names.Abbreviate(l)
		}
	}
	return strings.Join(lines, "\n")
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

func typedLines(text string, w int, marked bool) (out []string) {
	lines := draw.SplitLines(text)
	more := len(lines) - maxInputRows
	if more > 1 {
		lines = lines[:maxInputRows]
	}
	for i, l := range lines {
		lines[i] = l[:min(len(l), valueview.MaxFormatted)]
	}
	for i, l := range draw.HighlightGo(brief.Reveal(strings.Join(lines, "\n"), nil)) {
		marker := "  "
		if marked {
			marker = Marker(i)
		}
		out = append(out, draw.Indent(draw.TruncateLines(draw.Wrap(l, w-2), maxLineRows, w-2), marker)...)
	}
	if more > 1 {
		out = append(out, draw.Muted.Render(". … "+strconv.Itoa(more)+" more lines"))
	}
	return out
}

// valueLines draws v inline if it fits in two rows. A collection that does not fit is drawn as a tree. Any other
// value that does not fit is wrapped over several rows.
func valueLines(v any, w int, names *valueview.KeyColors) []string {
	line := names.Abbreviate(valueview.Format(v))
	if draw.Width(line) <= 2*w {
		return draw.Wrap(line, w)
	}
	if brief.IsLeaf(v) {
		size := len(line)
		if text, ok := v.(string); ok {
			size = len(text)
		} else if b, ok := v.([]byte); ok {
			size = len(b)
		}
		return wrapTruncated(line, size, w)
	}
	left := maxValueBytes
	t := valueview.Tree{Width: w, Keys: names}
	t.Build(value.Unmarked(value.Beginning(v, &left)))
	rows := t.Rows
	if len(rows) > maxValueRows || left <= 0 {
		rows = append(rows[:min(len(rows), maxValueRows)], draw.Muted.Render("… truncated"))
	}
	return rows
}

// ErrorLines formats an error for the width w. An error usually has two lines: the user's input, and below it a "^"
// that points at the mistake, followed by the message.
func ErrorLines(text string, w int) (out []string) {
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
