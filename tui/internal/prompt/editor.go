package prompt

import (
	"bytes"
	"cmp"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// EditorOptions configures an Editor.
type EditorOptions struct {
	// IsPrompt is set if the text is an input of a prompt, and not the code of a sample.
	IsPrompt bool
	// Complete returns the completions at the offset at. Each can replace text[from:at]. It may block, or be nil.
	Complete func(text string, at int) (from int, list []live.Completion)
	// Typed is the input history, oldest first.
	Typed []string
	// Gutter returns the two cells before a line. The default is Marker.
	Gutter func(line int) string
	// Suspend returns the command for ctrl+z, or nil if there is no shell. It and Theme are needed only if the editor is
	// not part of a screen.
	Suspend func() tea.Cmd
	Theme   *draw.Theme

	Width, Height int
}

// Marker returns the two cells before a line of an input.
func Marker(line int) string {
	if line == 0 {
		return draw.Key.Render("> ")
	}
	return draw.Muted.Render(". ")
}

// Editor is the text box in which the user types at a prompt.
type Editor struct {
	o    EditorOptions
	buf  buffer
	top  int // the first visible row of buf.rows
	w, h int
	eof  bool // ctrl+d was pressed
	done bool
	// autoIndent is set if the last key has started and indented a line.
	autoIndent bool
	// ownIndent is set if the indentation of the newest line must stay as it is typed.
	ownIndent bool

	// historyPos is how far back the user has browsed in the history. It is 0 for the new input, 1 for the latest
	// history entry, and so on.
	historyPos int
	// draft is the text that the user typed before browsing the history. Browsing shows only the entries that start
	// with this text.
	draft string
	// edits holds the text with which the user left each recalled entry, by its index in the history. An entry
	// that was left empty is restored.
	edits map[int]string

	completions *Offer // nil if no completions are shown
	hint        string
}

// Offer is the list of tab completions that the prompt offers for the word at the cursor.
type Offer struct {
	text         string // the input before completion
	from, cursor int
	list         []live.Completion
	selected     int // index into list, or -1 if nothing is selected
}

// maxCompletions is the maximum number of completions shown at once.
const maxCompletions = 8

// NewEditor returns an empty editor.
func NewEditor(o EditorOptions) *Editor {
	if o.Gutter == nil {
		o.Gutter = Marker
	}
	return &Editor{o: o, w: o.Width, h: o.Height, edits: map[int]string{}}
}

// textWidth returns the number of cells beside the gutter.
func (m *Editor) textWidth() int { return max(8, m.w-len("> ")) }

// Init implements tea.Model.
func (m *Editor) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (m *Editor) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	if m.done {
		return m, nil
	}
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.w, m.h = msg.Width, msg.Height
	case *Offer:
		if msg.cursor == m.buf.at && msg.text == m.Value() {
			m.showCompletions(msg)
		}
	case tea.PasteMsg:
		m.paste(msg.Content)
	case tea.KeyPressMsg:
		m.hint = ""
		m.outdent(msg.String())
		if cmd, handled := m.press(msg.String()); handled {
			m.buf.killing = false
			return m, cmd
		}
		m.completions = nil
		if !m.buf.edit(msg.String()) {
			m.buf.insert(msg.Text)
		}
	}
	return m, nil
}

// lineBreaks converts the line breaks of a paste. Terminals send them as carriage returns.
var lineBreaks = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// paste inserts text at the cursor.
func (m *Editor) paste(text string) {
	m.completions, m.hint, m.buf.killing = nil, "", false
	m.autoIndent = false
	// A prompt refuses the whole input instead. If it dropped the paste, keys that were typed ahead would hide the hint
	// and run the rest.
	if !m.o.IsPrompt && m.buf.len()+len(text) > syntax.MaxText {
		m.hint = "nothing was pasted: the limit is " + strconv.Itoa(syntax.MaxText>>20) + " MB"
		return
	}
	text = lineBreaks.Replace(text)
	m.buf.insert(text)
	if lines := strings.Count(strings.TrimSuffix(text, "\n"), "\n") + 1; lines > max(1, m.maxRows()) {
		m.hint = "+ " + strconv.Itoa(lines) + " lines pasted · enter to run, ctrl+c to discard"
	}
}

