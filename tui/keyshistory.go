package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// historyAction returns the key binding that shows the history of the selected value.
func historyAction() *action {
	return &action{
		id: "history", keys: []string{"v"}, in: onStepper, short: "history", rank: 10, why: noJournal,
		long: "list the records behind the selected value, read, ack or query result",
		do: func(m *model) tea.Cmd {
			m.bench.Playing = 0
			m.showHistory()
			return nil
		},
	}
}

// showHistory opens the history of the selection. Searching in it shows the history of the typed keys, which need not
// exist in the PState.
func (m *model) showHistory() {
	b := m.bench
	if text := m.focusedCheck().History; text != "" {
		m.lay(&overlay{kind: onNotes, title: "History", text: func(w int) []string { return HistoryLines(text, w) }})
		return
	}
	mod, pstate := b.Travel.Module(""), ""
	if mod != nil {
		if names := stepper.PStateNames(mod); len(names) > 0 {
			pstate = names[b.PStates.Object%len(names)]
		}
	}
	var selected stepper.Histories
	if e := b.Travel.Current(); e != nil && b.focus != pstatesPane {
		selected = b.Travel.HistoryOfEntry(e)
	}
	switch {
	case len(selected) > 0:
	case pstate == "":
		m.notice = "This entry belongs to no value, record or query."
		return
	case b.focus == pstatesPane:
		selected = b.Travel.HistoryOfRow(mod, pstate, b.PStates.SelectedPath())
	default:
		selected = b.Travel.HistoryOfKeys(mod, pstate, "")
	}
	o := &overlay{kind: onWhole, title: "History · enter to step there", wide: true}
	if pstate != "" {
		o.title += " · / for another key of " + pstate
	}
	o.find = func(keys string) {
		shown := selected
		if keys != "" && pstate != "" {
			shown = b.Travel.HistoryOfKeys(mod, pstate, keys)
		}
		const frameAndMarks = 8
		o.outline, o.found = shown.Outline(m.w-frameAndMarks), keys
	}
	o.find("")
	m.lay(o)
}

// stepToHistoryRow closes a history, and moves to the entry of its selected row.
func (m *model) stepToHistoryRow(id int64) {
	m.over = nil
	m.bench.GoTo(int(id))
	m.bench.turnTo(sourcePane)
}
