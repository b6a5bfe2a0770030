//go:build !unix

package bench

import (
	"errors"
	"os"
)

// waits always fails on this platform, because a child process can inherit extra pipes only on Unix. The real
// implementation is in pipe_unix.go.
func waits(*os.File) error { return errors.ErrUnsupported }
