package tui

import (
	"os"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// passOwnHandler passes create-user with a handler that differs from the solution.
func passOwnHandler(t *testing.T, f *workshop.Folder) {
	t.Helper()
	e := f.Catalog.Find("create-user")
	own := []byte(strings.ReplaceAll(string(e.Solution), "*since", "*mine"))
	if err := os.WriteFile(f.File(e), own, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := f.Graded(e, own, workshop.Passed); err != nil {
		t.Fatal(err)
	}
}

const (
	passing      = `// HashPartition("*k1") HashPartition("*k2")` // see fakeGrader
	replacedNote = "This app now has the course's version of CreateUser."
	replacedLine = `If(ops.IsNil("*mine"),`
)

func TestVerdictShowsReplacedLines(t *testing.T) {
	const id = "edit-profile-field"
	d := start(t, 80, 24, func(o *Options) { passOwnHandler(t, o.Folder) })
	d.open(id).save(id, string(d.exercise(id).Solution)+passing)
	d.sees("✓ passed", replacedNote, "06-todo-app/create-user/main.go", replacedLine)
	d.press("1").sees("Write handler 2", replacedNote).misses(replacedLine)
}

func TestPlainShowsReplacedLines(t *testing.T) {
	f, env := newFolder(t)
	passOwnHandler(t, f)
	e := f.Catalog.Find("edit-profile-field")
	if err := os.WriteFile(f.File(e), []byte(string(e.Solution)+passing), 0o644); err != nil {
		t.Fatal(err)
	}
	got := transcript(t, f, env, "open "+e.ID, "check", "open create-list")
	verdict, next, _ := strings.Cut(got, "open create-list")
	if !strings.Contains(verdict, replacedNote) || !strings.Contains(verdict, replacedLine) {
		t.Errorf("the verdict lacks the note or its lines:\n%s", verdict)
	}
	if !strings.Contains(next, "course's version") || strings.Contains(next, replacedLine) {
		t.Errorf("the next task needs the note without its lines:\n%s", next)
	}
}
