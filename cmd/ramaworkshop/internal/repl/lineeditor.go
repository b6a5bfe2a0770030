package repl

import (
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
		fmt.Fprintln(r.err, "Could not read the input history:", err)
	}
	return texts
}

// prompt runs the interactive loop. Ctrl+C interrupts the code that is running, but does not end the loop.
func (r *repl) prompt(ctx context.Context, p *tui.Prompt) error {
	keys, restore, err := r.term.Interrupts(ctx, true)
	if err != nil {
		return err
	}
	defer restore()
	fmt.Fprintln(r.out, "Press Tab to complete a name, Ctrl+C to interrupt, or Ctrl+D to exit.\nEnter \"step\" to step "+
		"through the last call.")
	last := ""
	for {
		text, err := p.Read(ctx)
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
		if outcome, err := r.enter(ctx, keys, text, nil); err != nil || outcome.Word == live.Exit {
			return err
		}
	}
}
