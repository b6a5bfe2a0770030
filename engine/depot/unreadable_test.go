package depot_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestUnreadable checks that a read of a damaged depot returns the records before the damage, together with an error.
// It also checks that a migration does not count unreadable records as migrated.
func TestUnreadable(t *testing.T) {
	dir := t.TempDir()
	open := func() (*storage.DB, *depot.Partition) {
		t.Helper()
		db, err := storage.Open(storage.Options{Dir: dir})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { db.Close() })
		p, err := depot.Open(db, 1, 0, 0, "*d")
		if err != nil {
			t.Fatal(err)
		}
		return db, p
	}
	db, p := open()
	b := db.NewBatch()
	for i := range 100 {
		text := bytes.Repeat([]byte{byte(i), byte(i * 7), byte(i * 31)}, 1000)
		p.Append(b, 1, text)
	}
	if err := db.Apply(b); err != nil {
		t.Fatal(err)
	}
	db.Close()
	// Reopening the store flushes its write-ahead log to an SSTable.
	db, _ = open()
	db.Close()
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	if err != nil || len(tables) != 1 {
		t.Fatal(tables, err)
	}
	file, err := os.ReadFile(tables[0])
	if err != nil {
		t.Fatal(err)
	}
	file[len(file)/3] ^= 1
	if err := os.WriteFile(tables[0], file, 0o600); err != nil {
		t.Fatal(err)
	}

	db, p = open()
	rs, err := p.Records(0, 100)
	var hole *depot.ReadError
	if !errors.As(err, &hole) || hole.Offset != int64(len(rs)) || len(rs) == 0 || len(rs) >= 100 {
		t.Fatalf("%d records, %v", len(rs), err)
	}
	if err := p.Migrate(&depot.Migration{ID: "same", Gen: 1, Fn: func(v any) (any, error) { return v, nil }}, 1, 0, 0); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		b := db.NewBatch()
		if err := p.Rewrite(b, 1000); err == nil || !strings.Contains(err.Error(), ".sst is corrupt") {
			t.Fatalf("the migration passes over it: %v", err)
		}
		if err := db.Apply(b); err != nil {
			t.Fatal(err)
		}
		p.Settle(true)
		if !p.Migrating() {
			t.Fatal("the migration counts as done")
		}
	}
}
