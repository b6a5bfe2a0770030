// Package durable provides file operations that survive a power loss. They sync both the file and its directory,
// because the directory stores the file's name.
package durable

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/rogpeppe/go-internal/robustio"
)

// WriteFile creates or replaces a file atomically and durably. The file gets the permissions perm (before the umask),
// even if it already existed. Concurrent calls are safe, and the last one wins.
func WriteFile(name string, content []byte, perm fs.FileMode) error {
	return WriteVia(filepath.Join(filepath.Dir(name), ".tmp-"+rand.Text()[:10]), name, content, perm)
}

// WriteVia is like WriteFile, but the caller names the temporary file. A crash can leave that file behind. The caller
// must prevent concurrent calls.
func WriteVia(temporary, name string, content []byte, perm fs.FileMode) error {
	f, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return err
	}
	if _, err = f.Write(content); err == nil {
		err = syncFile(f)
	}
	if closeErr := f.Close(); err == nil {
		err = closeErr
	}
	if err == nil {
		err = Rename(temporary, name)
	}
	if err != nil {
		_ = os.Remove(temporary) // best effort: the earlier error is the one to report
	}
	return err
}

// Rename is os.Rename followed by a sync of the affected directories. The caller must have synced the file's content.
// On Windows, it retries for a short time while another process has the target open.
func Rename(from, to string) error {
	if err := robustio.Rename(from, to); err != nil {
		return err
	}
	if err := SyncDir(filepath.Dir(to)); err != nil || filepath.Dir(from) == filepath.Dir(to) {
		return err
	}
	return SyncDir(filepath.Dir(from))
}

// SyncDir makes the entries of a directory durable. It does nothing where that is impossible: on Windows, on file
// systems that cannot sync directories, and in a directory that the user may write but not read.
func SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	f, err := os.Open(dir)
	if errors.Is(err, fs.ErrPermission) {
		return nil
	} else if err != nil {
		return err
	}
	defer f.Close()
	if err := syncFile(f); !errors.Is(err, errors.ErrUnsupported) && !errors.Is(err, syscall.EINVAL) {
		return err
	}
	return nil
}

// syncFile flushes a file to disk. It is a variable so that tests can replace it.
var syncFile = (*os.File).Sync
