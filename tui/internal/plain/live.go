package plain

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// plainRun is the live run of plain mode.
type plainRun struct {
	prompt.Console
	subject.Source
	commands *clustercmd.Runner // nil for a sample
	job      *live.Job          // the cluster command that the last input stands for, or nil
	run      *runview.Run
	// version and told identify the last journal entry that has been described.
	version int
	told    int64
	from    int // see live.State.From
}

const (
	// plainInputLimit interrupts an input, because in plain mode ctrl+c quits.
	plainInputLimit = 30 * time.Second
	// maxToldEntries bounds the sentences about one input.
	maxToldEntries = 20
)

func (p *plain) closeLive() {
	if p.live != nil {
		p.live.Close()
		p.live = nil
	}
}

// startLive starts a live run, and reports whether it could.
func (p *plain) startLive(s subject.Source, commands *clustercmd.Runner) bool {
	if p.Console.Read == nil {
		p.say(prompt.Unavailable)
		return false
	}
	p.closeLive()
	c, err := p.Console.Open(p.ctx, s.File, s.Sample, live.Options{
		Emit: p.sayOutput, Cluster: commands, Scripted: p.Scripted, Start: func(j *live.Job) { p.live.job = j },
		BrowseHint: "To page through it, enter browse $$PSTATE KEY, KEY", Notation: brief.Words, IsBrief: s.IsBrief,
	})
	if err == nil {
		p.live = &plainRun{Console: c, Source: s, commands: commands, run: runview.New(runview.Live)}
	}
	return p.followLive(err)
}

func (p *plain) sayOutput(o live.Output) {
	if p.atMarker {
		p.atMarker = false
		p.say("")
	}
	switch o.Kind {
	case live.Printed:
		fmt.Fprint(p.out, draw.Sanitize(o.Text))
	case live.Expansion:
		p.say("Short for: %s", brief.Reveal(o.Text, nil))
	case live.Input:
		p.say("Input: %s", brief.Reveal(o.Text, nil))
	case live.Changed:
		p.say("Changed: %s", o.Text)
	case live.Value:
		fmt.Fprintln(p.out, draw.Sanitize(strings.TrimSpace(o.Names.Apply(valueview.Format(o.Value))+"  "+o.Text)))
	default:
		p.say("%s", o.Text)
	}
}

// followLive describes the new hops and writes, and lets the stepper's commands use the run. If err is not nil, it ends
// the run instead and returns false.
func (p *plain) followLive(err error) bool {
	var s live.State
	if err == nil {
		s, err = p.live.State()
	}
	if err != nil {
		p.say("%s", draw.ErrorNotice(err))
		p.closeLive()
		return false
	}
	files, from := runview.LiveFiles(s), max(0, p.live.told-s.Base)
	p.live.run.Load(runview.LiveTravel(s), runview.NewSource(files[0].Name, string(files[0].Text), files), "")
	p.use(p.live.run)
	p.live.from = s.From
	if s.Version != p.live.version { // a replay has reported its own changes
		from = int64(len(s.Entries))
	}
	p.live.version, p.live.told = s.Version, s.Base+int64(len(s.Entries))
	told := 0
	for _, e := range s.Entries[min(int(from), len(s.Entries)):] {
		if !runview.Notable(e) || e.Kind == journal.Print {
			continue
		}
		if told == maxToldEntries {
			p.say(`More happened. Outside the prompt, type "journal" for all of it.`)
			break
		}
		told++
		p.sayEntry(e)
	}
	return true
}

// say is like terminal.say, and calls the IDs of the run by their names.
func (p *plain) say(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if p.run != nil {
		text = p.run.Travel.Keys.Abbreviate(text)
	}
	p.terminal.say("%s", text)
}

// sayEntry describes a journal entry in a sentence.
func (p *plain) sayEntry(e *journal.Entry) {
	where := ""
	if stepper.HasTask(e) {
		where = fmt.Sprintf("Task %d: ", e.Task)
	}
	p.say("%s.", draw.Capitalize(where+p.run.Travel.Visible.InWords(e)))
}

// prompt runs inputs until the user types exit.
func (p *plain) prompt([]string) error { return p.promptWith(nil) }

// try is like prompt, and starts with the inputs of a failure.
func (p *plain) try(failure subject.Failure) error {
	if failure == nil {
		p.say(`There is no failed check or finding with records to repeat. Type "prompt" to enter your own.`)
		return nil
	}
	return p.promptWith(failure)
}

func (p *plain) promptWith(failure subject.Failure) error {
	source, commands := p.subject.Prompt().Source, p.subject.Prompt().Commands
	if (p.live == nil || p.live.File != source.File) && !p.startLive(source, commands) {
		return nil
	}
	if failure != nil {
		f, err := failure(p.ctx)
		if err != nil {
			p.say("%s", draw.ErrorNotice(err))
		} else if !p.followLive(p.live.Offer(p.ctx, f)) {
			return nil
		}
	}
	p.say(`Type append, select, browse, Go code, "help" or "exit". An empty line replays the inputs if you have saved ` +
		"the file.")
	if p.isConnected() {
		p.say(`"history $$PSTATE KEY" lists the records that contain a key.`)
	}
	defer p.stopClusterCommands()
	p.say("Code that runs for more than %v is interrupted. Ctrl+C quits the workshop.", plainInputLimit)
	for {
		text, ok := p.readInput()
		if !ok && (text == "" || p.ctx.Err() != nil || p.err != nil) {
			return nil
		}
		switch word := p.enterLive(text); {
		case word == live.Exit || !ok:
			return nil
		case word == live.Step:
			p.run.Travel.GoTo(p.live.from)
			p.say(`At the start of the last input. Type "step" or "back" to move, or "prompt" to return.`)
			return nil
		}
	}
}

// enterLive runs an input, and returns its live.Outcome.Word, or live.Exit if the run has ended.
func (p *plain) enterLive(text string) (word string) {
	ctx, cancel := context.WithTimeout(p.ctx, plainInputLimit)
	defer cancel()
	if !p.followLive(p.live.Reload(ctx)) {
		return live.Exit
	}
	outcome, err := p.live.Enter(ctx, text)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		p.say("Plain mode interrupts an input after %v.", plainInputLimit)
	}
	if !p.followLive(err) {
		return live.Exit
	}
	p.runClusterCommand(time.After(plainInputLimit))
	switch {
	case outcome.Word == live.Browse:
		p.inspect(p.sayPage, outcome.Address)
	case outcome.Word == live.History && p.isConnected():
		p.inspect(p.sayRecords, outcome.Address)
	case outcome.Word == live.History:
		p.say(`For a simulation, type "exit" to leave the prompt, and then "history".`)
	}
	return outcome.Word
}
