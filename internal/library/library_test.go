package library

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestFindInRelease(t *testing.T) {
	const trimmed = "github.com/ramaworkshop/ramaworkshop/internal/library/library.go"
	for executable, want := range map[string]string{
		"archive/ramaworkshop": "archive/packaging/made/library",
		"usr/bin/ramaworkshop": "usr/share/ramaworkshop/library",
	} {
		root := t.TempDir()
		executable, want = filepath.Join(root, executable), filepath.Join(root, want)
		if _, err := find(trimmed, executable); !errors.Is(err, ErrNotFound) {
			t.Errorf("without the source: %v", err)
		}
		if err := errors.Join(os.MkdirAll(want, 0o755), os.WriteFile(filepath.Join(want, "go.mod"), nil, 0o644)); err != nil {
			t.Fatal(err)
		}
		if got, err := find(trimmed, executable); got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}
