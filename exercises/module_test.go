package exercises_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

func TestClusterExercisesNameTheirModules(t *testing.T) {
	file := filepath.Join(t.TempDir(), "main.go")
	for _, e := range exercises.All().Exercises {
		if e.Commands == "" || e.ID == "three-nodes" {
			continue
		}
		if err := os.WriteFile(file, e.Solution, 0o600); err != nil {
			t.Fatal(err)
		}
		if m := e.Module(file); m == "" || !strings.Contains(e.Commands+string(e.Solution), m) {
			t.Errorf("%s opens on the module %q, which its solution does not use", e.ID, m)
		}
	}
	if m := exercises.All().Find("own-module").Module(file + ".missing"); m != "" {
		t.Errorf("a missing file has the module %q", m)
	}
}
