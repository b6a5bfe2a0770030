package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// replKeys returns the key bindings of the prompt pane. Keys without a binding edit the input.
func replKeys() []*action {
	typed := func(id, long, key string, code rune, mod tea.KeyMod) *action {
		return &action{id: "repl." + id, keys: []string{key}, in: onRepl, long: long, do: func(m *model) tea.Cmd {
			return m.bench.live.pane.Update(tea.KeyPressMsg{Code: code, Mod: mod})
		}}
	}
	onPane := func(f func(*model, *prompt.Pane)) func(*model) tea.Cmd {
		return func(m *model) tea.Cmd {
			f(m, m.bench.live.pane)
			return nil
		}
	}
	complete := typed("complete", "complete a name, key or record; press again for the next "+
		"match", "tab", tea.KeyTab, 0)
	complete.short, complete.rank = "complete", 3
	return []*action{
		{
			id: "repl", keys: []string{"8"}, in: onStepper | onLesson, short: "prompt", rank: 8,
			long: "open the prompt: append records, read PStates and run Go",
			why:  (*model).promptReason, do: (*model).openPrompt,
		},
		{
			id: "repl.run", keys: []string{"enter", "ctrl+j"}, in: onRepl, short: "run", rank: 1,
			long: "run the input, or start a new line if a bracket is open",
			do:   onPane(func(m *model, p *prompt.Pane) { m.notice = p.Submit() }),
		},
		typed("line", "start a new line", "alt+enter", tea.KeyEnter, tea.ModAlt),
		complete,
		typed("complete.back", "select the previous completion", "shift+tab", tea.KeyTab, tea.ModShift),
		typed("older", "move up, or recall earlier input that starts with what you have typed", "up", tea.KeyUp, 0),
		typed("newer", "move down, or recall more recent input", "down", tea.KeyDown, 0),
		{
			id: "repl.step", keys: []string{"ctrl+s"}, in: onRepl, short: "step through", rank: 2,
			long: "step through the last input in the panes",
			why:  (*model).stepInputReason,
			do:   onPane(func(m *model, _ *prompt.Pane) { m.stepInput() }),
		},
		{
			id: "repl.pane", keys: []string{"ctrl+o"}, in: onRepl, short: "next pane", rank: 3,
			long: "show the next pane without leaving the prompt",
			do:   onPane(func(m *model, _ *prompt.Pane) { m.bench.cycleAtPrompt() }),
		},
		{
			id: "repl.stop", keys: []string{"ctrl+c"}, in: onRepl, long: "interrupt the running code, or clear the line",
			do: onPane(func(m *model, p *prompt.Pane) {
				if !p.Interrupt() {
					m.notice = "To quit, press esc to close the prompt and then q."
				}
			}),
		},
		{
			id: "repl.up", keys: []string{"pgup"}, in: onRepl, long: "scroll up",
			do: onPane(func(m *model, p *prompt.Pane) { p.Scroll(m.h / 3) }),
		},
		{
			id: "repl.down", keys: []string{"pgdown"}, in: onRepl, long: "scroll down",
			do: onPane(func(m *model, p *prompt.Pane) { p.Scroll(-m.h / 3) }),
		},
		{
			id: "repl.clear", keys: []string{"ctrl+l"}, in: onRepl, long: "clear the prompt's output",
			do: onPane(func(_ *model, p *prompt.Pane) { p.Clear() }),
		},
		{
			id: "repl.close", keys: []string{"esc", "ctrl+d"}, in: onRepl, short: "close", rank: 4,
			long: "close the prompt; its variables are kept, and running code continues",
			do: onPane(func(m *model, p *prompt.Pane) {
				if !p.CloseCompletions() {
					m.closePrompt()
				}
			}),
		},
	}
}
