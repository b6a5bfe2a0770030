package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type entry struct{ key, val []byte }

func record(task, offset int, val []byte) entry {
	return entry{binary.BigEndian.AppendUint64(storage.ObjectPrefix(1, task, storage.SpaceDepot, 0), uint64(offset)), val}
}

// splitChunks splits the entries with a Chunker and returns the chunks. It checks that no entry was lost or changed.
func splitChunks(t *testing.T, entries []entry) (chunks [][]byte) {
	t.Helper()
	next := 0
	c := Chunker{Emit: func(task int, chunk []byte) error {
		chunks = append(chunks, bytes.Clone(chunk))
		first := next
		err := Entries(chunk, func(key, val []byte) {
			_, owner, _, _ := storage.TaskOf(key)
			if owner != task || !bytes.Equal(key, entries[next].key) || !bytes.Equal(val, entries[next].val) {
				t.Fatalf("entry %d has the key %x in a chunk of task %d", next, key, task)
			}
			next++
		})
		if len(chunk) > maxChunk && next-first > 1 {
			t.Errorf("a chunk of %d entries has %d bytes", next-first, len(chunk))
		}
		return err
	}}
	for _, e := range entries {
		must(t, c.Add(e.key, e.val))
	}
	if must(t, c.Flush()); next != len(entries) {
		t.Fatalf("the chunks have %d of %d entries", next, len(entries))
	}
	return chunks
}

// TestBoundariesSurviveChanges checks that a small change to the data affects only the nearby chunks of a backup. It
// trims a depot, inserts a key and appends a record, with both small and large values.
func TestBoundariesSurviveChanges(t *testing.T) {
	for _, size := range []int{100, 20_000} {
		var entries []entry
		val := make([]byte, size)
		for i := range 8 << 20 / size {
			entries = append(entries, record(0, 2*i, val))
		}
		before, middle := splitChunks(t, entries), len(entries)/2
		entries = slices.Insert(entries, middle, record(0, 2*middle-1, []byte("new")))
		after := splitChunks(t, append(entries[7:], record(0, 1<<30, val)))
		changed := slices.DeleteFunc(after, func(chunk []byte) bool {
			return slices.ContainsFunc(before, func(old []byte) bool { return bytes.Equal(old, chunk) })
		})
		if len(before) < 16 || len(before) > 64 || len(changed) > 6 {
			t.Errorf("values of %d bytes: %d of %d chunks changed", size, len(changed), len(before))
		}
	}
}

func TestLargeAndEmptyValues(t *testing.T) {
	large := make([]byte, suite.Size(2<<20, 128<<20))
	_, _ = rand.NewChaCha8([32]byte{}).Read(large)
	chunks := splitChunks(t, []entry{record(0, 0, nil), record(0, 1, large), record(0, 2, nil), record(1, 0, nil)})
	if len(chunks) != 4 {
		t.Errorf("got %d chunks, want 4", len(chunks))
	}
	for _, chunk := range chunks {
		got, err := decompress(sha256.Sum256(chunk), compress(nil, chunk))
		if must(t, err); !bytes.Equal(got, chunk) {
			t.Errorf("a chunk of %d bytes has changed", len(chunk))
		}
	}
	if err := Entries(chunks[0][:len(chunks[0])-2], func(_, _ []byte) {}); err == nil {
		t.Error("an incomplete entry was accepted")
	}
}

// writeBackup stores a backup in d. The backup contains a single record with the given value.
func writeBackup(t *testing.T, d *Dir, at time.Time, val string) *Manifest {
	chunk := splitChunks(t, []entry{record(0, 0, []byte(val))})[0]
	m := &Manifest{
		Module: d.module, Time: at, Metadata: []byte{1}, Tasks: 1, Threads: 1, Workers: 1, Replication: 1,
		Chunks: [][]Hash{{sha256.Sum256(chunk)}},
	}
	must(t, d.Create())
	must(t, d.writeChunk(m.Chunks[0][0], compress(nil, chunk)))
	must(t, d.commit(m))
	return m
}

func verify(d *Dir, id string) error {
	m, err := d.Manifest(id)
	if err != nil {
		return err
	}
	return d.Verify(context.Background(), m)
}

func TestEveryDamageIsDetected(t *testing.T) {
	d := At(t.TempDir(), "Words")
	older, m := writeBackup(t, d, time.Now(), "old"), writeBackup(t, d, time.Now(), "new")
	chunk := d.chunkFile(m.Chunks[0][0])
	other, err := os.ReadFile(d.chunkFile(older.Chunks[0][0]))
	must(t, err)
	for _, name := range []string{chunk, filepath.Join(d.path, m.ID+manifestSuffix)} {
		intact, err := os.ReadFile(name)
		must(t, err)
		damaged := [][]byte{append(bytes.Clone(intact), '\n'), other}
		for i := range intact {
			altered := bytes.Clone(intact)
			altered[i] ^= 1 << (i % 8)
			damaged = append(damaged, altered, intact[:i])
		}
		for _, content := range damaged {
			// Remove the file instead of overwriting it. Overwriting is slow, because it makes some file systems sync
			// the file.
			must(t, os.Remove(name))
			must(t, os.WriteFile(name, content, 0o600))
			if err := verify(d, ""); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), name) {
				t.Fatalf("with the content %q: %v", content, err)
			}
		}
		must(t, verify(d, older.ID))
		must(t, os.WriteFile(name, intact, 0o600))
		must(t, verify(d, ""))
	}
	must(t, os.Remove(chunk))
	if err := verify(d, ""); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "is missing") {
		t.Errorf("without the chunk: %v", err)
	}
}

func TestSelectingBackups(t *testing.T) {
	root, now := t.TempDir(), time.Now()
	d := At(filepath.Join(root, "a", "b"), "../Words")
	first := writeBackup(t, d, now, "first")
	second := writeBackup(t, d, now.Add(-time.Hour), "after the clock was set back")
	for id, want := range map[string]*Manifest{"": second, first.ID: first} {
		got, err := d.Manifest(id)
		if must(t, err); got.Chunks[0][0] != want.Chunks[0][0] {
			t.Errorf("ID %q selects backup %s, want %s", id, got.ID, want.ID)
		}
	}
	second.Format = Format + 1
	file, err := second.encode()
	must(t, err)
	must(t, os.WriteFile(filepath.Join(d.path, second.ID+manifestSuffix), file, 0o600))
	unfinished := At(d.root, "Unfinished")
	must(t, unfinished.Create())
	for want, err := range map[string]error{
		"supports formats up to 2":         verify(d, ""),
		"latest backups are " + first.ID:   verify(d, "yesterday"),
		"only of Unfinished, ___Words":     verify(At(d.root, "Other"), ""),
		"has no manifest":                  verify(unfinished, ""),
		"has no backups":                   verify(At(root, "Words"), ""),
		"cannot read the backup directory": verify(At(filepath.Join(root, "none"), "Words"), ""),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
