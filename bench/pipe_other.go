//go:build !unix

package bench

import (
	"errors"
	"os"
)

// setBlocking always fails on this platform, because a child process can inherit extra pipes only on Unix.
func setBlocking(*os.File) error { return errors.ErrUnsupported }
