package repl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lineinput"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Options configures the REPL.
type Options struct {
	live.Options
	// History stores the inputs for later sessions.
	History workshop.Typed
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

// ErrInterrupted means that the user pressed Ctrl+C while the source files were loading.
var ErrInterrupted = errors.New("interrupted")

// ErrFailed means that the REPL could not load its source files, or that a line of non-interactive input failed. The
// details have already been printed.
var ErrFailed = live.ErrFailed

// repl is a read-eval-print loop that runs on a Terminal.
type repl struct {
	Options
	run     *live.Run
	term    Terminal
	out     *lineWriter
	err     io.Writer
	printed io.Writer             // out, for the program's output
	lines   <-chan lineinput.Line // nil if the line editor reads the input
}

// lineWriter tracks whether the output ends with a newline, so that the prompt can start on a new
// line.
type lineWriter struct {
	w       io.Writer
	midLine bool
	// atMarker is set while the output ends with the marker of a prompt. Further output starts on a new line.
	atMarker bool
}

// Write implements io.Writer.
func (l *lineWriter) Write(b []byte) (int, error) {
	if l.atMarker {
		l.atMarker = false
		fmt.Fprintln(l.w)
	}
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
	r := &repl{Options: o, term: t}
	r.Scripted = !r.isInteractive(t.In)
	if t.Plain {
		r.Notation = brief.Words
	} else {
		complete := func(text string, cursor int) (int, []live.Completion) { return r.run.Complete(ctx, text, cursor) }
		p, ok := tui.OpenPrompt(ctx, tui.PromptOptions{Complete: complete, Typed: r.loadHistory()})
		if ok {
			return cmp.Or(r.prompt(ctx, p), p.Close())
		}
	}
	return r.runLines(ctx)
}

// open loads the source files. The caller must close r.run.
func (r *repl) open(ctx context.Context, out, errOut io.Writer) (err error) {
	r.out, r.err = &lineWriter{w: out}, r.term.Escape(errOut)
	r.printed, r.Emit, r.Stderr = r.term.Escape(r.out), r.print, r.err
	r.run, err = live.Open(ctx, r.Options.Options)
	if err != nil {
		return err
	}
	if !r.Scripted && r.Cluster != nil && r.Cluster.Selection().Connected {
		fmt.Fprintf(r.err, "Inputs run on the real cluster at %s, and cannot be undone. Enter disconnect to leave it.\n",
			r.Address)
	}
	return nil
}

// enter runs text until it ends, ctx is canceled or an interrupt arrives on keys.
func (r *repl) enter(ctx context.Context, keys <-chan os.Signal, text string) (live.Outcome, error) {
	defer func() {
		select {
		case <-keys: // a further Ctrl+C was also meant for this input
		default:
		}
	}()
	running, stop := context.WithCancel(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		select {
		case <-keys:
			fmt.Fprint(os.Stderr, "\r") // overwrite the ^C that the terminal echoed
			r.discardLine()
			stop()
		case <-running.Done():
		}
	}()
	outcome, err := r.run.Enter(running, text)
	r.out.endLine()
	stop()
	<-watched
	return outcome, err
}

// print prints results to standard output, and messages to standard error.
func (r *repl) print(o live.Output) {
	if o.Kind == live.Printed {
		fmt.Fprint(r.printed, o.Text)
		return
	}
	r.out.endLine()
	switch o.Kind {
	case live.Value:
		// Ignore the error, because the prompt exits anyway if it cannot write its output.
		_ = tui.PrintValue(r.out.w, o.Value, false)
	case live.Manual:
		_ = tui.PrintMarkdown(r.out, o.Text, r.term.Plain)
	case live.Expansion:
		fmt.Fprintln(r.err, "//", o.Text)
	case live.Problem, live.Note:
		fmt.Fprintln(r.err, o.Text)
	default:
		fmt.Fprintln(r.out, value.EscapeLines(o.String()))
	}
}

// step calls show to open the stepper on the journal of the latest input.
func (r *repl) step(show func(tui.StepOptions) error) error {
	s, err := r.run.State()
	if err != nil {
		return err
	}
	if len(s.Entries) == 0 {
		_, err := fmt.Fprintln(r.out, live.NothingRecorded)
		return err
	}
	title, _, more := strings.Cut(cmp.Or(s.Text, "The live run"), "\n")
	if more {
		title += " …"
	}
	return show(tui.StepOptions{
		Title: title, Before: s.Before, Entries: s.Entries, Note: s.Note, Ran: s.Files,
		Source: tui.Source{Name: s.Source.Name, Text: string(s.Source.Text)},
	})
}
