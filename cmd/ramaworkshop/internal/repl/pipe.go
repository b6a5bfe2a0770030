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
	failed, text := false, ""
	lines := readLines(in)
	for {
		if interactive {
			fmt.Fprint(r.out, map[bool]string{true: "> ", false: ". "}[text == ""])
		}
		var l line
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-keys:
			text = ""
			fmt.Fprintln(r.out)
			continue
		case next, more := <-lines:
			// Treat a closed channel as EOF, because the stepper shares this channel and may have consumed the io.EOF.
			if l = next; !more {
				l.err = io.EOF
			}
		}
		if text += l.text; l.err != nil && l.err != io.EOF {
			return l.err
		}
		r.out.midLine = false
		if word, topic := r.run.FrontEndWord(text); word == live.Exit {
			break
		} else if word != "" {
			if err := r.runCommand(ctx, word, topic, lines); err != nil {
				return err
			}
			if word == live.Step && !interactive {
				fmt.Fprintln(r.out) // end the line of the stepper's prompt
			}
			text = ""
		}
		if strings.TrimSpace(text) != "" && (l.err == io.EOF || live.Whole(strings.TrimSuffix(text, "\n"))) {
			ok, err := r.runInterruptible(ctx, keys, strings.TrimRight(strings.ReplaceAll(text, "\r\n", "\n"), "\n"))
			if err != nil {
				return err
			}
			failed, text = failed || !ok, ""
		}
		if l.err == io.EOF {
			break
		}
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
