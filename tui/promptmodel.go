package tui

import (
	"cmp"
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// promptModel is the model of a Prompt. It passes keys to the editor or the stepper, and queues them while neither is
// open.
type promptModel struct {
	editor  *prompt.Editor // nil unless an input is being read
	stepper *model         // nil unless the stepper is open
	// closed receives a value when the user leaves the editor or the stepper.
	closed chan struct{}

	ahead      []tea.Msg // the queued keys and pastes
	afterEnter bool      // the last key was a carriage return
	// interrupt stops the running code.
	interrupt context.CancelFunc
	discarded bool // ctrl+c has emptied the queue
	suspend   func() tea.Cmd

	openLine string // the end of the output, if it is not a whole line
	size     tea.WindowSizeMsg
}

// promptChange changes a promptModel on the goroutine of the user interface.
type promptChange func(*promptModel) tea.Cmd

// Init implements tea.Model.
func (m *promptModel) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (m *promptModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	cmds := []tea.Cmd{m.handle(msg)}
	for len(m.ahead) > 0 && !m.busy() {
		cmds = append(cmds, m.forward(m.ahead[0]))
		m.ahead[0], m.ahead = nil, m.ahead[1:]
	}
	return m, tea.Batch(cmds...)
}

func (m *promptModel) busy() bool { return m.editor == nil && m.stepper == nil }

func (m *promptModel) handle(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case promptChange:
		return msg(m)
	case tea.KeyPressMsg:
		return m.press(msg)
	case tea.PasteMsg:
		m.ahead, m.afterEnter = append(m.ahead, msg), false
		return nil
	case tea.WindowSizeMsg:
		m.size = msg
	}
	return m.forward(msg)
}

func (m *promptModel) press(key tea.KeyPressMsg) tea.Cmd {
	name := key.String()
	completesCRLF := m.afterEnter && name == "ctrl+j"
	m.afterEnter = name == "enter"
	switch {
	case completesCRLF:
	case name == "ctrl+l" && m.stepper == nil:
		// Outside the alternate screen, ClearScreen erases only the rows of the view.
		return tea.Sequence(tea.Raw(ansi.CursorHomePosition+ansi.EraseEntireScreen), tea.ClearScreen)
	case name == "ctrl+z" && m.busy():
		return m.suspend()
	case name == "ctrl+c" && m.busy():
		m.interrupt()
		m.discarded = m.discarded || len(m.ahead) > 0
		m.ahead = nil
	default:
		m.ahead = append(m.ahead, key)
	}
	return nil
}

// forward passes a message to the editor or the stepper. The stepper's request to quit the program is dropped.
func (m *promptModel) forward(msg tea.Msg) (cmd tea.Cmd) {
	ended := false
	switch {
	case m.editor != nil:
		_, cmd = m.editor.Update(msg)
		ended = m.editor.Done()
	case m.stepper != nil:
		_, cmd = m.stepper.Update(msg)
		ended = m.stepper.quitting
	}
	if !ended {
		return cmd
	}
	m.editor, m.stepper = nil, nil
	m.closed <- struct{}{}
	return nil
}

// View implements tea.Model.
func (m *promptModel) View() tea.View {
	if m.stepper != nil {
		return m.stepper.View()
	}
	v := tea.NewView(m.aheadLine())
	if m.editor != nil {
		v = m.editor.View()
	}
	if m.openLine != "" {
		rows := draw.Hardwrap(m.openLine, m.size.Width)
		rows = rows[max(0, len(rows)-max(1, m.size.Height/3)):]
		v.Content = strings.Join(rows, "\n") + "\n" + v.Content
		if v.Cursor != nil {
			v.Cursor.Y += len(rows)
		}
	}
	return v
}

// aheadLine echoes the last keys that are queued.
func (m *promptModel) aheadLine() string {
	var text strings.Builder
	for _, msg := range m.ahead[max(0, len(m.ahead)-m.size.Width/2):] {
		switch key, _ := msg.(tea.KeyPressMsg); key.String() {
		case "enter", "ctrl+j":
			text.WriteString("↵")
		case "backspace":
			text.WriteString("⌫")
		default:
			text.WriteString(cmp.Or(key.Text, "…"))
		}
	}
	return draw.Sanitize(text.String()) + " " // an empty view would have no row for the cursor
}
