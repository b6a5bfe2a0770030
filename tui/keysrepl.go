package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// keys returns the key bindings of the prompt pane. Keys without a binding edit the input.
func (d *promptDock) keys() []*action {
	b := d.bench
	typed := func(id, long, key string, code rune, mod tea.KeyMod) *action {
		return &action{id: "repl." + id, keys: []string{key}, in: scope.Repl, long: long, do: func() tea.Cmd {
			return d.live.pane.Update(tea.KeyPressMsg{Code: code, Mod: mod})
		}}
	}
	onPane := func(f func(*prompt.Pane)) func() tea.Cmd {
		return func() tea.Cmd {
			f(d.live.pane)
			return nil
		}
	}
	complete := typed("complete", "complete a name, key or record; press again for the next "+
		"match", "tab", tea.KeyTab, 0)
	complete.short, complete.rank = "complete", 3
	return []*action{
		b.ui.promptAction(scope.Stepper, d.openAtFailure),
		{
			id: "repl.run", keys: []string{"enter", "ctrl+j"}, in: scope.Repl, short: "run", rank: 1,
			long: "run the input, or start a new line if a bracket is open",
			do: onPane(func(p *prompt.Pane) {
				if b.conn.connected {
					p.AcceptNames(b.Travel.Keys.Names().Clone())
				}
				b.ui.notice = p.Submit()
			}),
		},
		typed("line", "start a new line", "alt+enter", tea.KeyEnter, tea.ModAlt),
		complete,
		typed("complete.back", "select the previous completion", "shift+tab", tea.KeyTab, tea.ModShift),
		typed("older", "move up, or recall earlier input that starts with what you have typed", "up", tea.KeyUp, 0),
		typed("newer", "move down, or recall more recent input", "down", tea.KeyDown, 0),
		{
			id: "repl.step", keys: []string{"ctrl+s"}, in: scope.Repl, short: "step through", rank: 2,
			long: "step through the last input in the panes",
			why:  d.stepInputReason,
			do:   onPane(func(_ *prompt.Pane) { d.stepInput() }),
		},
		{
			id: "repl.pane", keys: []string{"ctrl+o"}, in: scope.Repl, short: "next pane", rank: 3,
			long: "show the next pane without leaving the prompt",
			do:   onPane(func(_ *prompt.Pane) { d.cyclePanes() }),
		},
		{
			id: "repl.stop", keys: []string{"ctrl+c"}, in: scope.Repl, long: "interrupt the running code, or clear the line",
			do: onPane(func(p *prompt.Pane) {
				if !p.Interrupt() {
					b.ui.notice = "To quit, press esc to close the prompt and then q."
				}
			}),
		},
		{
			id: "repl.up", keys: []string{"pgup"}, in: scope.Repl, long: "scroll up",
			do: onPane(func(p *prompt.Pane) { p.Scroll(b.ui.h / 3) }),
		},
		{
			id: "repl.down", keys: []string{"pgdown"}, in: scope.Repl, long: "scroll down",
			do: onPane(func(p *prompt.Pane) { p.Scroll(-b.ui.h / 3) }),
		},
		{
			id: "repl.go", keys: []string{"ctrl+g"}, in: scope.Repl, short: "show Go", rank: 5,
			long: "show the Go for every short command, or only for its first use",
			do:   onPane((*prompt.Pane).ToggleExpansions),
		},
		{
			id: "repl.clear", keys: []string{"ctrl+l"}, in: scope.Repl, long: "clear the prompt's output, and redraw the screen",
			do: func() tea.Cmd { d.live.pane.Clear(); return tea.ClearScreen },
		},
		{
			id: "repl.delete", keys: []string{"ctrl+d"}, in: scope.Repl,
			long: "delete a character, or close an empty prompt; editing follows readline",
			do: onPane(func(p *prompt.Pane) {
				if p.IsEmpty() {
					d.close()
				}
				p.Update(tea.KeyPressMsg{Code: tea.KeyDelete})
			}),
		},
		{
			id: "repl.close", keys: []string{"esc"}, in: scope.Repl, short: "close", rank: 4,
			long: "close the prompt; its variables are kept, and running code continues",
			do: onPane(func(p *prompt.Pane) {
				if !p.CloseCompletions() {
					d.close()
				}
			}),
		},
	}
}

func (u *window) promptAction(in scope.Set, open func() tea.Cmd) *action {
	return &action{
		id: "repl", keys: []string{"8"}, in: in, short: "prompt", rank: 8,
		long: "open the prompt, with the inputs of the failed check or finding", why: u.promptReason, do: open,
	}
}
