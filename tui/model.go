package tui

import (
	"image/color"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// model routes messages to the screen and the popups, and lays them out. A frame is drawn at the end of every update,
// so View only has to return it.
type model struct {
	*window
	// start returns the first commands of the screen. It may be nil.
	start func() tea.Cmd

	cursor  *tea.Cursor
	theme   *draw.Theme
	profile colorprofile.Profile
	ground  color.Color // of the terminal, nil when it is not known
}

// newModel returns a model without a screen.
func newModel(set settings, j *jobs) *model {
	m := &model{ground: draw.ParseBackground(set.env.Get("COLORFGBG")), window: &window{
		set: set, jobs: j, w: 80, h: 24, mouse: !set.noMouse, drafts: map[string]string{},
		display: subject.Display{Links: set.env.Links(), Editor: set.editor.name()},
		linkTo:  func(*lessons.Lesson) func() tea.Cmd { return nil },
	}}
	m.theme = draw.NewTheme(m.profile, m.ground)
	return m
}

// Init implements tea.Model.
func (m *model) Init() tea.Cmd {
	var cmd tea.Cmd
	if m.start != nil {
		cmd = m.start()
	}
	return tea.Batch(cmd, m.refresh(nil))
}

// Update implements tea.Model.
func (m *model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	cmd := m.handle(msg)
	return m, tea.Batch(cmd, m.refresh(msg))
}

// refresh arranges and draws the window after a message.
func (m *model) refresh(msg tea.Msg) tea.Cmd {
	cmd := m.screen.arrange(msg)
	m.palette.bound(m.keys)
	m.draw()
	return cmd
}

// View implements tea.Model.
func (m *model) View() tea.View {
	v := tea.NewView(m.content)
	v.AltScreen = true
	v.WindowTitle = "ramaworkshop"
	if title := m.screen.title(); title != "" {
		v.WindowTitle = title + " · ramaworkshop"
	}
	v.Cursor = m.cursor
	if m.mouse {
		v.MouseMode = tea.MouseModeCellMotion
	}
	return v
}

func (m *model) handle(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.w, m.h = msg.Width, msg.Height
	case tea.ColorProfileMsg:
		m.setProfile(msg.Profile)
		return m.askGround()
	case tea.BackgroundColorMsg:
		m.ground = msg.Color
		m.theme = draw.NewTheme(m.profile, m.ground)
	case tea.KeyPressMsg:
		return m.press(msg)
	case tea.PasteMsg:
		if take := m.typing(); take != nil {
			return take(msg)
		}
	case tea.MouseWheelMsg:
		m.ignored = ""
		return m.wheel(tea.Mouse(msg))
	case tea.MouseClickMsg:
		return m.click(tea.Mouse(msg))
	case applyMsg:
		return msg()
	default:
		return m.screen.update(msg)
	}
	return nil
}

// press does what a key means where the learner is.
func (m *model) press(key tea.KeyPressMsg) tea.Cmd {
	if key.String() == m.ignored {
		return nil
	}
	m.ignored = ""
	if a := m.keys.find(key.String(), m.scope()); a != nil {
		if a.press != nil {
			return a.press(key.String())
		}
		return m.do(a)
	}
	if take := m.typing(); take != nil {
		return take(key)
	}
	if draw.HasNonLatinLetter(key.String()) {
		m.notice = draw.LayoutHint
	}
	return nil
}

// setProfile follows what the terminal can show.
func (m *model) setProfile(p colorprofile.Profile) {
	m.profile, m.theme = p, draw.NewTheme(p, m.ground)
	m.display.Backticks = p <= colorprofile.ASCII
	m.display.Links = m.set.env.Links() && p > colorprofile.NoTTY
}

// askGround asks the terminal for its ground. Its answer comes when it comes, or never.
func (m *model) askGround() tea.Cmd {
	if m.profile <= colorprofile.ASCII || m.set.env.Get("TERM") == "linux" { // the console would print the question
		return nil
	}
	return tea.RequestBackgroundColor
}
