package tui

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// editTarget returns the file and line at which to open the editor for an exercise: those of the selected check or
// entry, or else the first line that the exercise asks the learner to change.
func (b *bench) editTarget(a *attempt) (file string, line int) {
	switch c := b.verdict.selected(a); {
	case b.focus != taskPane && b.focus != verdictPane:
		s := b.Source
		if n := b.cost.selected(a); n != nil && b.focus == costPane {
			s = a.source.FileAt(n.At)
		}
		line = b.line(a)
		if line > 0 {
			return b.pathOf(s), line
		}
	case c != nil && c.Status != grade.Passed && (b.focus == verdictPane || !a.untouched):
		at, _ := stepper.ParseLocation(c.position())
		name, _, _ := strings.Cut(filepath.Base(c.position()), ":")
		if name == fileName || slices.ContainsFunc(a.beside, func(f exercises.File) bool { return f.Name == name }) {
			return filepath.Join(filepath.Dir(b.file), name), at.Line
		}
	}
	return b.file, workLine(b.exercise, a.text)
}

// maxDiffLines limits the input of workshop.Diff, whose cost is quadratic.
const maxDiffLines = 3000

// boilerplate matches a trimmed line that is blank, a comment, a closing bracket or part of the imports.
var boilerplate = regexp.MustCompile(`^(|//.*|import .*|(\S+ )?"[^"]*"|[)}]+,?)$`)

// workLine returns the line of the learner's text that corresponds to the first line of the start file that the
// solution changes. A nil text stands for the start file.
func workLine(e *exercises.Exercise, text []byte) int {
	start := trimmedLines(e.Start)
	target, n := len(start), 1
	for _, edit := range workshop.Diff(start, trimmedLines(e.Solution)) {
		if edit.Op != ' ' && !boilerplate.MatchString(edit.Text) {
			target = min(n, target)
			break
		}
		if edit.Op != '+' {
			n++
		}
	}
	if text == nil {
		return target
	}
	own, line := trimmedLines(text), 1
	for _, edit := range workshop.Diff(start, own) {
		if edit.Op != '+' {
			if target--; target == 0 {
				break
			}
		}
		if edit.Op != '-' {
			line++
		}
	}
	return min(line, len(own))
}

func trimmedLines(text []byte) []string {
	lines := strings.SplitN(strings.TrimRight(string(text), "\r\n"), "\n", maxDiffLines)
	for i, l := range lines {
		lines[i] = strings.Join(strings.Fields(l), " ")
	}
	return lines
}
