package plain

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
)

// continueEnding runs the command that was last offered, if it is still the next step, and offers the following one.
func (p *workshopMode) continueEnding() error {
	offered := p.offered
	p.offered = ""
	step, holders := p.awaitStep()
	accepted := step.Command != "" && step.Command == offered
	if accepted {
		p.runStep(step.Command)
		step, holders = p.awaitStep()
	}
	if holders != nil {
		for _, line := range append(holders.Lines(), p.opened.App.Lines(p.opened.Recorded())...) {
			p.terminal.say("%s", line) // p.say would name a UUID in the text of an item
		}
	}
	if step.Text != "" {
		p.terminal.say("%s", step.Text)
	}
	switch {
	case step.Done:
		p.summary()
	case step.Command == "":
		p.say(`Type "app" to see how to use the app, "next" to check again, or "skip" for the course summary.`)
	default:
		p.offered = step.Command
		p.say(`Type "skip" for the course summary, or "next" to run: %s`, step.Command)
	}
	return nil
}

// awaitStep returns the next step, and the nodes at that time. It waits for a changing cluster for at most
// plainInputLimit.
func (p *workshopMode) awaitStep() (step ending.Step, holders clusterview.Holders) {
	ctx, cancel := context.WithTimeout(p.ctx, plainInputLimit)
	defer cancel()
	commands, view := p.opened.Prompt().Commands, p.opened.App
	var cluster clusterview.View
	step = p.guide.Next(commands, &cluster, view)
	if !step.Waiting {
		return step, nil
	}
	client := &app.Cluster{Target: commands.Home}
	defer client.Close()
	clusterview.Real{Target: commands.Home}.Watch(ctx, clusterview.Everything, func(s clusterview.Snapshot) {
		if ctx.Err() != nil || s.Checking {
			return
		}
		cluster.Update(s)
		view.Update(app.Read(p.ctx, client, nil), live.State{})
		said := step.Text
		step, holders = p.guide.Next(commands, &cluster, view), ending.Holders(&cluster, view)
		if step.Unsaved != nil {
			ending.Save(p.ctx, p.Folder.Dir, *step.Unsaved)
		}
		if !step.Waiting {
			cancel()
		} else if step.Text != said {
			p.terminal.say("%s", step.Text)
		}
	})
	return step, holders
}

// runStep enters a command at the exercise's prompt, and waits until it has ended.
func (p *workshopMode) runStep(command string) {
	from := p.opened.Prompt()
	if (p.live == nil || p.live.File != from.File) && !p.startLive(from.Source, from.Commands) {
		return
	}
	p.say("Input: %s", command)
	if _, err := p.live.Enter(p.ctx, command); p.followLive(err) {
		p.runClusterCommand(nil)
		p.stopClusterCommands()
	}
}
