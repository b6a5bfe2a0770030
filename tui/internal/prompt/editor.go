package prompt

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/textarea"
	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// EditorOptions configures an Editor.
type EditorOptions struct {
	// Whole reports whether the text is a complete input. If it is not, the enter key starts a continuation line.
	Whole func(text string) bool
	// Complete returns the completions at the offset at. Each can replace text[from:at]. It may block, or be nil.
	Complete func(text string, at int) (from int, list []live.Completion)
	// Typed is the input history, oldest first.
	Typed []string
	// Gutter returns the two cells before a line. The default is Marker.
	Gutter func(line int) string
	// Suspend returns the command for ctrl+z, or nil if there is no shell. It and Theme are needed only if the editor is a
	// program of its own.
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
	area textarea.Model
	w, h int
	eof  bool // ctrl+d was pressed
	done bool

	// historyPos is how far back the user has browsed in the history. It is 0 for the new input, 1 for the latest
	// history entry, and so on.
	historyPos int
	// draft is the text that the user typed before browsing the history. Browsing shows only the entries that start
	// with this text.
	draft string

	completions *Offer // nil if no completions are shown
	hint        string

	// lineStarts maps a screen row to the index of the input line that starts on that row.
	lineStarts map[int]int
	ruler      textarea.Model // measures how many rows a wrapped line takes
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
	m := &Editor{o: o, area: textarea.New(), ruler: textarea.New(), w: o.Width, h: o.Height}
	m.area.ShowLineNumbers = false
	m.area.DynamicHeight, m.area.MinHeight, m.area.MaxContentHeight = true, 1, 10_000
	plain := textarea.StyleState{}
	m.area.SetStyles(textarea.Styles{Focused: plain, Blurred: plain})
	m.area.SetVirtualCursor(false)
	m.area.SetPromptFunc(len("> "), func(i textarea.PromptInfo) string {
		if line, ok := m.lineStarts[i.LineNumber]; ok {
			return o.Gutter(line)
		}
		return "  " // a continuation row of a wrapped line
	})
	m.ruler.ShowLineNumbers, m.ruler.Prompt, m.ruler.CharLimit = false, "", 0
	m.area.KeyMap.InsertNewline = key.NewBinding(key.WithKeys("alt+enter"))
	m.area.KeyMap.Paste = key.NewBinding() // disable the paste key, which the terminal handles
	m.area.Focus()
	m.resize()
	return m
}

func (m *Editor) resize() {
	if m.w > 0 {
		// Limit the input's height to leave room for the completions, but allow it at least half of the window.
		m.area.MaxHeight = max(1, m.h-maxCompletions-2, (m.h-1)/2)
		m.area.SetWidth(m.w)
		m.ruler.SetWidth(m.area.Width())
	}
}

// findLines records in m.lineStarts where each input line starts on the screen. A long line wraps, so it takes several
// rows.
func (m *Editor) findLines() {
	m.lineStarts = map[int]int{}
	row := 0
	for i, l := range strings.Split(m.area.Value(), "\n") {
		m.lineStarts[row] = i
		row++
		if draw.Width(l) >= m.area.Width() {
			m.ruler.SetValue(l)
			row += m.ruler.LineInfo().Height - 1
		}
	}
}

// Init implements tea.Model.
func (m *Editor) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (m *Editor) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	if m.done { // tea.Quit is asynchronous, and keys that arrive before it must not change the submitted input
		return m, nil
	}
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.w, m.h = msg.Width, msg.Height
		m.resize()
		return m, nil
	case *Offer:
		if text, at := m.textAndCursor(); msg.text == text && msg.cursor == at {
			m.showCompletions(msg)
		}
		return m, nil
	case tea.KeyPressMsg:
		m.hint = ""
		if cmd, handled := m.press(msg.String()); handled {
			return m, cmd
		}
		m.completions = nil
		m.outdent(msg.Text)
	}
	var cmd tea.Cmd
	m.area, cmd = m.area.Update(msg)
	return m, cmd
}

// press handles the keys that have a special meaning at the prompt. For any other key it returns false, and the caller
// passes the key to the text area.
func (m *Editor) press(name string) (cmd tea.Cmd, handled bool) {
	text := m.area.Value()
	switch name {
	// An Enter key that was pressed before the prompt started arrives as ctrl+j.
	case "enter", "ctrl+j":
		m.completions = nil
		if !m.o.Whole(text) {
			m.NewLine()
			return nil, true
		}
		m.done = true
		return tea.Quit, true
	case "ctrl+c":
		m.completions = nil
		if text == "" {
			m.hint = "press ctrl+d to exit"
		}
		m.area.Reset()
		m.historyPos = 0
		return nil, true
	case "ctrl+d":
		if text != "" {
			return nil, false
		}
		m.eof, m.done = true, true
		return tea.Quit, true
	case "delete":
		// On a line's last character, the text area's own key also deletes the line break.
		if text, at := m.textAndCursor(); at < len(text) {
			m.area, _ = m.area.Update(tea.KeyPressMsg{Code: tea.KeyRight})
			m.area, _ = m.area.Update(tea.KeyPressMsg{Code: tea.KeyBackspace})
		}
		m.completions = nil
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
		if m.area.Line() == 0 && m.area.LineInfo().RowOffset == 0 {
			return nil, m.browseHistory(1)
		}
	case "down", "ctrl+n":
		if m.area.Line() == m.area.LineCount()-1 && m.area.LineInfo().RowOffset == m.area.LineInfo().Height-1 {
			return nil, m.browseHistory(-1)
		}
	}
	return nil, false
}

