package tui

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tour"
)

// render draws the text of a step, the panes, the current entry and the next instruction.
func (s *tourScreen) render() picture {
	step, t := s.tour.Step(), s.tour.Recorded().Travel
	top := []string{draw.Justify(" "+draw.Title.Render(step.Title),
		draw.Muted.Render(fmt.Sprintf("tour · %d of %d ", s.tour.Index+1, len(tour.Steps))), s.ui.w)}
	text := s.md.Render(step.TextFor(t.All), s.ui.w-2)
	for _, l := range draw.Box(text, s.ui.w-2, max(3, len(text))) {
		top = append(top, " "+l)
	}
	prompt := "Press enter to " + step.Next + "."
	if step.Backward {
		prompt = "Press ← a few times, and then enter to " + step.Next + "."
	} else if step.To != nil && s.ui.set.noMotion {
		prompt = "Press → a few times, and then enter to " + step.Next + "."
	}
	bar, entry := draw.Border.Render(draw.Rule(s.ui.w)), ""
	if e := t.Current(); e != nil {
		bar, entry = t.ProgressBar(s.ui.w), t.Describer().Describe(e)
	} else if step.From != nil {
		entry = draw.BusyGlyph + " Running the program…"
	}
	if step.AsksName {
		prompt = "Type your name, and press enter to " + step.Next + "."
		entry = draw.Key.Render("> ") + tour.Input(`"`+s.name.Render("", s.ui.w/2)+`"`)
	}
	if s.offersCore() {
		prompt = "Press enter to finish, or r for core, the recommended route to a to-do app."
	}
	bottom := []string{bar, " " + entry, " " + draw.Notice.Render(prompt), ""}
	h := s.ui.h - len(top) - len(bottom)
	return picture{lines: slices.Concat(top, draw.Box(s.tourPanes(h), s.ui.w, h), bottom)}
}

// tourPanes draws the source, the tasks and their replicas in h lines, or only the step's subject if they do not fit.
func (s *tourScreen) tourPanes(h int) []string {
	const tasksHeight = 15 // a title, two rows of boxes with the arrows between them, and any replicas
	step, t := s.tour.Step(), s.tour.Recorded().Travel
	code := tour.LastLine - tour.FirstLine + 2 + len(step.Notes)
	var replicas []string
	if module := t.Module(""); module != nil {
		replicas = clusterview.Replicas(module, s.ui.w-2)
	}
	var lines []string
	switch {
	case !t.IsEmpty() && h >= code+tasksHeight:
		lines = s.tourPane(pane.Source, s.ui.w, code)
	case t.IsEmpty() || step.Focus == tour.Code:
		return s.tourPane(pane.Source, s.ui.w, min(code, h))
	}
	if step.Focus != tour.Replicas && h < tasksHeight {
		replicas = nil
	}
	lines = append(lines, s.tourPane(pane.Partitions, s.ui.w, max(1, h-len(lines)-len(replicas)))...)
	return append(lines, draw.Indent(replicas, " ")...)
}

// tourPane draws a pane below its title, in at most w by h cells.
func (s *tourScreen) tourPane(id pane.ID, w, h int) []string {
	r := s.tour.Recorded()
	var body []string
	switch id {
	case pane.Source:
		// Draw the whole file and keep the end of the module, so that the pane does not scroll to Main.
		end := tour.LastLine + len(r.Text.Notes)
		body = r.Text.Render(w-2, far, r.Source, r.Travel)[end-(h-1) : end]
	case pane.Partitions:
		body = r.Partitions.Render(w-2, h-1, r.Travel)
	}
	name := string(id)
	title := draw.Border.Render("─ ") + draw.Title.Render(name)
	lines := []string{title + draw.Border.Render(" "+draw.Rule(w-len(name)-3))}
	for _, l := range draw.Box(body, w-2, min(len(body), h-1)) {
		lines = append(lines, " "+l+" ")
	}
	return lines
}
