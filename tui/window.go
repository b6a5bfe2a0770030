package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// window is what all screens share: the terminal, the notice, the popups, and the settings that outlive a screen.
type window struct {
	set  settings
	jobs *jobs

	w, h    int
	display subject.Display
	content string // the last frame
	mouse   bool

	screen  screen
	keys    keymap // of the screen and the window
	over    *overlay
	palette palette
	filter  *filter // nil unless one is being typed
	notice  string
	// ignored is a key that does nothing until another one is pressed, because it would mean something else now.
	ignored string

	// live is the run of the prompt of a file. It is kept until another file's prompt is opened.
	live      *liveRun
	drafts    map[string]string // the unsubmitted inputs of closed prompts, by file
	playbacks int               // how many playbacks have started
	faster    int               // by how many steps of speeds more than the usual one it plays
	inClojure bool              // code is shown in Clojure
	quitting  bool              // the user has quit

	// linkTo returns the function that opens a lesson, or nil if that is not possible.
	linkTo func(*lessons.Lesson) func() tea.Cmd
}

func (u *window) quit() tea.Cmd {
	u.quitting = true
	return tea.Quit
}

// A screen fills the window, and owns its state and its keys.
type screen interface {
	title() string // of the terminal's window, or ""
	keys() keymap
	// scope returns the scope of the keys that apply unless a popup is open.
	scope() scope.Set
	// typing returns the function that takes pasted text and keys without a binding, or nil.
	typing() func(tea.Msg) tea.Cmd
	// update handles the mouse, and the messages that the model does not know.
	update(msg tea.Msg) tea.Cmd
	// arrange follows every message. It derives what depends on the new state, so that render has nothing to change.
	arrange(msg tea.Msg) tea.Cmd
	render() picture

	// likely returns the ID of the action that the user probably wants next, and rank the place of one in the footer.
	likely() string
	rank(a *action) int

	// The remaining methods serve the keys that all screens have.

	move(d int)
	page() int
	pageDown()
	copied() (what, text string)
	searched() string // the word that the Names page starts with
	interrupt() bool  // reports whether ctrl+c had something to stop
	close()           // stops what runs for this screen only
}

// picture is a drawn screen. Its last line is left for the footer.
type picture struct {
	lines  []string
	cursor *tea.Cursor
	// promptRows are the rows above the footer that a notice must not cover. hasNotice is set if lines includes it.
	promptRows int
	hasNotice  bool
}

// basicScreen has the methods that most screens have no use for.
type basicScreen struct{ ui *window }

func (basicScreen) title() string                 { return "" }
func (basicScreen) typing() func(tea.Msg) tea.Cmd { return nil }
func (basicScreen) rank(a *action) int            { return a.rank }
func (basicScreen) move(int)                      {}
func (s basicScreen) page() int                   { return s.ui.textPage() }
func (s basicScreen) pageDown()                   { s.ui.screen.move(s.ui.screen.page()) }
func (basicScreen) copied() (what, text string)   { return "", "" }
func (basicScreen) searched() string              { return "" }
func (basicScreen) interrupt() bool               { return false }
func (basicScreen) close()                        {}

// open replaces the screen.
func (u *window) open(s screen) {
	if u.screen != nil {
		u.screen.close()
	}
	u.screen, u.filter, u.ignored = s, nil, ""
	u.bindKeys()
}

// bindKeys must be called when the keys of the screen change.
func (u *window) bindKeys() { u.keys = newKeymap(u.ownKeys(), u.screen.keys()) }

// scope says which keys mean something now.
func (u *window) scope() scope.Set {
	switch {
	case u.tooSmall():
		return scope.Small
	case u.filter != nil:
		return scope.Filter | u.filter.scope
	case u.over != nil:
		return u.over.scope()
	case u.palette.open:
		return scope.Palette
	}
	return u.screen.scope()
}

func (u *window) tooSmall() bool { return u.w < minWidth || u.h < minHeight }

// do does an action, or says why it cannot be done.
func (u *window) do(a *action) tea.Cmd {
	u.notice = ""
	if why := a.reason(); why != "" {
		u.notice = why
		return nil
	}
	return a.do()
}

// filter is a search text that is being typed.
type filter struct {
	*prompt.Field
	label string    // replaces "find: " below the panes
	scope scope.Set // of further keys
	// find is called when the text changes. When the typing ends, keep or drop is called. keep may be nil.
	find       func(text string)
	keep, drop func()
}

// searchPhrase returns what a search of the course looks for. It ignores line breaks, and the end of a very long text,
// which would be compared with every lesson after each key.
func searchPhrase(typed string) string {
	const maxCells = 1000
	return draw.Words(brief.Prefix(typed, maxCells))
}

// typing returns the function that takes pasted text and keys without a binding, or nil.
func (u *window) typing() func(tea.Msg) tea.Cmd {
	switch f := u.filter; {
	case u.tooSmall():
		return nil
	case f != nil:
		return u.typeInto(f.Field, func() { f.find(f.String()) })
	case u.over != nil:
		return nil
	case u.palette.open:
		return u.typeInto(u.palette.input, func() { u.palette.cursor = 0 })
	}
	return u.screen.typing()
}

// typeInto returns a function that edits a line, and calls changed if the text then differs.
func (u *window) typeInto(in *prompt.Field, changed func()) func(tea.Msg) tea.Cmd {
	return func(msg tea.Msg) tea.Cmd {
		before := in.String()
		in.Update(msg)
		if in.String() == before {
			return nil
		}
		changed()
		return u.searching()
	}
}

// move moves by d lines or rows in whatever has the focus.
func (u *window) move(d int) {
	if u.over != nil {
		u.over.by(d)
	} else {
		u.screen.move(d)
	}
}

// page is how many lines of what has the focus are seen.
func (u *window) page() int {
	if u.over != nil {
		return u.textPage()
	}
	return u.screen.page()
}

func (u *window) textPage() int { return max(1, u.h-7) }

func (u *window) pageDown() {
	if u.over != nil {
		u.over.by(u.page())
	} else {
		u.screen.pageDown()
	}
}

// pageBody is the part of a screen of one text that the text is in.
func (u *window) pageBody() rect { return rect{1, 2, u.w - 2, max(1, u.h-5)} }

// sheet draws a screen of one text, which is scrolled as s says.
func (u *window) sheet(head string, body []string, s *draw.Scroll, strip string) []string {
	r := u.pageBody()
	lines := []string{draw.Fit(head, u.w), draw.Border.Render(draw.Rule(u.w))}
	var text []string
	for _, l := range draw.Box(body, r.w, r.h) {
		text = append(text, " "+l+" ")
	}
	lines = append(lines, s.AddIndicators(text)...)
	return append(lines, draw.Border.Render(draw.Rule(u.w)), draw.Fit(strip, u.w))
}

// markdown returns a renderer that suits the terminal.
func (u *window) markdown() *markdown.Renderer {
	return &markdown.Renderer{Backticks: u.display.Backticks}
}
