package repl

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// runLines evaluates input line by line, without line editing. A failing line does not stop it. For input from a pipe
// or a file, runLines returns ErrFailed at the end if any line failed.
func (r *repl) runLines(ctx context.Context, in io.Reader) error {
	interactive := r.isInteractive(in)
	keys, restore, err := r.term.Interrupts(ctx, interactive)
	if err != nil {
		return err
	}
	defer restore()
	lines := readLines(in)
	failed, discarded := false, false
	readLine := func(continued bool) (string, bool) {
		if interactive {
			fmt.Fprint(r.out.w, map[bool]string{false: "> ", true: ". "}[continued])
		}
		select {
		case <-ctx.Done():
			err = context.Cause(ctx)
		case <-keys:
			discarded = true
			fmt.Fprintln(r.out)
		case l := <-lines: // the stepper shares this channel, and may have consumed the io.EOF
			if l.err != io.EOF {
				err = l.err
			}
			return l.text, l.text != "" && err == nil
		}
		return "", false
	}
	for more := true; more; {
		var text string
		text, more = syntax.Next(r.run.Scope(), readLine)
		if err != nil {
			return err
		}
		if discarded {
			text, more, discarded = "", true, false
		}
		if text == "" {
			continue
		}
		outcome, err := r.enter(ctx, keys, text, lines)
		if err != nil {
			return err
		}
		if outcome.Word == live.Step && !interactive {
			fmt.Fprintln(r.out) // end the line of the stepper's prompt
		}
		failed, more = failed || outcome.Failed, more && outcome.Word != live.Exit
	}
	if failed && !interactive {
		return ErrFailed
	}
	return nil
}

// isInteractive reports whether in is a terminal.
func (r *repl) isInteractive(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(f.Fd())
}

// line is a line of input, or the error that ended the input.
type line struct {
	text string
	err  error
}

// readLines reads lines in a goroutine. A read cannot be canceled, so the goroutine runs until EOF
// or process exit.
func readLines(in io.Reader) <-chan line {
	out := make(chan line)
	go func() {
		defer close(out)
		for read := bufio.NewReader(in); ; {
			text, err := read.ReadString('\n')
			out <- line{text, err}
			if err != nil {
				return
			}
		}
	}()
	return out
}

// lineReader lets the stepper borrow the REPL's input. After the line "quit" it returns EOF, which leaves the remaining
// lines for the REPL.
type lineReader struct {
	quit  bool
	lines <-chan line
	rest  string
	done  chan struct{}
}

// Read implements io.Reader.
func (l *lineReader) Read(b []byte) (int, error) {
	if l.rest == "" && l.quit {
		return 0, io.EOF
	}
	if l.rest == "" {
		select {
		case next, more := <-l.lines:
			if l.rest = next.text; !more || l.rest == "" && next.err != nil {
				return 0, cmp.Or(next.err, io.EOF)
			}
			l.quit = strings.TrimSpace(l.rest) == "quit"
		case <-l.done:
			return 0, io.EOF
		}
	}
	n := copy(b, l.rest)
	l.rest = l.rest[n:]
	return n, nil
}
