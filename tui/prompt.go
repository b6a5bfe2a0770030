package tui

import (
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"charm.land/bubbles/v2/key"
	"charm.land/bubbles/v2/textarea"
	tea "charm.land/bubbletea/v2"
	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// PromptOptions configures a Prompt. See Options for the fields In, Out, Env, Width, Height and Profile.
type PromptOptions struct {
	// Whole reports whether the text is a complete input. If it is not, the enter key starts a continuation line.
	Whole func(text string) bool
	// Complete returns the completions at the cursor. Its second argument is the cursor's offset in text. Each
	// completion can replace text[from:at]. The call may block briefly. If Complete is nil, completion is disabled.
	Complete func(text string, at int) (from int, list []Completion)
	// Typed is the input history, oldest first.
	Typed []string

	In            io.Reader
	Out           io.Writer
	Env           []string
	Width, Height int
	Profile       colorprofile.Profile
}

// Completion is a suggested name. Shape is its type or signature, and About is a short description.
type Completion struct{ Name, Shape, About string }

// Prompt reads multi-line input from a terminal. Inputs and their output stay in the terminal's
// scrollback.
type Prompt struct {
	o PromptOptions
	t terminal
}

// NewPrompt returns a Prompt. ok is false if there is no terminal, or if it does not support cursor
// movement.
func NewPrompt(o PromptOptions) (p *Prompt, ok bool) {
	if o.Env == nil {
		o.Env = os.Environ()
	}
	t := terminal{o.In, o.Out, o.Env, false, o.Width, o.Height, o.Profile}
	if f := fileOf(o.Out, os.Stdout); o.Width == 0 && f != nil {
		if w, _, err := term.GetSize(f.Fd()); err != nil || w == 0 { // the terminal's width is unknown
			return nil, false
		}
	}
	return &Prompt{o, t}, !t.isPlain()
}

// Read returns the next input, or io.EOF at the end.
func (p *Prompt) Read(ctx context.Context) (string, error) {
	m := newPromptEditor(p.o)
	m.ctx = ctx
	opts := p.t.options(ctx)
	if err := p.t.show(ctx, tea.NewProgram(m, opts...)); err != nil {
		return "", err
	}
	if m.eof {
		return "", io.EOF
	}
	text := strings.TrimSpace(m.area.Value())
	if text != "" {
		p.o.Typed = append(p.o.Typed, text)
	}
	var out io.Writer = os.Stdout
	if p.o.Out != nil {
		out = p.o.Out
	}
	to := printer(out)
	if p.o.Profile != colorprofile.Unknown {
		to.Profile = p.o.Profile
	}
	for i, l := range draw.HighlightGo(m.area.Value()) {
		if _, err := fmt.Fprintln(to, promptAt(i)+l); err != nil {
			return "", err
		}
	}
	return text, nil
}

func promptAt(line int) string {
	if line == 0 {
		return draw.Key.Render("> ")
	}
	return draw.Muted.Render(". ")
}

// promptEditor is the text box in which the user types at a prompt. Each call of Prompt.Read creates a new one.
type promptEditor struct {
	o    PromptOptions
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

	completions *offer // nil if no completions are shown
	hint        string
	theme       *draw.Theme

	// lineStarts maps a screen row to the index of the input line that starts on that row.
	lineStarts map[int]int
	ruler      textarea.Model // measures how many rows a wrapped line takes
	ctx        context.Context
}

// offer is the list of tab completions that the prompt offers for the word at the cursor.
type offer struct {
	text         string // the input before completion
	from, cursor int
	list         []Completion
	selected     int // index into list, or -1 if nothing is selected
}

// maxCompletions is the maximum number of completions shown at once.
const maxCompletions = 8

func newPromptEditor(o PromptOptions) *promptEditor {
	m := &promptEditor{o: o, area: textarea.New(), ruler: textarea.New(), w: o.Width, h: o.Height}
	m.theme = draw.NewTheme(o.Profile, draw.ParseBackground(environment(o.Env).get("COLORFGBG")))
	m.area.ShowLineNumbers = false
	m.area.DynamicHeight, m.area.MinHeight, m.area.MaxContentHeight = true, 1, 10_000
	plain := textarea.StyleState{}
	m.area.SetStyles(textarea.Styles{Focused: plain, Blurred: plain})
	m.area.SetVirtualCursor(false)
	m.area.SetPromptFunc(len("> "), func(i textarea.PromptInfo) string {
		if line, ok := m.lineStarts[i.LineNumber]; ok {
			return promptAt(line)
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

func (m *promptEditor) resize() {
	if m.w > 0 {
		// Limit the input's height to leave room for the completions, but allow it at least half of the window.
		m.area.MaxHeight = max(1, m.h-maxCompletions-2, (m.h-1)/2)
		m.area.SetWidth(m.w)
		m.ruler.SetWidth(m.area.Width())
	}
}

// findLines records in m.lineStarts where each input line starts on the screen. A long line wraps, so it takes several
// rows.
func (m *promptEditor) findLines() {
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
func (m *promptEditor) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (m *promptEditor) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.w, m.h = msg.Width, msg.Height
		m.resize()
		return m, nil
	case *offer:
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
func (m *promptEditor) press(name string) (cmd tea.Cmd, handled bool) {
	text := m.area.Value()
	switch name {
	// An Enter key that was pressed before the prompt started arrives as ctrl+j.
	case "enter", "ctrl+j":
		m.completions = nil
		if !m.o.Whole(text) {
			m.newLine()
			return nil, true
		}
		m.done = true
		return tea.Quit, true
	case "ctrl+c":
		if m.completions = nil; text == "" {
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
	case "tab", "shift+tab":
		return m.tab(name == "tab")
	case "ctrl+z":
		if !hasShell() {
			m.hint = "cannot suspend: no shell to return to"
			return nil, true
		}
		return toShell(m.ctx, m.o.In), true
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
func (m *promptEditor) browseHistory(step int) bool {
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

// newLine starts a new line with the same indentation as the current line. If the text before the cursor ends with an
// opening bracket, the new line is indented one level further.
func (m *promptEditor) newLine() {
	text, at := m.textAndCursor()
	line := text[strings.LastIndexByte(text[:at], '\n')+1 : at]
	in := line[:len(line)-len(strings.TrimLeft(line, " "))]
	if line = strings.TrimRight(line, " "); line != "" && strings.ContainsRune("([{", rune(line[len(line)-1])) {
		in += indentation
	}
	m.area.InsertString("\n" + in)
}

// outdent removes one level of indentation when the user types a closing bracket as the first character of a line.
func (m *promptEditor) outdent(key string) {
	text, at := m.textAndCursor()
	line := text[strings.LastIndexByte(text[:at], '\n')+1 : at]
	if (key == "}" || key == ")" || key == "]") && strings.TrimSpace(line) == "" && strings.HasSuffix(line, indentation) {
		m.setInput(text[:at-len(indentation)]+text[at:], at-len(indentation))
	}
}

// textAndCursor returns the input and the byte offset of the cursor.
func (m *promptEditor) textAndCursor() (text string, cursor int) {
	text = m.area.Value()
	lines := strings.SplitAfter(text, "\n")
	for _, l := range lines[:min(m.area.Line(), len(lines))] {
		cursor += len(l)
	}
	rest := []rune(text[cursor:])
	return text, cursor + len(string(rest[:min(m.area.Column(), len(rest))]))
}

// setInput replaces the input, and moves the cursor to the given byte offset.
func (m *promptEditor) setInput(text string, cursor int) {
	m.area.SetValue(text)
	for range []rune(text[cursor:]) {
		m.area, _ = m.area.Update(tea.KeyPressMsg{Code: tea.KeyLeft})
	}
}

// tab completes the word at the cursor, or cycles through the completions. It always reports the key as handled.
func (m *promptEditor) tab(forward bool) (tea.Cmd, bool) {
	text, at := m.textAndCursor()
	line := text[strings.LastIndexByte(text[:at], '\n')+1 : at]
	switch {
	case m.completions != nil && len(m.completions.list) > 1:
		n := len(m.completions.list)
		if m.completions.selected++; !forward {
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
		return &offer{text, from, at, list, -1}
	}, true
}

// showCompletions displays the completions in o, and inserts their common prefix into the input.
func (m *promptEditor) showCompletions(o *offer) {
	if len(o.list) == 0 {
		m.hint = "no completions"
		return
	}
	m.completions = o
	common := o.list[0].Name
	for _, c := range o.list {
		for !strings.HasPrefix(c.Name, common) {
			common = common[:len(common)-1]
		}
	}
	if len(common) >= o.cursor-o.from {
		m.complete(common)
	}
}

// complete replaces the partially typed word with the given completion.
func (m *promptEditor) complete(name string) {
	o := m.completions
	m.setInput(o.text[:o.from]+name+o.text[o.cursor:], o.from+len(name))
}

// View implements tea.Model. The view is empty after submission, because the input is then printed to the scrollback.
func (m *promptEditor) View() tea.View {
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
	v := tea.NewView(m.theme.Apply(strings.Join(rows, "\n")))
	v.Cursor = m.area.Cursor()
	return v
}

// rows draws the list of completions, scrolled to show the selected one. It draws no more than limit rows.
func (o *offer) rows(w, limit int) (out []string) {
	first := max(0, min(o.selected-limit/2, len(o.list)-limit))
	shown := o.list[first:min(first+limit, len(o.list))]
	names := 0
	for _, c := range shown {
		names = max(names, min(draw.Width(c.Name+c.Shape), w/2))
	}
	for i, c := range shown {
		mark, style := "  ", lipgloss.NewStyle()
		if first+i == o.selected {
			mark, style = draw.Current.Render(draw.HereGlyph)+" ", draw.Selected
		}
		name := draw.Truncate(style.Render(c.Name)+c.Shape, names)
		out = append(out, draw.Truncate(mark+draw.Pad(name, names)+"  "+draw.Muted.Render(c.About), w))
	}
	if left := len(o.list) - len(shown); left > 0 {
		out = append(out, draw.Muted.Render("  "+strconv.Itoa(left)+" more (tab to cycle)"))
	}
	return out
}
