// Package privatedir keeps the other users of a machine out of a directory.
package privatedir

import (
	"errors"
	"io/fs"
	"os"
)

// Mode gives access only to the directory's owner.
const Mode = 0o700

// Restrict removes other users' access to a directory or a file. It does nothing if the path does not exist, or if this
// user cannot change its permissions.
func Restrict(path string) error {
	const others = 0o077
	info, err := os.Stat(path)
	if err == nil && info.Mode()&others != 0 {
		err = os.Chmod(path, info.Mode()&^others)
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}
