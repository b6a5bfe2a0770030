package storage_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestOpenSaysWhatHelps checks that Open suggests a fix if the directory is in use or has a corrupt file.
func TestOpenSaysWhatHelps(t *testing.T) {
	dir := t.TempDir()
	db, err := storage.Open(storage.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := storage.Open(storage.Options{Dir: dir}); err == nil || !strings.Contains(err.Error(), "wait for Close to return") {
		t.Errorf("in use: %v", err)
	}
	for i := range 1000 {
		b := db.NewBatch()
		b.Set([]byte{byte(i >> 8), byte(i)}, make([]byte, 100))
		if err := db.Apply(b); err != nil {
			t.Fatal(err)
		}
		b.Close()
	}
	// Simulate a crash by copying the directory while the DB is still open.
	crashed := t.TempDir()
	if err := suite.CopyOpenStore(crashed, dir); err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{"*.log", "OPTIONS*"} {
		damaged := t.TempDir()
		if err := os.CopyFS(damaged, os.DirFS(crashed)); err != nil {
			t.Fatal(err)
		}
		files, _ := filepath.Glob(filepath.Join(damaged, pattern))
		name := files[len(files)-1]
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if at := 5000; at < len(text) {
			text[at], text[at+1] = 0xff, 0xff
		} else { // damage a short file by adding an incomplete line
			text = append(text, "[Version\n"...)
		}
		if err := os.WriteFile(name, text, 0o644); err != nil {
			t.Fatal(err)
		}
		db, err := storage.Open(storage.Options{Dir: damaged})
		if err == nil {
			db.Close()
		}
		if err == nil || !strings.Contains(err.Error(), "restore all files") ||
			!strings.Contains(err.Error(), damaged) {
			t.Errorf("%s: %v", pattern, err)
		}
	}
}
