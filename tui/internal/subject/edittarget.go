package subject

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// EditTarget returns the file and line of the selected check, note or entry, or else the first line that the exercise
// asks the learner to change.
func (x *Exercise) EditTarget(shown *runview.Run, focus pane.ID) (file string, line int) {
	a := x.Attempt
	switch c := x.verdict.Selected(a); {
	case focus != pane.Task && focus != pane.Verdict:
		source, line := shown.Source, shown.Line(focus == pane.Source)
		if n := x.CostNote(); n != nil && focus == pane.Cost {
			source = a.Source.FileAt(n.At)
			line = source.LineAt(n.At)
		}
		if line > 0 {
			return x.pathOf(source), line
		}
	case c != nil && c.Status != grade.Passed && (focus == pane.Verdict || !a.Untouched):
		name, line, _ := dataflow.Pos(filepath.Base(c.Position())).Split()
		if slices.ContainsFunc(withMain(nil, x.Files()), func(f exercises.File) bool { return f.Name == name }) {
			return filepath.Join(filepath.Dir(x.prompt.File), name), line
		}
	}
	return x.prompt.File, workLine(x.Exercise, a.Files.Text)
}

// maxDiffLines limits the input of linediff.Diff, whose cost is quadratic.
const maxDiffLines = 3000

// boilerplate matches a trimmed line that is blank, a comment, a closing bracket or part of the imports.
var boilerplate = regexp.MustCompile(`^(|//.*|import .*|(\S+ )?"[^"]*"|[)}]+,?)$`)

// workLine returns the line of the learner's text that corresponds to the first line of the start file that the
// solution changes. A nil text stands for the start file.
func workLine(e *exercises.Exercise, text []byte) int {
	start := trimmedLines(e.Start)
	target, n := len(start), 1
	for _, edit := range linediff.Diff(start, trimmedLines(e.Solution)) {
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
	for _, edit := range linediff.Diff(start, own) {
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
