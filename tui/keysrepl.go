package tui

import tea "charm.land/bubbletea/v2"

// replKeys returns the key bindings of the prompt pane. Keys without a binding edit the input.
func replKeys() []*action {
	typed := func(id, long, key string, code rune, mod tea.KeyMod) *action {
		return &action{id: "repl." + id, keys: []string{key}, in: onRepl, long: long, do: func(m *model) tea.Cmd {
			return m.repl.press(tea.KeyPressMsg{Code: code, Mod: mod})
		}}
	}
	complete := typed("complete", "complete a name and show its description; press again for the next "+
		"match", "tab", tea.KeyTab, 0)
	complete.short, complete.rank = "complete", 3
	complete.why = func(m *model) string {
		if m.repl.transcript.isRunning() {
			return "Completion is unavailable while code is running. Press ctrl+c to interrupt it."
		}
		return ""
	}
	return []*action{
		{
			id: "repl", keys: []string{"8"}, in: onStepper, short: "prompt", rank: 8,
			long: "open a Go prompt with the file's declarations in scope",
			why: func(m *model) string {
				if m.set.console.Open == nil {
					return `The prompt is not available here. Run "ramaworkshop repl" in a shell.`
				}
				return ""
			},
			do: func(m *model) tea.Cmd { return m.openRepl() },
		},
		{
			id: "repl.run", keys: []string{"enter"}, in: onRepl, short: "run", rank: 1,
			long: "run the input, or start a new line if a bracket is open",
			do:   func(m *model) tea.Cmd { return m.enterRepl() },
		},
		typed("line", "start a new line", "alt+enter", tea.KeyEnter, tea.ModAlt),
		complete,
		typed("complete.back", "select the previous completion", "shift+tab", tea.KeyTab, tea.ModShift),
		typed("older", "move up, or recall earlier input that starts with what you have typed", "up", tea.KeyUp, 0),
		typed("newer", "move down, or recall more recent input", "down", tea.KeyDown, 0),
		{
			id: "repl.step", keys: []string{"ctrl+s"}, in: onRepl, short: "step through", rank: 2,
			long: "step through the events of the last call that you entered",
			do:   func(m *model) tea.Cmd { return m.stepRepl() },
		},
		{
			id: "repl.stop", keys: []string{"ctrl+c"}, in: onRepl, long: "interrupt the running code, or clear the line",
			do: func(m *model) tea.Cmd {
				switch r := m.repl; {
				case r.transcript.isRunning() && r.stop != nil:
					r.stop()
				case r.longPaste != "":
					r.longPaste = ""
				case r.write.area.Value() == "":
					m.notice = "To quit, press esc to close the prompt and then q."
				default:
					return r.press(tea.KeyPressMsg{Code: 'c', Mod: tea.ModCtrl})
				}
				return nil
			},
		},
		{
			id: "repl.up", keys: []string{"pgup"}, in: onRepl, long: "scroll up",
			do: func(m *model) tea.Cmd { m.repl.scrollUp += max(1, m.replRect().h/2); return nil },
		},
		{
			id: "repl.down", keys: []string{"pgdown"}, in: onRepl, long: "scroll down",
			do: func(m *model) tea.Cmd { m.repl.scrollUp = max(0, m.repl.scrollUp-m.replRect().h/2); return nil },
		},
		{
			id: "repl.clear", keys: []string{"ctrl+l"}, in: onRepl, long: "clear the screen",
			do: func(m *model) tea.Cmd { m.repl.transcript.clear(); return nil },
		},
		{
			id: "repl.close", keys: []string{"esc", "ctrl+d"}, in: onRepl, short: "close", rank: 4,
			long: "close the prompt; its variables are kept, and running code continues",
			do: func(m *model) tea.Cmd {
				if m.repl.write.completions != nil {
					m.repl.write.completions = nil
					return nil
				}
				m.prompts = false
				return nil
			},
		},
	}
}
