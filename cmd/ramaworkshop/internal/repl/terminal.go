package repl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Options configures the REPL.
type Options struct {
	// The REPL predefines a cluster variable, c. Cluster is the address that c connects to, or "" for an in-process
	// cluster.
	Cluster string
	// Files are the source files whose declarations are in scope. Reload reads their current contents, and is nil if
	// there are no files.
	Files  []exercises.File
	Reload func() ([]exercises.File, error)
	// History stores the inputs for later sessions.
	History workshop.Typed
	// Help returns Markdown about a term or a name, or "" if there is none.
	Help func(word string) string
}

// Terminal holds the input and output streams of a standalone REPL.
type Terminal struct {
	In       io.Reader
	Out, Err io.Writer
	// Escape wraps a writer so that a program's output cannot control the terminal.
	Escape func(io.Writer) io.Writer
	// Plain disables line editing and styles.
	Plain bool
	// Interrupts starts catching Ctrl+C, and returns a channel that receives each press. Call restore() to stop. The
	// channel is nil if interactive is false.
	Interrupts func(ctx context.Context, interactive bool) (keys chan os.Signal, restore func(), err error)
}

// ErrFailed means that the REPL could not load its source files, or that a line of non-interactive input failed. The
// details have already been printed.
var ErrFailed = errors.New("the input has errors")

// repl is a read-eval-print loop that runs on a Terminal.
type repl struct {
	evaluator
	term Terminal
	out  *lineWriter
	err  io.Writer
	// showedError is set if the current input has evaluated to an error.
	showedError bool
}

// lineWriter tracks whether the output ends with a newline, so that the prompt can start on a new
// line.
type lineWriter struct {
	w       io.Writer
	midLine bool
}

// Write implements io.Writer.
func (l *lineWriter) Write(b []byte) (int, error) {
	if len(b) > 0 {
		l.midLine = b[len(b)-1] != '\n'
	}
	return l.w.Write(b)
}

// endLine writes a newline if the last line is unterminated.
func (l *lineWriter) endLine() {
	if l.midLine {
		fmt.Fprintln(l)
	}
}

// Run evaluates inputs until the user exits or the input ends.
func Run(ctx context.Context, t Terminal, o Options) error {
	r := &repl{evaluator: evaluator{Options: o}, term: t, out: &lineWriter{w: t.Out}, err: t.Escape(t.Err)}
	session, a, err := program.NewSession(ctx, program.SessionOptions{
		Stdout: t.Escape(r.out), Stderr: r.err, Show: r.show, Cluster: o.Cluster, Files: o.Files,
	})
	if err != nil {
		return err
	}
	r.session = session
	r.printMessages(a)
	if session == nil {
		return ErrFailed
	}
	defer session.Close()
	if !r.term.Plain {
		p, ok := tui.NewPrompt(tui.PromptOptions{Whole: program.Whole, Complete: r.complete, Typed: r.loadHistory()})
		if ok {
			return r.prompt(ctx, p)
		}
	}
	return r.runLines(ctx, t.In)
}

// runInterruptible evaluates one prompt input, and interrupts the evaluation on Ctrl+C. It reports whether the input
// succeeded.
func (r *repl) runInterruptible(ctx context.Context, keys <-chan os.Signal, text string) (ok bool, err error) {
	running, stop := context.WithCancel(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		select {
		case <-keys:
			fmt.Fprint(os.Stderr, "\r") // overwrite the ^C that the terminal echoed
			stop()
		case <-running.Done():
		}
	}()
	ok, err = r.runInput(running, text)
	stop()
	<-watched
	return ok, err
}

// runInput runs an input and reports whether it succeeded.
func (r *repl) runInput(ctx context.Context, text string) (ok bool, err error) {
	if a, err := r.reloadFiles(ctx); err != nil {
		return false, err
	} else if a != nil {
		r.printMessages(a)
	}
	r.showedError = false
	a, err := r.session.Run(ctx, text)
	if err != nil {
		return false, err
	}
	r.out.endLine()
	r.printMessages(a)
	return len(a.Mistakes) == 0 && !r.showedError, nil
}

// show prints a value.
func (r *repl) show(v program.Shown) {
	r.showedError = r.showedError || v.IsError
	r.out.endLine()
	if v.Value != nil {
		if x, err := value.Decode(v.Value); err == nil {
			// Ignore the error, because the prompt exits anyway if it cannot write its output.
			_ = tui.PrintValue(r.out.w, x, false)
			return
		}
	}
	for _, m := range v.Errors {
		fmt.Fprintln(r.out, value.EscapeLines(r.formatMistake(m)))
	}
	if len(v.Errors) == 0 {
		fmt.Fprintln(r.out, value.EscapeLines(v.Text))
	}
}

// printMessages prints the errors, warnings and notes that an input produced.
func (r *repl) printMessages(a *program.Answer) {
	for _, l := range append(r.formatProblems(a), a.Notes...) {
		fmt.Fprintln(r.err, l)
	}
}

// runCommand runs the REPL command "step" or "help". If the lines channel is not nil, "step" reads the user's input
// from it.
func (r *repl) runCommand(ctx context.Context, word, text string, lines <-chan line) error {
	if word == stepCommand {
		return r.step(ctx, lines)
	}
	_, topic, _ := strings.Cut(strings.TrimSpace(text), " ")
	if topic = strings.TrimSpace(topic); topic == "" {
		_, err := fmt.Fprintln(r.out, promptHelp+"\nEnter \"step\" to step through the last call, or \"exit\" to quit.")
		return err
	}
	if about := r.Help(topic); about != "" {
		return tui.PrintMarkdown(r.out, about, r.term.Plain)
	}
	_, err := fmt.Fprintln(r.out, noHelpMessage(topic))
	return err
}

// step opens the stepper on the journal of the latest input. If lines is not nil, the stepper reads its commands from
// that channel.
func (r *repl) step(ctx context.Context, lines <-chan line) error {
	o, reason, err := r.stepOptions()
	if err != nil || reason != "" {
		fmt.Fprintln(r.out, reason)
		return err
	}
	if o.Plain = r.term.Plain || lines != nil; lines != nil {
		in := &lineReader{lines: lines, done: make(chan struct{})}
		defer close(in.done)
		o.In = in
	}
	return tui.Step(ctx, o)
}
