package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// historyAction returns the key binding that shows the history of the selected value.
func (b *workbench) historyAction() *action {
	return &action{
		id: "history", keys: []string{"v"}, in: scope.Stepper, short: "history", rank: 10,
		why: func() string {
			switch {
			case b.paneHistory() != "", b.searchesDepots():
				return ""
			case b.Kind == runview.Cluster:
				return "Select a key in the PStates pane to list the records that contain it."
			}
			return b.noJournal()
		},
		long: "list the records behind the selection; on a cluster, those with its key",
		do: func() tea.Cmd {
			b.Playing = 0
			if b.searchesDepots() {
				b.Entries.Do(browse.FindRecords)
			} else {
				b.showHistory()
			}
			return nil
		},
	}
}

// searchesDepots reports whether the selection is in a PState of a cluster, which has no journal to explain it.
func (b *workbench) searchesDepots() bool {
	return b.Kind == runview.Cluster && b.focus == pane.PStates && b.inspectors.shown(b.focus) != nil
}

// paneHistory returns the history that the focused pane supplies, or "".
func (b *workbench) paneHistory() string {
	if history := b.find(b.focus).History; history != nil {
		return history()
	}
	return ""
}

// showHistory opens the history of the selection. Searching in it shows the history of the typed keys, which need not
// exist in the PState.
func (b *workbench) showHistory() {
	if text := b.paneHistory(); text != "" {
		b.ui.lay(&overlay{kind: scope.Notes, title: "History", text: func(w int) []string {
			return verdictview.HistoryLines(text, w)
		}})
		return
	}
	mod, pstate, row := b.Travel.Module(""), b.inspectors.object(pane.PStates), b.PStates.SelectedPath()
	task, keys := row.Task(), row.Keys()
	if row, ok := b.Entries.Selected(); ok && b.inspectors.shown(pane.PStates) != nil {
		pstate, task, keys = row.Place.Object, row.Task, row.Place.Keys
	}
	var selected stepper.Histories
	if e := b.Travel.Current(); e != nil && b.focus != pane.PStates {
		selected = b.Travel.HistoryOfEntry(e)
	}
	switch {
	case len(selected) > 0:
	case pstate == "":
		b.ui.notice = "This entry belongs to no value, record or query."
		return
	case b.focus == pane.PStates:
		selected = b.Travel.HistoryOfRow(mod, pstate, task, keys)
	default:
		selected = b.Travel.HistoryOfKeys(mod, pstate, "")
	}
	o := &overlay{kind: scope.Whole, title: "History · enter to step there", wide: true}
	if pstate != "" {
		o.title += " · / for another key of " + pstate
	}
	o.find = func(keys string) {
		shown := selected
		if keys != "" && pstate != "" {
			shown = b.Travel.HistoryOfKeys(mod, pstate, keys)
		}
		const frameAndMarks = 8
		o.outline, o.found = shown.Outline(b.ui.w-frameAndMarks), keys
	}
	o.leadsTo = func() func() tea.Cmd {
		id := stepper.SelectedEntry(o.outline)
		if id <= 0 {
			return nil
		}
		return func() tea.Cmd {
			b.GoTo(int(id))
			b.turnTo(pane.Source)
			return nil
		}
	}
	o.find("")
	b.ui.lay(o)
}
