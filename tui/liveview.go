package tui

import (
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// This file lays out and draws the prompt and the line above it.

const promptTitle = "8 Prompt"

// arrangeLive derives the layout and the preview from the state of the prompt. It is called after every update.
func (m *model) arrangeLive() {
	if !m.hasPanes() || m.tooSmall() {
		return
	}
	b := m.bench
	if b.promptMode == promptStepping && b.Run == b.recorded {
		b.promptMode = promptClosed
	}
	switch {
	case m.promptReason() != "" || b.predict != nil:
		b.promptRows = 0
	case b.teaches:
		m.arrangeSample()
	case b.promptMode == promptClosed:
		b.promptRows = 1
	default:
		b.promptRows = m.promptHeight(m.usualPromptRows())
	}
	if b.live == nil {
		return
	}
	matches, run := b.live.pane.Matches(), b.live.run
	if !m.atPrompt() {
		matches = nil
	}
	if run.Travel.Matches != matches {
		run.Travel.Matches = matches
		if matches != nil { // they refer to the final state
			run.Playing = 0
			run.GoTo(run.Travel.Limit)
		}
	}
}

func (m *model) usualPromptRows() int { return min(m.h/4, max(6, m.h/5)) }

// promptHeight returns the rows of the open prompt with its title: least, or more for long output.
func (m *model) promptHeight(least int) int {
	const minOtherRows = 8 // the header, the tabs, a few rows of a pane, the strip and the footer
	most := max(least, min(m.h-minOtherRows, 2*m.h/3))
	if m.bench.promptMode == promptStepping {
		most = least
	}
	return 1 + m.bench.live.pane.Height(m.w-2, least-1, most-1)
}

// promptLines draws the prompt, and places the cursor in it.
func (m *model) promptLines(r rect) []string {
	if r.h == 0 {
		return nil
	}
	l, border := m.bench.live, draw.PaneBorder(m.atPrompt())
	title, status := draw.Muted.Render(" "+promptTitle+" "), "try your code: append, select, crash"
	if m.atPrompt() {
		title = draw.Focused.Render(draw.HereGlyph + promptTitle + " ")
	}
	if l != nil {
		status = draw.OneLine(l.state.Status)
	}
	style := draw.Muted
	if m.bench.connected() {
		status, style = draw.OneLine(m.bench.real.commands.Status()), draw.Warning
	}
	if status != "" {
		status = style.Render(" " + draw.Truncate(status, r.w-len(promptTitle)-16) + " ")
	}
	if l != nil && l.state.Stale && !m.bench.connected() {
		status = draw.Warning.Render(" stale ·") + status
	}
	lines := []string{border.Rule(1) + title + border.Rule(r.w-2-draw.Width(title+status)) + status + border.Rule(1)}
	if r.h == 1 {
		return lines
	}
	rows, cursor := l.pane.Render(r.w-2, r.h-1)
	if cursor != nil && m.atPrompt() {
		cursor.X, cursor.Y = cursor.X+1, cursor.Y+r.y+1
		m.cursor = cursor
	}
	return append(lines, draw.Indent(rows, " ")...)
}

// liveStrip is the line above the open prompt. It describes the preview, or else the current entry.
func (m *model) liveStrip(w int) string {
	b := m.bench
	e, matches := b.Travel.Current(), b.Travel.Matches
	switch {
	case b.Kind == runview.Cluster:
		return " " + b.real.data.Status()
	case m.filter != nil || b.Kind != runview.Live:
		return m.strip(w)[1]
	case matches != nil:
		return " " + describePreview(matches, b.live.state.HasTasks)
	case e == nil:
		return ""
	}
	var where []string
	if n, _ := slices.BinarySearch(b.live.state.Starts, b.Travel.Pos); n > 0 {
		where = append(where, "input "+strconv.Itoa(n))
	}
	if stepper.HasTask(e) {
		where = append(where, "task "+strconv.Itoa(e.Task))
	}
	title := draw.Title.Render(strings.Join(append(where, e.Kind.String()), " · "))
	return draw.Fit(" "+title+"   "+b.Travel.Describer().Describe(e), w)
}

func describePreview(m *journal.Matches, hasTasks bool) string {
	text := "preview"
	if hasTasks {
		text += " · task " + strconv.Itoa(m.Task)
	}
	if n := len(m.Steps); n > 0 {
		text += " · " + plural.Count(m.Steps[n-1].Visited, "value")
	}
	if m.Truncated {
		text += " before the preview's limit"
	}
	if m.Stale {
		return draw.Muted.Render(text + " · of the last valid path")
	}
	return draw.Title.Render(text)
}

// withRunName writes the name of the shown run near the end of a line of titles, if only fill is there.
func (m *model) withRunName(line, fill string) string {
	b := m.bench
	name, style := string(b.Kind), draw.Muted
	if b.Kind == runview.Live && b.live.state.Stale {
		name, style = "stale", draw.Warning
	} else if b.Kind == runview.Live {
		style = draw.Success
	}
	x := draw.Width(line) - len(name) - 3
	if name == "" || x < 0 || strings.Trim(ansi.Strip(ansi.Cut(line, x, x+len(name)+2)), fill+" ") != "" {
		return line
	}
	return draw.Overwrite(line, x, style.Render(" "+name+" "))
}

// launchProblem returns the error that left the shown live run without a module, or "".
func (b *bench) launchProblem() string {
	if b.Kind != runview.Live || len(b.Travel.Modules) > 0 {
		return ""
	}
	return b.live.state.Problem
}

// placeholder says why the panes have nothing to show, or returns "".
func (l *liveRun) placeholder() string {
	switch {
	case l.state.Steps == nil && !l.pane.Exited():
		return draw.BusyGlyph + " Starting…"
	case l.state.Steps == nil:
		return "The run did not start. Press 8 to try again."
	case l.run.Travel.IsEmpty() && len(l.run.Travel.Modules) == 0:
		return "Nothing has been recorded yet. The panes show modules, TestPStates and the statements that Run executes."
	}
	return ""
}
