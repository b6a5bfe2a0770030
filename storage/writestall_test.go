package storage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestDamagedTable corrupts a table file. Reading that table must return an error, but other data must stay readable.
// Writes must continue, even though compactions fail.
func TestDamagedTable(t *testing.T) {
	dir := t.TempDir()
	session := func(f func(db *DB)) {
		t.Helper()
		db, err := Open(Options{Dir: dir})
		if err != nil {
			t.Fatal(err)
		}
		f(db)
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
	}
	write := func(db *DB, i int) {
		b := db.NewBatch()
		b.Set([]byte("a"), fmt.Append(nil, i))
		b.Set([]byte("z"), fmt.Append(nil, i))
		b.Set(fmt.Append(nil, i), make([]byte, 100))
		done := make(chan error, 1)
		go func() { done <- db.Apply(b) }()
		select {
		case err := <-done:
			if err != nil {
				t.Fatal(err)
			}
		case <-time.After(suite.Patience):
			t.Fatalf("write %d hangs", i)
		}
	}
	session(func(db *DB) { write(db, 1) })
	session(func(*DB) {}) // reopening flushes the log to a table
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	if err != nil || len(tables) != 1 {
		t.Fatal(tables, err)
	}
	file, err := os.OpenFile(tables[0], os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := file.WriteAt([]byte("damaged"), 3); err != nil {
		t.Fatal(err)
	}
	file.Close()
	for i := range maxSublevels {
		session(func(db *DB) {
			write(db, i+2)
			if err := pebbleDB(db).Flush(); err != nil {
				t.Fatal(err)
			}
			write(db, i+2)
		})
	}
	session(func(db *DB) {
		if _, _, err := db.Get(nil, []byte("1")); !pebble.IsCorruptionError(err) || errors.Is(err, ErrBroken) {
			t.Errorf("what is damaged: %v", err)
		}
		if v, ok, err := db.Get(nil, []byte("a")); string(v) != fmt.Sprint(maxSublevels+1) || !ok || err != nil {
			t.Errorf("the rest: %q, %v, %v", v, ok, err)
		}
	})
}
