package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// predictKeys are the actions while the next print is typed.
func predictKeys() []*action {
	step := func(id, short, long string, rank, d int, at func(b *bench) string, key string) *action {
		return &action{
			id: "predict." + id, keys: []string{key}, in: onPredict, short: short, rank: rank, long: long,
			do: func(m *model) tea.Cmd {
				if m.notice = at(m.bench); m.notice == "" {
					m.bench.GoTo(m.bench.Travel.Pos + d)
				}
				return nil
			},
		}
	}
	move := func(id, long string, d func(m *model) int, key string) *action {
		return &action{
			id: "predict." + id, keys: []string{key}, in: onPredict, long: long,
			do: func(m *model) tea.Cmd { m.bench.move(d(m), m.bench.focus, m.try()); return nil },
		}
	}
	return []*action{
		{
			id: "predict.answer", keys: []string{"enter"}, in: onPredict, short: "submit", rank: 1,
			long: "submit your prediction",
			do: func(m *model) tea.Cmd {
				if m.bench.answer.IsBlank() {
					m.notice = "Type the next line of output, or press ctrl+n if there is none."
					return nil
				}
				m.predicted(m.bench.answer.String())
				return nil
			},
		},
		{
			id: "predict.nothing", keys: []string{"ctrl+n"}, in: onPredict, short: "no more output", rank: 2,
			long: "predict that there is no more output",
			do:   func(m *model) tea.Cmd { m.predicted(stepper.NothingMore); return nil },
		},
		step("on", "step", "step forward, but not past the next line of output", 4, 1, func(b *bench) string {
			if b.Travel.AtEnd() {
				return "Predict the next line, or press ctrl+n if there is none."
			}
			return ""
		}, "right"),
		step("back", "back", "step back one journal entry", 5, -1, func(b *bench) string {
			if b.Travel.Pos == 0 {
				return "Already at the start of the run."
			}
			return ""
		}, "left"),
		{
			id: "predict.pane", keys: []string{"tab"}, in: onPredict, short: "pane", rank: 3, long: "focus the next pane",
			do: func(m *model) tea.Cmd { m.bench.cycle(1); return nil },
		},
		{
			id: "predict.pane.previous", keys: []string{"shift+tab"}, in: onPredict, long: "focus the previous pane",
			do: func(m *model) tea.Cmd { m.bench.cycle(-1); return nil },
		},
		move("up", "move up in the pane", func(*model) int { return -1 }, "up"),
		move("down", "move down in the pane", func(*model) int { return 1 }, "down"),
		move("page.up", "page up in the pane", func(m *model) int { return -m.page() }, "pgup"),
		move("page.down", "page down in the pane", func(m *model) int { return m.page() }, "pgdown"),
		{
			id: "predict.right", keys: []string{"shift+right"}, in: onPredict, long: "scroll right",
			do: func(m *model) tea.Cmd { m.bench.sideways(8); return nil },
		},
		{
			id: "predict.left", keys: []string{"shift+left"}, in: onPredict, long: "scroll left",
			do: func(m *model) tea.Cmd { m.bench.sideways(-8); return nil },
		},
		{
			id: "predict.end", keys: []string{"esc"}, in: onPredict, short: "stop", rank: 6,
			long: "stop predicting and show the whole run",
			do:   func(m *model) tea.Cmd { m.endPredict(); return nil },
		},
	}
}
