package tui

import (
	"context"
	"fmt"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// replPane is an interactive Go prompt in which the open file's declarations are in scope. It is drawn over the other
// panes. Closing it does not stop code that is still running.
type replPane struct {
	*draft
	file       string
	transcript *replTranscript
	scrollUp   int // the number of rows scrolled up

	requests chan func(ctx context.Context, c Console)
	ctx      context.Context
	close    context.CancelFunc
	stop     context.CancelFunc // cancels the running code
}

// draft is unsubmitted input. It is restored when the prompt is reopened for the same file.
type draft struct {
	write     *promptEditor
	longPaste string // pasted text that is too long to display; it is appended to the typed text
}

const (
	// Pasted text is hidden if it exceeds either of these limits.
	maxPasteLines = 100
	maxPasteBytes = 8 << 10
	// While a program is printing, the screen is redrawn at most once per redrawInterval.
	redrawInterval = 50 * time.Millisecond
)

// replMsg reports that a prompt's transcript has changed.
type replMsg struct{ pane *replPane }

// stepsMsg carries the journal of the most recent call typed at the prompt, for display in the stepper.
type stepsMsg struct {
	pane   *replPane
	o      StepOptions
	reason string
	err    error
}

// atPrompt reports whether the REPL pane is open.
func (m *model) atPrompt() bool { return m.screen == benchScreen && m.prompts && m.repl != nil }

// openRepl opens the prompt pane, with the current file's declarations in scope.
func (m *model) openRepl() tea.Cmd {
	if m.bench.from != nil {
		m.backToPrompt()
		return nil
	}
	m.prompts = true
	file := m.bench.file
	if m.repl != nil && m.repl.file == file && m.repl.ctx.Err() == nil {
		return nil
	}
	if m.repl != nil {
		m.repl.close()
	}
	d := m.drafts[file]
	if d == nil {
		d = &draft{write: newPromptEditor(PromptOptions{Whole: m.set.console.Whole, Width: 40, Height: 16})}
		m.drafts[file] = d
	}
	r := &replPane{
		draft: d, file: file, transcript: newReplTranscript(), requests: make(chan func(context.Context, Console)),
	}
	r.ctx, r.close = context.WithCancel(m.jobs.ctx)
	r.write.o.Complete, r.write.o.Typed, r.write.completions, r.write.historyPos = r.complete, m.texts, nil, 0
	m.repl = r
	open := m.set.console.Open
	return tea.Batch(m.awaitTranscript(r), m.jobs.do(func(context.Context) tea.Msg {
		defer r.close()
		r.serve(open)
		return nil
	}))
}

// serve opens the Console, and runs requests one at a time until the prompt exits.
func (r *replPane) serve(open ConsoleOpener) {
	r.transcript.setRunning(true)
	c, history, err := open(r.ctx, r.file, r.transcript.add)
	r.transcript.setRunning(false)
	if err != nil {
		if r.ctx.Err() == nil {
			r.transcript.add(Said{Kind: SaidWrong, Text: err.Error()})
			r.transcript.add(Said{Kind: SaidNote, Text: "The prompt could not start. Press esc to close it."})
		}
		return
	}
	defer c.Close()
	r.transcript.mu.Lock()
	r.transcript.history = append([]string{}, history...)
	r.transcript.mu.Unlock()
	for {
		select {
		case f := <-r.requests:
			f(r.ctx, c)
		case <-r.ctx.Done():
			return
		}
	}
}

// queueRequest queues f to run when the prompt is idle.
func (m *model) queueRequest(r *replPane, f func(ctx context.Context, c Console) tea.Msg) tea.Cmd {
	return m.jobs.do(func(context.Context) tea.Msg {
		got := make(chan tea.Msg, 1)
		select {
		case r.requests <- func(ctx context.Context, c Console) { got <- f(ctx, c) }:
			return <-got
		case <-r.ctx.Done():
			return nil
		}
	})
}

// complete asks the REPL for completions, and waits for the answer. The list is empty if the REPL has exited.
func (r *replPane) complete(text string, at int) (from int, list []Completion) {
	done := make(chan struct{})
	select {
	case r.requests <- func(_ context.Context, c Console) {
		defer close(done)
		from, list = c.Complete(text, at)
	}:
		<-done
		return from, list
	case <-r.ctx.Done():
	}
	return at, nil
}

// awaitTranscript returns a command that waits until the transcript changes or the prompt exits.
func (m *model) awaitTranscript(r *replPane) tea.Cmd {
	return m.jobs.do(func(context.Context) tea.Msg {
		select {
		case <-r.transcript.changed:
		case <-r.ctx.Done():
			return replMsg{r} // show the final output
		}
		select {
		case <-time.After(redrawInterval):
		case <-r.ctx.Done():
		}
		return replMsg{r}
	})
}

// heard handles a message from the REPL's background goroutine, such as a notice of new output.
func (m *model) heard(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case replMsg:
		if m.repl != msg.pane {
			return nil
		}
		r := msg.pane
		r.transcript.mu.Lock()
		// Add the inputs of earlier sessions to the history in m.texts. Do so only once, because all prompts share that
		// history.
		if r.transcript.history != nil && !m.recalls {
			m.recalls, m.texts = true, append(r.transcript.history, m.texts...)
			r.write.o.Typed = m.texts
		}
		r.transcript.history = nil
		if r.transcript.mu.Unlock(); r.ctx.Err() == nil {
			return m.awaitTranscript(r)
		}
	case *offer:
		if m.repl != nil {
			m.repl.write.Update(msg)
		}
	case stepsMsg:
		m.showSteps(msg)
	}
	return nil
}

