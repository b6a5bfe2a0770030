package tui

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// This file chooses the file of a program that the Source pane shows.

// newSource returns the first file of a program. files may include it.
func newSource(name, text string, files []exercises.File) *stepper.SourceFile {
	s := stepper.NewSourceFile(name, text)
	for _, f := range files {
		s.Add(f.Name, string(f.Text))
	}
	return s
}

// rerunSource returns the source of a rerun of the program with the source before.
func rerunSource(before *stepper.SourceFile, ran Ran) *stepper.SourceFile {
	name := before.First().Name
	if len(ran.Files) > 0 {
		name = ran.Files[0].Name
	}
	return newSource(name, ran.Text, ran.Files)
}

// markLine shows and marks a position in the Source pane.
func (b *bench) markLine(at string) {
	b.showLine(at)
	b.turnTo(sourcePane)
}

// annotatedSource draws the Go file with the findings below their lines, and with the costs if showsCosts is true.
// While the Cost pane has the focus, it marks the line of the selected note.
func (m *model) annotatedSource(w, h int) []string {
	b := m.bench
	notes := map[int][]string{}
	if m.showsCosts() {
		maps.Copy(notes, lineCosts(b.lineReport(), b.Source))
	}
	if p := b.project; p != nil && p.report != nil {
		for _, f := range p.report.Findings {
			if n := b.Source.LineAt(f.At); n > 0 {
				notes[n] = slices.Insert(notes[n], 0, f.Level+": "+f.Code)
			}
		}
	}
	b.Text.Notes = notes
	if note := b.cost.selected(m.try()); note != nil && b.focus == costPane {
		defer func(mark int) { b.Text.Mark = mark }(b.Text.Mark)
		b.Text.Mark = b.Source.LineAt(note.At)
	}
	return b.Text.Render(w, h, b.Source, b.Travel)
}

// pathOf returns the path of one of the program's files.
func (b *bench) pathOf(s *stepper.SourceFile) string {
	return filepath.Join(bundle.Dir(b.file), s.Name)
}

// sourceLines draws the Source pane. If the program has several files, the first line names the one that is shown.
func (m *model) sourceLines(w, h int) []string {
	if s := m.bench.Source; s.HasOthers() && h > 2 && !m.clojure.on {
		return append([]string{draw.Truncate(draw.Muted.Render(draw.OneLine(s.Name)), w)}, m.codeLines(w, h-1)...)
	}
	return m.codeLines(w, h)
}
