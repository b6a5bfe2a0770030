// Package privatedir keeps the other users of a machine out of a directory.
package privatedir

import (
	"errors"
	"io/fs"
	"os"
)

// Mode gives access only to the directory's owner.
const Mode = 0o700

// Restrict sets a directory's permissions to Mode if every user has access to it. Other permissions are kept, so an
// administrator can give access to a group. Restrict does nothing if the directory does not exist, or if the file
// system does not let this user change its permissions.
func Restrict(dir string) error {
	info, err := os.Stat(dir)
	if err == nil && info.Mode()&0o007 != 0 {
		err = os.Chmod(dir, Mode)
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}
