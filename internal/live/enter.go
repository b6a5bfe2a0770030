package live

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// This file routes the inputs of all front ends.

// Outcome is the outcome of entering text.
type Outcome struct {
	// Failed is set if an input has failed.
	Failed bool
	// Word is Step, Exit, Browse or History if the front end must do that. Address is the text after the last two.
	Word, Address string
}

// paste is text that was entered at once, and how far it has run.
type paste struct {
	Outcome
	inputs []syntax.Input
	next   int
	// stopped is the reason why the remaining inputs do not run, or "".
	stopped string
}

// A Job is a command of a real cluster. It can run beside other inputs.
type Job struct {
	Text string
	// Background is set if the input ended with "&", so that nothing waits for it.
	Background bool

	command *clustercmd.Command
	paste   *paste
	target  clustercmd.Target
	failed  bool
}

// Run runs the command. It may be called from any goroutine.
func (j *Job) Run(ctx context.Context, emit func(Output)) {
	as := func(kind Kind) func(string) { return func(text string) { emit(Output{Kind: kind, Text: text}) } }
	out := clustercmd.Output{Print: as(Printed), Expansion: as(Expansion), Note: as(Note)}
	if err := j.command.Run(ctx, out); err != nil {
		j.failed = true
		emit(Output{Kind: Problem, Text: err.Error()})
	}
}

// Holds reports whether a paste is waiting for the job. The front end must then call Resume after Run.
func (j *Job) Holds() bool { return !j.Background && len(j.paste.inputs) > 1 }

// Enter runs the inputs in text that the user has typed or pasted, after reloading any changed files. Canceling ctx
// interrupts them. An error means that the run has ended.
func (r *Run) Enter(ctx context.Context, text string) (Outcome, error) {
	if len(text) > syntax.MaxText {
		r.problem(fmt.Errorf("the input has more than %d MB; import large data with append --file", syntax.MaxText>>20))
		return Outcome{Failed: true}, nil
	}
	if j := r.asked; j != nil {
		answer, rest := syntax.FirstWord(strings.ToLower(text))
		r.asked = nil
		if rest == "" && (answer == "yes" || answer == "y") {
			r.echo(text)
			return r.confirmed(ctx, j)
		}
		isAnswer := rest == "" && (answer == "no" || answer == "n")
		if isAnswer {
			r.echo(text)
		}
		r.cancel(j)
		if isAnswer {
			return Outcome{}, nil
		}
	}
	if syntax.HasFence(text, r.Scope()) {
		r.echo(text)
		message := "this line is a Markdown code fence, not code; the lines around it are separate inputs"
		if strings.Contains(strings.TrimSpace(text), "\n") {
			message = "none of these lines ran, because one is a Markdown code fence; enter them without the fences"
		}
		r.problem(errors.New(message))
		return Outcome{Failed: true}, nil
	}
	if err := r.Reload(ctx); err != nil {
		return Outcome{}, err
	}
	return r.run(ctx, &paste{inputs: syntax.SplitPaste(text, r.Scope(), r.usesRealData())})
}

// RefusedLineNote is the message for an input of which a line was too long.
const RefusedLineNote = "No part of that input has run."

func (r *Run) confirmed(ctx context.Context, j *Job) (Outcome, error) {
	if !r.startJob(ctx, j) {
		return Outcome{}, nil
	}
	return r.Resume(ctx, j)
}

func (r *Run) cancel(j *Job) {
	r.note("Canceled %s. Nothing was deleted.", excerpt(j.Text))
	j.paste.stopped = "was canceled"
	r.report(j.paste)
}

// Resume runs the rest of the paste that a finished job holds.
func (r *Run) Resume(ctx context.Context, j *Job) (Outcome, error) {
	switch {
	case j.Background:
	case j.failed:
		j.paste.Failed, j.paste.stopped = true, "failed"
	case r.cluster.Selection().Target != j.target:
		j.paste.stopped = "ran, but then another input changed the target"
	}
	return r.run(ctx, j.paste)
}

// run runs the inputs of a paste, up to its end or to a job that it must wait for.
func (r *Run) run(ctx context.Context, p *paste) (Outcome, error) {
	for p.next < len(p.inputs) && p.stopped == "" {
		text := p.inputs[p.next].Text
		p.next++
		r.echo(text)
		selector := r.Scope().Selector(text)
		command, ok, err := r.route(ctx, p, text)
		if err != nil {
			return p.Outcome, err
		}
		r.trackSelection(selector, ok)
		p.Failed = p.Failed || !ok
		switch {
		case command != nil:
			command.BrowseHint, command.Typed = r.o.BrowseHint, !r.o.Scripted
			j := &Job{Text: text, Background: syntax.InBackground(text), command: command, paste: p}
			j.target = r.cluster.Selection().Target
			if r.ask(ctx, j) || !r.startJob(ctx, j) {
				return p.Outcome, nil
			}
			if !j.Background && j.failed {
				p.Failed, p.stopped = true, "failed"
			}
		case ctx.Err() != nil:
			p.stopped = "was interrupted"
		case !ok && r.usesRealData():
			p.stopped = "failed"
		}
	}
	r.report(p)
	return p.Outcome, nil
}

