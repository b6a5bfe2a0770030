package tui

import (
	"cmp"
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// appDock connects the App pane to the prompt's target.
type appDock struct {
	bench  *workbench
	view   *app.View // nil if the exercise has no app
	turn   int       // the turn in which the pane last opened the prompt
	source watchKey  // the target of the view; it is not active for the simulation
	// read identifies the state of the simulation that was last read. watch is nil unless a cluster is being read.
	read    *program.Steps
	reading bool
	watch   *clusterWatch
	// actions has a sequence for each user, because the handlers assume a client that waits for each append.
	actions [2]prompt.Sequence
}

// appInterval is the pause between two reads of a real cluster.
const appInterval = 300 * time.Millisecond

// servesApp reports whether the App pane has the focus, or gets it back when the prompt is closed.
func (d *promptDock) servesApp() bool { return d.bench.focus == pane.App && d.live != nil }

// open starts the prompt and shows its tasks, if the pane has just received the focus.
func (d *appDock) open() (cmd tea.Cmd) {
	b := d.bench
	if b.focus != pane.App || d.turn == b.shown[pane.App] || b.ui.promptReason() != "" {
		return nil
	}
	d.turn = b.shown[pane.App]
	if !b.prompt.isFocused() {
		cmd = b.prompt.open()
		b.prompt.close()
	}
	b.raise(pane.Partitions)
	return cmd
}

// follow keeps a visible pane up to date.
func (d *appDock) follow() tea.Cmd {
	b := d.bench
	if d.view == nil {
		return nil
	}
	if source := (watchKey{active: b.conn.connected, target: b.conn.target}); source != d.source {
		d.source, d.read = source, nil
		*d.view = app.View{Exercise: d.view.Exercise} // the rows of one target must not act on another
	}
	l, visible, previous := b.prompt.live, b.sees(pane.App), d.view.Snapshot()
	var key watchKey
	if (visible || b.stage != nil) && b.conn.connected { // the ending compares the reads around any kill
		key = d.source
	}
	watch := b.conn.replaceWatch(&d.watch, key, func(w *clusterWatch) { d.watchCluster(w, previous) })
	simulated := visible && !b.conn.connected && l != nil
	if !simulated || d.reading || d.read == l.state.Steps {
		return watch
	}
	d.read, d.reading = l.state.Steps, true
	return b.ui.background(func(context.Context) applyMsg {
		var s *app.Snapshot
		ran := l.pane.Use(func(ctx context.Context, c prompt.Console) {
			s = app.Read(ctx, app.Simulation(c.Peek), previous)
		})
		return func() tea.Cmd {
			d.reading = false
			if ran && !b.conn.connected {
				d.view.Update(s, l.state)
			}
			return nil
		}
	})
}

func (d *appDock) watchCluster(w *clusterWatch, previous *app.Snapshot) {
	c := &app.Cluster{Target: w.target}
	defer c.Close()
	for w.ctx.Err() == nil {
		s := app.Read(w.ctx, c, previous)
		w.send(func() {
			s.NameIDs(d.bench.conn.data.Names)
			d.view.Update(s, live.State{Names: d.bench.conn.data.Names})
		})
		previous = s
		select {
		case <-w.ctx.Done():
		case <-time.After(appInterval):
		}
	}
}

// enter takes the next step of an action.
func (d *appDock) enter() tea.Cmd { return d.send(d.view.Enter()) }

// send enters the append of an action at the prompt. r is nil before the action's last step.
func (d *appDock) send(r *prompt.Request) tea.Cmd {
	if r == nil {
		d.read = nil // the page may have changed
		return nil
	}
	b := d.bench
	p := b.prompt.live.pane
	if b.conn.connected {
		p.AcceptNames(b.conn.data.Names.Clone())
		if b.conn.commands.Module() != app.Module {
			r.Text = "use " + app.Module + "\n" + r.Text
		}
	}
	r.Sequence = &d.actions[d.view.User()]
	p.EnterFor(*r)
	return nil
}

// click passes a click within the pane to the view.
func (d *appDock) click(at clickMsg) {
	p, _ := d.bench.paneAt(at.x, at.y)
	if in := p.inner(); p.id == pane.App && in.has(at.x, at.y) && d.promptReason() == "" {
		d.send(d.view.Click(at.x-in.x-1, at.y-in.y)) // drawPane leaves a margin of one cell
	}
}

func (d *appDock) promptReason() string {
	if l := d.bench.prompt.live; l == nil || l.pane.Exited() {
		return "The app needs the prompt, which is not running. Press 8 to start it."
	}
	return ""
}

// scope returns the scope of the open menu or text field, or 0.
func (d *appDock) scope() scope.Set {
	switch {
	case d.bench.focus != pane.App || d.bench.prompt.isFocused():
	case d.view.Text != nil:
		return scope.AppText
	case d.view.Choosing():
		return scope.AppMenu
	}
	return 0
}

func (d *appDock) keys() []*action {
	if d.view == nil {
		return nil
	}
	return []*action{
		{
			id: "app.act", keys: []string{"enter"}, in: scope.App, short: "actions", rank: 1,
			long: "in the App pane: act on the selected row", do: d.enter,
			why: func() string {
				if !d.view.HasActions() {
					return cmp.Or(d.promptReason(), "There is nothing to act on here.")
				}
				return d.promptReason()
			},
		},
		{
			id: "app.tick", keys: []string{"space"}, in: scope.App, short: "tick", rank: 2,
			long: "in the App pane: complete or reopen the selected item",
			do:   func() tea.Cmd { return d.send(d.view.Tick()) },
			why: func() string {
				if !d.view.HasBox() {
					return "Select an item to tick it."
				}
				return d.promptReason()
			},
		},
		{
			id: "app.play", keys: []string{"r"}, in: scope.App,
			long: "in the App pane: play or pause the run", why: d.bench.noJournal, do: d.bench.play,
		},
		{
			id: "app.user", keys: []string{"right", "left"}, in: scope.App, short: "other user", rank: 2,
			long: "in the App pane: switch to the other user", do: func() tea.Cmd { d.view.SwitchUser(); return nil },
		},
		{
			id: "app.confirm", keys: []string{"enter"}, in: scope.AppMenu | scope.AppText, short: "confirm", rank: 1,
			long: "confirm the selected action, or the typed text", do: d.enter,
		},
		{
			id: "app.previous", keys: []string{"left", "up"}, in: scope.AppMenu, short: "previous", rank: 2,
			long: "select the previous action", do: func() tea.Cmd { d.view.Move(-1); return nil },
		},
		{
			id: "app.next", keys: []string{"right", "down", "tab"}, in: scope.AppMenu, short: "next", rank: 2,
			long: "select the next action", do: func() tea.Cmd { d.view.Move(1); return nil },
		},
		{
			id: "app.cancel", keys: []string{"esc", "ctrl+c"}, in: scope.AppMenu | scope.AppText, short: "cancel", rank: 3,
			long: "cancel the action", do: func() tea.Cmd { d.view.Cancel(); return nil },
		},
	}
}
