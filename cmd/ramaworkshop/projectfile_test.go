package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func TestHandMadeFolderIsAProject(t *testing.T) {
	dir, course := t.TempDir(), t.TempDir()
	if got := projectFile(dir); got != "" {
		t.Errorf("an empty folder selects %q", got)
	}
	if _, err := workshop.Open(course); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]string{dir: filepath.Join(dir, "main.go"), course: ""} {
		if err := os.WriteFile(filepath.Join(dir, "main.go"), []byte("package main\nfunc Main("), 0o644); err != nil {
			t.Fatal(err)
		}
		if got := projectFile(dir); got != want {
			t.Errorf("%s selects %q, want %q", dir, got, want)
		}
	}
}
