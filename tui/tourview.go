package tui

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tour"
)

// renderTour draws the text of a step, the panes, the current entry and the next instruction.
func (m *model) renderTour() []string {
	s, t := m.tour.step(), m.bench.Travel
	top := []string{draw.Justify(" "+draw.Title.Render(s.Title),
		draw.Muted.Render(fmt.Sprintf("tour · %d of %d ", m.tour.index+1, len(tour.Steps))), m.w)}
	text := m.tour.md.Render(s.TextFor(t.All), m.w-2)
	for _, l := range draw.Box(text, m.w-2, max(3, len(text))) {
		top = append(top, " "+l)
	}
	prompt := "Press enter to " + s.Next + "."
	if s.Backward {
		prompt = "Press ← a few times, and then enter to " + s.Next + "."
	} else if s.To != nil && m.set.noMotion {
		prompt = "Press → a few times, and then enter to " + s.Next + "."
	}
	bar, entry := draw.Border.Render(draw.Rule(m.w)), ""
	if e := t.Current(); e != nil {
		bar, entry = t.ProgressBar(m.w), t.Describer().Describe(e)
	} else if s.From != nil {
		entry = draw.BusyGlyph + " Running the program…"
	}
	if s.AsksName {
		prompt = "Type your name, and press enter to " + s.Next + "."
		entry = draw.Key.Render("> ") + tour.Input(`"`+m.tour.name.Render("", m.w/2)+`"`)
	}
	bottom := []string{bar, " " + entry, " " + draw.Notice.Render(prompt), ""}
	h := m.h - len(top) - len(bottom)
	return slices.Concat(top, draw.Box(m.tourPanes(h), m.w, h), bottom)
}

// tourPanes draws the source, the tasks and their replicas in h lines, or only the step's subject if they do not fit.
func (m *model) tourPanes(h int) []string {
	const tasksHeight = 15 // a title, two rows of boxes with the arrows between them, and any replicas
	s, t := m.tour.step(), m.bench.Travel
	code := tour.LastLine - tour.FirstLine + 2 + len(s.Notes)
	var replicas []string
	if module := t.Module(""); module != nil {
		replicas = clusterview.Replicas(module, m.w-2)
	}
	var lines []string
	switch {
	case !t.IsEmpty() && h >= code+tasksHeight:
		lines = m.tourPane(sourcePane, m.w, code)
	case t.IsEmpty() || s.Focus == tour.Code:
		return m.tourPane(sourcePane, m.w, min(code, h))
	}
	if s.Focus != tour.Replicas && h < tasksHeight {
		replicas = nil
	}
	lines = append(lines, m.tourPane(partitionsPane, m.w, max(1, h-len(lines)-len(replicas)))...)
	return append(lines, draw.Indent(replicas, " ")...)
}

// tourPane draws a pane below its title, in at most w by h cells.
func (m *model) tourPane(id paneID, w, h int) []string {
	b := m.bench
	var body []string
	switch id {
	case sourcePane:
		// Draw the whole file and keep the end of the module, so that the pane does not scroll to Main.
		end := tour.LastLine + len(b.Text.Notes)
		body = b.Text.Render(w-2, far, b.Source, b.Travel)[end-(h-1) : end]
	case partitionsPane:
		body = b.Partitions.Render(w-2, h-1, b.Travel)
	}
	name := paneNames[id]
	title := draw.Border.Render("─ ") + draw.Title.Render(name)
	lines := []string{title + draw.Border.Render(" "+draw.Rule(w-len(name)-3))}
	for _, l := range draw.Box(body, w-2, min(len(body), h-1)) {
		lines = append(lines, " "+l+" ")
	}
	return lines
}
