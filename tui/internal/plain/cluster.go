package plain

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// plainCommands holds the running cluster commands of plain mode. They send their output to the prompt's goroutine.
type plainCommands struct {
	output  chan live.Output
	running []plainCommand
}

type plainCommand struct {
	cancel context.CancelFunc
	done   chan struct{}
}

// runClusterCommand runs the cluster command of the last input, if any. It waits for the command until timeout, which
// may be nil, unless the command ends with "&".
func (p *plain) runClusterCommand(timeout <-chan time.Time) {
	j := p.live.job
	if j == nil {
		return
	}
	p.live.job = nil
	if p.cluster.output == nil {
		p.cluster.output = make(chan live.Output)
	}
	ctx, cancel := context.WithCancel(p.ctx)
	c, output := plainCommand{cancel, make(chan struct{})}, p.cluster.output
	p.cluster.running = append(p.cluster.running, c)
	go func() {
		defer close(c.done)
		j.Run(ctx, func(o live.Output) { output <- o })
	}()
	if !j.Background {
		p.awaitCommand(c, timeout)
	}
}

func (p *plain) awaitCommand(c plainCommand, timeout <-chan time.Time) {
	for {
		select {
		case o := <-p.cluster.output:
			p.sayOutput(o)
		case <-c.done:
			return
		case <-timeout:
			p.say(`The command continues in the background, as if it ended with "&". Leaving the prompt interrupts it.`)
			return
		}
	}
}

// stopClusterCommands interrupts the commands that are still running, and prints their outcome.
func (p *plain) stopClusterCommands() {
	for _, c := range p.cluster.running {
		c.cancel()
		p.awaitCommand(c, nil)
	}
	p.cluster.running = nil
}

// Cluster runs the prompt of a real cluster until the user leaves it.
func Cluster(ctx context.Context, o Options, c *subject.Cluster) error {
	p := newPlain(o, c)
	return p.attached(ctx, func() error {
		if !p.startLive(c.Prompt().Source, c.Prompt().Commands) {
			return errors.New("the prompt could not start")
		}
		p.sayProblems()
		return cmp.Or(p.prompt(nil), p.err, context.Cause(ctx))
	})
}

// sayProblems prints the problems of the prompt's module, if it has any.
func (p *plain) sayProblems() {
	selected := p.live.commands.Selection()
	if selected.Module == "" {
		return
	}
	ctx, cancel := context.WithTimeout(p.ctx, plainInputLimit)
	defer cancel()
	var m status.Module
	c, err := selected.Target.Open(ctx)
	if err == nil {
		defer c.Close()
		m, err = status.Of(ctx, c, selected.Module)
	}
	say := func(text string) { p.say("%s", value.Escape(text)) }
	if err != nil {
		say("Cannot check " + selected.Module + " for problems: " + err.Error())
	} else if len(m.Problems) > 0 {
		say(m.Name + " " + m.Headline() + ".")
	}
	for _, problem := range m.Problems {
		say("Problem: " + problem.Text)
		for _, detail := range problem.Details {
			say("Detail: " + detail)
		}
		for _, r := range problem.Remedies {
			say("Remedy: " + r.String())
			if r.Command != nil {
				say("Command: " + lists.Join(r.Command, " ", cliargs.Quote))
			}
		}
	}
}
