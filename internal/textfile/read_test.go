package textfile_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// TestReadFile checks that an oversized file is rejected with advice, and that a file of exactly the maximum size is
// accepted.
func TestReadFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(path, []byte("package main\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for size, fits := range map[int64]bool{13: true, textfile.MaxFile: true, textfile.MaxFile + 1: false, 50 << 30: false} {
		if err := os.Truncate(path, size); err != nil {
			t.Fatal(err)
		}
		b, err := textfile.ReadFile(path)
		var tooLarge *textfile.TooLargeError
		switch {
		case fits && (err != nil || int64(len(b)) != size):
			t.Errorf("%d bytes: read %d, %v", size, len(b), err)
		case !fits && (!errors.As(err, &tooLarge) || tooLarge.Size != size || !strings.Contains(err.Error(), "limit for a program is 32 MB")):
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}

// TestReadFolder checks that ReadFile returns an "is a directory" error for a directory.
func TestReadFolder(t *testing.T) {
	if _, err := textfile.ReadFile(t.TempDir()); err == nil || !strings.Contains(err.Error(), "is a directory, not a Go file") {
		t.Error(err)
	}
}
