package tui

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"runtime"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/term"
)

// The terminal is lent to an editor, or to the shell. The library waits for them in its event loop and
// knows of no end meanwhile. So when the program is to end, the loop ends where it waits: the terminal
// is not taken back.

// lending is a time in which the terminal is lent.
type lending struct {
	ctx   context.Context // ends when the program is to end
	tty   any             // the input, nil for the program's own
	state *term.State     // of the terminal when it was given away
}

// given notes what the terminal is like when it is given away.
func (l *lending) given() {
	if isTerminal(l.tty, os.Stdin) {
		l.state, _ = term.GetState(fileOf(l.tty, os.Stdin).Fd())
	}
}

// mended undoes what another program has left of its own settings, which it does when it is killed.
func (l *lending) mended() {
	if l.state != nil {
		_ = term.Restore(fileOf(l.tty, os.Stdin).Fd(), l.state)
	}
}

// starter starts another program that gets the terminal. Until back is called, the signals that keys send
// are meant for that program.
type starter func(start func() error) (back func(), err error)

// edit lends the terminal to the learner's editor. What comes after it is told by done.
func (m *model) edit(file string, line int, done func(wrong string) tea.Msg) tea.Cmd {
	cmd, wrong := m.set.editor.command(file, line)
	if wrong != "" {
		return func() tea.Msg { return done(wrong) }
	}
	e := &editing{Cmd: cmd, lending: lending{ctx: m.jobs.ctx, tty: m.set.tty}, start: m.set.lend}
	return tea.Exec(e, func(err error) tea.Msg {
		if e.back != nil {
			e.back() // not before the terminal is ours again: until then ctrl+c is a signal
		}
		var stopped *exec.ExitError
		switch {
		case errors.As(err, &stopped) && (stopped.ExitCode() < 0 || stopped.ExitCode() == interruptedShell):
			return done("The editor was interrupted. Any changes that you saved are kept.")
		case err != nil:
			return done("The editor exited with an error: " + err.Error())
		}
		return done("")
	})
}

// editing is a run of the editor. It takes a moment at least: the library stops the clock of its
// frames while the terminal is given away, and does not look whether it has come back before that.
type editing struct {
	*exec.Cmd
	lending
	start starter
	back  func()
}

// interruptedShell is the exit status of a script that ctrl+c has ended; others end by the signal itself.
const interruptedShell = 130

const leastEditing = 100 * time.Millisecond

// toEnd is how long those who are asked to end may take.
const toEnd = 5 * time.Second

// Run implements tea.ExecCommand.
func (e *editing) Run() error {
	least := time.After(leastEditing)
	e.given()
	var err error
	if e.start == nil {
		err = e.Start()
	} else {
		e.back, err = e.start(e.Start)
	}
	if err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- e.Wait() }()
	select {
	case err = <-ended:
		e.mended()
		<-least
		return err
	case <-e.ctx.Done():
	}
	askToEnd(e.Process)
	select {
	case <-ended:
	case <-time.After(toEnd):
		_ = e.Process.Kill()
		<-ended
	}
	e.mended()
	runtime.Goexit()
	return nil
}

// SetStdin implements tea.ExecCommand.
func (e *editing) SetStdin(r io.Reader) { e.Stdin = r }

// SetStdout implements tea.ExecCommand.
func (e *editing) SetStdout(w io.Writer) { e.Stdout = w }

// SetStderr implements tea.ExecCommand.
func (e *editing) SetStderr(w io.Writer) { e.Stderr = w }

// pause lends the terminal to the shell.
func (m *model) pause() tea.Cmd {
	if !hasShell() {
		m.notice = "Cannot suspend: this window has no shell to return to. Press q to quit."
		return nil
	}
	return toShell(m.jobs.ctx, m.set.tty)
}

func toShell(ctx context.Context, tty any) tea.Cmd {
	return tea.Exec(&pausing{lending{ctx: ctx, tty: tty}}, func(error) tea.Msg { return nil })
}

// pausing is the time in which the program is stopped, or goes on where it is not seen.
type pausing struct{ lending }

// Run implements tea.ExecCommand.
func (p *pausing) Run() error {
	p.given()
	if !p.stop() {
		runtime.Goexit()
	}
	return nil
}

// SetStdin implements tea.ExecCommand.
func (p *pausing) SetStdin(io.Reader) {}

// SetStdout implements tea.ExecCommand.
func (p *pausing) SetStdout(io.Writer) {}

// SetStderr implements tea.ExecCommand.
func (p *pausing) SetStderr(io.Writer) {}
