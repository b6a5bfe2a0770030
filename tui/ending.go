package tui

import (
	"cmp"
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// endingDock offers the steps of package ending below the panes, while the screen shows the finale.
type endingDock struct {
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
		s.ui.notice = draw.ErrorNotice(w.SetFinale(workshop.Started))
		s.runStep(w.guide.Accept(d.step))
	} else if d.step.Asks {
		s.ui.notice = "Make your prediction first."
	} else if d.step.Command == "" && d.running == "" && !d.step.Waiting && d.step.Text != ending.Checking {
		s.ui.notice = "This step has no command to run."
	}
	return nil
}

// runStep enters a command of the ending at the prompt.
func (s *exerciseScreen) runStep(r prompt.Request) {
	if s.prompt.live != nil && ending.AtHome(s.conn.commands) {
		s.ending.running = cmp.Or(r.Echo, r.Text)
		s.prompt.live.pane.EnterFor(r)
	}
}

// withChoiceKeys adds the keys that answer the finale's question to an exercise's actions, which yield their letters.
func (s *exerciseScreen) withChoiceKeys(actions []*action) []*action {
	for _, a := range actions {
		if slices.Contains(ending.Letters(), a.keys[0]) {
			a.except |= scope.Choice
		}
	}
	return append(actions, &action{
		id: "finale.predict", keys: ending.Letters(), in: scope.Choice, short: "predict",
		long:   "in the finale: make your prediction",
		footer: func() (key, word string) { return "a-c", "predict" },
		do:     func() tea.Cmd { s.ui.notice = "Press the letter of your choice."; return nil },
		press: func(key string) tea.Cmd {
			s.workshop.guide.Predict(key)
			s.ui.notice, s.ui.ignored = "", key
			return nil
		},
	}, &action{
		id: "finale.leave", keys: []string{"esc"}, in: scope.Choice, short: "back", rank: 12,
		long: "in the finale: go back without a prediction",
		do:   func() tea.Cmd { s.leave(); return nil },
	})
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
		d.step, s.stage, s.offer, s.choosing = ending.Step{}, nil, nil, false
		return nil
	}
	cluster, data := &s.conn.view, s.app.view
	if s.app.source != (watchKey{active: true, target: s.conn.commands.Home}) { // the views show another target
		cluster, data = &clusterview.View{}, &app.View{}
	}
	d.step = w.guide.Next(s.conn.commands, cluster, data)
	if d.step.Completed {
		s.ui.notice = cmp.Or(draw.ErrorNotice(w.SetFinale(workshop.Done)), s.ui.notice)
	}
	unsaved := d.step.Unsaved
	isEarly := d.step.Command != "" && cluster.Snapshot.At.Before(d.ended)
	if d.running != "" || isEarly {
		d.step = ending.Step{Text: ending.Checking, Failing: d.step.Failing, Remedy: d.step.Remedy}
	}
	s.choosing = d.step.Asks
	s.stage = append([]string{}, w.guide.Holders(cluster, data).Draw(s.ui.w)...) // not nil, even without nodes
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
	text, keys := d.step.Text, "Press esc to leave for now, or S to skip the finale."
	if d.running != "" {
		text, keys = "Running: "+d.running, "Press esc to leave, or 8 and then ctrl+c to interrupt the command."
	}
	switch {
	case s.scope()&s.subject.Keys() == 0: // a menu or a text field has the keys
		keys = ""
	case d.step.Asks:
		keys = "Press a, b or c to predict. The kill will show the answer."
	case d.step.Completed:
		keys = "You have finished the finale. Press n to continue."
	case d.step.Done:
		keys = "Press n to continue without the finale."
	case d.step.Command != "":
		keys = "Press n to run: " + d.step.Command + " · S skip"
	}
	// The other rows are the head, the tabs, two rules, one row of the pane, and the footer.
	const otherRows = 6
	w := s.ui.w - 2
	last := wrapAll(w, append(d.step.Choices(), keys)...)
	room := max(1, s.ui.h-otherRows-s.prompt.usualRows()-len(last))
	lines := draw.TruncateLines(wrapAll(w, text, d.step.Explanation), room, w)
	if d.step.Failing != "" {
		note := append(wrapAll(w, "! "+d.step.Failing), draw.WrapCommand("  "+d.step.Remedy, w)...)
		if len(note)+len(lines) <= room { // a part of the command would be of no use
			lines = append(note, lines...)
		}
	}
	lines = append(lines, last...)
	for i, l := range lines {
		lines[i] = " " + draw.Notice.Render(l)
	}
	return lines
}

// wrapAll wraps each paragraph that is not empty to w cells.
func wrapAll(w int, paragraphs ...string) (lines []string) {
	for _, p := range paragraphs {
		if p != "" {
			lines = append(lines, draw.Wrap(draw.OneLine(p), w)...)
		}
	}
	return lines
}