// reread makes the REPL reload an exercise's file after the learner has saved it.
func (m *model) reread(e *exercises.Exercise) tea.Cmd {
	r := m.repl
	if r == nil || r.ctx.Err() != nil || r.file != m.shop.f.File(e) {
		return nil
	}
	return m.queueRequest(r, func(ctx context.Context, c Console) tea.Msg {
		r.showError(c.Reread(ctx))
		return nil
	})
}

// showError adds err to the transcript. It does nothing if err is nil or the REPL has exited.
func (r *replPane) showError(err error) {
	if err != nil && r.ctx.Err() == nil {
		r.transcript.add(Said{Kind: SaidWrong, Text: err.Error()})
	}
}

// press handles a key that is not bound to an action.
func (r *replPane) press(key tea.KeyPressMsg) tea.Cmd {
	r.scrollUp = 0
	_, cmd := r.write.Update(key)
	if !r.write.done {
		return cmd
	}
	r.write.done = false
	return nil
}

// paste inserts text from the clipboard.
func (r *replPane) paste(msg tea.PasteMsg) tea.Cmd {
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(msg.Content)
	if len(text) > maxPasteBytes || strings.Count(text, "\n") > maxPasteLines || r.longPaste != "" {
		r.longPaste += text
		return nil
	}
	_, cmd := r.write.Update(tea.PasteMsg{Content: text})
	return cmd
}

// enterRepl runs the input if it is complete, and otherwise starts a new line.
func (m *model) enterRepl() tea.Cmd {
	r := m.repl
	text := strings.TrimSpace(r.write.area.Value() + r.longPaste)
	switch {
	case text == "":
		return nil
	case r.ctx.Err() != nil:
		m.notice = "The prompt has exited. Press esc to close it, then 8 to start a new one."
		return nil
	case r.transcript.isRunning():
		m.notice = "Code is still running. Press ctrl+c to interrupt it."
		return nil
	case r.longPaste == "" && !m.set.console.Whole(text):
		r.write.completions = nil
		r.write.newLine()
		return nil
	}
	if r.longPaste == "" {
		m.texts = append(m.texts, text)
		r.write.o.Typed = m.texts
	}
	r.write.area.Reset()
	r.write.completions, r.write.historyPos, r.longPaste, r.scrollUp = nil, 0, "", 0
	ctx, stop := context.WithCancel(r.ctx)
	r.stop = stop
	r.transcript.begin(text)
	return m.queueRequest(r, func(_ context.Context, c Console) tea.Msg {
		defer stop()
		err := c.Run(ctx, text)
		r.showError(err)
		if r.transcript.setRunning(false); err != nil {
			r.close()
		}
		return nil
	})
}

// stepRepl opens the stepper on the most recent call typed at the prompt.
func (m *model) stepRepl() tea.Cmd {
	r := m.repl
	if r.transcript.isRunning() {
		m.notice = "The call is still running. The stepper opens when it finishes. Press ctrl+c to interrupt it."
	}
	return m.queueRequest(r, func(_ context.Context, c Console) tea.Msg {
		o, why, err := c.Steps()
		return stepsMsg{r, o, why, err}
	})
}

