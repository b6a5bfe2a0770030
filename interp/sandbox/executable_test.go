package sandbox

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// TestReplaced checks that an executable is not started again after it was replaced or removed.
func TestReplaced(t *testing.T) {
	path := filepath.Join(t.TempDir(), "program")
	write := func(path, text string) {
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	write(path, "first")
	st, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	p := executable{path, st}
	if got, err := p.find(); got != path || err != nil {
		t.Errorf("%q, %v", got, err)
	}
	write(path+"-new", "later")
	if err := os.Rename(path+"-new", path); err != nil {
		t.Fatal(err)
	}
	if _, err := p.find(); !errors.Is(err, ErrReplaced) {
		t.Errorf("installed anew: %v", err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if _, err := p.find(); !errors.Is(err, ErrReplaced) {
		t.Errorf("removed: %v", err)
	}
}
