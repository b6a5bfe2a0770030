package tui

import (
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// scope leaves the left and right keys to the answer once it has some text.
func (q *quiz) scope() scope.Set {
	if q.answer.IsEmpty() {
		return scope.Predict
	}
	return scope.Predict | scope.PredictText
}

// keys are the actions while the next print is typed.
func (q *quiz) keys() []*action {
	b := q.bench
	step := func(id, short, long string, rank, d int, at func() string, key string) *action {
		return &action{
			id: "predict." + id, keys: []string{key}, in: scope.Predict, except: scope.PredictText,
			short: short, rank: rank, long: "before you type: " + long,
			do: func() tea.Cmd {
				if b.ui.notice = at(); b.ui.notice == "" {
					b.GoTo(b.Travel.Pos + d)
				}
				return nil
			},
		}
	}
	move := func(id, long string, d func() int, key string) *action {
		return &action{
			id: "predict." + id, keys: []string{key}, in: scope.Predict, long: long,
			do: func() tea.Cmd { b.move(d()); return nil },
		}
	}
	return []*action{
		{
			id: "predict.answer", keys: []string{"enter"}, in: scope.Predict, short: "submit", rank: 1,
			long: "submit your prediction",
			do: func() tea.Cmd {
				if strings.TrimSpace(q.answer.String()) == "" {
					b.ui.notice = "Type the next line of output, or press ctrl+n if there is none."
					return nil
				}
				q.submit(q.answer.String())
				return nil
			},
		},
		{
			id: "predict.nothing", keys: []string{"ctrl+n"}, in: scope.Predict, short: "no more output", rank: 2,
			long: "predict that there is no more output",
			do:   func() tea.Cmd { q.submit(stepper.NothingMore); return nil },
		},
		step("on", "step", "step forward, but not past the next line of output", 4, 1, func() string {
			if b.Travel.AtEnd() {
				return "Predict the next line, or press ctrl+n if there is none."
			}
			return ""
		}, "right"),
		step("back", "back", "step back one journal entry", 5, -1, func() string {
			if b.Travel.Pos == 0 {
				return "Already at the start of the run."
			}
			return ""
		}, "left"),
		{
			id: "predict.pane", keys: []string{"tab"}, in: scope.Predict, short: "pane", rank: 3, long: "focus the next pane",
			do: func() tea.Cmd { b.cycle(1); return nil },
		},
		{
			id: "predict.pane.previous", keys: []string{"shift+tab"}, in: scope.Predict, long: "focus the previous pane",
			do: func() tea.Cmd { b.cycle(-1); return nil },
		},
		move("up", "move up in the pane", func() int { return -1 }, "up"),
		move("down", "move down in the pane", func() int { return 1 }, "down"),
		move("page.up", "page up in the pane", func() int { return -b.page() }, "pgup"),
		move("page.down", "page down in the pane", func() int { return b.page() }, "pgdown"),
		{
			id: "predict.right", keys: []string{"shift+right"}, in: scope.Predict, long: "scroll right",
			do: func() tea.Cmd { b.sideways(8); return nil },
		},
		{
			id: "predict.left", keys: []string{"shift+left"}, in: scope.Predict, long: "scroll left",
			do: func() tea.Cmd { b.sideways(-8); return nil },
		},
		{
			id: "predict.end", keys: []string{"esc"}, in: scope.Predict, short: "stop", rank: 6,
			long: "stop predicting and show the whole run",
			do:   func() tea.Cmd { q.end(); return nil },
		},
	}
}
