// Package prompt is the prompt below the panes: an editor, a transcript, and a goroutine that runs the inputs. The
// one-line fields of all screens share the editor's buffer.
package prompt

import (
	"context"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Console runs the inputs of a Pane. It is implemented by [live.Run].
type Console interface {
	Enter(ctx context.Context, text string) (live.Outcome, error)
	Resume(ctx context.Context, j *live.Job) (live.Outcome, error)
	Reload(ctx context.Context) error
	AcceptNames(names *idnames.Table)
	Offer(ctx context.Context, f *live.Failure) error
	SetSample(ctx context.Context, s *lessons.Sample) error
	Complete(ctx context.Context, text string, cursor int) (from int, list []live.Completion)
	Hint(ctx context.Context, text string) live.Hint
	Peek(ctx context.Context, request program.Peek) (*program.Peeked, error)
	Printed() <-chan struct{}
	Flush()
	Scope() syntax.Scope
	State() (live.State, error)
	Close()
}

// Options configures a Pane.
type Options struct {
	// Open starts the console. It adds the source files and the target to o.
	Open    func(ctx context.Context, o live.Options) (Console, error)
	History workshop.Typed
}

// Pane is a prompt. Except for Serve, Await and Use, its methods must be called from the user interface's goroutine.
type Pane struct {
	*worker
	editor   *Editor
	asking   bool // see live.State.Asking
	scrollUp int  // the number of rows scrolled up
	// suggestion is shown in place of an empty input, and hint below a partial one.
	suggestion string
	hint       live.Hint
}

// New returns a prompt that lasts until it is closed or ctx is done. The caller must run Serve.
func New(ctx context.Context, o Options) *Pane {
	p := &Pane{worker: newWorker(ctx, o)}
	p.editor = NewEditor(EditorOptions{IsPrompt: true, Complete: p.complete, Width: 40, Height: 16})
	return p
}

// Text returns the unsubmitted input.
func (p *Pane) Text() string { return p.editor.Value() }

// IsEmpty reports whether there is no unsubmitted input.
func (p *Pane) IsEmpty() bool { return p.editor.buf.len() == 0 }

// SetText replaces the unsubmitted input.
func (p *Pane) SetText(text string) {
	p.editor.clear()
	p.Update(tea.PasteMsg{Content: text})
}

// Update handles a key, pasted text or an Offer.
func (p *Pane) Update(msg tea.Msg) tea.Cmd {
	p.scrollUp = 0
	if key, ok := msg.(tea.KeyPressMsg); ok && key.String() == "tab" && p.suggests() {
		msg = tea.PasteMsg{Content: p.suggestion}
	}
	_, cmd := p.editor.Update(msg)
	text := ""
	if p.editor.buf.len() <= live.MaxHinted {
		text = p.Text()
	}
	if text == "" {
		p.hint = live.Hint{}
	}
	p.requestHint(text, p.hint)
	return cmd
}

func (p *Pane) suggests() bool { return p.IsEmpty() && p.suggestion != "" }

// Submit runs the input if it is complete, and otherwise starts a new line. It returns a notice for the user, or "".
func (p *Pane) Submit() (notice string) {
	switch {
	case p.Exited():
		return "The prompt has exited. Press esc to close it, then 8 to start a new one."
	case !p.editor.isWhole():
		p.editor.completions, p.editor.hint = nil, ""
		p.editor.NewLine()
		return ""
	}
	text := p.Text()
	if strings.TrimSpace(text) == "" {
		return ""
	}
	p.editor.remember(strings.TrimSpace(text))
	p.SetText("")
	p.suggestion = ""
	p.Enter(text)
	return ""
}

// A Request is an input that another pane enters on the user's behalf. Only Text is required.
type Request struct {
	Text string
	// Echo stands for the last line of Text while the prompt does not have the focus.
	Echo string
	// Sequence makes the command of a real cluster wait for the earlier ones.
	Sequence *Sequence
	// Observe receives the outputs, on another goroutine.
	Observe func(live.Output)
}

func (r Request) observe(o live.Output) {
	if r.Observe != nil {
		r.Observe(o)
	}
}

// EnterFor enters a request. It can be recalled, and the unsubmitted input stays.
func (p *Pane) EnterFor(r Request) {
	p.editor.remember(r.Text)
	p.scrollUp = 0
	p.addInput(func(ctx context.Context, c Console) (live.Outcome, error) {
		p.locked(func() { p.request = r })
		defer p.locked(func() { p.request = Request{} })
		return c.Enter(ctx, r.Text)
	})
}

// Interrupt stops the running code, or else clears the line, cancels a question or stops the newest command. It reports
// whether there was anything to do.
func (p *Pane) Interrupt() bool {
	switch {
	case p.interruptJob():
	case !p.IsEmpty():
		p.SetText("")
	case p.asking:
		p.asking = false
		p.Enter("no")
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

// UseNames makes the pane abbreviate IDs as a run does.
func (p *Pane) UseNames(names *valueview.KeyColors) {
	p.transcript.restyle(func() { p.transcript.names = names })
}

// SetFocused records whether keys go to the prompt. Without the focus, it shows only the transcript.
func (p *Pane) SetFocused(focused bool) {
	if t := p.transcript; t.focused != focused {
		t.restyle(func() { t.focused = focused })
	}
}

// ToggleExpansions switches between showing the Go for every short command, and only for the first use of each.
func (p *Pane) ToggleExpansions() {
	p.transcript.restyle(func() { p.transcript.expandAll = !p.transcript.expandAll })
}

// Matches returns the preview of the path that is being typed, or nil.
func (p *Pane) Matches() *journal.Matches { return p.hint.Matches }

// Take applies what has happened since the previous call, and returns the part that concerns the panes.
func (p *Pane) Take() News {
	news := p.takeNews()
	if news.history != nil {
		p.editor.o.Typed = append(news.history, p.editor.o.Typed...)
	}
	if news.State != nil {
		p.suggestion, p.asking = news.State.Suggestion, news.State.Asking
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
