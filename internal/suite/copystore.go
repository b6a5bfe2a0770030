package suite

import (
	"io/fs"
	"os"
	"slices"
)

// CopyOpenStore copies the data directory of an open store. It omits the empty lock file, which cannot be read on
// Windows.
func CopyOpenStore(to, from string) error { return os.CopyFS(to, withoutLock{os.DirFS(from)}) }

type withoutLock struct{ fs.FS }

// ReadDir implements fs.ReadDirFS.
func (w withoutLock) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(w.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.Name() == "LOCK" }), err
}
