package storage

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestOtherFilesAreKept opens a store in a directory that an application also uses.
func TestOtherFilesAreKept(t *testing.T) {
	const line = "10:00:00 the server has started\n"
	for _, test := range []struct {
		name, text string
		refused    bool
	}{
		{"app.log", line, false},
		{"2027-01-10.log", line, false},
		{"photo.blob", line, false},
		{"LOCK", "", false},
		{"20270110.log", line, true},
		{"20270110.log", "", true},
		{"20270110.log", strings.Repeat("a\x00", 20), true}, // UTF-16
		{"2027-01.log", "", true},
		{"1.log", "", true},
		{"0000123.log", "", true},
		{"000123.log", line, true},
		{"123.sst", line, true},
		{"20270110.sst", line, true},
		{"123.blob", line, true},
		{"000123.blob", line, true},
		{"MANIFEST-1", line, true},
		{"MANIFEST-20270110", line, true},
		{"OPTIONS-1", line, true},
		{"OPTIONS-20270110", line, true},
		{"temporary.20270110.dbtmp", line, true},
		{"temporary.1.dbtmp", line, true},
		{"LOCK", "4711", true},
		{"SYNCED", "2027-01-10\n", true},
		{"SYNCED", strings.Repeat("a", syncedSize), true},
	} {
		for _, exists := range []bool{false, true} {
			dir := t.TempDir()
			if exists {
				db, err := Open(Options{Dir: dir})
				ok(t, err)
				ok(t, db.Close())
			}
			path := filepath.Join(dir, test.name)
			ok(t, os.WriteFile(path, []byte(test.text), 0o600))
			db, err := Open(Options{Dir: dir})
			if err == nil {
				ok(t, db.Close())
			}
			if (err != nil) != test.refused || errors.Is(err, ErrCorrupt) ||
				test.refused && !strings.Contains(err.Error(), test.name+" is not one of the store's files") {
				t.Errorf("%v, existing store %t: got %v", test, exists, err)
			}
			if text, err := os.ReadFile(path); err != nil || string(text) != test.text {
				t.Errorf("%v, existing store %t: the file has %q, %v", test, exists, text, err)
			}
		}
	}
}

// A new store is refused even if the file could be a damaged one of its own.
func TestNewStoreKeepsFilesWithItsNames(t *testing.T) {
	for _, name := range []string{"SYNCED", "CURRENT", "000002.log", "000005.sst"} {
		dir := t.TempDir()
		ok(t, os.WriteFile(filepath.Join(dir, name), []byte{0, 1}, 0o600))
		if _, err := Open(Options{Dir: dir}); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got %v", name, err)
		}
		if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
			t.Errorf("%s: the directory has %v, %v", name, files, err)
		}
	}
}

// The logs of a closed store may be deleted, and its tables can then be far ahead of its manifest.
func TestLargeTableNumbers(t *testing.T) {
	dir := t.TempDir()
	db, err := Open(Options{Dir: dir})
	ok(t, err)
	b := db.NewBatch()
	b.Set([]byte("key"), []byte("value"))
	ok(t, db.Apply(b))
	b.Close()
	ok(t, errors.Join(pebbleDB(db).Flush(), db.Close()))
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	ok(t, err)
	ok(t, os.Rename(tables[0], filepath.Join(dir, "20270110.sst")))
	ok(t, os.WriteFile(filepath.Join(dir, "20270111.sst"), []byte("incomplete"), 0o600))
	ok(t, checkForeignData(vfs.Default, dir, []string{"MANIFEST-000001", "20270110.sst", "20270111.sst"}))
}

// The store's own files must not be called foreign because they cannot be read.
func TestUnreadableLargeNumbers(t *testing.T) {
	dir := t.TempDir()
	names := []string{"MANIFEST-020000", "020003.sst", "marker.manifest.000002.MANIFEST-020000"}
	for _, name := range names {
		ok(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	ok(t, checkForeignData(vfs.Default, dir, names))
	denied := errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(errorfs.Op) error { return fs.ErrPermission }))
	if err := checkForeignData(denied, dir, append(names, "040000.sst")); !errors.Is(err, fs.ErrPermission) {
		t.Errorf("got %v", err)
	}
}

// If compactions have deleted all recent tables, a store's logs are its only files with large numbers.
func TestLargeLogNumbers(t *testing.T) {
	const number = 20270110
	header := binary.LittleEndian.AppendUint32([]byte("crc.\x01\x00\x09"), number)
	dir := t.TempDir()
	ok(t, os.WriteFile(filepath.Join(dir, "20270110.log"), header, 0o600))
	ok(t, os.WriteFile(filepath.Join(dir, "20270112.log"), nil, 0o600))
	ok(t, checkForeignData(vfs.Default, dir, []string{"MANIFEST-000001", "000007.sst", "20270112.log", "20270110.log"}))
}

func TestOwnLogOverwrittenWithText(t *testing.T) {
	dir := t.TempDir()
	db, err := Open(Options{Dir: dir})
	ok(t, err)
	b := db.NewBatch()
	b.Set([]byte("key"), []byte("value"))
	ok(t, db.Apply(b))
	b.Close()
	crashed := t.TempDir()
	ok(t, errors.Join(suite.CopyOpenStore(crashed, dir), db.Close()))
	logs, err := filepath.Glob(filepath.Join(crashed, "*.log"))
	ok(t, err)
	ok(t, os.WriteFile(logs[len(logs)-1], []byte(strings.Repeat("junk\n", 10)), 0o600))
	if _, err := Open(Options{Dir: crashed}); !errors.Is(err, ErrCorrupt) {
		t.Errorf("got %v", err)
	}
}
