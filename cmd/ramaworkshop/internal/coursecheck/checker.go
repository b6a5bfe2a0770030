package coursecheck

import (
	"bytes"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Checker finds problems in a course, which may be an incomplete draft.
type Checker struct {
	*workshop.Course
	// Report is called with each problem.
	Report func(wrong string)
	// Failed is set when a problem has been reported.
	Failed bool
}

func (d *Checker) report(wrong string) {
	d.Failed = true
	d.Report(wrong)
}

// CheckTexts reports problems in the lessons and tasks, and in the references between them.
func (d *Checker) CheckTexts() error {
	wrong, err := exercises.Proofread(d.Files, tui.TooWide)
	for _, flaw := range d.Flaws {
		d.report(flaw.Error())
	}
	for _, l := range append(wrong, d.Catalog.Loose(d.Chapters)...) {
		d.report(l)
	}
	return err
}

// Gradable filters ids down to the exercises that can be graded. An empty ids means the whole course. Gradable reports
// a problem for each broken exercise and each unreadable answer file.
func (d *Checker) Gradable(ids []string) (whole []string) {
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
				"fixed", d.place(e, "solution.go", m.At), m.Text, e.ID))
		}
		for _, m := range grader {
			name, _, _ := strings.Cut(m.At, ":")
			d.report(fmt.Sprintf("%s: %s; exercise %s cannot be graded until this error is "+
				"fixed", d.place(e, name, m.At), m.Text, e.ID))
		}
		if len(solution) > 0 {
			d.clearDependentStarts(e)
			continue
		}
		for _, err := range e.Unread() {
			d.report(err.Error())
		}
		if len(grader) == 0 {
			whole = append(whole, e.ID)
		}
	}
	return whole
}

// clearDependentStarts finds the exercises whose start file is the solution of the given broken exercise. It clears
// those start files, so that they are not checked.
func (d *Checker) clearDependentStarts(broken *exercises.Exercise) {
	for _, e := range d.Catalog.Exercises {
		if e.Continues == broken.ID && bytes.Equal(e.Start, broken.Solution) {
			e.Start = nil
		}
	}
}

// place() converts a position in the learner's copy of a Go file to a position in the course author's copy. The
// author's copy has one extra line at the top. The file is looked up first in the exercise's directory, and then in the
// chapter's directory, which holds shared grader files.
func (d *Checker) place(e *exercises.Exercise, file, at string) string {
	_, at, _ = strings.Cut(at, ":")
	line, col, _ := strings.Cut(at, ":")
	for _, name := range []string{path.Join(e.Dir, file), path.Join(path.Dir(e.Dir), file)} {
		text, err := fs.ReadFile(d.Files, name)
		if n, nerr := strconv.Atoi(line); err == nil && nerr == nil {
			return strings.TrimSuffix(fmt.Sprintf("%s:%d:%s", name, n+exercises.Above(text), col), ":")
		}
	}
	return path.Join(e.Dir, file)
}

// Position converts a position in a graded answer to a position in the course's files. For an answer that is stored as
// a diff, it names the diff and the position in the patched file.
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
	return d.place(e, file, at)
}

func exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil
}
