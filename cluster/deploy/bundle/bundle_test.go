package bundle

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestSourceSignsAndLogs checks that an interpreted module can use signing packages such as crypto/ed25519, and that
// its log/slog messages go to the worker's output.
func TestSourceSignsAndLogs(t *testing.T) {
	s := &Source{Files: []File{{Name: "signer.go", Text: `package signer

import (
	"crypto/ed25519"
	"log/slog"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var Signer = Module("Signer", func(setup *Setup, topologies *Topologies) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	slog.Info("signed", "bytes", len(ed25519.Sign(key, nil)))
})
`}}}
	var out strings.Builder
	if _, err := s.Load("Signer", &out); err != nil || !strings.Contains(out.String(), "INFO signed bytes=64\n") {
		t.Errorf("got output %q and error %v", out.String(), err)
	}
}

func TestReadFolder(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a.go", "a_test.go", "_old.go", "notes.txt"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("package a\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	// Create a dangling symbolic link like the lock files of Emacs.
	if err := os.Symlink("me@here.123", filepath.Join(dir, ".#a.go")); err != nil {
		t.Skip("needs the permission to create symbolic links:", err)
	}
	s, err := Read(dir)
	if err != nil || len(s.Files) != 1 || s.Files[0].Name != "a.go" {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestSourceWithoutEnd(t *testing.T) {
	old := loadTimeout
	loadTimeout = 20 * time.Millisecond
	defer func() { loadTimeout = old }()
	s := &Source{Files: []File{{Name: "slow.go", Text: `package slow

import (
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func init() { time.Sleep(time.Hour) }

var Slow = Module("Slow", func(setup *Setup, topologies *Topologies) {})
`}}}
	if _, err := s.Load("Slow", io.Discard); err == nil || !strings.Contains(err.Error(), "check for an infinite loop") {
		t.Errorf("got %v", err)
	}
}
