package tui

import (
	"context"
	"image/color"
	"io"
	"math"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

// ClassOptions configures WatchClass. Fields that also exist in Options have the same meaning.
type ClassOptions struct {
	Catalog *exercises.Catalog
	// Read returns the current progress of the class's learners. It may block, and is never called concurrently.
	Read func() *class.Summary
	// Print is used only in plain mode, where no screen is drawn. It is called with each result of Read.
	Print func(*class.Summary) error
	// HideNames hides the learners' names when the screen opens.
	HideNames bool
	// Join is the command with which learners join over the network, and JoinWarning is shown below it. Both can be empty.
	Join, JoinWarning string

	In            io.Reader
	Out           io.Writer
	Env           []string
	Plain         bool
	Width, Height int
}

// classPollInterval is how often the class view rereads the learners' progress files. It polls because network file
// systems do not send notifications of remote changes.
const classPollInterval = 500 * time.Millisecond

// WatchClass shows the progress of a class of learners until the user quits or ctx is done.
func WatchClass(ctx context.Context, o ClassOptions) error {
	env := newSettings(o.Env, "", false, false).env
	t := terminal{in: o.In, out: o.Out, env: env, plain: o.Plain, width: o.Width, height: o.Height}
	if !t.isPlain() {
		return t.show(ctx, tea.NewProgram(newClassModel(o, env), t.options(ctx)...))
	}
	read := make(chan *class.Summary, 1)
	for next := time.After(0); ; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-next:
			go func() { read <- o.Read() }()
		case summary := <-read:
			if err := o.Print(summary); err != nil {
				return err
			}
			next = time.After(classPollInterval)
		}
	}
}

// classModel is the state of the class view, which shows a teacher the progress of all learners.
type classModel struct {
	ClassOptions
	env environment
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

func newClassModel(o ClassOptions, env environment) *classModel {
	m := &classModel{ClassOptions: o, env: env, class: &class.Summary{}}
	m.background = draw.ParseBackground(env.get("COLORFGBG"))
	m.theme = draw.NewTheme(m.profile, m.background)
	return m
}

// Init implements tea.Model.
func (m *classModel) Init() tea.Cmd { return func() tea.Msg { return classTickMsg(time.Now()) } }

// Update implements tea.Model.
func (m *classModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case classTickMsg:
		tick := tea.Tick(classPollInterval, func(t time.Time) tea.Msg { return classTickMsg(t) })
		if m.now = time.Time(msg); !m.readingSince.IsZero() {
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
		if m.profile > colorprofile.ASCII && m.env.get("TERM") != "linux" {
			return m, tea.RequestBackgroundColor
		}
	case tea.BackgroundColorMsg:
		m.background, m.theme = msg.Color, draw.NewTheme(m.profile, msg.Color)
	case tea.KeyPressMsg:
		return m, m.press(msg.String())
	}
	return m, nil
}

func (m *classModel) press(key string) tea.Cmd {
	m.wrongLayout = hasNonLatinLetter(key)
	switch key {
	case "q", "ctrl+c":
		return tea.Quit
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
func (m *classModel) View() tea.View {
	lines := m.render()
	if m.wrongLayout && len(lines) > 0 {
		lines[len(lines)-1] = draw.Notice.Render(draw.Truncate(" "+layoutHint, m.Width))
	}
	v := tea.NewView(m.theme.Apply(strings.Join(lines, "\n")))
	v.AltScreen, v.WindowTitle = true, "Class · ramaworkshop"
	return v
}
