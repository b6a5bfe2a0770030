package repl

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// loadHistory returns the input history of earlier sessions.
func (r *repl) loadHistory() []string {
	texts, err := r.History.Texts()
	if err != nil {
		fmt.Fprintln(r.term.Escape(r.term.Err), "Could not read the input history:", err)
	}
	return texts
}

// prompt runs the interactive loop. Ctrl+C interrupts the code that is running, but does not end the loop.
func (r *repl) prompt(ctx context.Context, p *tui.Prompt) error {
	life, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	loaded := context.AfterFunc(p.Running(), func() { cancel(cmp.Or(context.Cause(ctx), ErrInterrupted)) })
	if err := r.open(life, p.Writer(r.term.Out), p.Writer(r.term.Err)); err != nil {
		return cmp.Or(context.Cause(life), err)
	}
	defer r.run.Close()
	if !loaded() {
		return cmp.Or(context.Cause(ctx), ErrInterrupted)
	}
	keys, restore, err := r.term.Interrupts(ctx, true)
	if err != nil {
		return err
	}
	defer restore()
	fmt.Fprintln(r.out, "Press Tab to complete a name, Ctrl+C to interrupt, or Ctrl+D to exit.\nEnter \"step\" to step "+
		"through the last call.")
	last := ""
	for {
		text, err := p.Read(r.run.Printed(), r.run.Flush)
		r.out.midLine = false // Read has ended the line
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if text == "" {
			continue
		}
		if text != last {
			if err := r.History.Add(text); err != nil {
				fmt.Fprintln(r.err, "Could not save the input history:", err)
				r.History = workshop.Typed{}
			}
		}
		last = text
		outcome, err := r.enter(p.Running(), keys, text)
		if err == nil && outcome.Word == live.Step {
			err = r.step(p.Step)
		}
		if err != nil || outcome.Word == live.Exit {
			return err
		}
	}
}