// press handles the keys that have a special meaning at the prompt. For any other key it returns false.
func (m *Editor) press(name string) (cmd tea.Cmd, handled bool) {
	switch name {
	// An Enter key that was pressed before the prompt started arrives as ctrl+j.
	case "enter", "ctrl+j":
		m.completions = nil
		if !m.isWhole() {
			m.NewLine()
			return nil, true
		}
		m.done = true
		return nil, true
	case "ctrl+c":
		if m.buf.len() == 0 {
			m.hint = "press ctrl+d to exit"
		}
		m.clear()
		return nil, true
	case "ctrl+d":
		if m.buf.len() > 0 {
			return nil, false
		}
		m.eof, m.done = true, true
		return nil, true
	case "tab", "shift+tab":
		return m.tab(name == "tab")
	case "ctrl+z":
		if m.o.Suspend != nil {
			cmd = m.o.Suspend()
		}
		if cmd == nil {
			m.hint = "cannot suspend: no shell to return to"
		}
		return cmd, true
	case "esc":
		m.completions = nil
		return nil, true
	case "up", "ctrl+p":
		m.completions = nil
		return nil, m.buf.moveRows(-1, m.textWidth()) || m.browseHistory(1)
	case "down", "ctrl+n":
		m.completions = nil
		return nil, m.buf.moveRows(1, m.textWidth()) || m.browseHistory(-1)
	}
	return nil, false
}

// isWhole reports whether the enter key submits the text. Text past the limit is submitted, so that it is refused.
func (m *Editor) isWhole() bool {
	return m.buf.len() > syntax.MaxText || m.buf.scan(m.buf.len()).Whole()
}

func (m *Editor) clear() {
	m.buf.set("", 0)
	m.completions, m.historyPos = nil, 0
	clear(m.edits)
}

// remember adds an entry to the history, which the user may be browsing.
func (m *Editor) remember(text string) {
	m.o.Typed = append(m.o.Typed, text)
	if m.historyPos > 0 {
		m.historyPos++
	}
}

// browseHistory replaces the input with an older (step = 1) or newer (step = -1) history entry. If the user has typed
// some text, only entries that start with that text are visited. It always returns true, meaning that the key press was
// handled.
func (m *Editor) browseHistory(step int) bool {
	shown := m.Value()
	if m.historyPos == 0 {
		m.draft = shown
	} else {
		m.edits[len(m.o.Typed)-m.historyPos] = shown
	}
	for n := m.historyPos + step; n >= 0 && n <= len(m.o.Typed); n += step {
		original := m.draft
		if n > 0 {
			original = m.o.Typed[len(m.o.Typed)-n]
		}
		text := cmp.Or(m.edits[len(m.o.Typed)-n], original)
		if n == 0 || strings.HasPrefix(original, m.draft) && text != shown {
			m.historyPos, m.completions = n, nil
			m.buf.set(text, len(text))
			return true
		}
	}
	return true
}

const indentation = "    "

// NewLine starts a new line with the same indentation as the current line. If the text before the cursor ends with an
// opening bracket, the new line is indented one level further. A raw string gets no indentation.
func (m *Editor) NewLine() {
	line := string(m.buf.before()[m.buf.lineStart():])
	in := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
	if line = strings.TrimRight(line, " "); line != "" && strings.ContainsRune("([{", rune(line[len(line)-1])) {
		in += indentation
	}
	m.buf.insert("\n")
	m.ownIndent = m.buf.startsInRawString()
	if !m.ownIndent {
		m.buf.insert(in)
		m.autoIndent = true
	}
}

// outdent adjusts the indentation before a key is applied. A closing bracket that starts a line removes one level. At a
// prompt, typed indentation replaces the automatic one, because lines that another program sends bring their own.
func (m *Editor) outdent(key string) {
	auto := m.autoIndent
	m.autoIndent = false
	switch key {
	case "space", "tab":
		if m.o.IsPrompt && auto && m.buf.inIndentation() {
			m.ownIndent = true
			m.buf.remove(m.buf.lineStart())
		}
	case "}", ")", "]":
		if !m.ownIndent && bytes.HasSuffix(m.buf.before(), []byte(indentation)) && m.buf.inIndentation() {
			m.buf.remove(m.buf.at - len(indentation))
		}
	}
}

// tab completes the word at the cursor, or cycles through the completions. It always reports the key as handled.
func (m *Editor) tab(forward bool) (tea.Cmd, bool) {
	switch {
	case m.completions != nil && len(m.completions.list) > 1:
		n := len(m.completions.list)
		m.completions.selected++
		if !forward {
			m.completions.selected = max(m.completions.selected-2, -1)
		}
		m.completions.selected = (m.completions.selected + n) % n
		m.complete(m.completions.list[m.completions.selected].Name)
		return nil, true
	case forward && m.buf.startsInRawString():
		m.buf.insert("\t")
		return nil, true
	case forward && m.buf.inIndentation():
		m.buf.insert(indentation)
		return nil, true
	case m.o.Complete == nil:
		return nil, true
	}
	text, at := m.Value(), m.buf.at
	return func() tea.Msg {
		from, list := m.o.Complete(text, at)
		return &Offer{text, from, at, list, -1}
	}, true
}

