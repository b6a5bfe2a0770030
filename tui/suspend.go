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

	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
)

// This file hands the terminal to an editor or the shell. While that program has the terminal, Bubble Tea's event loop
// is blocked and cannot handle a request to quit. To exit during that time, the workshop ends the event loop's
// goroutine with runtime.Goexit, which leaves the terminal untouched.

// lending is the state for temporarily handing the terminal to an editor or the shell.
type lending struct {
	ctx   context.Context // canceled when the workshop must exit
	tty   any             // the terminal's input stream; nil means os.Stdin
	state *term.State     // the terminal's settings before another program took it over
}

// given() saves the terminal's settings. Call it before another program takes over the terminal.
func (l *lending) given() {
	if isTerminal(l.tty, os.Stdin) {
		l.state, _ = term.GetState(fileOf(l.tty, os.Stdin).Fd())
	}
}

// The mended method restores the terminal's saved settings after an editor has run. An editor normally does that
// itself, but not if it is killed.
func (l *lending) mended() {
	if l.state != nil {
		_ = term.Restore(fileOf(l.tty, os.Stdin).Fd(), l.state)
	}
}

// A starter launches an editor or other terminal program by calling start. The workshop then leaves ctrl+c and other
// keyboard signals to that program, until resumeSignals is called.
type starter func(start func() error) (resumeSignals func(), err error)

// edit returns a command that runs the learner's editor in the terminal. When the editor exits, the "done" callback
// receives an error text for the learner, or "" on success. The callback's result is sent to the UI.
func (u *window) edit(file string, line int, done func(problem string) tea.Msg) tea.Cmd {
	cmd, problem := u.set.editor.command(file, line)
	if problem != "" {
		return func() tea.Msg { return done(problem) }
	}
	e := &editorExec{Cmd: cmd, lending: lending{ctx: u.jobs.ctx, tty: u.set.tty}, start: u.set.lend}
	return tea.Exec(e, func(err error) tea.Msg {
		if e.resumeSignals != nil {
			// Resume signal handling only now that the workshop has the terminal again. Otherwise, a ctrl+c meant for
			// the editor could interrupt the workshop.
			e.resumeSignals()
		}
		var exit *exec.ExitError
		switch {
		case errors.As(err, &exit) && (oserr.Signaled(exit.ProcessState) || exit.ExitCode() == interruptedShell):
			return done("The editor was interrupted. Any changes that you saved are kept.")
		case err != nil:
			return done("The editor exited with an error: " + err.Error())
		}
		return done("")
	})
}

// editorExec is a tea.ExecCommand that runs the editor.
type editorExec struct {
	*exec.Cmd
	lending
	start         starter
	resumeSignals func()
}

// interruptedShell is an editor's exit status after ctrl+c, if the editor is a shell script. It equals 128 + SIGINT.
const interruptedShell = 130

// toEnd is how long the editor may take to exit after a stop signal.
const toEnd = 5 * time.Second

// Run implements tea.ExecCommand.
func (e *editorExec) Run() error {
	e.given()
	var err error
	if e.start == nil {
		err = e.Start()
	} else {
		e.resumeSignals, err = e.start(e.Start)
	}
	if err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- e.Wait() }()
	select {
	case err = <-ended:
		e.mended()
		return err
	case <-e.ctx.Done():
	}
	terminateEditor(e.Process)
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
func (e *editorExec) SetStdin(r io.Reader) { e.Stdin = r }

// SetStdout implements tea.ExecCommand.
func (e *editorExec) SetStdout(w io.Writer) { e.Stdout = w }

// SetStderr implements tea.ExecCommand.
func (e *editorExec) SetStderr(w io.Writer) { e.Stderr = w }

// pause suspends the program and returns to the shell.
func (u *window) pause() tea.Cmd {
	if !hasShell() {
		u.notice = "Cannot suspend: this window has no shell to return to. Press q to quit."
		return nil
	}
	return toShell(u.jobs.ctx, u.set.tty)
}

func toShell(ctx context.Context, tty any) tea.Cmd {
	return tea.Exec(&suspendExec{lending{ctx: ctx, tty: tty}}, func(error) tea.Msg { return nil })
}

// suspendExec is a tea.ExecCommand that suspends the workshop. Its Run method returns when the workshop is in the
// foreground again.
type suspendExec struct{ lending }

// Run implements tea.ExecCommand.
func (p *suspendExec) Run() error {
	p.given()
	if !p.stop() {
		runtime.Goexit()
	}
	return nil
}

// SetStdin implements tea.ExecCommand.
func (p *suspendExec) SetStdin(io.Reader) {}

// SetStdout implements tea.ExecCommand.
func (p *suspendExec) SetStdout(io.Writer) {}

// SetStderr implements tea.ExecCommand.
func (p *suspendExec) SetStderr(io.Writer) {}
