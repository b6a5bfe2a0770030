package tui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// endingDock offers the steps of package ending below the panes of the route's last exercise.
type endingDock struct {
	guide   ending.Guide
	step    ending.Step // the zero value while none is offered
	running string      // the accepted command, until it has ended
	ended   time.Time   // when the last command ended
}

// continueEnding takes the step that is shown.
func (s *exerciseScreen) continueEnding() tea.Cmd {
	w, d := s.workshop, &s.ending
	if d.step.Done {
		return w.leaveFinale()
	}
	s.turnTo(pane.App) // which starts the prompt
	if d.step.Command != "" && !ending.Outdated(w.Folder.Dir, s.conn.view.Snapshot) {
		d.guide.Accept(s.app.view.Selected())
		s.runStep(d.step.Command)
	}
	return nil
}

// runStep enters a command of the ending at the prompt.
func (s *exerciseScreen) runStep(command string) {
	if s.prompt.live != nil && ending.AtHome(s.conn.commands) {
		s.ending.running = command
		s.prompt.live.pane.EnterFor(prompt.Request{Text: command})
	}
}

// followEnding keeps the step up to date, from what the Cluster and App panes have read. No command is offered from a
// key press until its command has ended and the cluster has been observed again, so a second key press does nothing.
func (s *exerciseScreen) followEnding() tea.Cmd {
	d, w := &s.ending, s.workshop
	if d.running != "" && !s.prompt.live.pane.MayBeRunning(d.running) {
		d.running, d.ended = "", time.Now()
	}
	if s.exercise.InEnding && w.Course.Ending(w.Progress) < 0 { // the route or the progress has changed
		s.exercise.InEnding = false
	}
	if !s.exercise.InEnding {
		d.step, s.stage, s.offer = ending.Step{}, nil, nil
		return nil
	}
	cluster, data := &s.conn.view, s.app.view
	if s.app.source != (watchKey{active: true, target: s.conn.commands.Home}) { // the views show another target
		cluster, data = &clusterview.View{}, &app.View{}
	}
	d.step = d.guide.Next(s.conn.commands, cluster, data)
	unsaved := d.step.Unsaved
	isEarly := d.step.Command != "" && cluster.Snapshot.At.Before(d.ended)
	if d.running != "" || isEarly {
		d.step = ending.Step{}
	}
	s.stage = append([]string{}, ending.Holders(cluster, data).Draw(s.ui.w)...) // not nil, even without nodes
	s.offer = s.endingLines()
	if unsaved == nil {
		return nil
	}
	return s.ui.background(func(ctx context.Context) applyMsg {
		ending.Save(ctx, w.Folder.Dir, *unsaved)
		return nil
	})
}

// endingLines describes the step, and the keys that accept and decline it.
func (s *exerciseScreen) endingLines() []string {
	d := &s.ending
	if s.ui.filter != nil || s.quiz.prediction != nil {
		return nil
	}
	text, keys := d.step.Text, "Press b to leave."
	if d.running != "" {
		text = "Running: " + d.running
	} else if d.step == (ending.Step{}) {
		text = ending.Checking
	}
	switch {
	case s.scope()&s.subject.Keys() == 0: // a menu or a text field has the keys
		keys = ""
	case d.step.Done:
		keys = "Press n for the course summary."
	case d.step.Command != "":
		keys = "Press n to run: " + d.step.Command + " · b back"
	}
	w := s.ui.w - 2
	lines := draw.TruncateLines(draw.Wrap(draw.OneLine(text), w), s.ui.h/4, w)
	lines = append(lines, draw.Wrap(draw.OneLine(keys), w)...)
	for i, l := range lines {
		lines[i] = " " + draw.Notice.Render(l)
	}
	return lines
}