// showCompletions displays the completions in o, and inserts their common prefix into the input.
func (m *Editor) showCompletions(o *Offer) {
	if len(o.list) == 0 {
		m.hint = "no completions"
		return
	}
	m.completions = o
	common := o.list[0].Name
	for _, c := range o.list {
		for !strings.HasPrefix(c.Name, common) {
			common = common[:len(common)-draw.LastCharacter([]byte(common))]
		}
	}
	if len(common) >= o.cursor-o.from {
		m.complete(common)
	}
}

// complete replaces the partially typed word with the given completion.
func (m *Editor) complete(name string) {
	o := m.completions
	m.buf.set(o.text[:o.from]+name+o.text[o.cursor:], o.from+len(name))
}

// View implements tea.Model. The view is empty after submission, because the input is then printed to the scrollback.
func (m *Editor) View() tea.View {
	if m.done {
		return tea.NewView("")
	}
	rows, cursor := m.textRows()
	height := len(rows)
	if m.hint != "" {
		rows = append(rows, draw.Muted.Render(m.hint))
	}
	if m.completions != nil {
		rows = append(rows, m.completions.rows(m.w, max(1, min(maxCompletions, m.h-height-3)))...)
	}
	v := tea.NewView(strings.Join(rows, "\n"))
	if m.o.Theme != nil {
		v.Content = m.o.Theme.Apply(v.Content)
	}
	v.Cursor = cursor
	return v
}

// maxRows leaves room for the completions, but allows the text at least half of the window.
func (m *Editor) maxRows() int { return max(1, m.h-maxCompletions-2, (m.h-1)/2) }

// textRows draws the text, scrolled to show the cursor.
func (m *Editor) textRows() (lines []string, cursor *tea.Cursor) {
	h := m.maxRows()
	rows, current := m.buf.rows(m.textWidth(), h)
	m.top = max(0, current-h+1, min(m.top, current, len(rows)-h))
	for _, r := range rows[m.top:min(m.top+h, len(rows))] {
		gutter := "  " // a continuation row of a wrapped line
		if r.from == 0 || m.buf.byteAt(r.from-1) == '\n' {
			gutter = m.o.Gutter(r.line)
		}
		lines = append(lines, gutter+r.shown)
	}
	cursor = tea.NewCursor(len("> ")+m.buf.column(rows[current]), current-m.top)
	cursor.Blink = false
	return lines, cursor
}

// rows draws the list of completions, scrolled to show the selected one. It draws no more than limit rows.
func (o *Offer) rows(w, limit int) (out []string) {
	first := max(0, min(o.selected-limit/2, len(o.list)-limit))
	shown := o.list[first:min(first+limit, len(o.list))]
	names := 0
	for _, c := range shown {
		names = max(names, min(draw.Width(c.Name+c.Shape), max(w/2, w-4-draw.Width(c.About))))
	}
	for i, c := range shown {
		mark, style := "  ", lipgloss.NewStyle()
		if first+i == o.selected {
			mark, style = draw.Current.Render(draw.HereGlyph)+" ", draw.Selected
		}
		name := draw.Truncate(style.Render(draw.Sanitize(c.Name))+c.Shape, names)
		out = append(out, draw.Truncate(mark+draw.Pad(name, names)+"  "+draw.Muted.Render(draw.OneLine(c.About)), w))
	}
	if left := len(o.list) - len(shown); left > 0 {
		out = append(out, draw.Muted.Render("  "+strconv.Itoa(left)+" more (tab to cycle)"))
	}
	return out
}

// Value returns a copy of the text.
func (m *Editor) Value() string { return m.buf.text() }

// Done reports whether the user has submitted the text or ended the input.
func (m *Editor) Done() bool { return m.done }

// EOF reports whether the user has ended the input with ctrl+d.
func (m *Editor) EOF() bool { return m.eof }

// Load replaces the text, and moves the cursor to an offset.
func (m *Editor) Load(text string, at int) { m.buf.set(text, at) }

// Offset returns the position of the cursor in the text.
func (m *Editor) Offset() int { return m.buf.at }

// Rows draws the editor in w cells and at most h rows. The cursor is relative to the first row.
func (m *Editor) Rows(w, h int) ([]string, *tea.Cursor) {
	m.w, m.h = w, h
	v := m.View()
	return draw.SplitLines(v.Content), v.Cursor
}
