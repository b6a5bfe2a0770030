package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func TestHandMadeFolderIsAProject(t *testing.T) {
	t.Parallel()
	dir, course := t.TempDir(), t.TempDir()
	if opensWorkbench(dir) {
		t.Error("an empty folder opens the workbench")
	}
	if _, err := workshop.Open(course); err != nil {
		t.Fatal(err)
	}
	inner := filepath.Join(course, "seats")
	if err := workshop.NewProject(inner, workshop.ProjectOptions{}); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]bool{dir: true, course: false, inner: true} {
		if err := os.WriteFile(filepath.Join(dir, "module.go"), []byte("package main\nfunc Main("), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := opensWorkbench(dir); got != want {
			t.Errorf("%s opens the workbench: %v, want %v", dir, got, want)
		}
	}
}

// TestExamples checks that every example works with run, explain and review, or says that it must be compiled.
func TestExamples(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	modules, err := filepath.Glob("../../examples/*/module.go")
	if err != nil || len(modules) < 4 {
		t.Fatal(modules, err)
	}
	for _, module := range modules {
		dir := filepath.Dir(module)
		isCompiled := filepath.Base(dir) == "social"
		commands := []string{"run", "explain"}
		if suite.Long() || isCompiled {
			commands = append(commands, "review --timeout 10m") // other tests compete for the CPU
		}
		if suite.Long() && isCompiled {
			commands = append(commands, "run --native", "review --native --timeout 10m") // it counts wall-clock time
		}
		for _, command := range commands {
			out, err := exec.CommandContext(t.Context(), "ramaworkshop", append(strings.Fields(command), dir)...).CombinedOutput()
			fails := isCompiled && !strings.Contains(command, "--native")
			if (err != nil) != fails || strings.Contains(string(out), "must be compiled") != fails {
				t.Errorf("%s %s: %v\n%s", command, dir, err, out)
			}
		}
	}
}
