package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// screenKeys are the actions of every screen.
func screenKeys() []*action {
	return []*action{
		{
			id: "help", keys: []string{"?"}, in: onScreen, short: "keys", rank: 90,
			long: "show the keys and symbols for this screen",
			do: func(m *model) tea.Cmd {
				m.lay(helpOverlay(m, m.scope()))
				return nil
			},
		},
		{
			id: "palette", keys: []string{":", "ctrl+p"}, in: onScreen,
			long: "open the command palette",
			do: func(m *model) tea.Cmd {
				m.palette = palette{open: true, from: m.scope()}
				return nil
			},
		},
		namesAction(),
		glossaryAction(),
		{
			id: "mouse", keys: []string{"M"}, in: onScreen,
			long: "toggle mouse support",
			do: func(m *model) tea.Cmd {
				m.mouse = !m.mouse
				m.notice = "Mouse support is off. Press M to turn it on."
				if m.mouse {
					m.notice = "Mouse support is on. Press M to turn it off."
				}
				return nil
			},
		},
		{
			id: "copy", keys: []string{"y"}, in: onScreen,
			long: "copy the selected file path, message or row",
			why: func(m *model) string {
				if _, text := m.copied(); text == "" {
					return "Nothing to copy here."
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				what, text := m.copied()
				m.notice = "Copied " + what + ": " + draw.OneLine(text)
				return m.copy(text)
			},
		},
		{
			id: "suspend", keys: []string{"ctrl+z"},
			in:   onScreen | onOverlay | onPalette | onFilter | onPredict | onRepl | onSample | onSmall | onTour | onTourName,
			long: "suspend ramaworkshop and return to the shell (run fg to resume)",
			do:   func(m *model) tea.Cmd { return m.pause() },
		},
		{
			id: "quit", keys: []string{"q"}, in: onScreen | onSmall | onTour, short: "quit", rank: 95,
			long: "quit",
			do:   func(*model) tea.Cmd { return tea.Quit },
		},
		{
			id: "quit.now", keys: []string{"ctrl+c"},
			in:   onScreen | onOverlay | onPalette | onFilter | onPredict | onSmall | onTour | onTourName,
			long: "quit from anywhere",
			do: func(m *model) tea.Cmd {
				// An open prompt offers this key while code runs, even if it does not have the focus.
				if b := m.bench; m.hasPanes() && b.promptRows > 1 && b.live.pane.StopRunning() {
					return nil
				}
				return tea.Quit
			},
		},
	}
}

// moveKeys move in whatever has the focus.
func moveKeys() []*action {
	const in = onHome | onLesson | onMarked | onPanes | onOverlay
	move := func(id, long string, f func(m *model) int, keys ...string) *action {
		return &action{id: "move." + id, keys: keys, in: in, long: long, do: func(m *model) tea.Cmd {
			m.move(f(m))
			return nil
		}}
	}
	return []*action{
		move("up", "move up", func(*model) int { return -1 }, "up", "k"),
		move("down", "move down", func(*model) int { return 1 }, "down", "j"),
		move("half.up", "half a page up", func(m *model) int { return -m.page() / 2 }, "ctrl+u"),
		move("half.down", "half a page down", func(m *model) int { return m.page() / 2 }, "ctrl+d"),
		move("page.up", "page up", func(m *model) int { return -m.page() }, "pgup"),
		{
			id: "move.page.down", keys: []string{"pgdown"}, in: in, long: "page down",
			do: func(m *model) tea.Cmd { m.pageDown(); return nil },
		},
		move("top", "go to the top", func(*model) int { return -far }, "g", "home"),
		move("bottom", "go to the bottom", func(*model) int { return far }, "G", "end"),
	}
}

// far is further than any list is long.
const far = 1 << 30

// overlayKeys are the actions of what lies over a screen.
func overlayKeys() []*action {
	return []*action{
		{
			id: "close", keys: []string{"esc", "q"}, in: onOverlay, short: "close", rank: 10,
			long: "clear the search, or close the popup",
			do: func(m *model) tea.Cmd {
				if o := m.over.outline; o != nil && o.Search != nil {
					m.over.find("")
					return nil
				}
				m.over = nil
				return nil
			},
		},
		{
			id: "close.read", keys: []string{"enter"}, in: onText, long: "close the popup",
			do: func(m *model) tea.Cmd { m.over = nil; return nil },
		},
		{
			id: "over.page", keys: []string{"space"}, in: onOverlay, short: "page down", rank: 9, long: "page down",
			why: func(m *model) string {
				if !m.over.Below {
					return "Already at the bottom."
				}
				return ""
			},
			do: func(m *model) tea.Cmd { m.pageDown(); return nil },
		},
		{
			id: "over.find", keys: []string{"/"}, in: onNames | onWhole, short: "find", rank: 2,
			long: "search",
			do:   func(m *model) tea.Cmd { m.filter = draw.NewInput(m.over.found); return nil },
		},
		{
			id: "over.right", keys: []string{"right"}, in: onText, short: "scroll right", rank: 9,
			long: "scroll right",
			why: func(m *model) string {
				if !m.over.cut {
					return "Cannot scroll further right."
				}
				return ""
			},
			do: func(m *model) tea.Cmd { m.over.Left += 8; return nil },
		},
		{
			id: "over.left", keys: []string{"left"}, in: onText, long: "scroll left",
			do: func(m *model) tea.Cmd { m.over.Left = max(0, m.over.Left-8); return nil },
		},
		{
			id: "hint.more", keys: []string{"h"}, in: onHints, short: "next hint", rank: 1, long: "show the next hint",
			why: func(m *model) string {
				e := m.bench.exercise
				if m.progress.hints[e.ID] >= len(e.Hints) {
					return "No more hints. " + m.offerSolution()
				}
				return ""
			},
			do: func(m *model) tea.Cmd { return m.nextHint() },
		},
		{
			id: "hint.solution", keys: []string{"s"}, in: onHints, short: "solution", rank: 2,
			long: "show the solution",
			do:   func(m *model) tea.Cmd { return m.solution() },
		},
	}
}

// inputKeys are the actions while something is typed. All other keys go into the text.
func inputKeys() []*action {
	return []*action{
		{
			id: "palette.do", keys: []string{"enter"}, in: onPalette, short: "run", rank: 1,
			long: "in the command palette, run the selected command",
			do: func(m *model) tea.Cmd {
				as := m.palette.actions(m)
				m.palette.open = false
				if m.palette.cursor >= len(as) {
					return nil
				}
				return m.do(as[m.palette.cursor])
			},
		},
		{
			id: "palette.up", keys: []string{"up", "ctrl+p"}, in: onPalette, long: "select the previous command",
			do: func(m *model) tea.Cmd { m.palette.cursor--; return nil },
		},
		{
			id: "palette.down", keys: []string{"down", "ctrl+n"}, in: onPalette, long: "select the next command",
			do: func(m *model) tea.Cmd { m.palette.cursor++; return nil },
		},
		{
			id: "palette.close", keys: []string{"esc"}, in: onPalette, short: "close", rank: 2,
			long: "close the command palette",
			do:   func(m *model) tea.Cmd { m.palette.open = false; return nil },
		},
		{
			id: "filter.keep", keys: []string{"enter"}, in: onFilter, short: "apply", rank: 1,
			long: "while filtering, apply the filter",
			do:   func(m *model) tea.Cmd { m.keepFilter(); return nil },
		},
		{
			id: "filter.up", keys: []string{"up"}, in: onFilter, long: "while filtering, select the previous match",
			do: func(m *model) tea.Cmd { m.move(-1); return nil },
		},
		{
			id: "filter.down", keys: []string{"down"}, in: onFilter, long: "while filtering, select the next match",
			do: func(m *model) tea.Cmd { m.move(1); return nil },
		},
		{
			id: "filter.drop", keys: []string{"esc"}, in: onFilter, short: "clear", rank: 2,
			long: "clear the filter",
			do: func(m *model) tea.Cmd {
				m.filter = nil
				m.dropFilter()
				return nil
			},
		},
	}
}
