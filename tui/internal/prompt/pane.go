// Package prompt is the prompt below the panes: an editor, a transcript, and a goroutine that runs the inputs.
package prompt

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Console runs the inputs of a Pane. It is implemented by [live.Run].
type Console interface {
	Enter(ctx context.Context, text string) (ok bool, err error)
	FrontEndWord(text string) (word, argument string)
	Reload(ctx context.Context) error
	SetSample(ctx context.Context, s *lessons.Sample) error
	Complete(ctx context.Context, text string, cursor int) (from int, list []live.Completion)
	Hint(ctx context.Context, text string) live.Hint
	State() (live.State, error)
	Close()
}

// Commands runs the commands of a real cluster. Several may run at once.
type Commands interface {
	Handles(text string) bool
	Run(ctx context.Context, text string, emit func(live.Output)) error
	Complete(text string, cursor int) (from int, list []live.Completion)
	Status() string
}

// Options configures a Pane.
type Options struct {
	// Open starts the console, which sends its output to emit.
	Open func(ctx context.Context, emit func(live.Output)) (Console, error)
	// Commands, if set, runs the inputs that it handles, instead of the console.
	Commands Commands
	History  workshop.Typed
	// Help returns text about a term or a name, or "".
	Help func(word string) string
}

// Pane is a prompt. Except for Serve and Await, its methods must be called from the goroutine of the user interface.
type Pane struct {
	*worker
	editor    *Editor
	longPaste string // pasted text that is too long to display; it is appended to the typed text
	scrollUp  int    // the number of rows scrolled up
	// suggestion is shown in place of an empty input, and hint below a partial one.
	suggestion string
	hint       live.Hint
}

// Pasted text is hidden if it exceeds either of these limits.
const (
	maxPasteLines = 100
	maxPasteBytes = 8 << 10
)

// New returns a prompt that lasts until it is closed or ctx is done. The caller must run Serve.
func New(ctx context.Context, o Options) *Pane {
	p := &Pane{worker: newWorker(ctx, o)}
	p.editor = NewEditor(EditorOptions{Whole: live.Whole, Complete: p.complete, Width: 40, Height: 16})
	return p
}

// Text returns the unsubmitted input.
func (p *Pane) Text() string { return p.editor.Value() + p.longPaste }

// SetText replaces the unsubmitted input.
func (p *Pane) SetText(text string) {
	p.editor.area.Reset()
	p.editor.completions, p.editor.historyPos, p.longPaste = nil, 0, ""
	p.Update(tea.PasteMsg{Content: text})
}

// Update handles a key, pasted text or an Offer.
func (p *Pane) Update(msg tea.Msg) tea.Cmd {
	p.scrollUp = 0
	if key, ok := msg.(tea.KeyPressMsg); ok && key.String() == "tab" && p.suggests() {
		msg = tea.PasteMsg{Content: p.suggestion}
	}
	if paste, ok := msg.(tea.PasteMsg); ok {
		text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(paste.Content)
		if len(text) > maxPasteBytes || strings.Count(text, "\n") > maxPasteLines || p.longPaste != "" {
			p.longPaste += text
			return nil
		}
		msg = tea.PasteMsg{Content: text}
	}
	_, cmd := p.editor.Update(msg)
	if p.Text() == "" {
		p.hint = live.Hint{}
	}
	p.requestHint(p.editor.Value())
	return cmd
}

func (p *Pane) suggests() bool { return p.Text() == "" && p.suggestion != "" && !p.connected() }

// Submit runs the input if it is complete, and otherwise starts a new line. It returns a notice for the user, or "".
func (p *Pane) Submit() (notice string) {
	text := strings.TrimSpace(p.Text())
	isCommand := p.o.Commands != nil && p.o.Commands.Handles(text)
	switch {
	case text == "":
		return ""
	case p.Exited():
		return "The prompt has exited. Press esc to close it, then 8 to start a new one."
	case p.longPaste == "" && !Whole(p.Text(), isCommand):
		p.editor.completions = nil
		p.editor.NewLine()
		return ""
	}
	if p.longPaste == "" {
		p.editor.o.Typed = append(p.editor.o.Typed, text)
	}
	p.SetText("")
	p.suggestion = ""
	if isCommand {
		p.startCommand(text)
	} else {
		for _, input := range live.SplitPasted(text) {
			p.enter(input)
		}
	}
	if !isCommand && p.connected() {
		return GoIsSimulated
	}
	return ""
}

// GoIsSimulated is the reminder for Go code that is entered while the commands use a real cluster.
const GoIsSimulated = "In Go code, c is still the simulation. Only commands use the real cluster."

// Whole reports whether an input is complete. A command of a real cluster continues after a backslash.
func Whole(text string, isCommand bool) bool {
	if isCommand {
		return !strings.HasSuffix(strings.TrimSpace(text), `\`)
	}
	return live.Whole(text)
}

// Interrupt stops the running code and drops the queued inputs, or else clears the line. It reports whether there was
// anything to do.
func (p *Pane) Interrupt() bool {
	switch {
	case p.StopRunning():
	case p.longPaste != "":
		p.longPaste = ""
	case p.Text() != "":
		p.SetText("")
	default:
		return p.interruptCommand()
	}
	return true
}

// CloseCompletions closes the list of completions, and reports whether it was open.
func (p *Pane) CloseCompletions() bool {
	open := p.editor.completions != nil
	p.editor.completions = nil
	return open
}

// Scroll scrolls the transcript up by d rows.
func (p *Pane) Scroll(d int) { p.scrollUp = max(0, p.scrollUp+d) }

// Clear empties the transcript.
func (p *Pane) Clear() { p.transcript.clear() }

// Say adds output to the transcript.
func (p *Pane) Say(o live.Output) { p.transcript.add(o) }

// UseNames makes the pane abbreviate IDs as a run does.
func (p *Pane) UseNames(names *valueview.KeyColors) { p.transcript.useNames(names) }

// Matches returns the preview of the path that is being typed, or nil.
func (p *Pane) Matches() *journal.Matches { return p.hint.Matches }

// Take applies what has happened since the previous call, and returns the part that concerns the panes.
func (p *Pane) Take() News {
	news := p.takeNews()
	if news.history != nil {
		p.editor.o.Typed = append(news.history, p.editor.o.Typed...)
	}
	if news.State != nil {
		p.suggestion = news.State.Suggestion
	}
	if h := news.hint; h != nil {
		if h.IsPath && h.Matches == nil && p.hint.Matches != nil {
			h.Matches = new(*p.hint.Matches)
			h.Matches.Stale = true
		}
		p.hint = *h
	}
	return news
}
