package tui

import (
	"strconv"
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
	hints  int
	seen   int    // hints that were looked at
	held   bool   // the solution is held back
	run    string // how its Main is run, "" when it has none
	// runThere is said instead where run has no room on a line, "" for never.
	runThere string
}

// Render draws the task.
func (v *taskView) Render(w, h int, in taskInfo) []string {
	lines := v.md.Render(markdown.StripTitle(in.text), w)
	lines = append(append([]string{}, lines...), "")
	lines = append(lines, fileLines(in, w)...)
	if in.runThere != "" && draw.Width(in.run) > w-7 {
		in.run = in.runThere
	}
	if in.run != "" {
		lines = append(lines, draw.Indent(draw.Wrap(in.run, w-7), draw.Muted.Render("Run    "))...)
	}
	lines = append(lines, draw.Indent(draw.Wrap(hintLine(in), w-7), draw.Muted.Render("Hints  "))...)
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
	how := "Open it in any editor. Every save is graded."
	if in.editor.name() != "" {
		how = "Press e to open it in " + in.editor.name() + ", or use any editor. Every save is graded."
	}
	return append(lines, draw.Indent(draw.Wrap(how, w-7), draw.Spaces(7))...)
}

func hintLine(in taskInfo) string {
	switch {
	case in.held && in.seen == in.hints:
		return strconv.Itoa(in.seen) + " of " + strconv.Itoa(in.hints) + " shown. The solution is held back."
	case in.hints == 0:
		return "None. Press s to see the solution."
	case in.seen == 0:
		return "Press h for the first of " + strconv.Itoa(in.hints) + "."
	case in.seen < in.hints:
		return strconv.Itoa(in.seen) + " of " + strconv.Itoa(in.hints) + " shown. Press h for the next one."
	}
	return "All " + strconv.Itoa(in.hints) + " shown. Press h to reread them, or s for the solution."
}
