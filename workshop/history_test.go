package workshop_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// runSteps performs a learner's actions on an exercise. Each pair consists of an action, such as "reset" or "undo", and
// the expected contents of the exercise's file afterward.
func runSteps(t *testing.T, f *workshop.Folder, e *exercises.Exercise, pairs ...string) {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		action, want := pairs[i], pairs[i+1]
		var err error
		switch action {
		case "reset":
			err = f.Reset(e)
		case "undo":
			err = f.Undo(e)
		case "redo":
			err = f.Redo(e)
		default:
			write(t, f, e, action)
		}
		if want == "nothing" {
			if !errors.Is(err, workshop.ErrNothingToUndo) {
				t.Errorf("step %d, %s: %v", i/2, action, err)
			}
			continue
		}
		if err != nil {
			t.Fatalf("step %d, %s: %v", i/2, action, err)
		}
		if want == "start" {
			want = string(e.Start)
		}
		if got := text(t, f, e); got != want {
			t.Errorf("step %d, %s: the file is %.40q, want %.40q", i/2, action, got, want)
		}
	}
}

// TestUndoAndRedo checks that redo brings back the file as it was before an undo, even if that version was never
// graded.
func TestUndoAndRedo(t *testing.T) {
	f := open(t, t.TempDir())
	runSteps(t, f, first(f),
		"redo", "nothing",
		"old", "old", "reset", "start", "redo", "nothing",
		"new", "new", "undo", "old", "redo", "new", "undo", "old", "undo", "nothing",
		// Check that every version is still reachable after further edits and another reset.
		"older", "older", "reset", "start", "redo", "new", "undo", "start", "undo", "older", "undo", "nothing",
		"redo", "start", "redo", "new", "redo", "nothing",
	)
	if vs, err := filepath.Glob(filepath.Join(f.Dir, ".ramaworkshop", "history", first(f).ID, "*")); len(vs) != 4 {
		t.Errorf("old, start, new and older are %q, %v", vs, err)
	}
}

// TestResetOfUneditedFile checks that resetting an unedited file adds no undo step, and that resetting a deleted file
// recreates it.
func TestResetOfUneditedFile(t *testing.T) {
	f := open(t, t.TempDir())
	e := first(f)
	runSteps(t, f, e, "reset", "start", "undo", "nothing")
	if err := os.Remove(f.File(e)); err != nil {
		t.Fatal(err)
	}
	runSteps(t, f, e, "reset", "start", "undo", "nothing")
}

func TestUndoAfterResetOfDeletedFile(t *testing.T) {
	for _, c := range []struct {
		status    grade.Status
		directory bool
	}{{grade.Passed, false}, {grade.NotYet, false}, {grade.NotYet, true}} {
		f := open(t, t.TempDir())
		e := first(f)
		if f.HasGradedAnswer(e) {
			t.Error("a new folder has an answer")
		}
		deleted := f.File(e)
		if c.directory {
			deleted = filepath.Dir(deleted)
		}
		if err := errors.Join(f.Graded(e, []byte("mine"), c.status), os.RemoveAll(deleted)); err != nil {
			t.Fatal(err)
		}
		if !f.HasGradedAnswer(e) {
			t.Errorf("%+v: the answer is unknown", c)
		}
		runSteps(t, f, e, "reset", "start", "undo", "mine", "redo", "start")
	}
}

// TestDeletedFileComesBack checks that Open restores the last graded version of a deleted file, and notifies the
// learner.
func TestDeletedFileComesBack(t *testing.T) {
	dir := t.TempDir()
	f := open(t, dir)
	e := first(f)
	for _, text := range []string{"package main // mine", "package main // older"} {
		if err := f.Graded(e, []byte(text), grade.Passed); err != nil {
			t.Fatal(err)
		}
	}
	if err := f.Graded(e, []byte("package main // mine"), grade.Passed); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(f.File(e)); err != nil {
		t.Fatal(err)
	}
	f = open(t, dir)
	if b, err := os.ReadFile(f.File(e)); err != nil || string(b) != "package main // mine" {
		t.Errorf("the file is %q, %v", b, err)
	}
	if len(f.Notes) == 0 || !strings.Contains(f.Notes[0], "was missing, so the last graded version was restored") {
		t.Errorf("the notes are %q", f.Notes)
	}
}

// TestUndoOfSeveralFiles checks that undo and redo also apply to the files that a learner added beside main.go.
func TestUndoOfSeveralFiles(t *testing.T) {
	f := open(t, t.TempDir())
	e := first(f)
	helper := filepath.Join(filepath.Dir(f.File(e)), "helper.go")
	save := func(text string) {
		t.Helper()
		if err := os.WriteFile(helper, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	has := func(want string) {
		t.Helper()
		b, err := os.ReadFile(helper)
		if string(b) != want || want == "" && !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the file beside it is %q, %v, want %q", b, err, want)
		}
	}
	save("package main // 1")
	runSteps(t, f, e, "with a helper", "with a helper", "reset", "start")
	has("")
	runSteps(t, f, e, "undo", "with a helper")
	has("package main // 1")
	save("package main // 2")
	runSteps(t, f, e, "reset", "start", "undo", "with a helper")
	has("package main // 2")
	runSteps(t, f, e, "redo", "start")
	has("")
}

// TestManyWriters checks that concurrent changes to a folder are all preserved.
func TestManyWriters(t *testing.T) {
	dir := t.TempDir()
	open(t, dir)
	const writers = 8
	var all sync.WaitGroup
	for n := range writers {
		f := open(t, dir)
		all.Go(func() {
			mine, both := f.Catalog.Exercises[n], f.Catalog.Exercises[writers]
			if err := f.Skip(mine); err != nil {
				t.Error(err)
			}
			if err := f.Graded(both, []byte("the same save"), workshop.NotYet); err != nil {
				t.Error(err)
			}
			if err := f.Graded(both, fmt.Appendf(nil, "save %d", n), workshop.Passed); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	f := open(t, dir)
	p, err := f.Progress()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range f.Catalog.Exercises[:writers] {
		if s := f.Status(p, e); s != workshop.Skipped {
			t.Errorf("%s is %s", e.ID, s)
		}
	}
	both := f.Catalog.Exercises[writers]
	if n := p.Record(both.ID).Attempts; f.Status(p, both) != workshop.Passed || n < writers+1 || n > 2*writers {
		t.Errorf("%s is %s after %d attempts", both.ID, f.Status(p, both), n)
	}
	if vs, err := filepath.Glob(filepath.Join(dir, ".ramaworkshop", "history", both.ID, "*")); len(vs) != writers+1 {
		t.Errorf("there are %d versions, %v", len(vs), err)
	}
}
