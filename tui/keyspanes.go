package tui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// paneKeys are the actions of the workbench's panes.
func paneKeys() []*action {
	out := []*action{
		{
			id: "pane.next", keys: []string{"tab"}, in: onStepper, short: "pane", rank: 8,
			long: "focus the next pane",
			do:   func(m *model) tea.Cmd { m.bench.cycle(1); return nil },
		},
		{
			id: "pane.previous", keys: []string{"shift+tab"}, in: onStepper, long: "focus the previous pane",
			do: func(m *model) tea.Cmd { m.bench.cycle(-1); return nil },
		},
		{
			id: "zoom", keys: []string{"z"}, in: onStepper, short: "zoom", rank: 13,
			long: "toggle zoom for the focused pane",
			do:   func(m *model) tea.Cmd { m.bench.zoom = !m.bench.zoom; return nil },
		},
		{
			id: "leave", keys: []string{"esc", "b"}, in: onStepper, short: "back", rank: 12,
			long: "go back: clear the filter, turn off zoom, or leave this screen",
			why: func(m *model) string {
				b := m.bench
				outermost := b.exercise == nil && !b.teaches && b.promptMode != promptStepping
				if outermost && !b.zoom && b.main == 0 && b.Journal.Filter == "" {
					return "Nothing to go back to. Press q to quit."
				}
				return ""
			},
			do: func(m *model) tea.Cmd { m.leave(); return nil },
		},
		{
			id: "verdict.go", keys: []string{"enter"}, in: onVerdict, short: "jump", rank: 4,
			long: "in the Verdict pane: jump to the journal entry or source line of a check",
			why:  func(m *model) string { return m.checkReason() },
			do:   func(m *model) tea.Cmd { m.showCheck(); return nil },
		},
		{
			id: "object", keys: []string{"o"}, in: onPartitions | onPStates | onJournal | onCluster, short: "switch", rank: 14,
			long: "show the next depot or PState; in the Journal, toggle the program output",
			why:  func(m *model) string { return m.otherReason() },
			do:   func(m *model) tea.Cmd { m.bench.otherObject(); return nil },
		},
		{
			id: "table", keys: []string{"T"}, in: onStepper | onTour, short: "table", rank: 14,
			long: "show the tasks as boxes or as a table",
			do: func(m *model) tea.Cmd {
				m.bench.Partitions.ToggleTable()
				m.bench.turnTo(partitionsPane)
				return nil
			},
		},
		costAction(),
		wholeAction(),
		nodeMenuAction(),
		clojureAction(),
		{
			id: "record.skip", keys: []string{"K"}, in: onStepper, short: "skip record", rank: 3,
			long: "rerun the program and skip the failing record",
			why:  func(m *model) string { return m.skipReason() },
			do:   func(m *model) tea.Cmd { return m.skipRecord() },
		},
		{
			id: "unfold", keys: []string{"f"}, in: onPStates, long: "expand or collapse long collections",
			do: func(m *model) tea.Cmd { m.bench.PStates.All = !m.bench.PStates.All; return nil },
		},
		{
			id: "journal.filter", keys: []string{"/"}, in: onJournal, short: "find", rank: 9,
			long: "filter the journal entries",
			do: func(m *model) tea.Cmd {
				m.bench.Journal.ShowOutput = false
				m.filter = draw.NewInput(m.bench.Journal.Filter)
				return nil
			},
		},
		{
			id: "pane.right", keys: []string{"L"}, in: onSource | onJournal | onTask, short: "scroll right", rank: 7,
			long: "scroll right",
			why: func(m *model) string {
				if m.bench.scrollOf(m.bench.focus).Overflow <= 0 {
					return "Cannot scroll further right."
				}
				return ""
			},
			do: func(m *model) tea.Cmd { m.bench.sideways(8); return nil },
		},
		{
			id: "pane.left", keys: []string{"H"}, in: onSource | onJournal | onTask,
			long: "scroll left",
			do:   func(m *model) tea.Cmd { m.bench.sideways(-8); return nil },
		},
	}
	out = append(out, &action{
		id: "anew", keys: []string{"x"}, in: onFile, short: "rerun", rank: 13,
		long: "rerun the saved file and step through the new run",
		why:  func(m *model) string { return m.anewReason() },
		do:   func(m *model) tea.Cmd { return m.runAnew() },
	})
	for i := range exercisePanes {
		in := onStepper
		if i >= len(stepPanes) {
			in = onBench | onProject // a recorded run alone has fewer panes
		}
		if slices.Contains(stepPanes, exercisePanes[i]) {
			in |= onLesson | onSampleRun
		}
		key := exercisePanes[i].key()
		long := "focus pane " + key
		if exercisePanes[i] == clusterPane {
			long += " (Cluster)"
		}
		if exercisePanes[i] == costPane {
			long += " (Cost)"
		}
		out = append(out, &action{
			id: "pane." + key, keys: []string{key}, in: in, long: long,
			do: func(m *model) tea.Cmd {
				switch b, id := m.bench, exercisePanes[i]; {
				case b == nil:
					m.notice = "The panes show a running sample. Press x to run one, or 8 for the prompt."
				case !b.has(taskPane):
					b.turnTo(b.panes[min(i, len(b.panes)-1)])
				case b.has(id):
					b.turnTo(id)
				case b.teaches:
					m.notice = "A lesson has no verdict. Press 1 for the text."
				case b.project != nil:
					m.notice = "This file runs in a simulation, so there is no cluster to show."
				case id == clusterPane: // it may have been started since
					return m.findCluster(true)
				default:
					m.notice = "This exercise has no cost report."
				}
				return nil
			},
		})
	}
	return out
}
