package plain

import (
	"context"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/app"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// finaleOver is offered instead of a command once the finale is complete.
const finaleOver = "leave"

// continueEnding runs the command that was last offered, if it is still the next step, and offers the following one.
func (p *workshopMode) continueEnding() error {
	offered := p.offered
	p.offered = ""
	if offered == finaleOver {
		p.leaveFinale()
		return nil
	}
	step, holders := p.awaitStep()
	accepted := step.Command != "" && step.Command == offered
	if accepted {
		p.sayError(p.SetFinale(workshop.Started))
		p.runStep(p.guide.Accept(step))
		step, holders = p.awaitStep()
	}
	if holders != nil {
		for _, line := range append(holders.Lines(), p.opened.App.Lines(p.opened.Recorded())...) {
			p.terminal.say("%s", line) // p.say would name a UUID in the text of an item
		}
	}
	for _, text := range append([]string{step.Failing, step.Remedy, step.Text, step.Explanation}, step.Choices()...) {
		if text != "" {
			p.terminal.say("%s", text)
		}
	}
	switch {
	case step.Asks:
		p.reading = nil // a letter no longer answers a question of the exercise's lesson
		p.say("Type a, b or c to predict. The kill will show the answer.")
	case step.Completed:
		p.sayError(p.SetFinale(workshop.Done))
		p.offered = finaleOver
		p.say(`You have finished the finale. Type "next" to continue.`)
	case step.Command == "":
		p.say(`Type "app" to see how to use the app, "next" to check again, or "skip" to skip the finale.`)
	default:
		p.offered = step.Command
		p.say(`Type "skip" to skip the finale, or "next" to run: %s`, step.Command)
	}
	return nil
}

// answerEnding takes the arguments of "answer" as the prediction. It reports whether they were meant for the finale.
func (p *workshopMode) answerEnding(args []string) bool {
	switch {
	case !p.inEnding || p.reading != nil:
		return false
	case !p.guide.IsAsking():
		p.say(`The finale has no open question. Type "next" to continue.`)
	case len(args) == 1 && p.guide.Predict(strings.ToLower(strings.TrimSuffix(args[0], "."))):
		_ = p.continueEnding() // it runs nothing, because no command is offered with the question
	default:
		p.say("Type a, b or c to predict.")
	}
	return true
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
		view.Update(app.Read(p.ctx, client, view.Snapshot()), live.State{})
		said := step.Text
		step, holders = p.guide.Next(commands, &cluster, view), p.guide.Holders(&cluster, view)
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
func (p *workshopMode) runStep(r prompt.Request) {
	from := p.opened.Prompt()
	if (p.live == nil || p.live.File != from.File) && !p.startLive(from.Source, from.Commands) {
		return
	}
	p.say("Input: %s", r.Text)
	if _, err := p.live.Enter(p.ctx, r.Text); !p.followLive(err) || p.live.job == nil {
		return
	}
	job := p.live.job
	p.live.job = nil
	ctx := p.ctx
	if r.Observe != nil { // an append waits for the learner's handler, which may never return
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, plainInputLimit)
		defer cancel()
	}
	job.Run(ctx, func(o live.Output) {
		if r.Observe != nil {
			r.Observe(o)
		}
		p.sayOutput(o)
	})
}
