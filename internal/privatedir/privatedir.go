// Package privatedir keeps the other users of a machine out of a directory.
package privatedir

import (
	"errors"
	"io/fs"
	"os"
)

// Mode gives access only to the directory's owner.
const Mode = 0o700

// Restrict sets a directory's permissions to Mode if other users have access to it. It does nothing if the directory
// does not exist, or if this user cannot change its permissions.
func Restrict(dir string) error {
	info, err := os.Stat(dir)
	if err == nil && info.Mode()&0o077 != 0 {
		err = os.Chmod(dir, Mode)
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}