// ask asks for confirmation if a job deletes data, and reports whether it did. A paste can contain the answer.
func (r *Run) ask(ctx context.Context, j *Job) bool {
	if r.o.Scripted {
		return false
	}
	what, p := j.command.Deletes(ctx), j.paste
	if what == "" {
		return false
	}
	if r.asked != nil {
		r.cancel(r.asked)
	}
	r.asked = j
	r.o.Emit(Output{Kind: Problem, Text: "This permanently deletes " + what + ". Enter yes to continue, or no to cancel."})
	if p.next < len(p.inputs) && p.inputs[p.next].Text == "yes" {
		r.echo("yes")
		p.inputs[p.next-1].Last = p.inputs[p.next].Last
		r.asked, p.inputs = nil, slices.Delete(p.inputs, p.next, p.next+1)
	}
	return r.asked != nil
}

// startJob runs a job or passes it to the front end, and reports whether its paste can continue now.
func (r *Run) startJob(ctx context.Context, j *Job) bool {
	if r.o.Start == nil {
		j.Background = false
		j.Run(ctx, r.o.Emit)
		return true
	}
	r.o.Start(j)
	return j.Background
}

// report says which lines of a stopped paste have run.
func (r *Run) report(p *paste) {
	if p.stopped == "" || len(p.inputs) < 2 || p.Word != "" && p.next == len(p.inputs) {
		return
	}
	describe := func(inputs []syntax.Input, outcome string) string {
		if len(inputs) == 0 {
			return ""
		}
		if first, last := inputs[0].First, inputs[len(inputs)-1].Last; first != last {
			return fmt.Sprintf(" Lines %d to %d %s.", first, last, strings.Replace(outcome, "was ", "were ", 1))
		}
		return fmt.Sprintf(" Line %d %s.", inputs[0].First, outcome)
	}
	r.note("The paste stopped.%s%s%s", describe(p.inputs[:p.next-1], "ran"),
		describe(p.inputs[p.next-1:p.next], p.stopped), describe(p.inputs[p.next:], "did not run"))
}

func (r *Run) echo(text string) {
	if r.o.Echo {
		r.o.Emit(Output{Kind: Input, Text: text})
	}
}

// problem emits an error, if there is one, and reports whether there was none.
func (r *Run) problem(err error) (ok bool) {
	if err != nil {
		r.o.Emit(Output{Kind: Problem, Text: err.Error()})
	}
	return err == nil
}

// Scope returns what the meaning of the next input depends on.
func (r *Run) Scope() syntax.Scope {
	s := r.cluster.Selection()
	return syntax.Scope{Declares: r.p.session.Declares, Connected: s.Connected && !s.Opened}
}

// route runs an input, or returns the command that it stands for. An error means that the run has ended.
func (r *Run) route(ctx context.Context, p *paste, text string) (c *clustercmd.Command, ok bool, err error) {
	s := r.cluster.Selection()
	text = r.expandSampled(text)
	short, _ := syntax.Parse(text)
	switch kind := r.Scope().Classify(text); {
	case kind == syntax.Word:
		return nil, r.problem(r.word(p, text)), nil
	case kind == syntax.Line:
		return r.routeLine(ctx, p, text)
	case kind == syntax.Go:
	case s.Connected && short.Word == "use":
		if ok = r.problem(r.cluster.RunUse(ctx, strings.Trim(short.Args, `"`))); ok {
			r.note("Using %s.", r.cluster.Module())
		}
		return nil, ok, nil
	case s.Connected && short.NeedsSimulation() && (short.Word != "reset" || !s.Opened || !r.o.Simulated):
		const advice = "%s works only in a simulation, and this prompt is connected to a real cluster; enter disconnect first"
		return nil, r.problem(fmt.Errorf(advice, short.Word)), nil
	case s.Connected && !s.Opened:
		c, err := r.cluster.Short(r.o.Parse, short)
		return c, r.problem(err), nil
	case short.Word+" "+short.Args == loadFailure && r.o.Simulated:
		_, err = r.loadOffered(ctx)
		return nil, r.offered != nil, err
	case slices.Contains([]string{"undo", "reset", "replay"}, short.Word):
		ok, err = r.edit(ctx, short)
		return nil, ok, err
	}
	ok, err = r.evaluate(ctx, text)
	return nil, ok, err
}

func (r *Run) routeLine(ctx context.Context, p *paste, text string) (c *clustercmd.Command, ok bool, err error) {
	lines, refused := syntax.CommandLines(text)
	switch {
	case refused != nil:
	case len(lines) == 1 && lines[0].Args[0] == "disconnect":
		return nil, true, r.disconnect()
	case r.o.Cluster == nil:
		refused = errors.New("this prompt has no real cluster; enter the command at the prompt of an exercise, or in a shell")
	case len(lines) == 1 && lines[0].Args[0] == "connect":
		if refused = r.cluster.RunConnect(ctx, lines[0].Args[1:]); refused == nil {
			r.note("Commands now run on a real cluster, and cannot be undone. In Go code, c is that cluster.")
		} else {
			p.stopped = "failed" // the remaining inputs are meant for the cluster
		}
	default:
		c, refused = r.cluster.Lines(r.o.Parse, lines)
	}
	return c, r.problem(refused), nil
}
