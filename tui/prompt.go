package tui

import (
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/term"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/environ"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
)

// PromptOptions configures a Prompt. See Options for the fields In, Out, Env, Width, Height and Profile.
type PromptOptions struct {
	// Whole reports whether the text is a complete input. If it is not, the enter key starts a continuation line.
	Whole func(text string) bool
	// Complete returns the completions at the cursor. Its second argument is the cursor's offset in text. Each
	// completion can replace text[from:at]. The call may block briefly. If Complete is nil, completion is disabled.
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

// Prompt reads multi-line input from a terminal. Inputs and their output stay in the terminal's
// scrollback.
type Prompt struct {
	o PromptOptions
	t terminal
}

// NewPrompt returns a Prompt. ok is false if there is no terminal, or if it does not support cursor
// movement.
func NewPrompt(o PromptOptions) (p *Prompt, ok bool) {
	if o.Env == nil {
		o.Env = os.Environ()
	}
	t := terminal{o.In, o.Out, o.Env, false, o.Width, o.Height, o.Profile}
	if f := fileOf(o.Out, os.Stdout); o.Width == 0 && f != nil {
		if w, _, err := term.GetSize(f.Fd()); err != nil || w == 0 { // the terminal's width is unknown
			return nil, false
		}
	}
	return &Prompt{o, t}, !t.isPlain()
}

// Read returns the next input, or io.EOF at the end.
func (p *Prompt) Read(ctx context.Context) (string, error) {
	m := prompt.NewEditor(prompt.EditorOptions{
		Whole: p.o.Whole, Complete: p.o.Complete, Typed: p.o.Typed, Width: p.o.Width, Height: p.o.Height,
		Theme: draw.NewTheme(p.o.Profile, draw.ParseBackground(environ.Env(p.o.Env).Get("COLORFGBG"))),
		Suspend: func() tea.Cmd {
			if !hasShell() {
				return nil
			}
			return toShell(ctx, p.o.In)
		},
	})
	opts := p.t.options(ctx)
	if f := fileOf(p.o.Out, os.Stdout); f != nil {
		opts = append(opts, tea.WithOutput(noQueries{f}))
	}
	if err := p.t.show(ctx, tea.NewProgram(m, opts...)); err != nil {
		return "", err
	}
	if m.EOF() {
		return "", io.EOF
	}
	text := strings.TrimSpace(m.Value())
	if text != "" {
		p.o.Typed = append(p.o.Typed, text)
	}
	var out io.Writer = os.Stdout
	if p.o.Out != nil {
		out = p.o.Out
	}
	to := printer(out)
	if p.o.Profile != colorprofile.Unknown {
		to.Profile = p.o.Profile
	}
	for i, l := range draw.HighlightGo(m.Value()) {
		if _, err := fmt.Fprintln(to, prompt.Marker(i)+l); err != nil {
			return "", err
		}
	}
	return text, nil
}

// noQueries is a terminal that is not asked about its features. A reply could arrive after the line has been read, and
// would become the input of the stepper or of the user's shell.
type noQueries struct{ term.File }

// featureQuery matches the requests for a mode and for the keyboard protocol.
var featureQuery = regexp.MustCompile(`\x1b\[\?(\d+\$p|u)`)

// Write implements io.Writer.
func (t noQueries) Write(b []byte) (int, error) {
	if _, err := t.File.Write(featureQuery.ReplaceAll(b, nil)); err != nil {
		return 0, err
	}
	return len(b), nil
}
