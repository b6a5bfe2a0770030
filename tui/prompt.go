package tui

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"os"
	"strings"
	"sync"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// PromptOptions configures a Prompt. See Options for the fields In, Out, Env, Width, Height and Profile.
type PromptOptions struct {
	// Complete returns the completions at the cursor. Its second argument is the cursor's offset in text. Each
	// completion can replace text[from:at]. Only Read calls it, and the call may block briefly.
	Complete func(text string, at int) (from int, list []Completion)
	// Typed is the input history, oldest first.
	Typed []string

	In            io.Reader
	Out           io.Writer
	Env           []string
	Width, Height int
	Profile       colorprofile.Profile
}

// Completion is a suggested name. Shape is its type or signature, and About is a short description.
type Completion = live.Completion

// Prompt reads multi-line input from a terminal. Inputs and their output stay in the terminal's scrollback.
//
// One Bubble Tea program reads the terminal until Close, so no key is lost between two inputs. All output to the
// terminal must go through Writer during that time. The other methods must be called from one goroutine.
type Prompt struct {
	o       PromptOptions
	t       terminal
	ctx     context.Context
	program *tea.Program
	closed  chan struct{} // see promptModel.closed
	calls   chan func()   // requests for completions
	done    chan struct{} // closed when the program has ended
	err     error         // why it has ended

	running context.Context // see Running

	printing sync.Mutex
	openLine []byte // the output after the last line end
}

// OpenPrompt starts reading the terminal, until Close is called or ctx is done. ok is false if there is no terminal, or
// if it does not support cursor movement.
func OpenPrompt(ctx context.Context, o PromptOptions) (p *Prompt, ok bool) {
	if o.Env == nil {
		o.Env = os.Environ()
	}
	t := terminal{o.In, o.Out, o.Env, false, o.Width, o.Height, o.Profile}
	size := tea.WindowSizeMsg{Width: o.Width, Height: o.Height}
	if f := fileOf(o.Out, os.Stdout); o.Width == 0 && f != nil {
		size.Width, size.Height, _ = term.GetSize(f.Fd()) // 0 after an error
	}
	if size.Width == 0 || t.isPlain() {
		return nil, false
	}
	if o.Profile == colorprofile.Unknown {
		o.Profile = printer(cmp.Or[io.Writer](o.Out, os.Stdout)).Profile
	}
	p = &Prompt{o: o, t: t, ctx: ctx, closed: make(chan struct{}, 1), calls: make(chan func()), done: make(chan struct{})}
	m := &promptModel{closed: p.closed, suspend: p.suspend, size: size}
	p.running, m.interrupt = context.WithCancel(ctx)
	p.program = tea.NewProgram(m, t.options(ctx)...)
	go func() {
		defer close(p.done)
		p.err = t.show(ctx, p.program)
	}()
	return p, true
}

// Close restores the terminal.
func (p *Prompt) Close() error {
	p.endLine()
	p.program.Send(tea.Quit())
	<-p.done
	return p.err
}

// Running returns the context for the work that precedes the next call of Read. Ctrl+C cancels it.
func (p *Prompt) Running() context.Context { return p.running }

// Read returns the next input, or io.EOF at the end. While it waits, it calls flush after each signal on printed.
func (p *Prompt) Read(printed <-chan struct{}, flush func()) (string, error) {
	editor := p.openEditor()
	for {
		select {
		case <-printed:
			flush()
		case call := <-p.calls:
			call()
		case <-p.done:
			return "", cmp.Or(p.err, io.EOF)
		case <-p.closed:
			if editor.EOF() {
				return "", io.EOF
			}
			p.echo(editor.Value())
			text := strings.TrimSpace(editor.Value())
			if text != "" {
				p.o.Typed = append(p.o.Typed, text)
			}
			return text, nil
		}
	}
}

func (p *Prompt) openEditor() *prompt.Editor {
	editor := prompt.NewEditor(prompt.EditorOptions{
		IsPrompt: true, Complete: p.complete, Typed: p.o.Typed, Suspend: p.suspend,
		Theme: draw.NewTheme(p.o.Profile, draw.ParseBackground(p.t.env.Get("COLORFGBG"))),
	})
	running, interrupt := context.WithCancel(p.ctx)
	p.running = running
	p.endLine()
	p.program.Send(promptChange(func(m *promptModel) (note tea.Cmd) {
		if m.discarded {
			note = tea.Println("Ctrl+C also discarded the keys that were typed ahead.")
		}
		m.interrupt() // releases the previous context
		m.editor, m.interrupt, m.discarded = editor, interrupt, false
		return tea.Batch(note, m.forward(m.size))
	}))
	return editor
}

// complete asks the goroutine of Read for completions, so that they are never computed while an input runs.
func (p *Prompt) complete(text string, at int) (from int, list []Completion) {
	answered := make(chan struct{})
	call := func() {
		defer close(answered)
		from, list = p.o.Complete(text, at)
	}
	select {
	case p.calls <- call:
		<-answered
	case <-p.done:
	}
	return from, list
}

func (p *Prompt) suspend() tea.Cmd {
	if !hasShell() {
		return nil
	}
	return toShell(p.ctx, p.o.In)
}

// echo adds an input to the scrollback.
func (p *Prompt) echo(text string) {
	var lines, styled bytes.Buffer
	for i, l := range draw.HighlightGo(brief.Reveal(text, nil)) {
		lines.WriteString(prompt.Marker(i) + l + "\n")
	}
	to := &inkWriter{Writer: &colorprofile.Writer{Forward: &styled, Profile: p.o.Profile}}
	_, _ = lines.WriteTo(to) // a buffer does not fail
	p.endLine()
	p.print(styled.Bytes())
}

// Step is like the function Step, on the terminal of the prompt.
func (p *Prompt) Step(o StepOptions) error {
	ctx, cancel := context.WithCancel(p.ctx)
	defer cancel()
	o.In, o.Env = p.o.In, p.o.Env
	stepper, err := o.model(ctx)
	if err != nil {
		return err
	}
	p.program.Send(promptChange(func(m *promptModel) tea.Cmd {
		m.stepper, stepper.w, stepper.h = stepper, m.size.Width, m.size.Height
		return tea.Batch(stepper.Init(), m.forward(tea.ColorProfileMsg{Profile: p.o.Profile}))
	}))
	select {
	case <-p.closed:
	case <-p.done:
		err = p.err
	}
	cancel()
	stepper.jobs.wait()
	return err
}
