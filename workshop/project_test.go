//go:build unix

package workshop_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func TestProjectsShareAWorkspaceWithoutNetwork(t *testing.T) {
	suite.OnlyMedium(t)
	t.Chdir(t.TempDir())
	dirs := []string{"./a/api", "./b/api", "./-x", "./my shop", "./店", "./log", "./type", "./main", "./v2", "./2go"}
	for i, dir := range dirs {
		mustSucceed(t, workshop.NewProject(dir, workshop.ProjectOptions{Service: i > 0}))
	}
	goCommand := func(args ...string) string {
		t.Helper()
		cmd := exec.Command("go", args...)
		cmd.Env = append(cmd.Environ(), "GOPROXY=off", "GOFLAGS=", "GOWORK=", "GOTOOLCHAIN=local")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("go %v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	goCommand(append([]string{"work", "init"}, dirs...)...)
	goCommand("list", "work")
	goCommand("vet", "./a/api", "./b/api/...")

	// Once a project is linked, the whole workspace uses the real library.
	_, library, err := workshop.Link("b/api/cmd/server", "")
	mustSucceed(t, err)
	if workshop.HasStubs("b/api") {
		t.Error("the linked project still has stubs")
	}
	if got := goCommand("list", "-f", "{{.Dir}}", own+"rama"); strings.TrimSpace(got) != filepath.Join(library, "rama") {
		t.Errorf("the workspace uses %s", got)
	}
	once, _ := os.ReadFile("b/api/go.mod")
	_, _, err = workshop.Link("b/api", library)
	if twice, _ := os.ReadFile("b/api/go.mod"); err != nil || string(once) != string(twice) {
		t.Errorf("the second Link changed go.mod: %v\n%s", err, twice)
	}
}

func TestRefreshStubs(t *testing.T) {
	dir, other := t.TempDir(), t.TempDir()
	mustSucceed(t, workshop.NewProject(dir, workshop.ProjectOptions{Service: true}))
	// This is the go.mod that v0.5.0 wrote.
	lib := strings.TrimSuffix(own, "/")
	mustSucceed(t, os.WriteFile(filepath.Join(dir, "go.mod"),
		[]byte("module app\n\ngo 1.26\n\nrequire "+lib+" v0.0.0\n\nreplace "+lib+" => ./.rama-stubs\n"), 0o644))
	stubs := filepath.Join(dir, ".rama-stubs")
	ops := filepath.Join(stubs, "rama", "ops", "ops.go")
	mustSucceed(t, os.WriteFile(ops, []byte("package ops"), 0o644))
	mustSucceed(t, workshop.RefreshStubs(filepath.Join(dir, "cmd", "server", "main.go")))
	if text, _ := os.ReadFile(ops); !strings.Contains(string(text), "Inc") {
		t.Errorf("the stubs are outdated: %s", text)
	}

	// Files that the user has put in place of the stubs are neither replaced nor removed.
	mustSucceed(t, os.RemoveAll(stubs))
	mustSucceed(t, os.Symlink(other, stubs))
	mustSucceed(t, os.WriteFile(filepath.Join(other, "go.mod"), []byte(ownWork), 0o644))
	mustSucceed(t, workshop.RefreshStubs(dir))
	_, _, err := workshop.Link(dir, "")
	mustSucceed(t, err)
	checkKept(t, filepath.Join(stubs, "go.mod"))
}

func TestLinkedProjectCanMove(t *testing.T) {
	suite.OnlyMedium(t)
	clone, err := filepath.Abs("..")
	mustSucceed(t, err)
	t.Chdir(t.TempDir())
	mustSucceed(t, workshop.NewProject("repo/app", workshop.ProjectOptions{Service: true}))
	if err := os.Symlink(clone, "repo/rama"); err != nil {
		t.Skipf("cannot create a symbolic link: %v", err)
	}
	for _, library := range []string{"repo/rama", ""} { // the second call keeps the path
		_, _, err = workshop.Link("repo/app", library)
		mustSucceed(t, err)
	}
	mustSucceed(t, os.Rename("repo", "moved"))
	mod, _ := os.ReadFile("moved/app/go.mod")
	if !strings.Contains(string(mod), "=> ../rama\n") || strings.Contains(string(mod), "bubbletea") {
		t.Errorf("go.mod has an absolute path, or a requirement that only the command needs:\n%s", mod)
	}
	cmd := exec.Command("go", "-C", "moved/app", "list", "-deps", "-test", "./...")
	cmd.Env = append(cmd.Environ(), "GOPROXY=off", "GOFLAGS=", "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
