package tui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// plainRun is the live run of plain mode.
type plainRun struct {
	prompt.Console
	liveSource
	commands *clustercmd.Runner // nil until the prompt is opened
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
func (p *plain) startLive(s liveSource) bool {
	if p.set.console.Read == nil {
		p.say(noPrompt)
		return false
	}
	p.closeLive()
	c, err := p.set.console.open(p.ctx, s, p.sayOutput)
	if err == nil {
		p.live = &plainRun{Console: c, liveSource: s}
	}
	return p.followLive(err)
}

func (p *plain) sayOutput(o live.Output) {
	switch o.Kind {
	case live.Printed:
		fmt.Fprint(p.out, draw.Sanitize(o.Text))
	case live.Expansion:
		p.say("Short for: %s", o.Text)
	case live.Input:
		p.say("Input: %s", o.Text)
	case live.Changed:
		p.say("Changed: %s", o.Text)
	case live.Value:
		fmt.Fprintln(p.out, draw.Sanitize(valueview.Format(o.Value)))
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
		p.say("%s", errorNotice(err))
		p.closeLive()
		return false
	}
	files, from := liveFiles(s), max(0, p.live.told-s.Base)
	p.record(nil, newSource(files[0].Name, string(files[0].Text), files), "")
	p.travel, p.live.from = liveTravel(s), s.From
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

// sayEntry describes a journal entry in a sentence.
func (p *plain) sayEntry(e *journal.Entry) {
	where := ""
	if stepper.HasTask(e) {
		where = fmt.Sprintf("Task %d: ", e.Task)
	}
	p.say("%s.", draw.Capitalize(where+p.travel.Visible.Describe(e)))
}

// readLine prints a marker, and returns the next line of input. ok is false at the end of the input.
func (p *plain) readLine(marker string) (line string, ok bool) {
	fmt.Fprint(p.out, marker)
	for {
		select {
		case o := <-p.cluster.output:
			p.sayOutput(o)
		case <-p.ctx.Done():
			return "", false
		case line, ok = <-p.lines:
			return line, ok && p.err == nil
		}
	}
}

// prompt runs inputs until the user types exit.
func (p *plain) prompt([]string) error {
	var e *exercises.Exercise
	source := sourceOf(p.file, nil)
	if p.item >= 0 && p.course.items[p.item].exercise != nil {
		e = p.course.items[p.item].exercise
		source = sourceOf(p.shop.f.File(e), e)
	}
	if (p.live == nil || p.live.file != source.file) && !p.startLive(source) {
		return nil
	}
	p.say(`Type append, select, Go code, "help" or "exit". An empty line replays the inputs if you have saved the file.`)
	if p.live.commands == nil {
		p.live.commands = newClusterCommands(source.file, e, p.set.env)
	}
	commands := p.live.commands
	defer p.stopClusterCommands()
	p.say("Code that runs for more than %v is interrupted. Ctrl+C quits the workshop.", plainInputLimit)
	for {
		text, ok := p.readLine(spoken(cmp.Or(commands.Status(), "prompt")) + "> ")
		for ok && !prompt.Whole(text, commands.Handles(text)) {
			var more string
			more, ok = p.readLine("more> ")
			text += "\n" + more
		}
		switch word, topic := p.live.FrontEndWord(text); {
		case !ok || word == live.Exit:
			return nil
		case commands.Handles(text):
			p.runClusterCommand(strings.TrimSpace(text))
		case word == live.Help:
			p.say("%s", live.HelpText(topic, p.set.console.Help))
		case word == live.Step:
			p.travel.GoTo(p.live.from)
			p.say(`At the start of the last input. Type "step" or "back" to move, or "prompt" to return.`)
			return nil
		case !p.enterLive(strings.TrimSpace(text)):
			return nil
		case commands.Status() != "":
			p.say(prompt.GoIsSimulated)
		}
	}
}

// enterLive runs an input, and reports whether the run continues.
func (p *plain) enterLive(text string) bool {
	ctx, cancel := context.WithTimeout(p.ctx, plainInputLimit)
	defer cancel()
	if ok := p.followLive(p.live.Reload(ctx)); !ok || text == "" {
		return ok
	}
	_, err := p.live.Enter(ctx, text)
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		p.say("Plain mode interrupts an input after %v.", plainInputLimit)
	}
	return p.followLive(err)
}
