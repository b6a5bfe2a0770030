package tui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/plain"
)

// terminal is what a program runs in.
type terminal struct {
	in            io.Reader
	out           io.Writer
	env           environ.Env
	plain         bool
	width, height int
	profile       colorprofile.Profile
}

// isPlain reports whether lines are all that should, or can, be shown.
func (t terminal) isPlain() bool {
	if t.plain || t.env.Get("TERM") == "dumb" {
		return true
	}
	return t.width == 0 && !(isTerminal(t.out, os.Stdout) && isTerminal(t.in, os.Stdin))
}

func (t terminal) plainOptions(set settings) plain.Options {
	return plain.Options{
		In: t.in, Out: t.out, Console: set.console, RunMain: set.runMain, StepMain: set.stepMain,
		Scripted: !isTerminal(t.in, os.Stdin),
	}
}

// isTerminal reports whether a stream, or what stands for it, is a terminal.
func isTerminal(stream any, own *os.File) bool {
	f := fileOf(stream, own)
	return f != nil && term.IsTerminal(f.Fd())
}

// fileOf is the file that a stream is, nil for none; without a stream it is the program's own.
func fileOf(stream any, own *os.File) term.File {
	if stream == nil {
		return own
	}
	f, _ := stream.(term.File)
	return f
}

// framesPerSecond limits the redraw rate. Half of the library's default is enough for text.
const framesPerSecond = 30

// run runs the model in the terminal and waits for what it has started.
func (t terminal) run(ctx context.Context, m *model, cancel context.CancelFunc) error {
	if t.width > 0 {
		m.w, m.h = t.width, t.height
	}
	switch {
	case t.profile != colorprofile.Unknown:
		m.setProfile(t.profile)
	case t.env.NoColor():
		m.setProfile(colorprofile.ASCII)
	}
	err := t.show(ctx, tea.NewProgram(m, t.options(ctx)...))
	cancel()
	m.jobs.wait()
	if errors.Is(err, tea.ErrProgramPanic) {
		return fmt.Errorf("internal error in the terminal UI: %w", err)
	}
	return err
}

// options are those of every program in the terminal.
func (t terminal) options(ctx context.Context) []tea.ProgramOption {
	opts := []tea.ProgramOption{
		tea.WithContext(ctx), tea.WithEnvironment(t.env), tea.WithFPS(framesPerSecond),
		tea.WithoutSignalHandler(), // whoever made the context knows the signals
		tea.WithFilter(func(m tea.Model, msg tea.Msg) tea.Msg {
			followWidthMode(msg)
			return assumeSize(m, msg)
		}),
	}
	if t.in != nil {
		opts = append(opts, tea.WithInput(t.in))
	}
	if t.out != nil {
		opts = append(opts, tea.WithOutput(t.out))
	}
	if t.width > 0 {
		opts = append(opts, tea.WithWindowSize(t.width, t.height))
	}
	switch {
	case t.profile != colorprofile.Unknown:
		opts = append(opts, tea.WithColorProfile(t.profile))
	case t.env.NoColor():
		opts = append(opts, tea.WithColorProfile(colorprofile.ASCII))
	}
	return opts
}

// followWidthMode measures text as Bubble Tea does, which turns on Unicode mode if the terminal has it.
func followWidthMode(msg tea.Msg) {
	report, ok := msg.(tea.ModeReportMsg)
	if ok && report.Mode == ansi.ModeUnicodeCore && (report.Value.IsSet() || report.Value == ansi.ModeReset) {
		draw.MeasureGraphemes()
	}
}

// assumeSize replaces a width or height of 0, which a serial console reports, with that of a classic terminal.
func assumeSize(_ tea.Model, msg tea.Msg) tea.Msg {
	if size, ok := msg.(tea.WindowSizeMsg); ok {
		return tea.WindowSizeMsg{Width: cmp.Or(size.Width, 80), Height: cmp.Or(size.Height, 24)}
	}
	return msg
}

// show runs the program until it ends, or until its context does.
func (t terminal) show(ctx context.Context, p *tea.Program) error {
	var err error
	done := make(chan struct{})
	at := lending{tty: t.in}
	at.given()
	go func() { // which may end while the terminal is lent
		defer close(done)
		_, err = p.Run()
	}()
	select {
	case <-done:
	case <-ctx.Done():
		select {
		case <-done:
		case <-time.After(2 * toEnd): // it hangs, or the terminal takes nothing more
			at.mended()
			return context.Cause(ctx)
		}
	}
	if ctx.Err() != nil && !errors.Is(err, tea.ErrProgramPanic) {
		return context.Cause(ctx)
	}
	return err
}