// browseHistory replaces the input with an older (step = 1) or newer (step = -1) history entry. If the user has typed
// some text, only entries that start with that text are visited. It always returns true, meaning that the key press was
// handled.
func (m *Editor) browseHistory(step int) bool {
	if m.historyPos == 0 {
		m.draft = m.area.Value()
	}
	for n := m.historyPos + step; n >= 0 && n <= len(m.o.Typed); n += step {
		text := m.draft
		if n > 0 {
			text = m.o.Typed[len(m.o.Typed)-n]
		}
		if n == 0 || strings.HasPrefix(text, m.draft) && text != m.area.Value() {
			m.historyPos, m.completions = n, nil
			m.area.SetValue(text)
			return true
		}
	}
	return true
}

const indentation = "    "

// NewLine starts a new line with the same indentation as the current line. If the text before the cursor ends with an
// opening bracket, the new line is indented one level further.
func (m *Editor) NewLine() {
	text, at := m.textAndCursor()
	line := text[strings.LastIndexByte(text[:at], '\n')+1 : at]
	in := line[:len(line)-len(strings.TrimLeft(line, " "))]
	if line = strings.TrimRight(line, " "); line != "" && strings.ContainsRune("([{", rune(line[len(line)-1])) {
		in += indentation
	}
	m.area.InsertString("\n" + in)
}

// outdent removes one level of indentation when the user types a closing bracket as the first character of a line.
func (m *Editor) outdent(key string) {
	text, at := m.textAndCursor()
	line := text[strings.LastIndexByte(text[:at], '\n')+1 : at]
	if (key == "}" || key == ")" || key == "]") && strings.TrimSpace(line) == "" && strings.HasSuffix(line, indentation) {
		m.setInput(text[:at-len(indentation)]+text[at:], at-len(indentation))
	}
}

// textAndCursor returns the input and the byte offset of the cursor.
func (m *Editor) textAndCursor() (text string, cursor int) {
	text = m.area.Value()
	lines := strings.SplitAfter(text, "\n")
	for _, l := range lines[:min(m.area.Line(), len(lines))] {
		cursor += len(l)
	}
	rest := []rune(text[cursor:])
	return text, cursor + len(string(rest[:min(m.area.Column(), len(rest))]))
}

// setInput replaces the input, and moves the cursor to the given byte offset.
func (m *Editor) setInput(text string, cursor int) {
	m.area.SetValue(text)
	for range []rune(text[cursor:]) {
		m.area, _ = m.area.Update(tea.KeyPressMsg{Code: tea.KeyLeft})
	}
}

// tab completes the word at the cursor, or cycles through the completions. It always reports the key as handled.
func (m *Editor) tab(forward bool) (tea.Cmd, bool) {
	text, at := m.textAndCursor()
	line := text[strings.LastIndexByte(text[:at], '\n')+1 : at]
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
	case strings.TrimSpace(line) == "" && forward:
		m.area.InsertString(indentation)
		return nil, true
	case m.o.Complete == nil:
		return nil, true
	}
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
			_, size := utf8.DecodeLastRuneInString(common)
			common = common[:len(common)-size]
		}
	}
	if len(common) >= o.cursor-o.from {
		m.complete(common)
	}
}

// complete replaces the partially typed word with the given completion.
func (m *Editor) complete(name string) {
	o := m.completions
	m.setInput(o.text[:o.from]+name+o.text[o.cursor:], o.from+len(name))
}

// View implements tea.Model. The view is empty after submission, because the input is then printed to the scrollback.
func (m *Editor) View() tea.View {
	if m.done {
		return tea.NewView("")
	}
	m.findLines()
	rows := []string{m.area.View()}
	if m.hint != "" {
		rows = append(rows, draw.Muted.Render(m.hint))
	}
	if m.completions != nil {
		rows = append(rows, m.completions.rows(m.w, max(1, min(maxCompletions, m.h-m.area.Height()-3)))...)
	}
	v := tea.NewView(strings.Join(rows, "\n"))
	if m.o.Theme != nil {
		v.Content = m.o.Theme.Apply(v.Content)
	}
	v.Cursor = m.area.Cursor()
	return v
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

// Value returns the text.
func (m *Editor) Value() string { return m.area.Value() }

// EOF reports whether the user has ended the input with ctrl+d.
func (m *Editor) EOF() bool { return m.eof }

// Load replaces the text, and moves the cursor to its start.
func (m *Editor) Load(text string) {
	m.area.SetValue(text)
	m.area.MoveToBegin()
}

// Rows draws the editor in w cells and at most h rows. The cursor is relative to the first row.
func (m *Editor) Rows(w, h int) ([]string, *tea.Cursor) {
	if m.w != w || m.h != h {
		m.w, m.h = w, h
		m.resize()
	}
	v := m.View()
	return draw.SplitLines(v.Content), v.Cursor
}
