package deploy

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestReadFolder(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a.go", "a_test.go", "_old.go", "notes.txt"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("package a\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("me@here.123", filepath.Join(dir, ".#a.go")); err != nil { // as Emacs locks a file
		t.Skip(err)
	}
	s, err := Read(dir)
	if err != nil || len(s.Files) != 1 || s.Files[0].Name != "a.go" {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestSourceWithoutEnd(t *testing.T) {
	old := defining
	defining = 20 * time.Millisecond
	defer func() { defining = old }()
	s := &Source{Files: []File{{Name: "slow.go", Text: `package slow

import (
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func init() { time.Sleep(2 * time.Second) }

var Slow = Module("Slow", func(setup *Setup, topologies *Topologies) {})
`}}}
	if _, err := s.Load("Slow", io.Discard); err == nil || !strings.Contains(err.Error(), "check for an infinite loop") {
		t.Errorf("got %v", err)
	}
}
