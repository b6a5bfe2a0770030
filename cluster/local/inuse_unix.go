//go:build unix

package local

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// checkUnused returns an error if another process has a store under dir open, or if that cannot be determined. It
// examines the stores' lock files, so it also finds a node that is missing from the process listing, such as one in
// another container.
func checkUnused(dir string) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == "LOCK" && d.Type().IsRegular() {
			err = checkUnlocked(filepath.Join(dir, name))
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}

func checkUnlocked(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	lock := syscall.Flock_t{Type: syscall.F_WRLCK}
	// No store can be open on a file system that does not support locks.
	if err := syscall.FcntlFlock(f.Fd(), syscall.F_GETLK, &lock); err != nil || lock.Type == syscall.F_UNLCK {
		return nil
	}
	holder := "another process"
	if lock.Pid > 0 {
		holder = fmt.Sprint("process ", lock.Pid)
	}
	return fmt.Errorf("%s is still using %s; stop that process and try again", holder, filepath.Dir(path))
}
