package storage

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func ok(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fill writes consecutively numbered keys to db, one per batch. The values are random bytes, so that they cannot be
// compressed.
func fill(t *testing.T, db *DB, from, count, size int) {
	t.Helper()
	random, val := rand.NewChaCha8([32]byte{}), make([]byte, size)
	for n := range count {
		b := db.NewBatch()
		random.Read(val)
		b.Set(MetaKey(fmt.Sprint(from+n)), val)
		ok(t, db.Apply(b))
		b.Close()
	}
}

// crashCopy copies the directory of an open, idle store, and returns the copy's path. The copy looks as if the process
// had been killed.
func crashCopy(t *testing.T, dir string) string {
	t.Helper()
	to := t.TempDir()
	ok(t, suite.CopyOpenStore(to, dir))
	return to
}

// lastSynced reports how far db has synced its write-ahead log, as a file number and a length. If manifest is true, it
// reports on the manifest instead. db must be open.
func lastSynced(db *DB, manifest bool) (last extent) {
	db.synced.mu.Lock()
	defer db.synced.mu.Unlock()
	for _, e := range db.synced.extents {
		if e.manifest == manifest {
			last = e
		}
	}
	return last
}

func overwrite(t *testing.T, name string, at int64, change func(b []byte)) {
	t.Helper()
	b, err := os.ReadFile(name)
	ok(t, err)
	change(b[at:])
	ok(t, os.WriteFile(name, b, 0o644))
}

func flipBit(b []byte) { b[0] ^= 4 }

// TestLostWritesAreNoticed damages the synced part of a log or manifest. The store must then either open with all its
// writes or refuse to open.
func TestLostWritesAreNoticed(t *testing.T) {
	for _, c := range []struct{ count, size int }{{40, 50}, {12, 9000}, {2, 60_000}} {
		db := openForTest(t, Options{Dir: t.TempDir()})
		fill(t, db, 0, 1, 10)
		ok(t, pebbleDB(db).Flush())
		fill(t, db, 1, c.count, c.size)
		rng := rand.New(rand.NewPCG(1, uint64(c.size)))
		for _, e := range []extent{lastSynced(db, false), lastSynced(db, true)} {
			faults := map[string]func(name string){"deleted": func(name string) { ok(t, os.Remove(name)) }}
			places := []int64{0, 6, 7, e.length - 1}
			for range suite.Size(1, 40) {
				places = append(places, rng.Int64N(e.length))
			}
			for _, at := range places {
				faults[fmt.Sprint("flipped at ", at)] = func(name string) { overwrite(t, name, at, flipBit) }
				faults[fmt.Sprint("truncated at ", at)] = func(name string) { ok(t, os.Truncate(name, at)) }
				faults[fmt.Sprint("zeroed at ", at)] = func(name string) { overwrite(t, name, at, func(b []byte) { clear(b) }) }
			}
			for what, fault := range faults {
				dir := crashCopy(t, db.dir)
				fault(filepath.Join(dir, e.name()))
				reopened, err := Open(Options{Dir: dir})
				if err == nil { // the store opened, so the damage must have hit only padding
					if n, err := reopened.Count(nil, nil); n != c.count+1 || err != nil {
						t.Errorf("%s %s: opened with %d of %d writes: %v", e.name(), what, n, c.count+1, err)
					}
					ok(t, reopened.Close())
				} else if !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), e.name()) {
					t.Errorf("%s %s: %v", e.name(), what, err)
				}
			}
		}
	}
}

func TestLossCanBeAccepted(t *testing.T) {
	db := openForTest(t, Options{Dir: t.TempDir()})
	fill(t, db, 0, 5, 100)
	first := lastSynced(db, false)
	fill(t, db, 5, 5, 100)
	dir := crashCopy(t, db.dir)
	overwrite(t, filepath.Join(dir, first.name()), first.length+30, flipBit)
	want := fmt.Sprintf("at byte %d, which loses %d bytes of acknowledged writes", first.length, first.length)
	for range 2 { // a failed Open must not change the outcome of the next one
		if _, err := Open(Options{Dir: dir}); err == nil || !strings.Contains(err.Error(), want) ||
			!strings.Contains(err.Error(), "copy the directory and then delete the file SYNCED") {
			t.Fatalf("got %v, want %q", err, want)
		}
	}
	ok(t, os.Remove(filepath.Join(dir, SyncedFile)))
	if n, err := openForTest(t, Options{Dir: dir}).Count(nil, nil); n != 5 || err != nil {
		t.Errorf("%d writes are left: %v", n, err)
	}
}

func TestLogsOfClosedStoreMayBeDeleted(t *testing.T) {
	db := openForTest(t, Options{Dir: t.TempDir()})
	fill(t, db, 0, 5, 100)
	ok(t, db.Close())
	logs, _ := filepath.Glob(filepath.Join(db.dir, "*.log"))
	for _, name := range logs {
		ok(t, os.Remove(name))
	}
	if n, err := openForTest(t, Options{Dir: db.dir}).Count(nil, nil); n != 5 || err != nil || len(logs) == 0 {
		t.Errorf("%d writes are left without %d logs: %v", n, len(logs), err)
	}
}

// rebootedFS simulates a reboot of the machine. It needs no methods of its own, because a store assumes a reboot on any
// file system other than vfs.Default.
type rebootedFS struct{ vfs.FS }

