package storage

import (
	"errors"
	"io"
	"io/fs"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// flakyFile fails its first reads.
type flakyFile struct {
	vfs.File
	failures int
	err      error
}

func (f *flakyFile) ReadAt(p []byte, _ int64) (int, error) {
	if f.failures--; f.failures >= 0 {
		return 0, f.err
	}
	return len(p), nil
}

func TestTransientReadErrorIsNotCorruption(t *testing.T) {
	t.Parallel()
	eio := &fs.PathError{Op: "read", Err: syscall.EIO}
	for name, c := range map[string]struct {
		file    flakyFile
		corrupt bool
	}{
		"transient": {flakyFile{failures: 3, err: eio}, false},
		"permanent": {flakyFile{failures: 1000, err: eio}, true},
		"truncated": {flakyFile{failures: 1, err: io.EOF}, true},
	} {
		var err error
		synctest.Test(t, func(*testing.T) {
			_, err = (&readFile{File: &c.file, name: "000001.sst"}).ReadAt(make([]byte, 8), 0)
		})
		if (err != nil) != c.corrupt || err != nil && !errors.Is(damage("get", err), ErrCorrupt) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
