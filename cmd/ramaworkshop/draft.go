package main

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

// draft is a course that its author checks, and may be writing.
type draft struct {
	*workshop.Course
	tell func(wrong string)
	bad  bool
}

func (d *draft) loose(wrong string) {
	d.bad = true
	d.tell(wrong)
}

// texts tells what is wrong in the texts of the course, and in what they say of each other.
func (d *draft) texts() error {
	wrong, err := exercises.Proofread(d.Files, tui.TooWide)
	for _, flaw := range d.Flaws {
		d.loose(flaw.Error())
	}
	for _, l := range append(wrong, d.Catalog.Loose(d.Chapters)...) {
		d.loose(l)
	}
	return err
}

// whole are the exercises, of those that are named, or of all, that can be judged. It tells what is wrong in the
// others, and which wrong answers cannot be read.
func (d *draft) whole(ids []string) (whole []string) {
	for _, e := range d.Catalog.Exercises {
		if len(ids) > 0 && !slices.Contains(ids, e.ID) {
			continue
		}
		for _, flaw := range e.Flaws() {
			d.loose(flaw.Error())
		}
		if len(ids) == 0 && e.Commands != "" {
			continue
		}
		if e.Solution == nil || e.Grader == nil {
			d.breaks(e)
			continue
		}
		solution, grader := program.CodeMistakes(e)
		for _, m := range solution {
			d.loose(fmt.Sprintf("%s: %s; exercise %s is skipped until this error is "+
				"fixed", d.place(e, "solution.go", m.At), m.Text, e.ID))
		}
		for _, m := range grader {
			name, _, _ := strings.Cut(m.At, ":")
			d.loose(fmt.Sprintf("%s: %s; exercise %s cannot be graded until this error is "+
				"fixed", d.place(e, name, m.At), m.Text, e.ID))
		}
		if len(solution) > 0 {
			d.breaks(e)
			continue
		}
		for _, err := range e.Unread() {
			d.loose(err.Error())
		}
		if len(grader) == 0 {
			whole = append(whole, e.ID)
		}
	}
	return whole
}

// breaks says that a solution is not there yet: exercises that go on with it have no start until then.
func (d *draft) breaks(broken *exercises.Exercise) {
	for _, e := range d.Catalog.Exercises {
		if e.Continues == broken.ID && bytes.Equal(e.Start, broken.Solution) {
			e.Start = nil
		}
	}
}

// place is a place in a Go file of an exercise by its path in the course. What graders share is in the folder of their
// chapter. Of these files learners, and the checks, do not see the first line.
func (d *draft) place(e *exercises.Exercise, file, at string) string {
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

// placeOf is a place in an answer of an exercise by its path in the course. A wrong answer that is written as changes
// has its lines in none.
func (d *draft) placeOf(r exercises.ProofResult, at string) string {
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
