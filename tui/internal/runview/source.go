package runview

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// NewSource returns the first file of a program. files may include it.
func NewSource(name, text string, files []exercises.File) *stepper.SourceFile {
	s := stepper.NewSourceFile(name, text)
	for _, f := range files {
		s.Add(f.Name, string(f.Text))
	}
	return s
}

// RerunSource returns the source of a rerun of the program with the source before.
func RerunSource(before *stepper.SourceFile, ran stepper.Ran) *stepper.SourceFile {
	name := before.First().Name
	if len(ran.Files) > 0 {
		name = ran.Files[0].Name
	}
	return NewSource(name, ran.Text, ran.Files)
}

// FirstLineOfInterest returns the index of the line at which the Source pane opens: the first module, or else the
// first line after the imports.
func FirstLineOfInterest(s *stepper.SourceFile) int {
	if before, _, ok := strings.Cut(s.Text, " Module("); ok {
		return strings.Count(before, "\n")
	}
	return s.BodyStart()
}

// SourceFiles returns the files in pkg, with the first file of s at the front. It drops any other file of that name.
func SourceFiles(s *stepper.SourceFile, pkg []exercises.File) []exercises.File {
	s = s.First()
	others := slices.DeleteFunc(slices.Clone(pkg), func(f exercises.File) bool { return f.Name == s.Name })
	return append([]exercises.File{{Name: s.Name, Text: []byte(s.Text)}}, others...)
}

// ShowLine marks a position in the Source pane and scrolls to it, without moving the focus.
func (r *Run) ShowLine(at string) {
	r.ShowFile(at)
	r.Text.Mark = r.Source.LineAt(at)
	if r.Text.Mark > 0 {
		const linesAbove = 4
		r.Text.Scroll = draw.Scroll{Top: max(0, r.Text.Mark-1-linesAbove)}
	}
}

// Line returns the line of Source that a pane points at: the marked one if marked is set, or else that of the entry.
func (r *Run) Line(marked bool) int {
	if marked && r.Text.Mark > 0 {
		return r.Text.Mark
	}
	return r.Source.LineOf(r.Travel.Current())
}
