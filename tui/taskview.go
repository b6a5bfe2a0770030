package tui

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

// inFolder is a task with the folder that the learner has, as one types it in a shell.
func inFolder(e *exercises.Exercise, dir string, env environment) string {
	short := env.tilde(dir)
	if rest := strings.TrimPrefix(short, "~"); rest == "" || cliargs.Quote(rest) != rest {
		short = cliargs.Quote(dir)
	}
	return e.TaskIn(short)
}

// asksAboutThreads reports whether an exercise is about threads or workers, according to its title. e may be nil.
func asksAboutThreads(e *exercises.Exercise) bool {
	if e == nil {
		return false
	}
	title := strings.ToLower(e.Title)
	return strings.Contains(title, "thread") || strings.Contains(title, "worker")
}

// taskView shows what is to be done, and where the file is.
type taskView struct {
	draw.Scroll
	md markdown.Renderer
}

// taskInfo is what the task is shown with.
type taskInfo struct {
	text   string
	path   string // as it is shown
	link   string // "" for none
	editor editor
	// newcomer is set until the learner has passed an exercise. The pane then explains how to edit the file.
	newcomer bool
}

// Render draws the task.
func (v *taskView) Render(w, h int, in taskInfo) []string {
	lines := v.md.Render(markdown.StripTitle(in.text), w)
	lines = append(append([]string{}, lines...), "")
	lines = append(lines, fileLines(in, w)...)
	return v.VisibleText(lines, w, h)
}

// fileLines say where the file is and how it is edited.
func fileLines(in taskInfo, w int) []string {
	path := draw.Code
	if in.link != "" {
		path = path.Hyperlink(in.link)
	}
	var lines []string
	for i, l := range draw.Wrap(in.path, w-7) {
		lead := draw.Muted.Render("File   ")
		if i > 0 {
			lead = draw.Spaces(7)
		}
		lines = append(lines, lead+path.Render(l))
	}
	if !in.newcomer {
		return lines
	}
	how := "Open it in any editor. Every save is graded."
	if in.editor.name() != "" {
		how = "Press e to open it in " + in.editor.name() + ", or use any editor. Every save is graded."
	}
	return append(lines, draw.Indent(draw.Wrap(how, w-7), draw.Spaces(7))...)
}