// TestTorn simulates a power loss by damaging the end of a write-ahead log, after the last position known to be synced.
// It checks which kinds of damage make DB.Torn report that a write may have been lost.
func TestTorn(t *testing.T) {
	db := openForTest(t, Options{Dir: t.TempDir()})
	fill(t, db, 0, 5, 100)
	known := lastSynced(db, false)
	record, err := os.ReadFile(filepath.Join(db.dir, SyncedFile))
	ok(t, err)
	fill(t, db, 5, 2, 50_000)
	end := lastSynced(db, false).length
	for what, c := range map[string]struct {
		at     int64
		change func([]byte)
		torn   bool
	}{
		"complete":                  {0, func([]byte) {}, false},
		"never written":             {known.length, func(b []byte) { clear(b) }, false},
		"interrupted after a block": {blockSize, func(b []byte) { clear(b) }, false},
		"hole in the middle":        {2 * blockSize, func(b []byte) { clear(b[:512]) }, true},
		"last write damaged":        {end - 1, flipBit, true},
	} {
		dir := crashCopy(t, db.dir)
		ok(t, os.WriteFile(filepath.Join(dir, SyncedFile), record, 0o644))
		overwrite(t, filepath.Join(dir, known.name()), c.at, c.change)
		for range 2 {
			reopened := openForTest(t, Options{Dir: dir, fs: rebootedFS{vfs.Default}})
			if reopened.Torn() != c.torn {
				t.Errorf("%s: Torn() = %v", what, reopened.Torn())
			}
			ok(t, reopened.Close())
		}
		reopened := openForTest(t, Options{Dir: dir})
		if ok(t, errors.Join(reopened.ClearTorn(), reopened.Close())); openForTest(t, Options{Dir: dir}).Torn() {
			t.Errorf("%s: torn after ClearTorn", what)
		}
	}
	killed := crashCopy(t, db.dir)
	ok(t, os.WriteFile(filepath.Join(killed, SyncedFile), record, 0o644))
	ok(t, os.Truncate(filepath.Join(killed, known.name()), 4096))
	if bootID() != 0 && openForTest(t, Options{Dir: killed}).Torn() {
		t.Error("a process that was killed during a write has left a torn store")
	}
	dir := crashCopy(t, db.dir)
	if overwrite(t, filepath.Join(dir, SyncedFile), 20, flipBit); !openForTest(t, Options{Dir: dir}).Torn() {
		t.Error("a damaged SYNCED proves that the logs are complete")
	}
}

func TestScrub(t *testing.T) {
	for _, kind := range []string{"table", "log", "manifest"} {
		for what, fault := range map[string]func(name string, size int64){
			"flipped":   func(name string, size int64) { overwrite(t, name, size/2, flipBit) },
			"end":       func(name string, size int64) { overwrite(t, name, size-20, flipBit) },
			"truncated": func(name string, size int64) { ok(t, os.Truncate(name, size/2)) },
			"deleted":   func(name string, _ int64) { ok(t, os.Remove(name)) },
		} {
			if what == "deleted" && runtime.GOOS == "windows" { // an open file cannot be deleted
				continue
			}
			db := openForTest(t, Options{Dir: t.TempDir()})
			fill(t, db, 0, 3, 20_000)
			ok(t, pebbleDB(db).Flush())
			fill(t, db, 3, 3, 1000)
			// Load the table into the block cache. Scrub must find the damage on disk even though an intact copy is
			// cached.
			_, err := db.Count(nil, nil)
			ok(t, err)
			if size, err := db.Scrub(t.Context(), nil); size < 63_000 || err != nil || db.Damage() != nil {
				t.Fatalf("an intact store: %d bytes, %v", size, err)
			}
			e := lastSynced(db, kind == "manifest")
			name, size := filepath.Join(db.dir, e.name()), e.length
			if kind == "table" {
				tables, _ := db.tables()
				info, err := os.Stat(tables[0])
				ok(t, err)
				name, size = tables[0], info.Size()
			}
			fault(name, size)
			if _, err := db.Scrub(t.Context(), nil); !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), name) ||
				db.Damage() == nil || strings.Contains(err.Error(), "file 000000") {
				t.Errorf("%s %s: %v", kind, what, err)
			}
			// The store recovers from a corrupt log by saving its writes to a table, and then reports ErrSaved. It
			// cannot recover from a deleted log or a damaged table.
			if errors.Is(db.Damage(), ErrSaved) != (kind == "log" && what != "deleted") {
				t.Errorf("%s %s: the damage is %v", kind, what, db.Damage())
			}
		}
	}
}

// Check that Scrub does not mistake flushes, compactions or recycled logs for damage.
func TestScrubDuringWrites(t *testing.T) {
	db := openForTest(t, Options{Dir: dir, MemTable: 32 << 10, fs: vfs.NewMem()})
	done := make(chan struct{})
	go func() {
		defer close(done)
		fill(t, db, 0, suite.Size(400, 4000), 3000)
	}()
	for writing := true; writing; {
		select {
		case <-done:
			writing = false
		default:
		}
		if _, err := db.Scrub(t.Context(), nil); err != nil {
			<-done
			t.Fatal(err)
		}
	}
}

type noLinks struct{ vfs.FS }

func (noLinks) Link(string, string) error { return syscall.EPERM }

func TestImportWithoutHardLinks(t *testing.T) {
	db := openForTest(t, Options{Dir: dir, fs: noLinks{vfs.NewMem()}})
	tables, err := db.Import()
	ok(t, err)
	ok(t, errors.Join(tables.Set(MetaKey("a"), []byte("b")), tables.Install()))
	if val, _, err := db.Get(nil, MetaKey("a")); !bytes.Equal(val, []byte("b")) || err != nil {
		t.Errorf("got %q, %v", val, err)
	}
}

// TestFormatVersion checks that stores have the format that the releases wrote, whichever version of Pebble is used.
func TestFormatVersion(t *testing.T) {
	if got := pebbleDB(openForTest(t, Options{Dir: t.TempDir()})).FormatMajorVersion(); got != 24 {
		t.Errorf("the format is %d; see docs/dev/releasing.md before you change it", got)
	}
}
