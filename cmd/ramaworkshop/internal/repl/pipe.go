package repl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/internal/lineinput"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// runLines evaluates input line by line, without line editing. A failing line does not stop it. For input from a pipe
// or a file, runLines returns ErrFailed at the end if any line failed.
func (r *repl) runLines(ctx context.Context) error {
	if err := r.open(ctx, r.term.Out, r.term.Err); err != nil {
		return err
	}
	defer r.run.Close()
	keys, restore, err := r.term.Interrupts(ctx, !r.Scripted)
	if err != nil {
		return err
	}
	defer restore()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	r.lines = lineinput.Read(ctx, r.term.In, syntax.MaxText)
	l := &lineLoop{repl: r, ctx: ctx, keys: keys}
	for !l.ended {
		if err := l.runNext(); err != nil {
			return err
		}
	}
	if l.failed && r.Scripted {
		return ErrFailed
	}
	return nil
}

// lineLoop is the state of runLines.
type lineLoop struct {
	*repl
	ctx           context.Context
	keys          <-chan os.Signal
	failed, ended bool
}

// errDiscarded means that the user pressed Ctrl+C instead of completing an input.
var errDiscarded = errors.New("discarded")

// runNext reads and runs one input.
func (l *lineLoop) runNext() (err error) {
	refused := false
	text, _ := syntax.Next(l.run.Scope(), func(continued bool) (string, bool) {
		line := l.readLine(continued)
		if errors.Is(line.Err, lineinput.ErrTooLong) {
			fmt.Fprintln(l.err, line.Err)
			refused, l.failed = true, true
		} else {
			err = line.Err
		}
		return line.Text, err == nil && !l.ended
	})
	switch {
	case err == errDiscarded:
		return nil
	case err != nil || text == "":
		return err
	case refused:
		fmt.Fprintln(l.err, live.RefusedLineNote)
		return nil
	}
	outcome, err := l.enter(l.ctx, l.keys, text)
	l.failed, l.ended = l.failed || outcome.Failed, l.ended || outcome.Word == live.Exit
	if err != nil || outcome.Word != live.Step {
		return err
	}
	err = l.step(func(o tui.StepOptions) error {
		o.Plain, o.In, o.Lines = true, l.term.In, l.lines
		return tui.Step(l.ctx, o)
	})
	if l.Scripted {
		fmt.Fprintln(l.out) // end the line of the stepper's prompt
	}
	if errors.Is(err, lineinput.ErrTooLong) { // the stepper has reported it
		l.failed = true
		return nil
	}
	return err
}

// readLine waits for a line. Meanwhile, it prints the output of code that is still running.
func (l *lineLoop) readLine(continued bool) lineinput.Line {
	if !l.Scripted {
		l.out.endLine()
		fmt.Fprint(l.out.w, map[bool]string{false: "> ", true: ". "}[continued])
		l.out.atMarker = true
		defer func() { l.out.atMarker = false }()
	}
	for {
		select {
		case <-l.run.Printed():
			l.run.Flush()
		case <-l.ctx.Done():
			return lineinput.Line{Err: context.Cause(l.ctx)}
		case <-l.keys:
			fmt.Fprintln(l.out.w)
			return lineinput.Line{Err: errDiscarded}
		case line, ok := <-l.lines:
			l.ended = !ok
			return line
		}
	}
}

// discardLine drops the line that has been read ahead. After Ctrl+C, the terminal drops the ones that follow it.
func (r *repl) discardLine() {
	select {
	case <-r.lines:
	default:
	}
}

// isInteractive reports whether in is a terminal.
func (r *repl) isInteractive(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(f.Fd())
}
