//go:build unix

package workshop_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

const ownWork = "package main // my work\n"

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func checkKept(t *testing.T, file string) {
	t.Helper()
	if b, err := os.ReadFile(file); string(b) != ownWork {
		t.Errorf("%s was replaced by %.40q, %v", file, b, err)
	}
}

func TestNewProjectReplacesNothing(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty")
	t.Chdir(t.TempDir())
	mustSucceed(t, os.MkdirAll("app/.rama-stubs", 0o755))
	mustSucceed(t, os.Mkdir(empty, 0o755))
	mustSucceed(t, os.Symlink(empty, "link"))
	files := []string{"main.go", "go.mod", "app/.rama-stubs/go.mod"}
	for _, file := range files {
		mustSucceed(t, os.WriteFile(file, []byte(ownWork), 0o644))
	}
	for _, dir := range []string{"", ".", "missing/..", "a/b/../../", "link/..", "main.go/..", "main.go"} {
		if workshop.NewProject(dir, workshop.ProjectOptions{}) == nil {
			t.Errorf("a project was created in %q", dir)
		}
	}
	mustSucceed(t, workshop.NewProject("missing/../app", workshop.ProjectOptions{}))
	for _, file := range files {
		checkKept(t, file)
	}
}

// A reset must save every file that it replaces, and passing an exercise must not replace work on the next one.
func TestPartlyUnreadableAnswerIsKept(t *testing.T) {
	f := open(t, t.TempDir())
	before, e := pair(t, f)
	helper := filepath.Join(filepath.Dir(f.File(e)), "helper.go")

	write(t, f, e, ownWork)
	mustSucceed(t, os.Symlink("missing", helper))
	if f.Reset(e) == nil {
		t.Error("Reset succeeded without reading the answer")
	}
	mustSucceed(t, f.Graded(before, []byte("first"), workshop.Passed))
	checkKept(t, f.File(e))

	mustSucceed(t, os.Remove(helper))
	mustSucceed(t, os.Remove(f.File(e)))
	mustSucceed(t, os.WriteFile(helper, []byte(ownWork), 0o644))
	mustSucceed(t, f.Graded(before, []byte("second"), workshop.Passed))
	checkKept(t, helper)
	mustSucceed(t, f.Reset(e))
	mustSucceed(t, f.Undo(e))
	checkKept(t, helper)
}

func TestUnreadableLinksAreKept(t *testing.T) {
	dir := open(t, t.TempDir()).Dir
	links := map[string]string{"go.mod": "missing", ".ramaworkshop/settings.json": "settings.json"}
	for name, target := range links {
		mustSucceed(t, os.RemoveAll(filepath.Join(dir, name)))
		mustSucceed(t, os.Symlink(target, filepath.Join(dir, name)))
	}
	if open(t, dir).SetName("Learner") == nil {
		t.Error("settings that cannot be read were changed")
	}
	for name := range links {
		if _, err := os.Readlink(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		}
	}
}

func TestOpenHidesAnOlderClusterFromGit(t *testing.T) {
	t.Chdir(open(t, t.TempDir()).Dir)
	mustSucceed(t, os.Mkdir(".cluster", 0o755))
	mustSucceed(t, os.WriteFile(".cluster/cluster.json", nil, 0o644))
	open(t, ".")
	_, err := os.Stat(".cluster/.gitignore")
	mustSucceed(t, err)
}
