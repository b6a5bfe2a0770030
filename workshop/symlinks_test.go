//go:build unix

package workshop_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// symlink replaces path by a link, and returns a check that the link is intact and leads to the given text.
func symlink(t *testing.T, target, path string) func(text string) {
	mustSucceed(t, os.RemoveAll(path))
	mustSucceed(t, os.Symlink(target, path))
	return func(text string) {
		t.Helper()
		now, err := os.Readlink(path)
		if b, _ := os.ReadFile(path); now != target || string(b) != text {
			t.Errorf("%s links to %q (%v) with %.40q, want %q with %.40q", path, now, err, b, target, text)
		}
	}
}

func TestResetAndUndoKeepLinks(t *testing.T) {
	f, outside := open(t, t.TempDir()), t.TempDir()
	e, answer := f.Catalog.Exercises[0], filepath.Join(outside, "answer.go")
	mustSucceed(t, os.WriteFile(answer, []byte(ownWork), 0o600))
	mustSucceed(t, os.Mkdir(filepath.Join(outside, "sub"), 0o755))
	symlink(t, filepath.Join(outside, "sub"), filepath.Join(f.Dir, "sub"))
	symlink(t, "../answer.go", filepath.Join(outside, "sub", "chain"))
	for _, target := range []string{answer, "../../sub/../answer.go", "../../sub/chain"} {
		leadsTo := symlink(t, target, f.File(e))
		mustSucceed(t, f.Reset(e))
		leadsTo(string(e.Start))
		mustSucceed(t, f.Undo(e))
		leadsTo(ownWork)
		mustSucceed(t, f.Redo(e))
		leadsTo(string(e.Start))
		mustSucceed(t, f.Undo(e))
		checkKept(t, answer)
	}
	if st, err := os.Stat(answer); err != nil || st.Mode().Perm() != 0o600 {
		t.Errorf("the answer's permissions changed: %v, %v", st, err)
	}

	leadsTo := symlink(t, filepath.Join(outside, "deleted.go"), f.File(e))
	mustSucceed(t, f.Reset(e))
	leadsTo(string(e.Start))
	for _, target := range []string{"unmounted/answer.go", "main.go"} {
		leadsTo = symlink(t, target, f.File(e))
		if f.Reset(e) == nil {
			t.Errorf("Reset wrote to %s", target)
		}
		leadsTo("")
	}
}

func TestUndoRestoresRemovedLinks(t *testing.T) {
	f, target := open(t, t.TempDir()), filepath.Join(t.TempDir(), "helper.go")
	before, e := pair(t, f)
	write(t, f, before, ownWork)
	mustSucceed(t, os.WriteFile(target, []byte("package main\n"), 0o644))
	helper := filepath.Join(filepath.Dir(f.File(e)), "helper.go")
	mainLeadsTo, helperLeadsTo := symlink(t, f.File(before), f.File(e)), symlink(t, target, helper)
	mustSucceed(t, f.Reset(e))
	checkKept(t, f.File(before))
	if f.Changed(e) {
		t.Error("the exercise was not reset")
	}
	mustSucceed(t, os.WriteFile(target, []byte(ownWork), 0o644))
	mustSucceed(t, f.Undo(e))
	mainLeadsTo(ownWork)
	helperLeadsTo(ownWork)

	mustSucceed(t, f.Reset(e))
	mustSucceed(t, os.Remove(target))
	mustSucceed(t, f.Undo(e))
	checkKept(t, helper)
}

func TestPassingKeepsLinks(t *testing.T) {
	f, outside := open(t, t.TempDir()), t.TempDir()
	before, e := pair(t, f)
	mustSucceed(t, f.Graded(before, []byte("first"), workshop.NotYet))
	progress := filepath.Join(f.Dir, ".ramaworkshop", "progress.json")
	mustSucceed(t, os.Rename(progress, outside+"/progress"))
	mustSucceed(t, os.Rename(f.File(e), outside+"/answer"))
	symlink(t, outside+"/progress", progress)
	leadsTo := symlink(t, outside+"/answer", f.File(e))
	mustSucceed(t, f.Graded(before, []byte(ownWork), workshop.Passed))
	leadsTo(ownWork)
	_, err := os.Readlink(progress)
	mustSucceed(t, err)
}
