//go:build unix

package storage_test

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestFilesArePrivate opens a store in a directory that other users can read, and that also has another purpose.
func TestFilesArePrivate(t *testing.T) {
	dir := t.TempDir()
	secret := []byte(rand.Text()) // compression leaves it unchanged
	unrelated := filepath.Join(dir, "2027.txt")
	if err := os.WriteFile(unrelated, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	files := func() []string {
		names, _ := filepath.Glob(filepath.Join(dir, "*")) // the pattern is valid
		return names
	}
	share := func() {
		for _, name := range append(files(), dir) {
			if err := os.Chmod(name, 0o755); err != nil {
				t.Fatal(err)
			}
		}
	}
	isShared := func(name string) bool {
		info, err := os.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		return info.Mode()&0o077 != 0
	}

	// The second start turns the first one's log into a table, which the third start finds readable by all.
	for start, wantFiles := range []int{1, 2, 2} {
		share()
		db := open(t, dir)
		apply(t, db, func(b *storage.Batch) { b.Set([]byte{byte(start)}, secret) })
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
		found := 0
		for _, name := range files() {
			content, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if !bytes.Contains(content, secret) {
				continue
			}
			found++
			if isShared(name) {
				t.Errorf("start %d: other users can read %s", start, name)
			}
		}
		if found < wantFiles {
			t.Errorf("start %d: only %d files contain the value", start, found)
		}
		if !isShared(dir) || !isShared(unrelated) {
			t.Errorf("start %d: the store has changed permissions that are not its own", start)
		}
	}
}
