package plain

import (
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
)

// app prints what the App pane shows.
func (p *workshopMode) app([]string) error {
	if p.opened == nil || p.opened.App == nil {
		p.say(`Only the exercises of the to-do app have this view. Type "open create-user" for the first.`)
		return nil
	}
	from := p.opened.Prompt()
	running := p.live != nil && p.live.File == from.File || p.startLive(from.Source, from.Commands)
	if !running || !p.followLive(p.live.Reload(p.ctx)) {
		return nil
	}
	state, err := p.live.State()
	if err != nil {
		return err
	}
	view, run := p.opened.App, p.live.run
	if target, connected := from.Commands.Target(); connected {
		c := &app.Cluster{Target: target}
		defer c.Close()
		view.Update(app.Read(p.ctx, c, nil), live.State{})
		run = p.opened.Recorded() // the failures of the simulation do not apply
	} else {
		view.Update(app.Read(p.ctx, app.Simulation(p.live.Peek), nil), state)
	}
	for _, line := range view.Lines(run) {
		p.terminal.say("%s", line) // p.say would name a UUID in the text of an item
	}
	p.say(`To act, type "prompt" and then, for example: ` +
		`append CreateList{ListID: NewUUID(), Username: "alice", Name: "At home"}`)
	return nil
}