// showSteps opens a stepper for the last call that the user typed at the prompt. Closing the stepper returns to the
// prompt.
func (m *model) showSteps(msg stepsMsg) {
	switch {
	case msg.pane != m.repl || !m.atPrompt():
		return
	case msg.err != nil:
		msg.pane.showError(msg.err)
		return
	case msg.reason != "":
		msg.pane.transcript.add(Said{Kind: SaidNote, Text: msg.reason})
		return
	}
	b := newBench(msg.o.Title, stepPanes)
	b.record(stepper.NewTravelFrom(msg.o.Before, msg.o.Entries), msg.o.source(), "")
	b.from, b.Travel.Truncated = m.bench, msg.o.Note
	m.bench, m.prompts = b, false
	b.GoTo(0)
	b.Text.Top = b.Source.BodyStart()
	if len(b.Travel.Modules) == 0 {
		b.showSource()
	}
	m.notice = strings.TrimSpace(msg.o.Note + " Press → to step through the call, or esc to return to the prompt.")
}

// backToPrompt closes a stepper that was opened from the prompt, and shows the prompt again.
func (m *model) backToPrompt() {
	m.bench, m.prompts = m.bench.from, true
}

// minPromptWidth is the width that the prompt needs. If there is less space beside the leftmost pane, the prompt covers
// that pane too.
const minPromptWidth = 60

// replRect returns the screen area of the prompt, normally everything to the right of the first pane. If that area is
// too narrow, or the first pane is not full height, the prompt covers all panes.
func (m *model) replRect() rect {
	f := layout(m.w, m.h, m.bench.arrangement)
	first, last := f.panes[0], f.panes[len(f.panes)-1]
	if len(f.panes) == 1 {
		return first.rect
	}
	x := first.w
	if m.w-x < minPromptWidth || first.y+first.h < last.y+last.h {
		x = 0
	}
	return rect{x, first.y, m.w - x, last.y + last.h - first.y}
}

// renderRepl draws the REPL pane. It returns the pane's lines, the pane's rectangle on the screen, and the cursor,
// which is nil if hidden.
func (m *model) renderRepl() (lines []string, at rect, cursor *tea.Cursor) {
	outer := m.replRect()
	r, at := m.repl, outer
	boxed := len(layout(m.w, m.h, m.bench.arrangement).panes) > 1
	if boxed {
		at = rect{at.x + 1, at.y, at.w - 2, at.h - 1}
	}
	w := at.w - 2
	if r.write.w != w || r.write.h != at.h {
		r.write.w, r.write.h = w, at.h
		r.write.resize()
	}
	v := r.write.View()
	typing := draw.SplitLines(v.Content)
	if r.longPaste != "" {
		typing = append(typing, draw.Muted.Render(fmt.Sprintf("+ %s pasted · enter to run, ctrl+c to discard",
			plural.Count(strings.Count(strings.TrimSuffix(r.longPaste, "\n"), "\n")+1, "line"))))
	}
	if r.transcript.isRunning() {
		typing = append([]string{draw.Muted.Render(draw.BusyGlyph + " running · ctrl+c to interrupt")}, typing...)
	}
	typing = typing[:min(len(typing), at.h-1)]
	var rows []string
	rows, r.scrollUp = r.transcript.view(w, at.h-1-len(typing), r.scrollUp)
	title := draw.Focused.Render(draw.HereGlyph + replTitle + " ")
	lines = append(lines, draw.Muted.Render("─")+title+draw.Muted.Render(draw.Rule(at.w-1-draw.Width(title))))
	for _, l := range append(rows, typing...) {
		lines = append(lines, " "+draw.Fit(l, w)+" ")
	}
	if v.Cursor != nil && r.scrollUp == 0 {
		c := *v.Cursor
		c.X += at.x + 1
		c.Y += at.y + 1 + len(rows)
		if r.transcript.isRunning() {
			c.Y++
		}
		cursor = &c
	}
	if lines = draw.Box(lines, at.w, at.h); boxed {
		lines = draw.PaneBorder(true).Around(title, lines[1:], outer.w)
	}
	return lines, outer, cursor
}

const replTitle = "8 Prompt"
