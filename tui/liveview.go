package tui

import (
	"slices"
	"strconv"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// This file lays out and draws the prompt and the line above it.

const promptTitle = "8 Prompt"

// minAppPromptRows fits the title, and the append of an action with its result.
const minAppPromptRows = 3

// arrange derives the layout and the preview from the state of the prompt. It is called after every update.
func (d *promptDock) arrange() {
	b := d.bench
	if b.ui.tooSmall() {
		return
	}
	if d.mode == promptStepping && b.Run == b.recorded {
		d.mode = promptClosed
	}
	if d.live != nil {
		d.live.pane.SetFocused(d.isFocused())
	}
	switch {
	case b.ui.promptReason() != "" || b.quiz.prediction != nil:
		b.promptRows = 0
	case d.servesApp() && !d.isFocused():
		b.promptRows = min(d.height(max(minAppPromptRows, b.ui.h/8)), d.usualRows())
	case d.mode == promptClosed && !b.pinned:
		b.promptRows = 1
	default:
		b.promptRows = d.height(d.usualRows())
	}
	if d.live == nil {
		return
	}
	matches, run := d.live.pane.Matches(), d.live.run
	if !d.isFocused() {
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

func (d *promptDock) usualRows() int { return min(d.bench.ui.h/4, max(6, d.bench.ui.h/5)) }

// height returns the rows of the open prompt with its title: least, or more for long output.
func (d *promptDock) height(least int) int {
	b := d.bench
	const minOtherRows = 8 // the header, the tabs, a few rows of a pane, the strip and the footer
	extraStripRows := max(0, len(b.offer)-1)
	most := max(least, min(b.ui.h-minOtherRows, 2*b.ui.h/3)-extraStripRows)
	if d.mode == promptStepping {
		most = least
	}
	return 1 + d.live.pane.Height(b.ui.w-2, least-1, most-1)
}

// render draws the prompt, and places the cursor in it.
func (d *promptDock) render(r rect) ([]string, *tea.Cursor) {
	b := d.bench
	if r.h == 0 {
		return nil, nil
	}
	l, border := d.live, draw.PaneBorder(d.isFocused())
	title, status := draw.Muted.Render(" "+promptTitle+" "), "try your code: append, select, crash"
	if b.subject.Prompt().IsBrief {
		status = "try your code: call your functions"
	}
	if d.isFocused() {
		title = draw.Focused.Render(draw.HereGlyph + promptTitle + " ")
		if l.pane.IsEmpty() && l.pane.Overflows(r.w-2, r.h-1) {
			title += draw.Notice.Render("↑ pgup for more ")
		}
	}
	if l != nil {
		status = draw.OneLine(l.state.Status)
	}
	style := draw.Muted
	if b.conn.connected {
		status, style = draw.OneLine(b.conn.commands.Status(brief.Symbols)), draw.Warning
	}
	if status != "" {
		status = style.Render(" " + draw.Truncate(status, r.w-draw.Width(title)-14) + " ")
	}
	if l != nil && l.state.Stale && !b.conn.connected {
		status = draw.Warning.Render(" stale ·") + status
	}
	lines := []string{border.Rule(1) + title + border.Rule(r.w-2-draw.Width(title+status)) + status + border.Rule(1)}
	if r.h == 1 {
		return lines, nil
	}
	rows, cursor := l.pane.Render(r.w-2, r.h-1)
	lines = append(lines, draw.Indent(rows, " ")...)
	if cursor == nil || !d.isFocused() {
		return lines, nil
	}
	cursor.X, cursor.Y = cursor.X+1, cursor.Y+r.y+1
	return lines, cursor
}

// strip is the line above the open prompt. It describes the preview, or else the current entry.
func (d *promptDock) strip(w int) string {
	b := d.bench
	e, matches := b.Travel.Current(), b.Travel.Matches
	switch {
	case b.Kind == runview.Cluster && b.ui.filter == nil:
		return " " + b.conn.data.Status()
	case b.ui.filter != nil || b.Kind != runview.Live:
		return b.strip(w)[1]
	case matches != nil:
		return " " + describePreview(matches, d.live.state.HasTasks)
	case e == nil, b.pinned && !b.stepping() && b.Travel.AtEnd(): // the transcript has the result
		return ""
	}
	var where []string
	if n, _ := slices.BinarySearch(d.live.state.Starts, b.Travel.Pos); n > 0 && d.mode == promptStepping {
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
func (b *workbench) withRunName(line, fill string) string {
	name, style := string(b.Kind), draw.Muted
	if b.Kind == runview.Live && b.prompt.live.state.Stale {
		name, style = "stale", draw.Warning
	} else if b.Kind == runview.Live {
		style = draw.Success
	}
	x := draw.Width(line) - len(name) - 3
	if name == "" || x < 0 || strings.Trim(ansi.Strip(draw.Cut(line, x, x+len(name)+2)), fill+" ") != "" {
		return line
	}
	return draw.Overwrite(line, x, style.Render(" "+name+" "))
}

// launchProblem returns the error that left the shown live run without a module, or "".
func (d *promptDock) launchProblem() string {
	if d.bench.Kind != runview.Live || len(d.bench.Travel.Modules) > 0 {
		return ""
	}
	return d.live.state.Problem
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
