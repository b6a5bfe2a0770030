package storage

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/ramaworkshop/ramaworkshop/internal/privatedir"
)

// privateFiles is the machine's file system, except that only their owner can read the files that it creates.
//
// A store protects its files, and leaves the permissions of an existing directory unchanged. That directory can have
// other purposes, as the user's home or /tmp does.
type privateFiles struct{ vfs.FS }

// Create replaces the named file with an empty one. It sets the permissions at once, because a user who opens the file
// before a chmod could still read it afterwards.
func (p privateFiles) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	// Do not truncate an existing file, because a checkpoint may have a hard link to it.
	if err := os.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	if err := f.Close(); err != nil {
		return nil, err
	}
	return p.FS.OpenReadWrite(name, c)
}

// MkdirAll ignores the permissions that Pebble asks for, with which every user could read the store.
func (p privateFiles) MkdirAll(name string, _ os.FileMode) error {
	return p.FS.MkdirAll(name, privatedir.Mode)
}

// restrictDataFiles keeps other users from reading the existing files of the store in dir. names lists the directory.
func restrictDataFiles(dir string, names []string) error {
	for _, name := range names {
		if !dataFileName.MatchString(name) {
			continue
		}
		if err := privatedir.Restrict(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}
