// Package classview is the screen that shows a teacher the progress of a class.
package classview

import (
	"image/color"
	"math"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

// Options configures a Model. The fields have the same meaning as in tui.ClassOptions.
type Options struct {
	Catalog           *exercises.Catalog
	Read              func() *class.Summary
	HideNames         bool
	Join, JoinWarning string
	Width, Height     int
}

// PollInterval is how often the class view rereads the learners' progress files. It polls because network file
// systems do not send notifications of remote changes.
const PollInterval = 500 * time.Millisecond

// Model is the state of the class view, which shows a teacher the progress of all learners.
type Model struct {
	Options
	getenv func(string) string
	// wrongLayout is set if the last key was a non-Latin letter.
	wrongLayout bool
	class       *class.Summary
	now         time.Time
	// readingSince is the time at which the current call of Read began. It is zero between calls.
	readingSince time.Time
	// expandedSection is the number of the section that fills the screen, or 0 for the overview.
	expandedSection int
	scroll          draw.Scroll
	profile         colorprofile.Profile
	background      color.Color
	theme           *draw.Theme
}

type classTickMsg time.Time

// New returns the class view. getenv looks up an environment variable.
func New(o Options, getenv func(string) string) *Model {
	m := &Model{Options: o, getenv: getenv, class: &class.Summary{}}
	m.background = draw.ParseBackground(getenv("COLORFGBG"))
	m.theme = draw.NewTheme(m.profile, m.background)
	return m
}

// Init implements tea.Model.
func (m *Model) Init() tea.Cmd { return func() tea.Msg { return classTickMsg(time.Now()) } }

// Update implements tea.Model.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case classTickMsg:
		tick := tea.Tick(PollInterval, func(t time.Time) tea.Msg { return classTickMsg(t) })
		m.now = time.Time(msg)
		if !m.readingSince.IsZero() {
			return m, tick
		}
		m.readingSince = m.now
		return m, tea.Batch(tick, func() tea.Msg { return m.Read() })
	case *class.Summary:
		m.class, m.readingSince = msg, time.Time{}
	case tea.WindowSizeMsg:
		m.Width, m.Height = msg.Width, msg.Height
	case tea.ColorProfileMsg:
		m.profile, m.theme = msg.Profile, draw.NewTheme(msg.Profile, m.background)
		// Query the background colour, except on the Linux console, which would print the query as text.
		if m.profile > colorprofile.ASCII && m.getenv("TERM") != "linux" {
			return m, tea.RequestBackgroundColor
		}
	case tea.BackgroundColorMsg:
		m.background, m.theme = msg.Color, draw.NewTheme(m.profile, msg.Color)
	case tea.KeyPressMsg:
		return m, m.press(msg.String())
	}
	return m, nil
}

func (m *Model) press(key string) tea.Cmd {
	m.wrongLayout = draw.HasNonLatinLetter(key)
	switch key {
	case "q", "ctrl+c":
		return tea.Quit
	case "ctrl+l":
		return tea.ClearScreen
	case "n":
		m.HideNames = !m.HideNames
	case "1", "2", "3", "4":
		m.expandedSection, m.scroll = int(key[0]-'0'), draw.Scroll{}
	case "esc":
		m.expandedSection = 0
	case "down", "j":
		m.scroll.By(1)
	case "up", "k":
		m.scroll.By(-1)
	case "pgdown", "space":
		m.scroll.By(m.Height - 3)
	case "home", "g":
		m.scroll.Top = 0
	case "end", "G":
		m.scroll.Top = math.MaxInt / 2 // render clamps it
	case "pgup":
		m.scroll.By(3 - m.Height)
	}
	return nil
}

// View implements tea.Model.
func (m *Model) View() tea.View {
	lines := m.render()
	if m.wrongLayout && len(lines) > 0 {
		lines[len(lines)-1] = draw.Notice.Render(draw.Truncate(" "+draw.LayoutHint, m.Width))
	}
	v := tea.NewView(m.theme.Apply(strings.Join(lines, "\n")))
	v.AltScreen, v.WindowTitle = true, "Class · ramaworkshop"
	return v
}
