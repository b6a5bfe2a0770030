package tui

import (
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest/fakecluster"
)

// afterKill returns a cluster whose replicated to-do app has survived the kill of node2.
func afterKill() clusterview.Snapshot {
	s := clusterview.Snapshot{At: time.Now()}
	s.Nodes, s.State = fakecluster.Cluster()
	m := s.State.Modules["Words"]
	m.Name, s.State.Modules[app.Module] = app.Module, m
	delete(s.State.Modules, "Words")
	fakecluster.Replicate(m.Now(), 3, 1)
	s.Processes = []*local.Node{{Name: "node1", PID: 1}, {Name: "node2"}, {Name: "node3", PID: 3}}
	s.Faults = []local.Fault{{Kind: local.Killed, Node: "node2", Outcome: strings.Repeat("node3 took over. ", 15)}}
	return s
}

// readApp returns what the App pane reads from a new to-do app.
func readApp(t *testing.T) *app.Snapshot {
	files := []exercises.File{{Name: "main.go", Text: exercises.All().Find("remove-list").Solution}}
	run, err := live.Open(t.Context(), live.Options{Simulated: true, Files: files, Emit: func(live.Output) {}})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	return app.Read(t.Context(), app.Simulation(run.Peek), nil)
}

// The finale's text takes rows that a long input or output would otherwise get.
func TestTallPromptLeavesRoomInTheFinale(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	data := readApp(t)
	h := newHarness(t, 80, 24).press("r", "r", "r").skipAll()
	h.set.console = fakeConsoles()
	give := func(msgs ...tea.Msg) { // send would wait for the prompt to end
		for _, msg := range msgs {
			h.Update(msg)
		}
	}
	give(applyMsg(h.workshop.openFinale))
	s := h.workshop.exercise
	s.conn.commands.Connect(s.conn.commands.Home)
	give(nil, keyPress("1"), keyPress("8"), tea.PasteMsg{Content: strings.Repeat("x\n", 25)})
	for _, size := range [][2]int{{60, 16}, {70, 24}, {80, 20}, {80, 24}, {120, 22}, {120, 36}} {
		give(tea.WindowSizeMsg{Width: size[0], Height: size[1]}, applyMsg(func() tea.Cmd {
			s.conn.view.Update(afterKill())
			s.app.view.Update(data, live.State{})
			return nil
		}))
		h.has("node3 took over").fits()
		if rows := s.layout().panes[0].inner().h; rows < 1 {
			t.Errorf("at %v, the pane has %d rows:\n%s", size, rows, h.text())
		}
	}
}

// At 80x24, the longest texts of the finale are whole, even below a failing record and above the open prompt.
func TestFinaleTextIsNotCut(t *testing.T) {
	t.Parallel()
	h := newHarness(t, 80, 24).open("first-update")
	s := h.workshop.exercise
	for _, step := range []ending.Step{
		{Text: strings.Repeat("word ", 115) + "end", Command: "cluster start node1"},
		{Text: strings.Repeat("word ", 40), Explanation: strings.Repeat("word ", 70) + "end", Done: true},
		{Text: strings.Repeat("word ", 40) + "end", Asks: true},
	} {
		step.Failing, step.Remedy = strings.Repeat("failing ", 18), "ramaworkshop skip-record A core '*userDepot' 1 1"
		s.ending.step = step
		got := tuitest.PlainLines(s.endingLines())
		for _, want := range append(step.Choices(), "end", step.Remedy, "Press") {
			if !strings.Contains(got, want) {
				t.Errorf("want %q in:\n%s", want, got)
			}
		}
	}
}
