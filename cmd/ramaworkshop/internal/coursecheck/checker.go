package coursecheck

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Checker finds problems in a course, which may be an incomplete draft.
type Checker struct {
	*workshop.Course
	// Report is called with each problem.
	Report func(problem string)
	// Failed is set when a problem has been reported.
	Failed bool
}

func (d *Checker) report(problem string) {
	d.Failed = true
	d.Report(problem)
}

// CheckTexts reports problems in the lessons, in the exercises' instructions, and in the references between them.
func (d *Checker) CheckTexts() error {
	problems, err := exercises.Proofread(d.Files, tui.TooWide)
	for _, flaw := range d.Flaws {
		d.report(flaw.Error())
	}
	for _, l := range slices.Concat(problems, d.Catalog.Loose(d.Chapters), d.unusedSamplesFiles()) {
		d.report(l)
	}
	return err
}

// Gradable filters ids down to the exercises that can be graded. An empty ids means the whole course. Gradable reports
// a problem for each broken exercise and each unreadable answer file.
func (d *Checker) Gradable(ids []string) (gradable []string) {
	for _, e := range d.Catalog.Exercises {
		if len(ids) > 0 && !slices.Contains(ids, e.ID) {
			continue
		}
		for _, flaw := range e.Flaws() {
			d.report(flaw.Error())
		}
		if len(ids) == 0 && e.Commands != "" {
			continue
		}
		if e.Solution == nil || e.Grader == nil {
			d.clearDependentStarts(e)
			continue
		}
		solution, grader := program.CodeMistakes(e)
		for _, m := range solution {
			d.report(fmt.Sprintf("%s: %s; exercise %s is skipped until this error is "+
				"fixed", d.authorPosition(e, "solution.go", m.At), m.Text, e.ID))
		}
		for _, m := range grader {
			name, _, _ := dataflow.Pos(m.At).Split()
			d.report(fmt.Sprintf("%s: %s; exercise %s cannot be graded until this error is "+
				"fixed", d.authorPosition(e, name, m.At), m.Text, e.ID))
		}
		if len(solution) > 0 {
			d.clearDependentStarts(e)
			continue
		}
		for _, err := range e.Unread() {
			d.report(err.Error())
		}
		if len(grader) == 0 {
			gradable = append(gradable, e.ID)
		}
	}
	return gradable
}

// clearDependentStarts clears an exercise's starting code if it is a copy of broken.Solution, so that the errors in
// that solution are reported only once.
func (d *Checker) clearDependentStarts(broken *exercises.Exercise) {
	for _, e := range d.Catalog.Exercises {
		if e.Continues == broken.ID && bytes.Equal(e.Start, broken.Solution) {
			e.Start = nil
		}
	}
}

// authorPosition converts a position in the learner's copy of a Go file to a "path:line:column" position in the
// author's copy. The line numbers can differ, because the build tag is removed from the learner's copy.
//
// The author's copy is looked up in the exercise's directory, and then among the chapter's shared grader files.
func (d *Checker) authorPosition(e *exercises.Exercise, file, at string) string {
	_, line, col := dataflow.Pos(at).Split()
	for _, name := range []string{path.Join(e.Dir, file), path.Join(path.Dir(e.Dir), file)} {
		text, err := fs.ReadFile(d.Files, name)
		if err == nil && line > 0 {
			return strings.TrimSuffix(fmt.Sprintf("%s:%d:%d", name, line+exercises.Above(text), col), ":0")
		}
	}
	return path.Join(e.Dir, file)
}

// Position converts a position in the graded main.go to a position in the course author's original file.
//
// If the original is a diff, the result is "FILE.diff (in the patched file, POSITION)".
func (d *Checker) Position(r exercises.ProofResult, at string) string {
	e := d.Catalog.Find(r.Exercise)
	if !strings.HasPrefix(at, "main.go:") || e == nil {
		return at
	}
	if changes := path.Join(e.Dir, r.File+".diff"); exists(d.Files, changes) {
		return fmt.Sprintf("%s (in the patched file, %s)", changes, at)
	}
	file := r.File + ".go"
	if r.File == "start" && !exists(d.Files, path.Join(e.Dir, file)) {
		e, file = d.Catalog.Find(e.Continues), "solution.go"
	}
	return d.authorPosition(e, file, at)
}

func exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil
}
