package subject

import (
	"net/url"
	"os"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Display is what panes need to know about the window. It can change while they are open.
type Display struct {
	Backticks bool // there are no colors, so code in text needs marks
	Links     bool // the terminal may be given links
	// Focus is the pane whose keys apply. It is "" while keys are typed at the prompt, so that no pane may offer any.
	Focus  pane.ID
	Editor string // the name of the learner's editor, or ""
}

// taskView shows what is to be done, and where the file is.
type taskView struct {
	draw.Scroll
	md markdown.Renderer
}

// taskInfo is what the task is shown with.
type taskInfo struct {
	text string
	path string // as it is shown
	link string // "" for none
	*Display
	// newcomer is set until the learner has passed an exercise. The pane then explains how to edit the file.
	newcomer bool
}

// Render draws the task.
func (v *taskView) Render(w, h int, in taskInfo) []string {
	return v.VisibleText(v.lines(w, in), w, h)
}

func (v *taskView) lines(w int, in taskInfo) []string {
	v.md.SetBackticks(in.Backticks)
	lines := v.md.Render(markdown.StripTitle(in.text), w)
	lines = append(append([]string{}, lines...), "")
	return append(lines, fileLines(in, w)...)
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
	if in.Editor != "" && in.Focus != "" {
		how = "Press e to open it in " + in.Editor + ", or use any editor. Every save is graded."
	}
	return append(lines, draw.Indent(draw.Wrap(how, w-7), draw.Spaces(7))...)
}

func (x *Exercise) taskInfo() taskInfo {
	w, file := x.workshop, x.prompt.File
	in := taskInfo{text: w.TaskText(x.Exercise), path: w.Env.Tilde(file), Display: x.display, newcomer: true}
	for _, status := range w.Progress.Status {
		in.newcomer = in.newcomer && status != workshop.Passed
	}
	if x.display.Links {
		in.link = fileLink(file)
	}
	return in
}

// fileLink is a link to a file.
func fileLink(path string) string {
	u := url.URL{Scheme: "file", Host: hostname(), Path: path}
	return u.String()
}

var hostname = sync.OnceValue(func() string {
	h, err := os.Hostname()
	if err != nil || strings.ContainsAny(h, " /") {
		return ""
	}
	return h
})
